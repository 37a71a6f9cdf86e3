# What Kelvin's clusters need, even without an operator. Apply it before kelvin-operator.yaml.
# Made from charts/kelvin-operator by scripts/manifests.
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
  labels:
    app.kubernetes.io/instance: kelvin-operator
    app.kubernetes.io/name: kelvin-operator
    app.kubernetes.io/version: 0.7.0-SNAPSHOT
  name: kvclusters.kelvin.dev
spec:
  group: kelvin.dev
  names:
    kind: KvCluster
    plural: kvclusters
    shortNames:
    - kv
    singular: kvcluster
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.readyReplicas
      name: Ready
      priority: 0
      type: integer
    - jsonPath: .spec.replicas
      name: Desired
      priority: 0
      type: integer
    - jsonPath: .status.conditions[?(@.type=="Available")].status
      name: Available
      priority: 0
      type: string
    - jsonPath: .status.conditions[?(@.type=="Degraded")].status
      name: Degraded
      priority: 0
      type: string
    - jsonPath: .status.conditions[?(@.type=="Hibernated")].status
      name: Hibernated
      priority: 0
      type: string
    - jsonPath: .status.role
      name: Role
      priority: 0
      type: string
    - jsonPath: .status.standby.lagSeconds
      name: Lag
      priority: 0
      type: integer
    - jsonPath: .status.leader
      name: Leader
      priority: 0
      type: string
    - jsonPath: .status.version
      name: Version
      priority: 0
      type: string
    - jsonPath: .status.security
      name: Security
      priority: 0
      type: string
    - jsonPath: .status.operation.kind
      name: Operation
      priority: 0
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      priority: 0
      type: date
    - jsonPath: .status.backup.restorableTo.time
      name: Backed-Up
      priority: 1
      type: string
    - jsonPath: .status.clusterId
      name: Cluster-ID
      priority: 1
      type: string
    - jsonPath: .status.certificatesExpireAt
      name: Certificates-Expire
      priority: 1
      type: string
    - jsonPath: .status.confirmedAt
      name: Confirmed
      priority: 1
      type: date
    - jsonPath: .status.conditions[?(@.type=="Ready")].message
      name: Message
      priority: 1
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: A replicated key-value store with etcd's API. The operator creates,
          scales, upgrades and repairs it.
        properties:
          spec:
            default: {}
            description: The desired state of the cluster. An empty spec means three
              members with volumes of 10Gi, TLS and authentication. You can change
              every field later, unless its description says otherwise.
            properties:
              auth:
                description: Users and their passwords. Clients of a new cluster have
                  to log in unless enabled is false. The Secret NAME-app has all that
                  an application needs, and NAME-root has the password of root. If
                  you remove this field or one of its own, the cluster keeps what
                  it has.
                properties:
                  enabled:
                    description: 'Set it to false if clients are not to log in. The
                      users stay in the cluster. Default: true if spec.auth is there.'
                    type: boolean
                  roles:
                    description: Roles for users. The operator undoes all other changes
                      of these roles, and leaves other roles alone. It deletes a role
                      that you remove from this list. The role kelvin-app may read
                      and write all keys, unless you declare it.
                    items:
                      properties:
                        name:
                          description: Name of the role.
                          maxLength: 253
                          minLength: 1
                          type: string
                        permissions:
                          description: What users with this role may do.
                          items:
                            properties:
                              access:
                                description: read, write or readwrite.
                                enum:
                                - read
                                - readwrite
                                - write
                                type: string
                              key:
                                description: The key, or the first key of a range.
                                maxLength: 1024
                                minLength: 1
                                type: string
                              prefix:
                                description: Beginning of all keys that are meant.
                                  With an empty prefix, these are all keys.
                                maxLength: 1024
                                type: string
                              rangeEnd:
                                description: End of a range that begins with key.
                                  The permission does not include this key.
                                maxLength: 1024
                                minLength: 1
                                type: string
                            required:
                            - access
                            type: object
                          maxItems: 64
                          type: array
                          x-kubernetes-validations:
                          - message: each permission has a key or a prefix, and rangeEnd
                              needs a key that comes before it
                            rule: self.all(p, has(p.key) != has(p.prefix) && (!has(p.rangeEnd)
                              || has(p.key) && p.key < p.rangeEnd))
                      required:
                      - name
                      type: object
                    maxItems: 64
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                    x-kubernetes-validations:
                    - message: 'the role root may do everything already: choose another
                        name'
                      rule: self.all(r, r.name != 'root')
                  rootSecretName:
                    description: 'Secret with root''s password, under the key password.
                      Default: NAME-root, which the operator makes if there is none.
                      When the Secret changes, root gets the new password.'
                    maxLength: 253
                    minLength: 1
                    pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                    type: string
                  users:
                    description: Users. The operator undoes all other changes of these
                      users, and leaves other users alone. It deletes a user that
                      you remove from this list. There is also the user app with the
                      role kelvin-app, until you declare it yourself. A cluster that
                      had authentication before 0.6.0 does not get that user.
                    items:
                      properties:
                        name:
                          description: Name with which the user logs in.
                          maxLength: 253
                          minLength: 1
                          type: string
                        passwordSecret:
                          description: Where the password is. When the Secret changes,
                            the user gets the new password. For a user that never
                            had this field, the operator keeps the Secret NAME-USER,
                            with the address of the cluster, a password and a certificate.
                          properties:
                            key:
                              default: password
                              description: 'Key of the password in the Secret. Default:
                                password.'
                              maxLength: 253
                              minLength: 1
                              type: string
                            name:
                              description: Name of the Secret, in the namespace of
                                the KvCluster. With "", the operator keeps a Secret
                                for the user again.
                              maxLength: 253
                              pattern: ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$
                              type: string
                          required:
                          - name
                          type: object
                        roles:
                          description: Roles of the user, from this spec or from the
                            cluster. With the role root, the user may do everything.
                          items:
                            type: string
                          maxItems: 64
                          type: array
                      required:
                      - name
                      type: object
                    maxItems: 64
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                    x-kubernetes-validations:
                    - message: 'the users root and kelvin-operator are there already:
                        choose another name'
                      rule: self.all(u, !(u.name in ['root', 'kelvin-operator']))
                    - message: a user without passwordSecret gets the Secret CLUSTER-USER,
                        so its name has at most 63 small letters, digits and dashes,
                        and ends with neither -tls nor -token
                      rule: self.all(u, u.?passwordSecret.name.orValue('') != '' ||
                        u.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$') && size(u.name)
                        <= 63 && !u.name.matches('-(tls|token)$'))
                type: object
              backup:
                description: 'Backups: snapshots on a schedule, and every change between
                  them. They stay when you remove this field or delete the cluster.'
                properties:
                  continuous:
                    description: 'Whether to keep every change between the snapshots.
                      Default: true.'
                    type: boolean
                  identitySecretName:
                    description: Secret with a private key of age, under the key identity.
                      Without it, the test of an encrypted backup checks only that
                      it is complete and undamaged.
                    maxLength: 253
                    minLength: 1
                    pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                    type: string
                  recipients:
                    description: 'Public keys of age. The backups are encrypted so
                      that each of their private keys opens them. The single entry
                      none switches encryption off. Default: the keys that the destination
                      remembers.'
                    items:
                      pattern: ^(age1[0-9a-z]+|none)$
                      type: string
                    maxItems: 16
                    minItems: 1
                    type: array
                    x-kubernetes-validations:
                    - message: backup.recipients has public keys of age, or the single
                        entry none
                      rule: self.size() == 1 || !('none' in self)
                  retention:
                    description: 'How far back a restore can go, for example 36h or
                      7d. Default: what the destination remembers, or else all backups
                      stay.'
                    maxLength: 16
                    pattern: ^([0-9]+(\.[0-9]+)?(ns|us|ms|s|m|h|d))+$
                    type: string
                  schedule:
                    description: 'When to take a snapshot: the five fields of cron,
                      @hourly, @daily (the default), @weekly or @monthly.'
                    maxLength: 128
                    minLength: 1
                    type: string
                  target:
                    description: Where the backups are kept.
                    properties:
                      caSecretName:
                        description: Secret with the CA of the S3 server (ca.crt).
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        type: string
                      claimName:
                        description: PersistentVolumeClaim to use instead of a bucket.
                          The backups are in its directory kelvin-backup.
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        type: string
                      endpoint:
                        description: 'URL of the S3 server, for example https://s3.example.org.
                          Default: that of AWS.'
                        maxLength: 1024
                        pattern: ^https?://.+$
                        type: string
                      pathStyle:
                        description: 'Whether the bucket is named in the path, and
                          not in the host name. Default: true with an endpoint.'
                        type: boolean
                      region:
                        description: 'Region of the bucket. Default with an endpoint:
                          us-east-1.'
                        maxLength: 64
                        minLength: 1
                        type: string
                      secretName:
                        description: Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
                          All its keys become environment variables. Without it, the
                          identity of pod.serviceAccountName is used.
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        type: string
                      url:
                        description: s3://BUCKET or s3://BUCKET/PREFIX. The bucket
                          must exist. Give each cluster a prefix of its own.
                        maxLength: 1024
                        pattern: ^s3://[^/]+(/.*)?$
                        type: string
                    type: object
                    x-kubernetes-validations:
                    - message: a target has a url, such as s3://BUCKET/PREFIX, or
                        a claimName
                      rule: has(self.url) != has(self.claimName)
                    - message: a target with a claimName has no other field
                      rule: has(self.url) || !(has(self.endpoint) || has(self.region)
                        || has(self.pathStyle) || has(self.secretName) || has(self.caSecretName))
                  testSchedule:
                    description: 'When to restore the newest backup as a test: a schedule,
                      or never. Default: @daily.'
                    maxLength: 128
                    minLength: 1
                    type: string
                  timeZone:
                    description: 'Time zone of the schedules, for example Europe/Berlin.
                      Default: UTC.'
                    maxLength: 64
                    minLength: 1
                    type: string
                required:
                - target
                type: object
              bootstrap:
                description: Where the first data of the cluster comes from. Without
                  this field, it restores the newest backup in spec.backup.target,
                  and starts empty if there is none. Once it has the data, this field
                  has no effect.
                properties:
                  fromBackup:
                    description: Backups to restore, also for point-in-time recovery.
                      By default, it is the newest state in spec.backup.target. The
                      new cluster skips revisions, so that watches of the old one
                      start again.
                    properties:
                      at:
                        description: 'A time with its zone, or a revision in quotes.
                          Default: the newest state.'
                        maxLength: 64
                        type: string
                        x-kubernetes-validations:
                        - message: fromBackup.at is a time with its zone, such as
                            2027-01-02T14:02:00+01:00, or a revision
                          rule: self.matches('^([1-9][0-9]*|[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9:.]+(Z|[-+][0-9]{2}:[0-9]{2}))$')
                      identitySecretName:
                        description: 'Secret with the private key of age for encrypted
                          backups, under the key identity. Default: spec.backup.identitySecretName.'
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        type: string
                      optional:
                        description: 'If true, the cluster starts empty when the destination
                          answers and has no backup at all. With at or timeline, a
                          backup is always required. Default: false.'
                        type: boolean
                      target:
                        description: 'Where the backups are. Default: spec.backup.target.'
                        properties:
                          caSecretName:
                            description: Secret with the CA of the S3 server (ca.crt).
                            maxLength: 253
                            minLength: 1
                            pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                            type: string
                          claimName:
                            description: PersistentVolumeClaim to use instead of a
                              bucket. The backups are in its directory kelvin-backup.
                            maxLength: 253
                            minLength: 1
                            pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                            type: string
                          endpoint:
                            description: 'URL of the S3 server, for example https://s3.example.org.
                              Default: that of AWS.'
                            maxLength: 1024
                            pattern: ^https?://.+$
                            type: string
                          pathStyle:
                            description: 'Whether the bucket is named in the path,
                              and not in the host name. Default: true with an endpoint.'
                            type: boolean
                          region:
                            description: 'Region of the bucket. Default with an endpoint:
                              us-east-1.'
                            maxLength: 64
                            minLength: 1
                            type: string
                          secretName:
                            description: Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
                              All its keys become environment variables. Without it,
                              the identity of pod.serviceAccountName is used.
                            maxLength: 253
                            minLength: 1
                            pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                            type: string
                          url:
                            description: s3://BUCKET or s3://BUCKET/PREFIX. The bucket
                              must exist. Give each cluster a prefix of its own.
                            maxLength: 1024
                            pattern: ^s3://[^/]+(/.*)?$
                            type: string
                        type: object
                        x-kubernetes-validations:
                        - message: a target has a url, such as s3://BUCKET/PREFIX,
                            or a claimName
                          rule: has(self.url) != has(self.claimName)
                        - message: a target with a claimName has no other field
                          rule: has(self.url) || !(has(self.endpoint) || has(self.region)
                            || has(self.pathStyle) || has(self.secretName) || has(self.caSecretName))
                      timeline:
                        description: ID of the cluster whose backups are meant, if
                          those of several clusters would fit.
                        pattern: ^[0-9a-f]{16}$
                        type: string
                    type: object
                  fromEtcd:
                    description: A running etcd. The new cluster copies it and follows
                      it with the same revisions. It refuses writes from the phase
                      Following to the cutover. An earlier write makes the migration
                      fail.
                    properties:
                      abandon:
                        description: Set it to true to give the migration up. etcd
                          goes on as before, and this cluster is of no further use.
                        type: boolean
                      cutover:
                        description: Set it to 1 to stop all writes in etcd, compare
                          the keys and open this cluster. Each number is tried once.
                          To try again after a failure, raise it.
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      endpoints:
                        description: Client URLs of etcd, for example https://etcd-0.etcd-headless.shop.svc:2379.
                          They must work while etcd is not ready, because the cutover
                          makes its probes fail.
                        items:
                          pattern: ^https?://[^,/@ ]+:[0-9]+$
                          type: string
                        maxItems: 16
                        minItems: 1
                        type: array
                      tlsSecretName:
                        description: Secret with etcd's CA (ca.crt), with a client
                          certificate (tls.crt, tls.key), or with both.
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        type: string
                      userSecretName:
                        description: Secret with the keys username and password, of
                          a user who has the role root in etcd. The new cluster needs
                          authentication.
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        type: string
                    required:
                    - endpoints
                    type: object
                    x-kubernetes-validations:
                    - message: with fromEtcd.tlsSecretName, all endpoints begin with
                        https://
                      rule: self.endpoints.all(e, e.startsWith('https://')) || !has(self.tlsSecretName)
                    - message: 'fromEtcd.abandon is final: to migrate again, create
                        another KvCluster'
                      rule: self.?abandon.orValue(false) || !oldSelf.?abandon.orValue(false)
                  fromSnapshot:
                    description: A snapshot of Kelvin or etcd, saved with etcdctl
                      snapshot save. The new cluster starts with its data.
                    properties:
                      bumpRevision:
                        description: Number of revisions to skip after the revision
                          of the snapshot. By default, the new cluster skips all that
                          the old one can have used, and keeps the history. 0 skips
                          none. Other numbers need markCompacted.
                        maximum: 281474976710656
                        minimum: 0
                        type: integer
                      claimName:
                        description: PersistentVolumeClaim that contains the file,
                          in the namespace of the KvCluster. The first pod mounts
                          it read-only until the cluster is created.
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        type: string
                      markCompacted:
                        description: Marks all revisions up to the new one as compacted.
                          Needs bumpRevision.
                        type: boolean
                      path:
                        description: Path of the file within the volume, for example
                          backups/monday.db. The file must be readable for group 65532
                          or for all users.
                        maxLength: 1024
                        minLength: 1
                        type: string
                    required:
                    - claimName
                    - path
                    type: object
                    x-kubernetes-validations:
                    - message: 'fromSnapshot.bumpRevision and markCompacted go together:
                        who watched the old cluster must be told that revisions were
                        skipped'
                      rule: (has(self.bumpRevision) && self.bumpRevision > 0) == (has(self.markCompacted)
                        && self.markCompacted)
                    - message: 'fromSnapshot.path is relative to the volume: no /
                        at its beginning, and no .. in it'
                      rule: '!self.path.startsWith(''/'') && self.path != ''..'' &&
                        !self.path.startsWith(''../'') && !self.path.contains(''/../'')
                        && !self.path.endsWith(''/..'')'
                type: object
                x-kubernetes-validations:
                - message: 'a cluster has one origin: set only one field of bootstrap'
                  rule: '[has(self.fromSnapshot), has(self.fromEtcd), has(self.fromBackup)].filter(given,
                    given).size() <= 1'
              failover:
                description: Opens a standby or a fenced cluster without its primary,
                  and loses the writes that it lacks. It takes effect only if it is
                  status.standby.epoch + 1 and standby is false, so an old manifest
                  cannot repeat it.
                minimum: 1
                type: integer
              hibernate:
                description: 'If true, the pods stop and the volumes stay. With spec.backup,
                  a last snapshot is saved first. Set it to false to wake the cluster.
                  Default: false.'
                type: boolean
              image:
                description: Image to use instead of the default one, for example
                  from your own registry. It cannot be combined with version. A change
                  causes a rolling update.
                maxLength: 512
                minLength: 1
                type: string
              inheritedMetadata:
                description: Labels and annotations for all objects of the cluster,
                  such as services, pods and volume claims. A change causes a rolling
                  update. Existing volume claims keep their labels and annotations.
                properties:
                  annotations:
                    additionalProperties:
                      type: string
                    description: Annotations. They cannot replace the operator's own
                      annotations.
                    maxProperties: 64
                    type: object
                    x-kubernetes-validations:
                    - message: 'what begins with kelvin.dev/ is how the operator marks
                        its objects: choose another name'
                      rule: self.all(k, !k.startsWith('kelvin.dev/'))
                  labels:
                    additionalProperties:
                      maxLength: 63
                      pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                      type: string
                    description: Labels. They cannot replace the operator's own labels.
                    maxProperties: 64
                    type: object
                    x-kubernetes-validations:
                    - message: 'what begins with kelvin.dev/ is how the operator marks
                        its objects: choose another name'
                      rule: self.all(k, !k.startsWith('kelvin.dev/'))
                type: object
              metrics:
                description: How Prometheus collects the metrics of the members.
                properties:
                  from:
                    description: Who can read the metrics and nothing else, in the
                      format of network.from. With this field, the members have port
                      2382 for that, and the ServiceMonitor uses it. Adding or removing
                      the field causes a rolling update.
                    items:
                      properties:
                        ipBlock:
                          properties:
                            cidr:
                              type: string
                            except:
                              items:
                                type: string
                              type: array
                          required:
                          - cidr
                          type: object
                        namespaceSelector:
                          properties:
                            matchExpressions:
                              items:
                                properties:
                                  key:
                                    type: string
                                  operator:
                                    type: string
                                  values:
                                    items:
                                      type: string
                                    type: array
                                required:
                                - key
                                - operator
                                type: object
                              type: array
                            matchLabels:
                              additionalProperties:
                                maxLength: 63
                                pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                                type: string
                              type: object
                          type: object
                        podSelector:
                          properties:
                            matchExpressions:
                              items:
                                properties:
                                  key:
                                    type: string
                                  operator:
                                    type: string
                                  values:
                                    items:
                                      type: string
                                    type: array
                                required:
                                - key
                                - operator
                                type: object
                              type: array
                            matchLabels:
                              additionalProperties:
                                maxLength: 63
                                pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                                type: string
                              type: object
                          type: object
                      type: object
                    maxItems: 64
                    type: array
                    x-kubernetes-validations:
                    - message: each entry of metrics.from has an ipBlock, or a podSelector
                        or namespaceSelector or both
                      rule: self.all(p, has(p.ipBlock) != (has(p.podSelector) || has(p.namespaceSelector)))
                  interval:
                    default: 30s
                    description: How often to scrape, for example 30s (the default).
                    maxLength: 16
                    pattern: ^([0-9]+(\.[0-9]+)?(ns|us|ms|s|m|h|d))+$
                    type: string
                  labels:
                    additionalProperties:
                      maxLength: 63
                      pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                      type: string
                    description: Labels for the ServiceMonitor. Prometheus selects
                      ServiceMonitors by their labels.
                    type: object
                  serviceMonitor:
                    default: true
                    description: 'Whether to create a ServiceMonitor if the Prometheus
                      operator''s CRD is installed. Default: true.'
                    type: boolean
                type: object
              network:
                description: Who can connect to the pods.
                properties:
                  from:
                    description: Who can connect to the client ports, in the format
                      of from in a NetworkPolicy (kubectl explain networkpolicy.spec.ingress.from).
                      An empty list admits everybody. If you remove the field, the
                      list stays. In a cluster that never had it, pods of the same
                      namespace and of tenantNamespaces can connect, or everybody
                      if a service for clients is a NodePort or LoadBalancer.
                    items:
                      properties:
                        ipBlock:
                          properties:
                            cidr:
                              type: string
                            except:
                              items:
                                type: string
                              type: array
                          required:
                          - cidr
                          type: object
                        namespaceSelector:
                          properties:
                            matchExpressions:
                              items:
                                properties:
                                  key:
                                    type: string
                                  operator:
                                    type: string
                                  values:
                                    items:
                                      type: string
                                    type: array
                                required:
                                - key
                                - operator
                                type: object
                              type: array
                            matchLabels:
                              additionalProperties:
                                maxLength: 63
                                pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                                type: string
                              type: object
                          type: object
                        podSelector:
                          properties:
                            matchExpressions:
                              items:
                                properties:
                                  key:
                                    type: string
                                  operator:
                                    type: string
                                  values:
                                    items:
                                      type: string
                                    type: array
                                required:
                                - key
                                - operator
                                type: object
                              type: array
                            matchLabels:
                              additionalProperties:
                                maxLength: 63
                                pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                                type: string
                              type: object
                          type: object
                      type: object
                    maxItems: 64
                    type: array
                    x-kubernetes-validations:
                    - message: each entry of network.from has an ipBlock, or a podSelector
                        or namespaceSelector or both
                      rule: self.all(p, has(p.ipBlock) != (has(p.podSelector) || has(p.namespaceSelector)))
                type: object
              node:
                description: Settings of the members. Sizes also take the units of
                  Kubernetes, such as 8Gi. A change causes a rolling update.
                properties:
                  autoCompactionMode:
                    description: 'What automatic compaction keeps: a time (periodic),
                      a number of revisions (revision), or what fits beside the live
                      data (space). Default: periodic with a retention. Without one,
                      it is space for a cluster that was bootstrapped by 0.6.0 or
                      later.'
                    enum:
                    - periodic
                    - revision
                    - space
                    type: string
                  autoCompactionRetention:
                    description: 'History that automatic compaction keeps: a time
                      such as 30m, 1h or 1d, a number of hours, or a number of revisions.
                      0 keeps everything.'
                    maxLength: 16
                    pattern: ^([0-9]+|([0-9]+(\.[0-9]+)?(ns|us|ms|s|m|h|d))+)$
                    type: string
                  corruptCheckTime:
                    description: Time between two checks of a member's data for damage,
                      for example 6h (the default). 0 turns them off.
                    maxLength: 16
                    pattern: ^(0|([0-9]+(\.[0-9]+)?(ns|us|ms|s|m|h|d))+)$
                    type: string
                  diskReserve:
                    description: Free disk space for deletes and compaction, for example
                      256MiB. With less, writes that add data are refused. The default
                      follows the volume and the store.
                    maxLength: 16
                    pattern: ^[0-9]+(\.[0-9]+)?(Ki|Mi|Gi|Ti|Pi|k|M|G|T|P)?B?$
                    type: string
                  electionTimeout:
                    description: Time without a heartbeat after which a new leader
                      is elected, for example 1s (the default). Set a longer time
                      if the network between zones is slow.
                    maxLength: 16
                    pattern: ^([0-9]+(\.[0-9]+)?(ns|us|ms|s|m|h|d))+$
                    type: string
                  heartbeatInterval:
                    description: Time between two heartbeats of the leader, for example
                      100ms (the default). It should be about a tenth of electionTimeout.
                    maxLength: 16
                    pattern: ^([0-9]+(\.[0-9]+)?(ns|us|ms|s|m|h|d))+$
                    type: string
                  logJson:
                    description: 'Whether to write log lines as JSON. Default: false.'
                    type: boolean
                  logLevel:
                    description: 'Log level of the nodes: error, warn, info (the default),
                      debug or trace.'
                    enum:
                    - debug
                    - error
                    - info
                    - trace
                    - warn
                    type: string
                  logRetentionSize:
                    description: 'Largest size of the Raft log that is kept for members
                      that lag, for example 256MiB. Default: that, or less on a small
                      volume.'
                    maxLength: 16
                    pattern: ^[0-9]+(\.[0-9]+)?(Ki|Mi|Gi|Ti|Pi|k|M|G|T|P)?B?$
                    type: string
                  logSegmentSize:
                    description: 'Size of one file of the Raft log, for example 64MiB.
                      Default: that, or less on a small volume.'
                    maxLength: 16
                    pattern: ^[0-9]+(\.[0-9]+)?(Ki|Mi|Gi|Ti|Pi|k|M|G|T|P)?B?$
                    type: string
                  maxRequestBytes:
                    description: Largest size of a request that changes data, for
                      example 1.5MiB (the default).
                    maxLength: 16
                    pattern: ^[0-9]+(\.[0-9]+)?(Ki|Mi|Gi|Ti|Pi|k|M|G|T|P)?B?$
                    type: string
                  maxTxnOps:
                    description: 'Largest number of operations in a transaction. Default:
                      128.'
                    maximum: 1000000
                    minimum: 1
                    type: integer
                  quotaBackendBytes:
                    description: Space quota of the store, for example 8GiB. Beyond
                      it, the alarm NOSPACE is raised, and writes that add data are
                      refused until somebody disarms it. With 0, the default, only
                      the disk limits the store.
                    maxLength: 16
                    pattern: ^[0-9]+(\.[0-9]+)?(Ki|Mi|Gi|Ti|Pi|k|M|G|T|P)?B?$
                    type: string
                  requestLog:
                    description: What the audit log of the pods has beside refused
                      logins and changes of users and members.
                    properties:
                      reads:
                        description: Logs the reads of keys with these prefixes. *
                          stands for all keys.
                        items:
                          type: string
                        maxItems: 64
                        type: array
                        x-kubernetes-validations:
                        - message: 'a prefix must not be empty: ''*'' stands for all
                            keys'
                          rule: self.all(prefix, prefix != '')
                      slow:
                        description: Requests that take longer are logged, for example
                          300ms (the default). 0 logs none.
                        maxLength: 16
                        pattern: ^(0|([0-9]+(\.[0-9]+)?(ns|us|ms|s|m|h|d))+)$
                        type: string
                      writes:
                        description: Logs the writes of keys with these prefixes.
                          * stands for all keys.
                        items:
                          type: string
                        maxItems: 64
                        type: array
                        x-kubernetes-validations:
                        - message: 'a prefix must not be empty: ''*'' stands for all
                            keys'
                          rule: self.all(prefix, prefix != '')
                    type: object
                  snapshotRate:
                    description: Largest number of bytes a second for each snapshot
                      to another member, for example 100MiB (the default).
                    maxLength: 16
                    pattern: ^[0-9]+(\.[0-9]+)?(Ki|Mi|Gi|Ti|Pi|k|M|G|T|P)?B?$
                    type: string
                  storeCacheSize:
                    description: 'Size of the block cache of the store, for example
                      64MiB. Default: a share of the memory limit, or of the Kubernetes
                      node''s memory if there is no limit.'
                    maxLength: 16
                    pattern: ^[0-9]+(\.[0-9]+)?(Ki|Mi|Gi|Ti|Pi|k|M|G|T|P)?B?$
                    type: string
                  storeMemtableSize:
                    description: 'Size of the memtables of the store, for example
                      64MiB. Default: a share of the memory limit, or of the Kubernetes
                      node''s memory if there is no limit.'
                    maxLength: 16
                    pattern: ^[0-9]+(\.[0-9]+)?(Ki|Mi|Gi|Ti|Pi|k|M|G|T|P)?B?$
                    type: string
                type: object
              paused:
                default: false
                description: If true, the operator changes nothing and only updates
                  the status. The cluster continues to serve.
                type: boolean
              pod:
                description: Additional settings of the pods.
                properties:
                  affinity:
                    description: Where the pods can run (kubectl explain pod.spec.affinity).
                      If it has no podAntiAffinity, the pods run on different Kubernetes
                      nodes where possible. An empty affinity removes this rule.
                    properties:
                      nodeAffinity:
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            items:
                              properties:
                                preference:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                    matchFields:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                  type: object
                                weight:
                                  maximum: 2147483647
                                  minimum: -2147483648
                                  type: integer
                              required:
                              - weight
                              type: object
                            type: array
                          requiredDuringSchedulingIgnoredDuringExecution:
                            properties:
                              nodeSelectorTerms:
                                items:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                    matchFields:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                  type: object
                                type: array
                            required:
                            - nodeSelectorTerms
                            type: object
                        type: object
                      podAffinity:
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            items:
                              properties:
                                podAffinityTerm:
                                  properties:
                                    labelSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                        matchLabels:
                                          additionalProperties:
                                            maxLength: 63
                                            pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                                            type: string
                                          type: object
                                      type: object
                                    matchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                    mismatchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                    namespaceSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                        matchLabels:
                                          additionalProperties:
                                            maxLength: 63
                                            pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                                            type: string
                                          type: object
                                      type: object
                                    namespaces:
                                      items:
                                        type: string
                                      type: array
                                    topologyKey:
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                weight:
                                  maximum: 2147483647
                                  minimum: -2147483648
                                  type: integer
                              required:
                              - weight
                              - podAffinityTerm
                              type: object
                            type: array
                          requiredDuringSchedulingIgnoredDuringExecution:
                            items:
                              properties:
                                labelSelector:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                    matchLabels:
                                      additionalProperties:
                                        maxLength: 63
                                        pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                                        type: string
                                      type: object
                                  type: object
                                matchLabelKeys:
                                  items:
                                    type: string
                                  type: array
                                mismatchLabelKeys:
                                  items:
                                    type: string
                                  type: array
                                namespaceSelector:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                    matchLabels:
                                      additionalProperties:
                                        maxLength: 63
                                        pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                                        type: string
                                      type: object
                                  type: object
                                namespaces:
                                  items:
                                    type: string
                                  type: array
                                topologyKey:
                                  type: string
                              required:
                              - topologyKey
                              type: object
                            type: array
                        type: object
                      podAntiAffinity:
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            items:
                              properties:
                                podAffinityTerm:
                                  properties:
                                    labelSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                        matchLabels:
                                          additionalProperties:
                                            maxLength: 63
                                            pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                                            type: string
                                          type: object
                                      type: object
                                    matchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                    mismatchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                    namespaceSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                        matchLabels:
                                          additionalProperties:
                                            maxLength: 63
                                            pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                                            type: string
                                          type: object
                                      type: object
                                    namespaces:
                                      items:
                                        type: string
                                      type: array
                                    topologyKey:
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                weight:
                                  maximum: 2147483647
                                  minimum: -2147483648
                                  type: integer
                              required:
                              - weight
                              - podAffinityTerm
                              type: object
                            type: array
                          requiredDuringSchedulingIgnoredDuringExecution:
                            items:
                              properties:
                                labelSelector:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                    matchLabels:
                                      additionalProperties:
                                        maxLength: 63
                                        pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                                        type: string
                                      type: object
                                  type: object
                                matchLabelKeys:
                                  items:
                                    type: string
                                  type: array
                                mismatchLabelKeys:
                                  items:
                                    type: string
                                  type: array
                                namespaceSelector:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                    matchLabels:
                                      additionalProperties:
                                        maxLength: 63
                                        pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                                        type: string
                                      type: object
                                  type: object
                                namespaces:
                                  items:
                                    type: string
                                  type: array
                                topologyKey:
                                  type: string
                              required:
                              - topologyKey
                              type: object
                            type: array
                        type: object
                    type: object
                  annotations:
                    additionalProperties:
                      type: string
                    description: Annotations for the pods.
                    type: object
                  containerSecurityContext:
                    description: 'Security settings for the container of the member
                      (kubectl explain pod.spec.containers.securityContext). They
                      replace the default: no privileges, no capabilities, and a read-only
                      root file system.'
                    properties:
                      allowPrivilegeEscalation:
                        type: boolean
                      appArmorProfile:
                        properties:
                          localhostProfile:
                            type: string
                          type:
                            type: string
                        type: object
                      capabilities:
                        properties:
                          add:
                            items:
                              type: string
                            type: array
                          drop:
                            items:
                              type: string
                            type: array
                        type: object
                      privileged:
                        type: boolean
                      procMount:
                        type: string
                      readOnlyRootFilesystem:
                        type: boolean
                      runAsGroup:
                        type: integer
                      runAsNonRoot:
                        type: boolean
                      runAsUser:
                        type: integer
                      seLinuxOptions:
                        properties:
                          level:
                            type: string
                          role:
                            type: string
                          type:
                            type: string
                          user:
                            type: string
                        type: object
                      seccompProfile:
                        properties:
                          localhostProfile:
                            type: string
                          type:
                            type: string
                        type: object
                      windowsOptions:
                        properties:
                          gmsaCredentialSpec:
                            type: string
                          gmsaCredentialSpecName:
                            type: string
                          hostProcess:
                            type: boolean
                          runAsUserName:
                            type: string
                        type: object
                    type: object
                  containers:
                    description: Containers that run beside the member (kubectl explain
                      pod.spec.containers). They can mount the volume data, which
                      has the data of the member.
                    items:
                      properties:
                        image:
                          type: string
                        name:
                          maxLength: 63
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                          type: string
                        resources:
                          properties:
                            claims:
                              items:
                                properties:
                                  name:
                                    type: string
                                  request:
                                    type: string
                                required:
                                - name
                                type: object
                              type: array
                            limits:
                              additionalProperties:
                                anyOf:
                                - type: integer
                                - type: string
                                maxLength: 64
                                x-kubernetes-int-or-string: true
                                x-kubernetes-validations:
                                - message: a quantity is a number with a unit, such
                                    as 500m, 512Mi or 2Gi
                                  rule: 'type(self) == int ? self >= 0 : isQuantity(self)
                                    && !quantity(self).isLessThan(quantity(''0''))'
                              maxProperties: 256
                              type: object
                            requests:
                              additionalProperties:
                                anyOf:
                                - type: integer
                                - type: string
                                maxLength: 64
                                x-kubernetes-int-or-string: true
                                x-kubernetes-validations:
                                - message: a quantity is a number with a unit, such
                                    as 500m, 512Mi or 2Gi
                                  rule: 'type(self) == int ? self >= 0 : isQuantity(self)
                                    && !quantity(self).isLessThan(quantity(''0''))'
                              maxProperties: 256
                              type: object
                          type: object
                          x-kubernetes-validations:
                          - message: resources.requests must not be above resources.limits
                            rule: '!has(self.requests) || !has(self.limits) || self.requests.all(k,
                              !(k in self.limits) || !isQuantity(string(self.requests[k]))
                              || !isQuantity(string(self.limits[k])) || quantity(string(self.requests[k])).compareTo(quantity(string(self.limits[k])))
                              <= 0)'
                      required:
                      - name
                      - image
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    maxItems: 16
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                    x-kubernetes-validations:
                    - message: 'the container kelvin is the node itself: choose another
                        name'
                      rule: self.all(c, c.name != 'kelvin')
                  env:
                    description: Environment variables for the members. They can set
                      the options of a member (KELVIN_...), except for those that
                      the operator sets itself.
                    items:
                      properties:
                        name:
                          maxLength: 1024
                          type: string
                        value:
                          type: string
                        valueFrom:
                          properties:
                            configMapKeyRef:
                              properties:
                                key:
                                  type: string
                                name:
                                  type: string
                                optional:
                                  type: boolean
                              required:
                              - key
                              type: object
                            fieldRef:
                              properties:
                                apiVersion:
                                  type: string
                                fieldPath:
                                  type: string
                              required:
                              - fieldPath
                              type: object
                            fileKeyRef:
                              properties:
                                key:
                                  type: string
                                optional:
                                  type: boolean
                                path:
                                  type: string
                                volumeName:
                                  type: string
                              type: object
                            resourceFieldRef:
                              properties:
                                containerName:
                                  type: string
                                divisor:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  maxLength: 64
                                  x-kubernetes-int-or-string: true
                                  x-kubernetes-validations:
                                  - message: a quantity is a number with a unit, such
                                      as 500m, 512Mi or 2Gi
                                    rule: 'type(self) == int ? self >= 0 : isQuantity(self)
                                      && !quantity(self).isLessThan(quantity(''0''))'
                                resource:
                                  type: string
                              required:
                              - resource
                              type: object
                            secretKeyRef:
                              properties:
                                key:
                                  type: string
                                name:
                                  type: string
                                optional:
                                  type: boolean
                              required:
                              - key
                              type: object
                          type: object
                      required:
                      - name
                      type: object
                    maxItems: 64
                    type: array
                    x-kubernetes-validations:
                    - message: an environment variable can be given once
                      rule: self.all(e, !has(e.name) || self.exists_one(o, has(o.name)
                        && o.name == e.name))
                  imagePullSecrets:
                    description: Secrets for pulling the image.
                    items:
                      properties:
                        name:
                          type: string
                      type: object
                    maxItems: 16
                    type: array
                  initContainers:
                    description: Containers that run before the member starts (kubectl
                      explain pod.spec.initContainers). With restartPolicy Always,
                      they continue to run beside the member.
                    items:
                      properties:
                        image:
                          type: string
                        name:
                          maxLength: 63
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                          type: string
                        resources:
                          properties:
                            claims:
                              items:
                                properties:
                                  name:
                                    type: string
                                  request:
                                    type: string
                                required:
                                - name
                                type: object
                              type: array
                            limits:
                              additionalProperties:
                                anyOf:
                                - type: integer
                                - type: string
                                maxLength: 64
                                x-kubernetes-int-or-string: true
                                x-kubernetes-validations:
                                - message: a quantity is a number with a unit, such
                                    as 500m, 512Mi or 2Gi
                                  rule: 'type(self) == int ? self >= 0 : isQuantity(self)
                                    && !quantity(self).isLessThan(quantity(''0''))'
                              maxProperties: 256
                              type: object
                            requests:
                              additionalProperties:
                                anyOf:
                                - type: integer
                                - type: string
                                maxLength: 64
                                x-kubernetes-int-or-string: true
                                x-kubernetes-validations:
                                - message: a quantity is a number with a unit, such
                                    as 500m, 512Mi or 2Gi
                                  rule: 'type(self) == int ? self >= 0 : isQuantity(self)
                                    && !quantity(self).isLessThan(quantity(''0''))'
                              maxProperties: 256
                              type: object
                          type: object
                          x-kubernetes-validations:
                          - message: resources.requests must not be above resources.limits
                            rule: '!has(self.requests) || !has(self.limits) || self.requests.all(k,
                              !(k in self.limits) || !isQuantity(string(self.requests[k]))
                              || !isQuantity(string(self.limits[k])) || quantity(string(self.requests[k])).compareTo(quantity(string(self.limits[k])))
                              <= 0)'
                      required:
                      - name
                      - image
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    maxItems: 16
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                    x-kubernetes-validations:
                    - message: 'the container kelvin is the node itself: choose another
                        name'
                      rule: self.all(c, c.name != 'kelvin')
                  labels:
                    additionalProperties:
                      maxLength: 63
                      pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                      type: string
                    description: Labels for the pods. They cannot replace the operator's
                      own labels.
                    type: object
                  nodeSelector:
                    additionalProperties:
                      maxLength: 63
                      pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                      type: string
                    description: Labels that a Kubernetes node must have to run the
                      pods (kubectl explain pod.spec.nodeSelector).
                    maxProperties: 64
                    type: object
                  priorityClassName:
                    description: Priority class of the pods.
                    maxLength: 253
                    minLength: 1
                    pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                    type: string
                  securityContext:
                    description: 'Security settings for all containers of the pods
                      (kubectl explain pod.spec.securityContext). They replace the
                      default, which is user and group 65532 and the restricted Pod
                      Security Standard. With {runAsNonRoot: true}, OpenShift chooses
                      user and groups.'
                    properties:
                      appArmorProfile:
                        properties:
                          localhostProfile:
                            type: string
                          type:
                            type: string
                        type: object
                      fsGroup:
                        type: integer
                      fsGroupChangePolicy:
                        type: string
                      runAsGroup:
                        type: integer
                      runAsNonRoot:
                        type: boolean
                      runAsUser:
                        type: integer
                      seLinuxChangePolicy:
                        type: string
                      seLinuxOptions:
                        properties:
                          level:
                            type: string
                          role:
                            type: string
                          type:
                            type: string
                          user:
                            type: string
                        type: object
                      seccompProfile:
                        properties:
                          localhostProfile:
                            type: string
                          type:
                            type: string
                        type: object
                      supplementalGroups:
                        items:
                          type: integer
                        type: array
                      supplementalGroupsPolicy:
                        type: string
                      sysctls:
                        items:
                          properties:
                            name:
                              type: string
                            value:
                              type: string
                          required:
                          - name
                          - value
                          type: object
                        type: array
                      windowsOptions:
                        properties:
                          gmsaCredentialSpec:
                            type: string
                          gmsaCredentialSpecName:
                            type: string
                          hostProcess:
                            type: boolean
                          runAsUserName:
                            type: string
                        type: object
                    type: object
                  serviceAccountName:
                    description: 'Service account of the pods. Default: the operator
                      creates one without any rights.'
                    maxLength: 253
                    minLength: 1
                    pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                    type: string
                  terminationGracePeriodSeconds:
                    description: 'Seconds that a member has to transfer leadership
                      and to stop. Default: 60.'
                    maximum: 3600
                    minimum: 10
                    type: integer
                  tolerations:
                    description: Taints that the pods tolerate (kubectl explain pod.spec.tolerations).
                    items:
                      properties:
                        effect:
                          type: string
                        key:
                          type: string
                        operator:
                          type: string
                        tolerationSeconds:
                          type: integer
                        value:
                          type: string
                      type: object
                    maxItems: 32
                    type: array
                  topologySpreadConstraints:
                    description: 'How the pods are spread over zones and Kubernetes
                      nodes (kubectl explain pod.spec.topologySpreadConstraints).
                      Default: they run in different zones where possible.'
                    items:
                      properties:
                        labelSelector:
                          properties:
                            matchExpressions:
                              items:
                                properties:
                                  key:
                                    type: string
                                  operator:
                                    type: string
                                  values:
                                    items:
                                      type: string
                                    type: array
                                required:
                                - key
                                - operator
                                type: object
                              type: array
                            matchLabels:
                              additionalProperties:
                                maxLength: 63
                                pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                                type: string
                              type: object
                          type: object
                        matchLabelKeys:
                          items:
                            type: string
                          type: array
                        maxSkew:
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        minDomains:
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        nodeAffinityPolicy:
                          type: string
                        nodeTaintsPolicy:
                          type: string
                        topologyKey:
                          type: string
                        whenUnsatisfiable:
                          type: string
                      required:
                      - maxSkew
                      - topologyKey
                      - whenUnsatisfiable
                      type: object
                    maxItems: 16
                    type: array
                  volumeMounts:
                    description: Additional mounts in the container of the member
                      (kubectl explain pod.spec.containers.volumeMounts).
                    items:
                      properties:
                        mountPath:
                          type: string
                        mountPropagation:
                          type: string
                        name:
                          type: string
                        readOnly:
                          type: boolean
                        recursiveReadOnly:
                          type: string
                        subPath:
                          type: string
                        subPathExpr:
                          type: string
                      required:
                      - name
                      - mountPath
                      type: object
                    maxItems: 64
                    type: array
                    x-kubernetes-list-map-keys:
                    - mountPath
                    x-kubernetes-list-type: map
                    x-kubernetes-validations:
                    - message: '/var/lib/kelvin, /var/lib/kelvin-snapshot and /tmp
                        are mounted already: choose another mountPath'
                      rule: self.all(m, !(m.mountPath in ['/var/lib/kelvin', '/var/lib/kelvin-snapshot',
                        '/tmp']))
                  volumes:
                    description: Additional volumes (kubectl explain pod.spec.volumes).
                      The operator uses the names data, tmp and snapshot itself, and
                      with TLS kelvin-tls.
                    items:
                      properties:
                        name:
                          maxLength: 63
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                          type: string
                      required:
                      - name
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    maxItems: 64
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                    x-kubernetes-validations:
                    - message: 'the volumes data, tmp and snapshot are the operator''s:
                        choose another name'
                      rule: self.all(v, !(v.name in ['data', 'tmp', 'snapshot']))
                type: object
              protocols:
                description: Protocols for clients, in addition to etcd's gRPC API.
                properties:
                  cache:
                    default: false
                    description: 'Whether the members serve the binary cache protocol
                      on port 2391. Default: false. Without TLS or users, everybody
                      who can reach the pods can read and write. A change causes a
                      rolling update.'
                    type: boolean
                  http:
                    default: true
                    description: 'Whether the services have port 2381 for HTTP, with
                      an API for keys, health checks and metrics. Default: true. The
                      pods always have this port, for probes and metrics.'
                    type: boolean
                  json:
                    default: false
                    description: 'Whether the members serve JSON lines over TCP on
                      port 2392. Default: false. Without TLS or users, everybody who
                      can reach the pods can read and write. A change causes a rolling
                      update.'
                    type: boolean
                type: object
              recovery:
                description: Continues the cluster with one surviving member after
                  most members were lost for good. The status says when this is necessary,
                  and which member has the most data. Data that only the lost members
                  had is lost.
                properties:
                  bumpRevision:
                    description: Number of revisions to skip. By default, the cluster
                      skips all that the lost members can have used, and keeps the
                      history. A number marks all revisions up to the new one as compacted.
                      0 skips none.
                    maximum: 281474976710656
                    minimum: 0
                    type: integer
                  name:
                    description: Any word that differs from the name of the last recovery,
                      because the operator never repeats that one. If a quorum answers,
                      the operator refuses the recovery, and the name counts as used.
                    maxLength: 63
                    minLength: 1
                    type: string
                  survivor:
                    description: Pod that continues the cluster, for example demo-1.
                      Choose the pod that has the most data. The status names it.
                    maxLength: 253
                    minLength: 3
                    pattern: ^.+-[0-9]+$
                    type: string
                required:
                - name
                - survivor
                type: object
              replaceUnreachableAfter:
                description: 'How long the Kubernetes node of a member may be unreachable
                  before the member is replaced on another one, and its volume claim
                  is deleted. For example 90s, 30m or 2h, or never. A cordoned node
                  is waited for. The operator needs the right to list Kubernetes nodes.
                  If you remove this field, its value stays. Default for a new cluster:
                  10m.'
                pattern: ^(never|[1-9][0-9]{0,4}[smh])$
                type: string
              replicas:
                default: 3
                description: 'Number of members: 1, 3, 5 or 7. A cluster of 3 tolerates
                  the loss of one member, a cluster of 5 of two, and a cluster of
                  7 of three. You can change the number at any time, also with kubectl
                  scale.'
                maximum: 2147483647
                minimum: -2147483648
                type: integer
                x-kubernetes-validations:
                - message: 'replicas must be 1, 3, 5 or 7: an even number bears no
                    more failures than one less, and more than 7 only cost'
                  rule: self in [1, 3, 5, 7]
              resources:
                description: 'CPU and memory of each member, as in a container''s
                  resources (kubectl explain pod.spec.containers.resources). The operator
                  divides the memory limit between the JVM and the store. Default:
                  requests of 200m and 512Mi, and a limit of 1Gi, each unless you
                  name that resource. The default memory is never less than the members
                  had, and rises if their data need more. A cluster from before 0.6.0
                  gets no defaults.'
                properties:
                  claims:
                    items:
                      properties:
                        name:
                          type: string
                        request:
                          type: string
                      required:
                      - name
                      type: object
                    type: array
                  limits:
                    additionalProperties:
                      anyOf:
                      - type: integer
                      - type: string
                      maxLength: 64
                      x-kubernetes-int-or-string: true
                      x-kubernetes-validations:
                      - message: a quantity is a number with a unit, such as 500m,
                          512Mi or 2Gi
                        rule: 'type(self) == int ? self >= 0 : isQuantity(self) &&
                          !quantity(self).isLessThan(quantity(''0''))'
                    maxProperties: 256
                    type: object
                  requests:
                    additionalProperties:
                      anyOf:
                      - type: integer
                      - type: string
                      maxLength: 64
                      x-kubernetes-int-or-string: true
                      x-kubernetes-validations:
                      - message: a quantity is a number with a unit, such as 500m,
                          512Mi or 2Gi
                        rule: 'type(self) == int ? self >= 0 : isQuantity(self) &&
                          !quantity(self).isLessThan(quantity(''0''))'
                    maxProperties: 256
                    type: object
                type: object
                x-kubernetes-validations:
                - message: resources.requests must not be above resources.limits
                  rule: '!has(self.requests) || !has(self.limits) || self.requests.all(k,
                    !(k in self.limits) || !isQuantity(string(self.requests[k])) ||
                    !isQuantity(string(self.limits[k])) || quantity(string(self.requests[k])).compareTo(quantity(string(self.limits[k])))
                    <= 0)'
              services:
                description: The services that clients use.
                properties:
                  client:
                    description: The service NAME-client. It leads to all members
                      that are ready.
                    properties:
                      annotations:
                        additionalProperties:
                          type: string
                        description: Annotations for the service, for example for
                          a load balancer.
                        type: object
                      externalTrafficPolicy:
                        description: Cluster or Local. With Local, a NodePort or LoadBalancer
                          leads only to pods on the Kubernetes node that the client
                          has reached, and the pods see the address of the client.
                        enum:
                        - Cluster
                        - Local
                        type: string
                      loadBalancerClass:
                        description: 'Implementation of the LoadBalancer. Default:
                          that of the Kubernetes cluster.'
                        maxLength: 253
                        minLength: 1
                        type: string
                      loadBalancerSourceRanges:
                        description: 'Networks from which a LoadBalancer accepts connections,
                          for example 10.0.0.0/8. Default: all.'
                        items:
                          pattern: ^[0-9a-fA-F.:]+/[0-9]{1,3}$
                          type: string
                        maxItems: 64
                        type: array
                      trafficDistribution:
                        description: 'PreferSameZone or PreferSameNode: clients connect
                          to a ready member near them, if there is one. Both need
                          Kubernetes 1.34. PreferClose means the same zone, and needs
                          1.31. Default: any member.'
                        enum:
                        - PreferClose
                        - PreferSameNode
                        - PreferSameZone
                        type: string
                      type:
                        default: ClusterIP
                        description: ClusterIP, NodePort or LoadBalancer.
                        enum:
                        - ClusterIP
                        - LoadBalancer
                        - NodePort
                        type: string
                    type: object
                    x-kubernetes-validations:
                    - message: loadBalancerClass and loadBalancerSourceRanges are
                        for services of type LoadBalancer
                      rule: self.type == 'LoadBalancer' || !has(self.loadBalancerClass)
                        && !has(self.loadBalancerSourceRanges)
                    - message: externalTrafficPolicy is for services of type NodePort
                        or LoadBalancer
                      rule: self.type != 'ClusterIP' || !has(self.externalTrafficPolicy)
                    - message: 'loadBalancerClass cannot be changed while the service
                        is a LoadBalancer: make it a ClusterIP first'
                      rule: self.type != 'LoadBalancer' || oldSelf.type != 'LoadBalancer'
                        || has(self.loadBalancerClass) == has(oldSelf.loadBalancerClass)
                        && (!has(self.loadBalancerClass) || self.loadBalancerClass
                        == oldSelf.loadBalancerClass)
                  leader:
                    description: The service NAME-leader. It leads to the leader.
                    properties:
                      annotations:
                        additionalProperties:
                          type: string
                        description: Annotations for the service.
                        type: object
                      enabled:
                        default: true
                        description: 'Whether this service exists. Default: true.'
                        type: boolean
                      externalTrafficPolicy:
                        description: Cluster or Local. With Local, a NodePort or LoadBalancer
                          leads only to pods on the Kubernetes node that the client
                          has reached, and the pods see the address of the client.
                        enum:
                        - Cluster
                        - Local
                        type: string
                      loadBalancerClass:
                        description: 'Implementation of the LoadBalancer. Default:
                          that of the Kubernetes cluster.'
                        maxLength: 253
                        minLength: 1
                        type: string
                      loadBalancerSourceRanges:
                        description: 'Networks from which a LoadBalancer accepts connections,
                          for example 10.0.0.0/8. Default: all.'
                        items:
                          pattern: ^[0-9a-fA-F.:]+/[0-9]{1,3}$
                          type: string
                        maxItems: 64
                        type: array
                      type:
                        default: ClusterIP
                        description: ClusterIP, NodePort or LoadBalancer.
                        enum:
                        - ClusterIP
                        - LoadBalancer
                        - NodePort
                        type: string
                    type: object
                    x-kubernetes-validations:
                    - message: loadBalancerClass and loadBalancerSourceRanges are
                        for services of type LoadBalancer
                      rule: self.type == 'LoadBalancer' || !has(self.loadBalancerClass)
                        && !has(self.loadBalancerSourceRanges)
                    - message: externalTrafficPolicy is for services of type NodePort
                        or LoadBalancer
                      rule: self.type != 'ClusterIP' || !has(self.externalTrafficPolicy)
                    - message: 'loadBalancerClass cannot be changed while the service
                        is a LoadBalancer: make it a ClusterIP first'
                      rule: self.type != 'LoadBalancer' || oldSelf.type != 'LoadBalancer'
                        || has(self.loadBalancerClass) == has(oldSelf.loadBalancerClass)
                        && (!has(self.loadBalancerClass) || self.loadBalancerClass
                        == oldSelf.loadBalancerClass)
                type: object
              standby:
                description: 'If true, the cluster follows the backups of a primary
                  in backup.target, and takes no writes. A primary hands over when
                  you set it. A standby takes over when you remove it, as soon as
                  the primary has handed over. Default: false.'
                type: boolean
              standbyTimeline:
                description: The timeline that a standby is to follow, as 16 hex digits.
                  The cluster discards what it has beyond that timeline. Only needed
                  if the status asks for it.
                pattern: ^[0-9a-f]{16}$
                type: string
              storage:
                default: {}
                description: Where the members keep their data, and what happens to
                  it later.
                properties:
                  allowShrink:
                    description: 'If true, a smaller size moves the members to smaller
                      volumes. That size must be at least three times that of the
                      store. Default: false, so that an old manifest shrinks nothing.'
                    type: boolean
                  ephemeral:
                    description: 'Keeps the data without a volume: on the disk of
                      the Kubernetes node (Disk), or in memory (Memory), which counts
                      against the memory limit. The data of a pod is lost with the
                      pod, and a new pod gets it from the other members. Without this
                      field, the data is in volumes. Cannot be changed.'
                    enum:
                    - Disk
                    - Memory
                    type: string
                  size:
                    description: 'Size of each member''s volume, or of its ephemeral
                      storage. The members refuse writes before they exceed it. Volumes
                      grow if their storage class allows it. Otherwise the members
                      move to new volumes one at a time. A smaller size needs allowShrink.
                      If you remove this field, the size stays. Default for a new
                      cluster: 10Gi.'
                    maxLength: 32
                    minLength: 1
                    pattern: ^[0-9]+(\.[0-9]+)?(Ki|Mi|Gi|Ti|Pi|k|M|G|T|P)?B?$
                    type: string
                  storageClassName:
                    description: Storage class of the volumes. If you change it, the
                      members move to new volumes one at a time, and the old claims
                      are deleted. If you remove this field, the class stays. A new
                      cluster without it has the default class of the Kubernetes cluster.
                    maxLength: 253
                    minLength: 1
                    pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                    type: string
                  whenDeleted:
                    default: Retain
                    description: 'What happens to the volume claims when the KvCluster
                      is deleted: Retain or Delete. A new KvCluster with the same
                      name continues with the data in retained claims.'
                    enum:
                    - Delete
                    - Retain
                    type: string
                  whenScaled:
                    default: Retain
                    description: 'What happens to the volume claim of a member that
                      is removed because the cluster is scaled down: Retain or Delete.
                      If the cluster is scaled up later, the old data in a retained
                      claim is set aside.'
                    enum:
                    - Delete
                    - Retain
                    type: string
                type: object
                x-kubernetes-validations:
                - message: 'storage.ephemeral cannot be changed: create another KvCluster
                    and move the data there'
                  rule: has(self.ephemeral) == has(oldSelf.ephemeral) && (!has(self.ephemeral)
                    || self.ephemeral == oldSelf.ephemeral)
                - message: storage.storageClassName is for volumes; leave it away
                    with storage.ephemeral
                  rule: '!(has(self.ephemeral) && has(self.storageClassName))'
              taskResources:
                description: 'CPU and memory of each container that migrates, backs
                  up or restores the cluster. Default: requests of 50m and 192Mi,
                  and a limit of 768Mi. A restore has the limit of a member if that
                  is higher. Half of a higher limit is for the heap.'
                properties:
                  claims:
                    items:
                      properties:
                        name:
                          type: string
                        request:
                          type: string
                      required:
                      - name
                      type: object
                    type: array
                  limits:
                    additionalProperties:
                      anyOf:
                      - type: integer
                      - type: string
                      maxLength: 64
                      x-kubernetes-int-or-string: true
                      x-kubernetes-validations:
                      - message: a quantity is a number with a unit, such as 500m,
                          512Mi or 2Gi
                        rule: 'type(self) == int ? self >= 0 : isQuantity(self) &&
                          !quantity(self).isLessThan(quantity(''0''))'
                    maxProperties: 256
                    type: object
                  requests:
                    additionalProperties:
                      anyOf:
                      - type: integer
                      - type: string
                      maxLength: 64
                      x-kubernetes-int-or-string: true
                      x-kubernetes-validations:
                      - message: a quantity is a number with a unit, such as 500m,
                          512Mi or 2Gi
                        rule: 'type(self) == int ? self >= 0 : isQuantity(self) &&
                          !quantity(self).isLessThan(quantity(''0''))'
                    maxProperties: 256
                    type: object
                type: object
                x-kubernetes-validations:
                - message: resources.requests must not be above resources.limits
                  rule: '!has(self.requests) || !has(self.limits) || self.requests.all(k,
                    !(k in self.limits) || !isQuantity(string(self.requests[k])) ||
                    !isQuantity(string(self.limits[k])) || quantity(string(self.requests[k])).compareTo(quantity(string(self.limits[k])))
                    <= 0)'
              tenantNamespaces:
                description: Namespaces whose KvTenants can use the cluster. A new
                  cluster has none, not even its own. If you remove an entry, its
                  tenants lose their access, and their keys stay. If you remove the
                  whole field, the entries stay. Needs auth.
                items:
                  properties:
                    limits:
                      description: Highest limits of each of its tenants. They apply
                        if a KvTenant sets a higher limit, or none.
                      properties:
                        bytes:
                          anyOf:
                          - type: integer
                          - type: string
                          description: Size of the live keys and their values, for
                            example 8Gi.
                          maxLength: 64
                          x-kubernetes-int-or-string: true
                          x-kubernetes-validations:
                          - message: must be a size such as 8Gi, 0.5GiB, 500M or 1000000,
                              and above 0; leave it out for no limit
                            rule: 'type(self) == int ? self > 0 : isQuantity(self)
                              ? !self.endsWith(''m'') && !quantity(self).isLessThan(quantity(''1''))
                              && quantity(self).isLessThan(quantity(''4Ei'')) : self.matches(''^([1-9][0-9]{0,5}([.][0-9]+)?|0[.][1-9][0-9]*)(Ki|Mi|Gi|Ti|k|M|G|T)B$'')'
                        keys:
                          description: Number of live keys.
                          minimum: 1
                          type: integer
                        leases:
                          description: Number of leases.
                          minimum: 1
                          type: integer
                        readBytesPerSecond:
                          anyOf:
                          - type: integer
                          - type: string
                          description: Size of what is read in a second on each member,
                            for example 10Mi.
                          maxLength: 64
                          x-kubernetes-int-or-string: true
                          x-kubernetes-validations:
                          - message: must be a size such as 8Gi, 0.5GiB, 500M or 1000000,
                              and above 0; leave it out for no limit
                            rule: 'type(self) == int ? self > 0 : isQuantity(self)
                              ? !self.endsWith(''m'') && !quantity(self).isLessThan(quantity(''1''))
                              && quantity(self).isLessThan(quantity(''4Ei'')) : self.matches(''^([1-9][0-9]{0,5}([.][0-9]+)?|0[.][1-9][0-9]*)(Ki|Mi|Gi|Ti|k|M|G|T)B$'')'
                        watches:
                          description: Number of watches on each member.
                          minimum: 1
                          type: integer
                        writeBytesPerSecond:
                          anyOf:
                          - type: integer
                          - type: string
                          description: Size of what is written in a second, for example
                            1Mi.
                          maxLength: 64
                          x-kubernetes-int-or-string: true
                          x-kubernetes-validations:
                          - message: must be a size such as 8Gi, 0.5GiB, 500M or 1000000,
                              and above 0; leave it out for no limit
                            rule: 'type(self) == int ? self > 0 : isQuantity(self)
                              ? !self.endsWith(''m'') && !quantity(self).isLessThan(quantity(''1''))
                              && quantity(self).isLessThan(quantity(''4Ei'')) : self.matches(''^([1-9][0-9]{0,5}([.][0-9]+)?|0[.][1-9][0-9]*)(Ki|Mi|Gi|Ti|k|M|G|T)B$'')'
                      type: object
                    maxTenants:
                      description: 'Number of tenants that it can have. Default: any
                        number.'
                      maximum: 2147483647
                      minimum: 1
                      type: integer
                    name:
                      description: Name of the namespace.
                      maxLength: 63
                      minLength: 1
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                      type: string
                    prefix:
                      description: Beginning of the prefixes of its KvTenants, for
                        example /shop/. The namespace can read and change all keys
                        that begin with it, also those that exist already.
                      maxLength: 256
                      minLength: 1
                      type: string
                  required:
                  - name
                  - prefix
                  type: object
                maxItems: 1024
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              tls:
                description: TLS on all ports. A new cluster has it unless enabled
                  is false. The operator makes the certificates and renews them. If
                  you remove this field or one of its own, the cluster keeps what
                  it has. Switching TLS on or off causes rolling updates.
                properties:
                  clientCertificates:
                    description: 'What the certificates of clients mean. Optional,
                      which a new cluster has: a client needs a password, or a certificate
                      whose common name is a user. Without authentication, it is the
                      same as User. User: each client needs a certificate, and its
                      common name is a user. Required: each client needs one, and
                      with auth a password, too. None: clients need only a password.
                      Members always check each other''s certificates. A change causes
                      a rolling update.'
                    enum:
                    - None
                    - Optional
                    - Required
                    - User
                    type: string
                  enabled:
                    description: 'Set it to false for members without TLS. Default:
                      true if spec.tls is there.'
                    type: boolean
                  extraNames:
                    description: Host names and IP addresses at which clients reach
                      the members, in addition to those of the services and pods.
                      For example the name of a load balancer.
                    items:
                      pattern: ^((\*\.)?[0-9A-Za-z]([-0-9A-Za-z.]*[0-9A-Za-z])?|[0-9A-Fa-f]*:[0-9A-Fa-f]*:[0-9A-Fa-f:]*)$
                      type: string
                    maxItems: 64
                    type: array
                  issuerRef:
                    description: Issuer of cert-manager that makes the certificates,
                      instead of the operator. Its CA must be in the Secrets that
                      cert-manager writes (ca.crt).
                    properties:
                      group:
                        default: cert-manager.io
                        description: API group of the type.
                        maxLength: 253
                        minLength: 1
                        type: string
                      kind:
                        default: Issuer
                        description: Issuer, ClusterIssuer, or the type of another
                          project.
                        maxLength: 63
                        minLength: 1
                        type: string
                      name:
                        description: Name of the issuer.
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                  optional:
                    description: Whether the members also take connections without
                      TLS. Set it to true while applications change to TLS or from
                      it. A new cluster has false.
                    type: boolean
                  secretName:
                    description: Secret with a certificate for the members (tls.crt,
                      tls.key), and with the CAs of members and clients (ca.crt).
                      A new cluster without this field gets certificates of the operator,
                      and "" goes back to those. The certificate must be for clients
                      and servers, and for all pods, for example *.demo-peers.shop.svc.
                      The operator then creates no certificate for applications.
                    maxLength: 253
                    pattern: ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$
                    type: string
                type: object
                x-kubernetes-validations:
                - message: set tls.secretName or tls.issuerRef, not both
                  rule: self.?secretName.orValue('') == '' || !has(self.issuerRef)
              version:
                description: Version of Kelvin, 0.6.0 or later. It is the tag of the
                  operator's default image. If neither version nor image is set, the
                  members have the version of the operator. A change causes a rolling
                  update, one pod at a time, the leader last.
                maxLength: 64
                minLength: 1
                pattern: ^[A-Za-z0-9_][-A-Za-z0-9_.]*$
                type: string
            type: object
            x-kubernetes-validations:
            - message: 'set version or image, not both: an image brings its own version'
              rule: '!(has(self.version) && has(self.image))'
            - message: 'with tls, the volume kelvin-tls is the operator''s: choose
                another name'
              rule: '!has(self.tls) || !self.?tls.enabled.orValue(true) || !has(self.pod)
                || !has(self.pod.volumes) || self.pod.volumes.all(v, v.name != ''kelvin-tls'')'
            - message: 'with tls, /etc/kelvin-tls is mounted already: choose another
                mountPath'
              rule: '!has(self.tls) || !self.?tls.enabled.orValue(true) || !has(self.pod)
                || !has(self.pod.volumeMounts) || self.pod.volumeMounts.all(m, m.mountPath
                != ''/etc/kelvin-tls'')'
            - message: 'tls.clientCertificates: None needs auth.enabled: true, or
                everybody could read and write'
              rule: self.?auth.enabled.orValue(true) || !self.?tls.enabled.orValue(true)
                || self.?tls.clientCertificates.orValue('') != 'None'
            - message: 'tenantNamespaces needs auth.enabled: true, or every tenant
                could read all keys'
              rule: self.?auth.enabled.orValue(true) || !has(self.tenantNamespaces)
                || size(self.tenantNamespaces) == 0
            - message: 'an etcd with users needs auth.enabled: true, or everybody
                could read its keys here'
              rule: self.?auth.enabled.orValue(true) || !self.?bootstrap.fromEtcd.userSecretName.hasValue()
            - message: bootstrap.fromBackup needs a target, unless backup.target is
                meant
              rule: has(self.backup) || !self.?bootstrap.fromBackup.hasValue() ||
                has(self.bootstrap.fromBackup.target)
            - message: 'an etcd with TLS needs tls.enabled: true or auth.enabled:
                true, or everybody could read its keys here'
              rule: self.?auth.enabled.orValue(true) || self.?tls.enabled.orValue(true)
                || !self.?bootstrap.fromEtcd.tlsSecretName.hasValue()
            - message: 'hibernate needs volumes: with storage.ephemeral, the data
                would end with the pods'
              rule: '!self.?hibernate.orValue(false) || !self.?storage.ephemeral.hasValue()'
            - message: standby needs backup.target.url, the same as the primary has,
                and continuous backups
              rule: '!self.?standby.orValue(false) || self.?backup.target.url.hasValue()
                && self.backup.?continuous.orValue(true)'
          status:
            default:
              conditions: []
              observedGeneration: -1
            description: The state of the cluster as last observed, and the operator's
              own records.
            properties:
              access:
                description: What the cluster has for tls, auth, network and tenantNamespaces,
                  in JSON. It counts for each of their fields that the spec lacks.
                type: string
              auth:
                description: The users and roles for which the operator is responsible.
                  It deletes those that the spec no longer declares.
                properties:
                  roles:
                    description: Names of the roles.
                    items:
                      type: string
                    type: array
                  users:
                    description: Names of the users.
                    items:
                      type: string
                    type: array
                type: object
              backup:
                description: The backups that spec.backup asks for.
                properties:
                  continuous:
                    description: Whether every change is kept, and not only snapshots.
                    type: boolean
                  gaps:
                    description: Number of gaps before that window. kelvin backup
                      list shows them.
                    maximum: 2147483647
                    minimum: -2147483648
                    type: integer
                  healthy:
                    description: Whether the backup agent answers and has no trouble.
                      During a migration, it waits for the cutover. If backups fail,
                      the condition Degraded says why.
                    type: boolean
                  lagSeconds:
                    description: Age of the newest state in the destination.
                    type: integer
                  lastTest:
                    description: The last test of the newest backup.
                    properties:
                      ok:
                        description: Whether the backup was good.
                        type: boolean
                      restored:
                        description: False if the backup was only checked, because
                          its private key is missing.
                        type: boolean
                      time:
                        description: Time of the test.
                        type: string
                    type: object
                  nextSnapshotAt:
                    description: Time of the next snapshot.
                    type: string
                  restorableFrom:
                    description: Beginning of the newest window without a gap. Every
                      moment in it can be restored.
                    properties:
                      revision:
                        description: Revision of the state.
                        type: integer
                      time:
                        description: Time of the state.
                        type: string
                    type: object
                  restorableTo:
                    description: End of that window.
                    properties:
                      revision:
                        description: Revision of the state.
                        type: integer
                      time:
                        description: Time of the state.
                        type: string
                    type: object
                  target:
                    description: URL or volume claim of the destination.
                    type: string
                  twoPrimaries:
                    description: True if a cluster of the same origin takes writes
                      beside this one, and has the same destination.
                    type: boolean
                type: object
              certificatesExpireAt:
                description: Time at which the certificates expire. The operator renews
                  its own long before.
                type: string
              clusterId:
                description: ID of the cluster, in hexadecimal.
                type: string
              conditions:
                description: 'Ready: the cluster matches its spec, and serves unless
                  it hibernates. Available: clients can read and write, or only read
                  if the cluster is no primary; Unknown if only the operator gets
                  no answer. Progressing: an operation is in progress. Degraded: something
                  is wrong; the message says what, and what to do. Stalled: the operator
                  cannot continue until somebody does something. AtRisk: the cluster
                  works, but somebody should act soon. Hibernated: the pods are stopped,
                  as spec.hibernate asks.'
                items:
                  properties:
                    lastTransitionTime:
                      type: string
                    message:
                      type: string
                    observedGeneration:
                      type: integer
                    reason:
                      type: string
                    status:
                      type: string
                    type:
                      type: string
                  required:
                  - type
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              confirmedAt:
                description: Time at which an operator last confirmed this status.
                  It does so about every 30 seconds, so a much older status may no
                  longer be true.
                type: string
              founding:
                description: How the cluster was created. The operator records this
                  before it creates the cluster, and never creates a second one.
                properties:
                  clusterId:
                    description: ID of the cluster, in hexadecimal.
                    type: string
                  incarnation:
                    description: ID of the data directory that created the cluster,
                      in hexadecimal.
                    type: string
                type: object
              kept:
                description: What counts for storage.size, storage.storageClassName
                  and replaceUnreachableAfter if the spec lacks them.
                properties:
                  replaceUnreachableAfter:
                    description: The last value of spec.replaceUnreachableAfter.
                    type: string
                  size:
                    description: The last size that a member has got.
                    type: string
                  storageClassName:
                    description: The last storage class that a member has got. Absent
                      for the default.
                    type: string
                  unfinishedEdits:
                    description: 'The edits of spec.storage for which members have
                      yet to move: CLASS, LARGER or SMALLER.'
                    items:
                      enum:
                      - CLASS
                      - LARGER
                      - SMALLER
                      type: string
                    type: array
                type: object
              leader:
                description: Pod of the leader.
                type: string
              logPosition:
                description: A log position that the cluster has reached, in an opaque
                  form. If the leader lacks it later, the volumes went back in time,
                  and the operator has the cluster skip revisions.
                type: string
              members:
                description: The members, as the leader knows them, or as they were
                  last known.
                items:
                  properties:
                    abstention:
                      description: Why the member neither votes nor answers clients,
                        and what it waits for. Present only while it does so, after
                        its volume went back in time.
                      type: string
                    healthy:
                      description: Whether the leader hears from the member, and the
                        member has caught up. False while no leader is known.
                      type: boolean
                    id:
                      description: ID of the member, in hexadecimal.
                      type: string
                    lag:
                      description: Number of log entries that the member is behind
                        the leader.
                      type: integer
                    pod:
                      description: Pod of the member. Empty if the member is no pod
                        of the StatefulSet.
                      type: string
                    role:
                      description: Leader, Follower or Learner.
                      enum:
                      - Follower
                      - Leader
                      - Learner
                      type: string
                    version:
                      description: Version that the member runs.
                      type: string
                  type: object
                type: array
              migration:
                description: The migration that spec.bootstrap.fromEtcd asks for.
                properties:
                  cutover:
                    description: Number of the last cutover that was begun. The operator
                      begins only higher ones.
                    maximum: 2147483647
                    minimum: -2147483648
                    type: integer
                  cutoverFailure:
                    description: Why that cutover has failed.
                    type: string
                  lagRevisions:
                    description: Number of revisions that the cluster is behind the
                      last one that it has heard of from etcd.
                    type: integer
                  phase:
                    description: Starting, Following, Failing while the task that
                      follows etcd fails, CuttingOver, CreatingUsers, and Done when
                      clients can log in and write. Otherwise Abandoning, Abandoned,
                      or Stopped if fromEtcd was removed too early.
                    type: string
                type: object
              observedGeneration:
                description: Generation of the spec that this status describes.
                type: integer
              operation:
                description: The operation in progress.
                properties:
                  deadline:
                    description: Time after which the operation counts as stuck if
                      it makes no progress. No other operation begins before this
                      one ends.
                    type: string
                  kind:
                    description: Found (the bootstrap), Replace, ScaleUp, ScaleDown,
                      ResizeVolumes, Rollout, MoveVolumes, Recover or Hibernate.
                    type: string
                  members:
                    description: Number of members that the cluster is to have during
                      the operation.
                    maximum: 2147483647
                    minimum: -2147483648
                    type: integer
                  progress:
                    description: Progress of the operation.
                    type: string
                  startedAt:
                    description: Time at which the operation began.
                    type: string
                  target:
                    description: Goal of the operation.
                    type: string
                type: object
              readyReplicas:
                description: Number of healthy voters.
                maximum: 2147483647
                minimum: -2147483648
                type: integer
              recovery:
                description: The last recovery from a lost quorum that the spec asked
                  for.
                properties:
                  from:
                    description: ID of the cluster that lost its quorum, in hexadecimal.
                    type: string
                  member:
                    description: Member ID of this pod, in hexadecimal.
                    type: string
                  name:
                    description: Name of the recovery, from the spec.
                    type: string
                  outcome:
                    description: BEGUN, DONE or REFUSED.
                    type: string
                  survivor:
                    description: Pod that continues the cluster.
                    type: string
                  to:
                    description: ID of the cluster that continues, in hexadecimal.
                    type: string
                type: object
              replicas:
                description: Number of pods of the StatefulSet.
                maximum: 2147483647
                minimum: -2147483648
                type: integer
              restored:
                description: The state of the old cluster that spec.bootstrap.fromBackup
                  has reached.
                properties:
                  revision:
                    description: Revision of the state.
                    type: integer
                  time:
                    description: Time of the state.
                    type: string
                type: object
              revisionsSkippedAt:
                description: Time at which the cluster last skipped revisions because
                  its volumes went back in time.
                type: string
              role:
                description: 'Primary: the cluster takes writes. Standby: it follows
                  the backup of another cluster. Fenced: it was the primary until
                  a failover.'
                type: string
              security:
                description: 'What clients have to show: a certificate (TLS), a login
                  (Auth), or both (TLS+Auth). Open means that everybody who can connect
                  may read and write.'
                type: string
              selector:
                description: Selector of the pods, for kubectl scale and autoscalers.
                type: string
              standby:
                description: The state of a cluster that is or was a standby.
                properties:
                  comparedRevision:
                    description: Last revision at which the standby was found equal
                      to a digest of the primary.
                    type: integer
                  epoch:
                    description: Number of promotions in that history. spec.failover
                      must be one more.
                    type: integer
                  failoverRevision:
                    description: Last revision that the latest failover has taken
                      over.
                    type: integer
                  lagSeconds:
                    description: Age of that state. It is up to a minute while the
                      primary is idle.
                    type: integer
                  revision:
                    description: Newest revision of a cluster that is no primary.
                    type: integer
                  timeline:
                    description: ID of the history that the cluster has. It is also
                      a folder in the backup destination.
                    type: string
                type: object
              storageCapacity:
                description: Capacity of the largest volume.
                maxLength: 32
                type: string
              version:
                description: Version that the members run. If they differ, the lowest
                  one.
                type: string
            type: object
        type: object
        x-kubernetes-validations:
        - fieldPath: .spec.recovery.survivor
          message: 'recovery.survivor must be a pod of this cluster: its name, a dash
            and a number'
          rule: '!has(self.spec.recovery) || self.spec.recovery.survivor.startsWith(self.metadata.name
            + ''-'')'
        - message: 'the name of a KvCluster begins with a letter and has at most 52
            small letters, digits and dashes: its pods and services are named after
            it'
          rule: self.?status.observedGeneration.orValue(-1) >= 0 || self.metadata.name.matches('^[a-z]([-a-z0-9]{0,50}[a-z0-9])?$')
        - fieldPath: .spec.storage.size
          message: storage.size cannot shrink below 128Mi, which a member needs
          rule: has(self.spec.storage.ephemeral) || !has(self.spec.storage.size) ||
            !isQuantity(self.spec.storage.size.replace('B', '')) || has(oldSelf.spec.storage.size)
            && quantity(self.spec.storage.size.replace('B', '')).compareTo(quantity(oldSelf.spec.storage.size.replace('B',
            ''))) >= 0 || quantity(self.spec.storage.size.replace('B', '')).compareTo(quantity('128Mi'))
            >= 0
        - fieldPath: .spec.bootstrap.fromEtcd.cutover
          message: 'the cutover stops all writes in etcd: create the KvCluster without
            it, and set it when the cluster follows'
          rule: self.?status.observedGeneration.orValue(-1) >= 0 || !self.spec.?bootstrap.fromEtcd.cutover.hasValue()
        - fieldPath: .spec.bootstrap.fromEtcd.abandon
          message: 'the migration cannot be abandoned during a cutover or after its
            success: then a snapshot is the way back to etcd'
          rule: '!self.spec.?bootstrap.fromEtcd.abandon.orValue(false) || oldSelf.spec.?bootstrap.fromEtcd.abandon.orValue(false)
            || !(self.?status.migration.phase.orValue('''') in [''CuttingOver'', ''Done''])'
        - fieldPath: .spec.bootstrap
          message: 'a new standby gets its data from backup.target: remove bootstrap'
          rule: self.?status.observedGeneration.orValue(-1) >= 0 || !self.spec.?standby.orValue(false)
            || !(self.spec.?bootstrap.fromEtcd.hasValue() || self.spec.?bootstrap.fromSnapshot.hasValue())
        - fieldPath: .spec.backup.schedule
          message: backup.schedule has the five fields of cron, such as '30 2 * *
            *', or is @hourly, @daily, @weekly or @monthly
          rule: '!self.spec.?backup.schedule.hasValue() || self.?status.observedGeneration.orValue(-1)
            >= 0 || self.spec.backup.schedule.matches(''^(@(hourly|daily|weekly|monthly)|[[:space:]]*([^[:space:]]+[[:space:]]+){4}[^[:space:]]+[[:space:]]*)$'')
            || self.spec.backup.schedule.contains(''||'')'
        - fieldPath: .spec.backup.schedule
          message: backup.schedule has the five fields of cron, such as '30 2 * *
            *', or is @hourly, @daily, @weekly or @monthly
          rule: '!self.spec.?backup.schedule.hasValue() || oldSelf.spec.?backup.schedule.hasValue()
            && oldSelf.spec.backup.schedule == self.spec.backup.schedule || self.spec.backup.schedule.matches(''^(@(hourly|daily|weekly|monthly)|[[:space:]]*([^[:space:]]+[[:space:]]+){4}[^[:space:]]+[[:space:]]*)$'')
            || self.spec.backup.schedule.contains(''||'')'
        - fieldPath: .spec.backup.testSchedule
          message: backup.testSchedule has the five fields of cron, such as '30 2
            * * *', or is @hourly, @daily, @weekly or @monthly, or never
          rule: '!self.spec.?backup.testSchedule.hasValue() || self.?status.observedGeneration.orValue(-1)
            >= 0 || self.spec.backup.testSchedule == ''never'' || self.spec.backup.testSchedule.matches(''^(@(hourly|daily|weekly|monthly)|[[:space:]]*([^[:space:]]+[[:space:]]+){4}[^[:space:]]+[[:space:]]*)$'')
            || self.spec.backup.testSchedule.contains(''||'')'
        - fieldPath: .spec.backup.testSchedule
          message: backup.testSchedule has the five fields of cron, such as '30 2
            * * *', or is @hourly, @daily, @weekly or @monthly, or never
          rule: '!self.spec.?backup.testSchedule.hasValue() || oldSelf.spec.?backup.testSchedule.hasValue()
            && oldSelf.spec.backup.testSchedule == self.spec.backup.testSchedule ||
            self.spec.backup.testSchedule == ''never'' || self.spec.backup.testSchedule.matches(''^(@(hourly|daily|weekly|monthly)|[[:space:]]*([^[:space:]]+[[:space:]]+){4}[^[:space:]]+[[:space:]]*)$'')
            || self.spec.backup.testSchedule.contains(''||'')'
        - fieldPath: .spec.backup.retention
          message: backup.retention is a time above zero, such as 36h or 7d
          rule: '!self.spec.?backup.retention.hasValue() || self.?status.observedGeneration.orValue(-1)
            >= 0 || self.spec.backup.retention.matches(''^([1-9][0-9]{0,4}d|.*[1-9].*[hms]|[0-9]{1,5}[.][0-9]*[1-9][0-9]*d)$'')'
        - fieldPath: .spec.backup.retention
          message: backup.retention is a time above zero, such as 36h or 7d
          rule: '!self.spec.?backup.retention.hasValue() || oldSelf.spec.?backup.retention.hasValue()
            && oldSelf.spec.backup.retention == self.spec.backup.retention || self.spec.backup.retention.matches(''^([1-9][0-9]{0,4}d|.*[1-9].*[hms]|[0-9]{1,5}[.][0-9]*[1-9][0-9]*d)$'')'
        - fieldPath: .spec.bootstrap.fromBackup.at
          message: bootstrap.fromBackup.at is a time that exists, such as 2027-01-02T14:02:00+01:00,
            or a revision
          rule: '!self.spec.?bootstrap.fromBackup.at.hasValue() || self.?status.observedGeneration.orValue(-1)
            >= 0 || self.spec.bootstrap.fromBackup.at.matches(''^([0-9]+$|[0-9]{4}-(0[1-9]|1[0-2])-(0[1-9]|[12][0-9]|3[01])T([01][0-9]|2[0-3]):[0-5][0-9](:[0-5][0-9]([.][0-9]*)?)?[-+Z])'')'
        - fieldPath: .spec.bootstrap.fromBackup.at
          message: bootstrap.fromBackup.at is a time that exists, such as 2027-01-02T14:02:00+01:00,
            or a revision
          rule: '!self.spec.?bootstrap.fromBackup.at.hasValue() || oldSelf.spec.?bootstrap.fromBackup.at.hasValue()
            && oldSelf.spec.bootstrap.fromBackup.at == self.spec.bootstrap.fromBackup.at
            || self.spec.bootstrap.fromBackup.at.matches(''^([0-9]+$|[0-9]{4}-(0[1-9]|1[0-2])-(0[1-9]|[12][0-9]|3[01])T([01][0-9]|2[0-3]):[0-5][0-9](:[0-5][0-9]([.][0-9]*)?)?[-+Z])'')'
        - fieldPath: .spec.resources.limits.memory
          message: 'resources.limits.memory is too small to start: write a unit such
            as 512Mi or 2Gi, because m means thousandths of a byte'
          rule: '!self.spec.?resources.limits.memory.hasValue() || self.?status.observedGeneration.orValue(-1)
            >= 0 || !isQuantity(string(self.spec.resources.limits[''memory''])) ||
            !quantity(string(self.spec.resources.limits[''memory''])).isGreaterThan(quantity(''0''))
            || quantity(string(self.spec.resources.limits[''memory''])).isGreaterThan(quantity(''16Mi''))'
        - fieldPath: .spec.resources.limits.memory
          message: 'resources.limits.memory is too small to start: write a unit such
            as 512Mi or 2Gi, because m means thousandths of a byte'
          rule: '!self.spec.?resources.limits.memory.hasValue() || oldSelf.spec.?resources.limits.memory.hasValue()
            && oldSelf.spec.resources.limits[''memory''] == self.spec.resources.limits[''memory'']
            || !isQuantity(string(self.spec.resources.limits[''memory''])) || !quantity(string(self.spec.resources.limits[''memory''])).isGreaterThan(quantity(''0''))
            || quantity(string(self.spec.resources.limits[''memory''])).isGreaterThan(quantity(''16Mi''))'
        - fieldPath: .spec.taskResources.limits.memory
          message: 'taskResources.limits.memory is too small to start: write a unit
            such as 512Mi or 2Gi, because m means thousandths of a byte'
          rule: '!self.spec.?taskResources.limits.memory.hasValue() || self.?status.observedGeneration.orValue(-1)
            >= 0 || !isQuantity(string(self.spec.taskResources.limits[''memory'']))
            || !quantity(string(self.spec.taskResources.limits[''memory''])).isGreaterThan(quantity(''0''))
            || quantity(string(self.spec.taskResources.limits[''memory''])).isGreaterThan(quantity(''16Mi''))'
        - fieldPath: .spec.taskResources.limits.memory
          message: 'taskResources.limits.memory is too small to start: write a unit
            such as 512Mi or 2Gi, because m means thousandths of a byte'
          rule: '!self.spec.?taskResources.limits.memory.hasValue() || oldSelf.spec.?taskResources.limits.memory.hasValue()
            && oldSelf.spec.taskResources.limits[''memory''] == self.spec.taskResources.limits[''memory'']
            || !isQuantity(string(self.spec.taskResources.limits[''memory''])) ||
            !quantity(string(self.spec.taskResources.limits[''memory''])).isGreaterThan(quantity(''0''))
            || quantity(string(self.spec.taskResources.limits[''memory''])).isGreaterThan(quantity(''16Mi''))'
    served: true
    storage: true
    subresources:
      scale:
        labelSelectorPath: .status.selector
        specReplicasPath: .spec.replicas
        statusReplicasPath: .status.replicas
      status: {}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
  labels:
    app.kubernetes.io/instance: kelvin-operator
    app.kubernetes.io/name: kelvin-operator
    app.kubernetes.io/version: 0.7.0-SNAPSHOT
  name: kvbackups.kelvin.dev
spec:
  group: kelvin.dev
  names:
    kind: KvBackup
    plural: kvbackups
    singular: kvbackup
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.clusterName
      name: Cluster
      priority: 0
      type: string
    - jsonPath: .status.phase
      name: Phase
      priority: 0
      type: string
    - jsonPath: .status.time
      name: Time
      priority: 0
      type: string
    - jsonPath: .status.revision
      name: Revision
      priority: 0
      type: integer
    - jsonPath: .status.bytes
      name: Bytes
      priority: 0
      type: integer
    - jsonPath: .status.timeline
      name: Timeline
      priority: 1
      type: string
    - jsonPath: .status.message
      name: Message
      priority: 0
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: A snapshot in the backup destination of a KvCluster. Create one
          to have a snapshot taken now. Deleting it deletes nothing in the destination.
        properties:
          spec:
            description: Whose snapshot it is.
            properties:
              clusterName:
                description: A KvCluster of this namespace that has spec.backup.
                maxLength: 253
                minLength: 1
                type: string
            required:
            - clusterName
            type: object
            x-kubernetes-validations:
            - message: 'a KvBackup cannot be changed: create another one'
              rule: self == oldSelf
          status:
            default:
              message: waits for its turn; the KvCluster must run, have spec.backup,
                and not be paused
              phase: Pending
            description: What has become of the snapshot.
            properties:
              bytes:
                description: Size of the snapshot in the destination.
                type: integer
              file:
                description: Name of the snapshot in the destination.
                type: string
              message:
                description: What it waits for, or why it has failed.
                type: string
              phase:
                description: Pending, Running, Completed, Failed, or Expired when
                  the retention has deleted the snapshot, or its volume claim is gone.
                enum:
                - Completed
                - Expired
                - Failed
                - Pending
                - Running
                type: string
              revision:
                description: Revision of the snapshot, for bootstrap.fromBackup.at.
                type: integer
              target:
                description: URL or volume claim of the destination.
                type: string
              time:
                description: Time of the snapshot.
                type: string
              timeline:
                description: ID of the cluster, for bootstrap.fromBackup.timeline.
                type: string
            required:
            - phase
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
  labels:
    app.kubernetes.io/instance: kelvin-operator
    app.kubernetes.io/name: kelvin-operator
    app.kubernetes.io/version: 0.7.0-SNAPSHOT
  name: kvtenants.kelvin.dev
spec:
  group: kelvin.dev
  names:
    kind: KvTenant
    plural: kvtenants
    singular: kvtenant
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.cluster.name
      name: Cluster
      priority: 0
      type: string
    - jsonPath: .spec.prefix
      name: Prefix
      priority: 0
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      priority: 0
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Reason
      priority: 0
      type: string
    - jsonPath: .status.usage.keys
      name: Keys
      priority: 0
      type: integer
    - jsonPath: .status.usage.bytes
      name: Bytes
      priority: 0
      type: integer
    - jsonPath: .status.limits.bytes
      name: Max-Bytes
      priority: 0
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      priority: 0
      type: date
    - jsonPath: .status.secretName
      name: Secret
      priority: 1
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].message
      name: Message
      priority: 1
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: 'A tenant for multi-tenancy: a prefix of a KvCluster with quotas,
          a user for it, and a Secret with all that a client needs. The KvCluster
          must allow this namespace in spec.tenantNamespaces.'
        properties:
          spec:
            description: The desired state of the tenant.
            properties:
              cluster:
                description: The KvCluster. Cannot be changed.
                properties:
                  name:
                    description: Name of the KvCluster.
                    maxLength: 63
                    minLength: 1
                    pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                    type: string
                  namespace:
                    description: 'Namespace of the KvCluster. Default: that of the
                      KvTenant.'
                    maxLength: 63
                    minLength: 1
                    pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                    type: string
                required:
                - name
                type: object
                x-kubernetes-validations:
                - message: 'cluster cannot be changed: create another KvTenant'
                  rule: self == oldSelf
              limits:
                description: Quotas and rate limits of the tenant. The KvCluster can
                  set lower ones.
                properties:
                  bytes:
                    anyOf:
                    - type: integer
                    - type: string
                    description: Size of the live keys and their values, for example
                      8Gi.
                    maxLength: 64
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: must be a size such as 8Gi, 0.5GiB, 500M or 1000000,
                        and above 0; leave it out for no limit
                      rule: 'type(self) == int ? self > 0 : isQuantity(self) ? !self.endsWith(''m'')
                        && !quantity(self).isLessThan(quantity(''1'')) && quantity(self).isLessThan(quantity(''4Ei''))
                        : self.matches(''^([1-9][0-9]{0,5}([.][0-9]+)?|0[.][1-9][0-9]*)(Ki|Mi|Gi|Ti|k|M|G|T)B$'')'
                  keys:
                    description: Number of live keys.
                    minimum: 1
                    type: integer
                  leases:
                    description: Number of leases.
                    minimum: 1
                    type: integer
                  readBytesPerSecond:
                    anyOf:
                    - type: integer
                    - type: string
                    description: Size of what is read in a second on each member,
                      for example 10Mi.
                    maxLength: 64
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: must be a size such as 8Gi, 0.5GiB, 500M or 1000000,
                        and above 0; leave it out for no limit
                      rule: 'type(self) == int ? self > 0 : isQuantity(self) ? !self.endsWith(''m'')
                        && !quantity(self).isLessThan(quantity(''1'')) && quantity(self).isLessThan(quantity(''4Ei''))
                        : self.matches(''^([1-9][0-9]{0,5}([.][0-9]+)?|0[.][1-9][0-9]*)(Ki|Mi|Gi|Ti|k|M|G|T)B$'')'
                  watches:
                    description: Number of watches on each member.
                    minimum: 1
                    type: integer
                  writeBytesPerSecond:
                    anyOf:
                    - type: integer
                    - type: string
                    description: Size of what is written in a second, for example
                      1Mi.
                    maxLength: 64
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: must be a size such as 8Gi, 0.5GiB, 500M or 1000000,
                        and above 0; leave it out for no limit
                      rule: 'type(self) == int ? self > 0 : isQuantity(self) ? !self.endsWith(''m'')
                        && !quantity(self).isLessThan(quantity(''1'')) && quantity(self).isLessThan(quantity(''4Ei''))
                        : self.matches(''^([1-9][0-9]{0,5}([.][0-9]+)?|0[.][1-9][0-9]*)(Ki|Mi|Gi|Ti|k|M|G|T)B$'')'
                type: object
              prefix:
                description: Beginning of all keys of the tenant, for example /shop/orders/.
                  It must begin with the prefix that the KvCluster allows for this
                  namespace, and must not overlap that of another tenant. Cannot be
                  changed.
                maxLength: 256
                minLength: 1
                type: string
                x-kubernetes-validations:
                - message: 'prefix cannot be changed: create another KvTenant'
                  rule: self == oldSelf
              secretName:
                description: 'Secret that the operator makes for clients. Default:
                  NAME-tenant. Cannot be changed.'
                maxLength: 253
                minLength: 1
                pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                type: string
              whenDeleted:
                default: Retain
                description: 'What happens to the keys when the KvTenant is deleted:
                  Retain or Delete.'
                enum:
                - Delete
                - Retain
                type: string
            required:
            - cluster
            - prefix
            type: object
            x-kubernetes-validations:
            - fieldPath: .secretName
              message: 'secretName cannot be changed: create another KvTenant'
              rule: has(self.secretName) == has(oldSelf.secretName) && (!has(self.secretName)
                || self.secretName == oldSelf.secretName)
          status:
            default:
              conditions:
              - lastTransitionTime: "1970-01-01T00:00:00Z"
                message: waits for an operator that watches this namespace
                reason: Pending
                status: Unknown
                type: Ready
              observedGeneration: -1
            description: The state of the tenant as last observed.
            properties:
              conditions:
                description: 'Ready: clients can use the Secret. AtRisk: the tenant
                  uses more than 85 % of its bytes, keys or leases.'
                items:
                  properties:
                    lastTransitionTime:
                      type: string
                    message:
                      type: string
                    observedGeneration:
                      type: integer
                    reason:
                      type: string
                    status:
                      type: string
                    type:
                      type: string
                  required:
                  - type
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              limits:
                description: The limits that apply.
                properties:
                  bytes:
                    anyOf:
                    - type: integer
                    - type: string
                    description: Size of the live keys and their values, for example
                      8Gi.
                    maxLength: 64
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: must be a size such as 8Gi, 0.5GiB, 500M or 1000000,
                        and above 0; leave it out for no limit
                      rule: 'type(self) == int ? self > 0 : isQuantity(self) ? !self.endsWith(''m'')
                        && !quantity(self).isLessThan(quantity(''1'')) && quantity(self).isLessThan(quantity(''4Ei''))
                        : self.matches(''^([1-9][0-9]{0,5}([.][0-9]+)?|0[.][1-9][0-9]*)(Ki|Mi|Gi|Ti|k|M|G|T)B$'')'
                  keys:
                    description: Number of live keys.
                    minimum: 1
                    type: integer
                  leases:
                    description: Number of leases.
                    minimum: 1
                    type: integer
                  readBytesPerSecond:
                    anyOf:
                    - type: integer
                    - type: string
                    description: Size of what is read in a second on each member,
                      for example 10Mi.
                    maxLength: 64
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: must be a size such as 8Gi, 0.5GiB, 500M or 1000000,
                        and above 0; leave it out for no limit
                      rule: 'type(self) == int ? self > 0 : isQuantity(self) ? !self.endsWith(''m'')
                        && !quantity(self).isLessThan(quantity(''1'')) && quantity(self).isLessThan(quantity(''4Ei''))
                        : self.matches(''^([1-9][0-9]{0,5}([.][0-9]+)?|0[.][1-9][0-9]*)(Ki|Mi|Gi|Ti|k|M|G|T)B$'')'
                  watches:
                    description: Number of watches on each member.
                    minimum: 1
                    type: integer
                  writeBytesPerSecond:
                    anyOf:
                    - type: integer
                    - type: string
                    description: Size of what is written in a second, for example
                      1Mi.
                    maxLength: 64
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: must be a size such as 8Gi, 0.5GiB, 500M or 1000000,
                        and above 0; leave it out for no limit
                      rule: 'type(self) == int ? self > 0 : isQuantity(self) ? !self.endsWith(''m'')
                        && !quantity(self).isLessThan(quantity(''1'')) && quantity(self).isLessThan(quantity(''4Ei''))
                        : self.matches(''^([1-9][0-9]{0,5}([.][0-9]+)?|0[.][1-9][0-9]*)(Ki|Mi|Gi|Ti|k|M|G|T)B$'')'
                type: object
              observedGeneration:
                description: Generation of the spec that this status describes.
                type: integer
              secretName:
                description: Secret for clients.
                type: string
              tenantName:
                description: Name of the tenant in the cluster, as in its metrics.
                type: string
              usage:
                description: What the tenant uses. A change shows after a minute,
                  and one of less than a tenth after ten minutes.
                properties:
                  bytes:
                    description: Size of the live keys and their values.
                    type: integer
                  keys:
                    description: Number of live keys.
                    type: integer
                  leases:
                    description: Number of leases.
                    type: integer
                  measuredAt:
                    description: Time at which these numbers were first measured.
                    type: string
                type: object
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: 'the name of a KvTenant has at most 63 small letters, digits and
            dashes: its tenant and its user are named after it'
          rule: self.metadata.name.matches('^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$')
    served: true
    storage: true
    subresources:
      status: {}
---
apiVersion: v1
kind: Namespace
metadata:
  name: kelvin-system
  labels:
    pod-security.kubernetes.io/enforce: restricted
