# The operator, from a clone or from the URL of a Git repository: kubectl apply -k 'URL//deploy/operator?ref=TAG'
# Apply deploy/crds first. It is not listed here, so that kubectl delete -k leaves the clusters.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- kelvin-operator.yaml
