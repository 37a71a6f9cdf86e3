# Which alerts fire in which situation: promtool test rules e2e/src/test/resources/alerts-test.yaml
#
# The rules only sum up the series of peers, so one series stands for all peers.
rule_files: [../../../../charts/kelvin-operator/files/alerts.yaml]
tests:
- name: a replacement with a spare voter
  interval: 1m
  input_series:
  - {series: 'kelvin_cluster_voters{namespace="shop",name="demo"}', values: 4+0x20}
  - {series: 'kelvin_cluster_spec_replicas{namespace="shop",name="demo"}', values: 3+0x20}
  - {series: 'kelvin_build_info{namespace="shop",job="demo-etcd",instance="0"}', values: 1+0x20}
  - {series: 'etcd_server_is_leader{namespace="shop",job="demo-etcd",instance="0"}', values: 1+0x20}
  - {series: 'etcd_network_known_peers{namespace="shop",job="demo-etcd",instance="0"}', values: 4+0x20}
  - {series: 'etcd_network_active_peers{namespace="shop",job="demo-etcd",instance="0"}', values: 3+0x20}
  - {series: 'kelvin_cluster_ids{namespace="shop",name="demo"}', values: 1+0x20}
  - {series: 'kelvin_cluster_other_histories{namespace="shop",name="demo"}', values: 0+0x20}
  - {series: 'kelvin_cluster_condition{namespace="shop",name="demo",type="AtRisk"}', values: 0+0x20}
  promql_expr_test:
  - expr: &fired 'count by (alertname) (max_over_time(ALERTS{alertstate="firing",alertname!="KelvinOperatorDown"}[20m]))'
    eval_time: 20m
    exp_samples: []

- name: a single member with its spare
  interval: 1m
  input_series:
  - {series: 'kelvin_cluster_voters{namespace="shop",name="demo"}', values: 2+0x20}
  - {series: 'kelvin_cluster_spec_replicas{namespace="shop",name="demo"}', values: 1+0x20}
  - {series: 'kelvin_build_info{namespace="shop",job="demo-etcd",instance="0"}', values: 1+0x20}
  - {series: 'etcd_server_is_leader{namespace="shop",job="demo-etcd",instance="0"}', values: 1+0x20}
  - {series: 'etcd_network_known_peers{namespace="shop",job="demo-etcd",instance="0"}', values: 2+0x20}
  - {series: 'etcd_network_active_peers{namespace="shop",job="demo-etcd",instance="0"}', values: 1+0x20}
  promql_expr_test:
  - expr: *fired
    eval_time: 20m
    exp_samples: []

- name: two of two voters are healthy, and the spec asks for three
  interval: 1m
  input_series:
  - {series: 'kelvin_cluster_voters{namespace="shop",name="demo"}', values: 2+0x20}
  - {series: 'kelvin_cluster_spec_replicas{namespace="shop",name="demo"}', values: 3+0x20}
  - {series: 'kelvin_build_info{namespace="shop",job="demo-etcd",instance="0"}', values: 1+0x20}
  - {series: 'etcd_server_is_leader{namespace="shop",job="demo-etcd",instance="0"}', values: 1+0x20}
  - {series: 'etcd_network_known_peers{namespace="shop",job="demo-etcd",instance="0"}', values: 2+0x20}
  - {series: 'etcd_network_active_peers{namespace="shop",job="demo-etcd",instance="0"}', values: 1+0x20}
  promql_expr_test:
  - expr: *fired
    eval_time: 20m
    exp_samples:
    - {labels: '{alertname="KelvinQuorumAtRisk"}', value: 1}
    - {labels: '{alertname="KelvinTooFewVoters"}', value: 1}

- name: one of three voters is away
  interval: 1m
  input_series:
  - {series: 'kelvin_cluster_voters{namespace="shop",name="demo"}', values: 3+0x20}
  - {series: 'kelvin_cluster_spec_replicas{namespace="shop",name="demo"}', values: 3+0x20}
  - {series: 'kelvin_build_info{namespace="shop",job="demo-etcd",instance="0"}', values: 1+0x20}
  - {series: 'etcd_server_is_leader{namespace="shop",job="demo-etcd",instance="0"}', values: 1+0x20}
  - {series: 'etcd_network_known_peers{namespace="shop",job="demo-etcd",instance="0"}', values: 3+0x20}
  - {series: 'etcd_network_active_peers{namespace="shop",job="demo-etcd",instance="0"}', values: 1+0x20}
  promql_expr_test:
  - expr: *fired
    eval_time: 20m
    exp_samples:
    - {labels: '{alertname="KelvinQuorumAtRisk"}', value: 1}
    - {labels: '{alertname="KelvinMemberDown"}', value: 1}

- name: four voters, and the spec asks for five
  interval: 1m
  input_series:
  - {series: 'kelvin_cluster_voters{namespace="shop",name="demo"}', values: 4+0x20}
  - {series: 'kelvin_cluster_spec_replicas{namespace="shop",name="demo"}', values: 5+0x20}
  - {series: 'kelvin_build_info{namespace="shop",job="demo-etcd",instance="0"}', values: 1+0x20}
  - {series: 'etcd_server_is_leader{namespace="shop",job="demo-etcd",instance="0"}', values: 1+0x20}
  - {series: 'etcd_network_known_peers{namespace="shop",job="demo-etcd",instance="0"}', values: 4+0x20}
  - {series: 'etcd_network_active_peers{namespace="shop",job="demo-etcd",instance="0"}', values: 3+0x20}
  promql_expr_test:
  - expr: *fired
    eval_time: 20m
    exp_samples:
    - {labels: '{alertname="KelvinTooFewVoters"}', value: 1}

- name: a new cluster gets its voters
  interval: 1m
  input_series:
  - {series: 'kelvin_cluster_voters{namespace="shop",name="demo"}', values: 1 1 2 2 3+0x16}
  - {series: 'kelvin_cluster_spec_replicas{namespace="shop",name="demo"}', values: 3+0x20}
  promql_expr_test:
  - expr: *fired
    eval_time: 20m
    exp_samples: []

- name: a hibernated cluster
  interval: 1m
  input_series:
  - {series: 'kelvin_cluster_voters{namespace="shop",name="demo"}', values: 2+0x20}
  - {series: 'kelvin_cluster_spec_replicas{namespace="shop",name="demo"}', values: 3+0x20}
  - {series: 'kelvin_cluster_condition{namespace="shop",name="demo",type="Hibernated"}', values: 1+0x20}
  - {series: 'kelvin_cluster_condition{namespace="shop",name="demo",type="Available"}', values: 0+0x20}
  - {series: 'kelvin_cluster_condition{namespace="shop",name="demo",type="AtRisk"}', values: 1+0x20}
  promql_expr_test:
  - expr: *fired
    eval_time: 20m
    exp_samples: []

- name: the operator cannot tell whether the cluster is available
  interval: 1m
  input_series:
  - {series: 'kelvin_cluster_condition{namespace="shop",name="demo",type="Available"}', values: NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN}
  - {series: 'kelvin_cluster_voters{namespace="shop",name="demo"}', values: NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN}
  - {series: 'kelvin_cluster_spec_replicas{namespace="shop",name="demo"}', values: 3+0x20}
  promql_expr_test:
  - expr: *fired
    eval_time: 20m
    exp_samples: []

- name: a member keeps another history
  interval: 1m
  input_series:
  - {series: 'kelvin_cluster_condition{namespace="shop",name="demo",type="AtRisk"}', values: 1+0x20}
  - {series: 'kelvin_cluster_other_histories{namespace="shop",name="demo"}', values: 1+0x20}
  promql_expr_test:
  - expr: *fired
    eval_time: 20m
    exp_samples:
    - {labels: '{alertname="KelvinClusterAtRisk"}', value: 1}
    - {labels: '{alertname="KelvinOtherHistory"}', value: 1}

- name: two cluster IDs
  interval: 1m
  input_series:
  - {series: 'kelvin_cluster_ids{namespace="shop",name="demo"}', values: 2+0x20}
  promql_expr_test:
  - expr: *fired
    eval_time: 20m
    exp_samples:
    - {labels: '{alertname="KelvinMembersDisagree"}', value: 1}

- name: two leaders
  interval: 1m
  input_series:
  - {series: 'kelvin_build_info{namespace="shop",job="demo-etcd",instance="0"}', values: 1+0x20}
  - {series: 'kelvin_build_info{namespace="shop",job="demo-etcd",instance="1"}', values: 1+0x20}
  - {series: 'etcd_server_is_leader{namespace="shop",job="demo-etcd",instance="0"}', values: 1+0x20}
  - {series: 'etcd_server_is_leader{namespace="shop",job="demo-etcd",instance="1"}', values: 1+0x20}
  promql_expr_test:
  - expr: *fired
    eval_time: 20m
    exp_samples:
    - {labels: '{alertname="KelvinMembersDisagree"}', value: 1}

- name: two revisions after the same entry
  interval: 1m
  input_series:
  - {series: 'kelvin_build_info{namespace="shop",job="demo-etcd",instance="0"}', values: 1+0x20}
  - {series: 'kelvin_build_info{namespace="shop",job="demo-etcd",instance="1"}', values: 1+0x20}
  - {series: 'etcd_server_proposals_applied_total{namespace="shop",job="demo-etcd",instance="0"}', values: 90+0x20}
  - {series: 'etcd_server_proposals_applied_total{namespace="shop",job="demo-etcd",instance="1"}', values: 90+0x20}
  - {series: 'etcd_debugging_mvcc_current_revision{namespace="shop",job="demo-etcd",instance="0"}', values: 50+0x20}
  - {series: 'etcd_debugging_mvcc_current_revision{namespace="shop",job="demo-etcd",instance="1"}', values: 49+0x20}
  promql_expr_test:
  - expr: *fired
    eval_time: 20m
    exp_samples:
    - {labels: '{alertname="KelvinMembersDisagree"}', value: 1}

- name: a member that lags
  interval: 1m
  input_series:
  - {series: 'kelvin_build_info{namespace="shop",job="demo-etcd",instance="0"}', values: 1+0x20}
  - {series: 'kelvin_build_info{namespace="shop",job="demo-etcd",instance="1"}', values: 1+0x20}
  - {series: 'etcd_server_proposals_applied_total{namespace="shop",job="demo-etcd",instance="0"}', values: 90+0x20}
  - {series: 'etcd_server_proposals_applied_total{namespace="shop",job="demo-etcd",instance="1"}', values: 89+0x20}
  - {series: 'etcd_debugging_mvcc_current_revision{namespace="shop",job="demo-etcd",instance="0"}', values: 50+0x20}
  - {series: 'etcd_debugging_mvcc_current_revision{namespace="shop",job="demo-etcd",instance="1"}', values: 49+0x20}
  promql_expr_test:
  - expr: *fired
    eval_time: 20m
    exp_samples: []

- name: members of etcd
  interval: 1m
  input_series:
  - {series: 'etcd_server_is_leader{namespace="shop",job="demo-etcd",instance="0"}', values: 1+0x20}
  - {series: 'etcd_server_is_leader{namespace="shop",job="demo-etcd",instance="1"}', values: 1+0x20}
  - {series: 'etcd_server_proposals_applied_total{namespace="shop",job="demo-etcd",instance="0"}', values: 90+0x20}
  - {series: 'etcd_server_proposals_applied_total{namespace="shop",job="demo-etcd",instance="1"}', values: 90+0x20}
  - {series: 'etcd_debugging_mvcc_current_revision{namespace="shop",job="demo-etcd",instance="0"}', values: 50+0x20}
  - {series: 'etcd_debugging_mvcc_current_revision{namespace="shop",job="demo-etcd",instance="1"}', values: 49+0x20}
  promql_expr_test:
  - expr: *fired
    eval_time: 20m
    exp_samples: []

- name: the alarm CORRUPT
  interval: 1m
  input_series:
  - {series: 'kelvin_build_info{namespace="shop",job="demo-etcd",instance="0"}', values: 1+0x20}
  - {series: 'kelvin_build_info{namespace="shop",job="demo-etcd",instance="1"}', values: 1+0x20}
  - {series: 'etcd_server_healthcheck{namespace="shop",job="demo-etcd",instance="0",type="readyz",name="data_corruption"}', values: 0+0x20}
  promql_expr_test:
  - expr: *fired
    eval_time: 20m
    exp_samples:
    - {labels: '{alertname="KelvinDataCorrupt"}', value: 1}
