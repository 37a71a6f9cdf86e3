# The CRDs and the operator's namespace: kubectl apply -k 'URL//deploy/crds?ref=TAG'
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- kelvin-crds.yaml
