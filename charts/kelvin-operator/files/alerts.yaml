# Alerts for Prometheus, as a rule file of its own. The chart makes a PrometheusRule of it (metrics.prometheusRule) and puts
# the release's names where the last rule says kelvin-operator.
#
# The annotation manual names the runbook of an alert. The chart makes a runbook_url of it (metrics.prometheusRule.manualUrl).
#
# "and on (job, instance) kelvin_build_info" leaves other etcds of the same Prometheus alone.
groups:
- name: kelvin
  rules:
  - alert: KelvinNoLeader
    expr: max by (namespace, job) (etcd_server_has_leader and on (job, instance) kelvin_build_info) == 0
    for: 1m
    labels:
      severity: critical
    annotations:
      manual: docs/alerts.md#kelvinnoleader
      summary: "{{ $labels.namespace }}/{{ $labels.job }} has no leader: nothing can be written"
      description: >-
        No member hears a leader. Either fewer than a majority of the members run, or they cannot reach each other on port 2380.
        Look with "kubectl -n {{ $labels.namespace }} describe kv", and at the pods. Bring the missing members back: their data are
        on their volumes. Only when these are lost for good, spec.recovery goes on with one survivor.

  - alert: KelvinClusterUnavailable
    expr: |-
      max by (namespace, name) (kelvin_cluster_condition{type="Available"}) == 0
      unless on (namespace, name) kelvin_cluster_condition{type="Hibernated"} == 1
    for: 3m
    labels:
      severity: critical
    annotations:
      manual: docs/alerts.md#kelvinclusterunavailable
      summary: "KvCluster {{ $labels.namespace }}/{{ $labels.name }} serves nobody"
      description: >-
        The operator finds no leader that a majority follows, or no pod is ready.
        "kubectl -n {{ $labels.namespace }} describe kv {{ $labels.name }}" says why, in its conditions and events.

  - alert: KelvinQuorumAtRisk
    expr: |-
      max by (namespace, job) (
        (
          sum by (namespace, job, instance) (etcd_network_active_peers)
            <= floor(sum by (namespace, job, instance) (etcd_network_known_peers) / 2)
        )
        and sum by (namespace, job, instance) (etcd_network_active_peers)
            < sum by (namespace, job, instance) (etcd_network_known_peers) - 1
        and on (job, instance) etcd_server_is_leader == 1
        and on (job, instance) kelvin_build_info
      )
      or (
        max by (namespace, name) (kelvin_cluster_voters) < 3
        and max by (namespace, name) (kelvin_cluster_spec_replicas) >= 3
        unless on (namespace, name) kelvin_cluster_condition{type="Hibernated"} == 1
      )
    for: 5m
    labels:
      severity: critical
    annotations:
      manual: docs/alerts.md#kelvinquorumatrisk
      summary: "{{ $labels.namespace }}/{{ or $labels.job $labels.name }} stops when it loses one more member"
      description: >-
        The leader reaches just enough members for a majority, or too few voters are left. Let nobody drain Kubernetes nodes or restart
        pods of this cluster. "kubectl -n {{ $labels.namespace }} get pods -o wide" and "describe kv" tell which member is away, and why.

  - alert: KelvinMemberDown
    expr: |-
      max by (namespace, job) (
        (
          sum by (namespace, job, instance) (etcd_network_known_peers)
            - 1 - sum by (namespace, job, instance) (etcd_network_active_peers)
        )
        and on (job, instance) etcd_server_is_leader == 1
        and on (job, instance) kelvin_build_info
      ) > 0
    for: 10m
    labels:
      severity: warning
    annotations:
      manual: docs/alerts.md#kelvinmemberdown
      summary: "{{ $value }} member(s) of {{ $labels.namespace }}/{{ $labels.job }} cannot be reached"
      description: >-
        The others serve on. "kubectl -n {{ $labels.namespace }} describe kv" says which pod is away, and what Kubernetes says of it.
        If its volume is lost for good, "kubectl kelvin replace" gives the pod a new member.

  - alert: KelvinTooFewVoters
    expr: |-
      max by (namespace, name) (kelvin_cluster_voters) < max by (namespace, name) (kelvin_cluster_spec_replicas)
      unless on (namespace, name) kelvin_cluster_condition{type="Hibernated"} == 1
    for: 15m
    labels:
      severity: warning
    annotations:
      manual: docs/alerts.md#kelvintoofewvoters
      summary: "KvCluster {{ $labels.namespace }}/{{ $labels.name }} has {{ $value }} voter(s), fewer than spec.replicas"
      description: >-
        It may survive fewer failures than its spec asks for. "kubectl -n {{ $labels.namespace }} describe kv {{ $labels.name }}" says
        what the next member waits for.

  - alert: KelvinStorageNearlyFull
    expr: |-
      max by (namespace, job) (
        etcd_mvcc_db_total_size_in_bytes / etcd_server_quota_backend_bytes
        and on (job, instance) kelvin_build_info
      ) > 0.85
    for: 10m
    labels:
      severity: warning
    annotations:
      manual: docs/alerts.md#kelvinstoragenearlyfull
      summary: "{{ $labels.namespace }}/{{ $labels.job }} has used {{ $value | humanizePercentage }} of its space"
      description: >-
        At 100 % writes that add data are refused. The space is the quota (spec.node.quotaBackendBytes), or without one the volume.
        Delete keys that nobody needs, compact old revisions (spec.node.autoCompactionRetention), or raise spec.storage.size.

  - alert: KelvinTenantNearlyFull
    expr: max by (namespace, job, tenant, resource) (kelvin_tenant_usage / kelvin_tenant_limit) > 0.85
    for: 10m
    labels:
      severity: warning
    annotations:
      manual: docs/alerts.md#kelvintenantnearlyfull
      summary: "Tenant {{ $labels.tenant }} of {{ $labels.namespace }}/{{ $labels.job }} uses {{ $value | humanizePercentage }} of its {{ $labels.resource }}"
      description: >-
        At its limit, the tenant gets no more of them. Other tenants are not affected. Let it free some, or raise the limit in its
        KvTenant or with "kelvin tenant set".

  - alert: KelvinTooManyLeases
    expr: max by (namespace, job) (kelvin_leases / kelvin_leases_limit) > 0.8
    for: 10m
    labels:
      severity: warning
    annotations:
      manual: docs/alerts.md#kelvintoomanyleases
      summary: "{{ $labels.namespace }}/{{ $labels.job }} has {{ $value | humanizePercentage }} of the leases that its heap allows"
      description: >-
        At 90 % puts with a TTL are refused, and at 100 % all new leases. Use shorter TTLs, or raise
        spec.resources.limits.memory.

  - alert: KelvinWritesRefused
    expr: |-
      sum by (namespace, job) (
        increase(grpc_server_handled_total{grpc_code="ResourceExhausted",grpc_method=~"Put|Txn|LeaseGrant"}[5m])
        and on (job, instance) kelvin_build_info
      ) > 0
    for: 5m
    labels:
      severity: critical
    annotations:
      manual: docs/alerts.md#kelvinwritesrefused
      summary: "{{ $labels.namespace }}/{{ $labels.job }} refuses writes"
      description: >-
        The alarm NOSPACE stands, a volume is full, or there are more requests or leases than the members can take, or a tenant is
        at a limit. For space: delete keys and
        compact, or raise spec.storage.size or spec.node.quotaBackendBytes. "etcdctl alarm list" shows the alarm, "etcdctl alarm
        disarm" ends it once there is room.

  - alert: KelvinDataCorrupt
    expr: |-
      min by (namespace, job) (
        etcd_server_healthcheck{type="readyz",name="data_corruption"}
        and on (job, instance) kelvin_build_info
      ) == 0
    labels:
      severity: critical
    annotations:
      manual: docs/alerts.md#kelvindatacorrupt
      summary: "{{ $labels.namespace }}/{{ $labels.job }} has the alarm CORRUPT: nothing can be changed"
      description: >-
        Somebody, or a check, found that members differ. "etcdctl alarm list" names the member, "etcdctl endpoint hashkv --cluster"
        compares them. Replace the one that differs with "kubectl kelvin replace". Then "etcdctl alarm disarm".

  - alert: KelvinMembersDisagree
    expr: |-
      sum by (namespace, job) (etcd_server_is_leader and on (job, instance) kelvin_build_info) > 1
      or (
        max by (namespace, job) (etcd_debugging_mvcc_current_revision and on (job, instance) kelvin_build_info)
          > min by (namespace, job) (etcd_debugging_mvcc_current_revision)
        and max by (namespace, job) (etcd_server_proposals_applied_total)
          == min by (namespace, job) (etcd_server_proposals_applied_total)
      )
      or max by (namespace, name) (kelvin_cluster_ids) > 1
    for: 5m
    labels:
      severity: critical
    annotations:
      manual: docs/alerts.md#kelvinmembersdisagree
      summary: "The members of {{ $labels.namespace }}/{{ or $labels.job $labels.name }} disagree"
      description: >-
        Several lead, or they have different cluster IDs, or different revisions after the same log entry. Clients can get different
        answers. "etcdctl endpoint status" and "etcdctl endpoint hashkv" for each pod show which one differs.

  - alert: KelvinOtherHistory
    expr: max by (namespace, name) (kelvin_cluster_other_histories) > 0
    for: 5m
    labels:
      severity: warning
    annotations:
      manual: docs/alerts.md#kelvinotherhistory
      summary: "A member of KvCluster {{ $labels.namespace }}/{{ $labels.name }} keeps writes that the cluster lacks"
      description: >-
        The cluster went on from older volumes. Copy what you need, and then delete the folder that the condition AtRisk names:
        "kubectl -n {{ $labels.namespace }} describe kv {{ $labels.name }}".

  - alert: KelvinCertificateExpires
    expr: min by (namespace, job) (kelvin_certificate_expiration_timestamp_seconds) - time() < 7 * 86400
    for: 1h
    labels:
      severity: warning
    annotations:
      manual: docs/alerts.md#kelvincertificateexpires
      summary: "A certificate of {{ $labels.namespace }}/{{ $labels.job }} is valid for another {{ $value | humanizeDuration }} only"
      description: >-
        After that, clients and other members refuse to connect. If the operator or cert-manager makes the certificates,
        "kubectl -n {{ $labels.namespace }} describe kv" says why there is no new one. Otherwise replace the Secret or the files with
        the certificate. The members read it again by themselves.

  - alert: KelvinDiskHangs
    expr: kelvin_disk_hangs == 1
    for: 1m
    labels:
      severity: critical
    annotations:
      manual: docs/alerts.md#kelvindiskhangs
      summary: "The disk of {{ $labels.namespace }}/{{ $labels.pod }} hangs"
      description: >-
        The member answers, but it can write nothing, so it does not count for a quorum. Check its volume and its Kubernetes node. The
        member catches up by itself when the disk works again.

  - alert: KelvinSlowDisk
    expr: |-
      histogram_quantile(0.99, sum by (namespace, job, instance, pod, le) (
        rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m]) and on (job, instance) kelvin_build_info
      )) > 0.5
    for: 10m
    labels:
      severity: warning
    annotations:
      manual: docs/alerts.md#kelvinslowdisk
      summary: "The disk of {{ $labels.namespace }}/{{ $labels.pod }} takes {{ $value | humanizeDuration }} for an fsync"
      description: >-
        Every write waits for the disks of a majority; from 1 s on leaders are lost. Look for others who use the same disk, and for
        limits of the storage class (IOPS). A faster storage.storageClassName helps for good.

  - alert: KelvinProposalsFailing
    expr: |-
      sum by (namespace, job) (
        increase(etcd_server_proposals_failed_total[15m]) and on (job, instance) kelvin_build_info
      ) > 5
    for: 15m
    labels:
      severity: warning
    annotations:
      manual: docs/alerts.md#kelvinproposalsfailing
      summary: "{{ $value | humanize }} writes to {{ $labels.namespace }}/{{ $labels.job }} had no outcome within 15 minutes"
      description: >-
        Writes find no leader, or no majority in time. Look for changes of leaders (etcd_server_leader_changes_seen_total), slow disks,
        pods short of CPU (throttled by a limit), and a slow network between them.

  - alert: KelvinClusterUnhealthy
    expr: |-
      max by (namespace, name) (
        kelvin_cluster_condition{type="Degraded"} or 1 - kelvin_cluster_condition{type="Ready"}
      ) == 1
    for: 15m
    labels:
      severity: warning
    annotations:
      manual: docs/alerts.md#kelvinclusterunhealthy
      summary: "KvCluster {{ $labels.namespace }}/{{ $labels.name }} has been Degraded or not Ready for a quarter of an hour"
      description: >-
        The conditions say what is wrong and what to do: "kubectl -n {{ $labels.namespace }} describe kv {{ $labels.name }}".

  - alert: KelvinClusterAtRisk
    expr: |-
      max by (namespace, name) (kelvin_cluster_condition{type="AtRisk"}) == 1
      unless on (namespace, name) kelvin_cluster_condition{type="Hibernated"} == 1
    for: 15m
    labels:
      severity: warning
    annotations:
      manual: docs/alerts.md#kelvinclusteratrisk
      summary: "KvCluster {{ $labels.namespace }}/{{ $labels.name }} works, but needs attention"
      description: >-
        The condition AtRisk says what can go wrong, and what to do: "kubectl -n {{ $labels.namespace }} describe kv {{ $labels.name }}".

  - alert: KelvinStandbyBehind
    expr: |-
      min by (namespace, job) (kelvin_standby_lag_seconds and on (job, instance) kelvin_standby == 1) > 180
      or min by (namespace, job) (kelvin_standby_failing and on (job, instance) kelvin_standby == 1) == 1
    for: 10m
    labels:
      severity: warning
    annotations:
      manual: docs/alerts.md#kelvinstandbybehind
      summary: "The standby {{ $labels.namespace }}/{{ $labels.job }} does not follow its primary"
      description: >-
        A failover would lose the writes that it lacks. The condition Degraded of its KvCluster says why. If it only
        lags, check the backup of the primary.

  - alert: KelvinFenced
    expr: max by (namespace, job) (kelvin_standby_fenced) == 1
    for: 1m
    labels:
      severity: critical
    annotations:
      manual: docs/alerts.md#kelvinfenced
      summary: "The cluster {{ $labels.namespace }}/{{ $labels.job }} is fenced"
      description: >-
        It refuses writes, and can have some that the primary lacks. Point its clients to the primary. The conditions
        of its KvCluster say how it becomes a standby.

  - alert: KelvinTwoPrimaries
    expr: max by (namespace, name) (kelvin_cluster_backup_two_primaries) == 1
    for: 1m
    labels:
      severity: critical
    annotations:
      manual: docs/alerts.md#kelvintwoprimaries
      summary: "Another cluster takes writes beside KvCluster {{ $labels.namespace }}/{{ $labels.name }}"
      description: >-
        Both have one origin and one backup destination, and their data drift apart. Stop the clients of one. The
        condition Degraded names the other: "kubectl -n {{ $labels.namespace }} describe kv {{ $labels.name }}".

  - alert: KelvinBackupFailing
    expr: |-
      max by (namespace, name) (kelvin_cluster_backup_healthy) == 0
      unless on (namespace, name) kelvin_cluster_condition{type="Hibernated"} == 1
    for: 10m
    labels:
      severity: critical
    annotations:
      manual: docs/alerts.md#kelvinbackupfailing
      summary: "The backup of KvCluster {{ $labels.namespace }}/{{ $labels.name }} fails"
      description: >-
        New writes do not reach the backup destination, or the newest backup could not be restored in a test. The condition Degraded says why:
        "kubectl -n {{ $labels.namespace }} describe kv {{ $labels.name }}".

  - alert: KelvinOperatorDown
    expr: absent(up{job="kelvin-operator-metrics",namespace="kelvin-system"} == 1)
    for: 10m
    labels:
      severity: warning
    annotations:
      manual: docs/alerts.md#kelvinoperatordown
      summary: "The Kelvin operator is away"
      description: >-
        Clusters serve on, but nobody repairs, scales or upgrades them. Look at its pods and their logs: "kubectl -n kelvin-system
        get pods -l app.kubernetes.io/name=kelvin-operator". If it runs, Prometheus does not scrape it (metrics.serviceMonitor).
