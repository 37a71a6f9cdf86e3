# This folder fails on purpose. Up to 0.5.0 it had the CRDs, so Flux and Argo CD would prune them, and with them every
# cluster, if it rendered without them.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- apply both deploy/crds and deploy/operator instead of deploy
