{{- if .Values.crds.install }}
{{- range list "kvclusters" "kvbackups" "kvtenants" }}
{{- $crd := $.Files.Get (printf "files/%s.kelvin.dev-v1.yml" .) | fromYaml }}
{{- $_ := set $crd.metadata "annotations" (dict "helm.sh/resource-policy" "keep" "argocd.argoproj.io/sync-options" "Prune=false,Delete=false" "kustomize.toolkit.fluxcd.io/prune" "disabled") }}
{{- $_ := set $crd.metadata "labels" (include "kelvin-operator.labels" $ | fromYaml) }}
{{- /*
It stays when its release is uninstalled, and another release may not change it without --take-ownership. Nor need it, as long
as the type is as new as this chart's.
*/}}
{{- $there := lookup "apiextensions.k8s.io/v1" "CustomResourceDefinition" "" $crd.metadata.name }}
{{- $metadata := $there.metadata | default dict }}
{{- $owner := $metadata.annotations | default dict }}
{{- $ours := and (eq (get $owner "meta.helm.sh/release-name") $.Release.Name) (eq (get $owner "meta.helm.sh/release-namespace") $.Release.Namespace) }}
{{- $new := false }}
{{- if and $there (not $ours) }}
{{- $version := get ($metadata.labels | default dict) "app.kubernetes.io/version" }}
{{- $newer := and $version (gt ((semver ($version | default "0.0.0")).Compare (semver $.Chart.AppVersion)) 0) }}
{{- $new = or $newer (eq (toJson (first $there.spec.versions).schema) (toJson (first $crd.spec.versions).schema)) }}
{{- end }}
{{- if not $new }}
---
{{ toYaml $crd }}
{{- end }}
{{- end }}
{{- end }}
