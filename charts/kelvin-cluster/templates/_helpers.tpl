{{- /* "true" if the value tls or auth is on: it is there, and its field enabled is not false. */}}
{{- define "kelvin-cluster.on" -}}
{{- if and (kindIs "map" .) (ne (toString .enabled) "false") }}true{{ end }}
{{- end }}
