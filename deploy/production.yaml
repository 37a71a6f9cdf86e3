# A cluster for production. It needs three Kubernetes nodes, a bucket for its backups, and a Secret:
#   kubectl create secret generic bucket --from-literal AWS_ACCESS_KEY_ID=… --from-literal AWS_SECRET_ACCESS_KEY=…
apiVersion: kelvin.dev/v1alpha1
kind: KvCluster
metadata:
  name: production
spec:
  replicas: 3
  storage:
    # Take a class of SSDs that allows expansion (storageClassName).
    size: 20Gi
  resources:
    # A limit for the CPU would delay heartbeats.
    requests: {cpu: 500m, memory: 2Gi}
    limits: {memory: 2Gi}
  node:
    # Watches and reads can go back this far.
    autoCompactionRetention: 1h
  pod:
    # Never two members on one Kubernetes node. The operator also spreads them over zones, where there are some.
    # The label instance must have the name of this KvCluster.
    affinity:
      podAntiAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
        - topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels: {app.kubernetes.io/name: kelvin, app.kubernetes.io/instance: production}
  auth:
    roles:
    - name: shop
      permissions: [{access: readwrite, prefix: /shop/}]
    users:
    # The application connects with the Secret production-shop.
    - {name: shop, roles: [shop]}
    # Without this line, the user app may read and write all keys.
    - {name: app, roles: []}
  backup:
    # A lost cluster comes back with its newest backup. It starts empty only if the bucket answers and has none.
    # Name your own bucket. Each cluster needs a prefix of its own.
    target: {url: s3://BUCKET/production, region: eu-central-1, secretName: bucket}
    # Without it, all backups stay.
    retention: 7d
  metrics:
    from:
    - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}
