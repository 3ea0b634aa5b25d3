{{- $account := include "rekindle.serviceAccount" . }}
{{- if .Values.serviceAccount.create }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $account }}
  labels: {{- include "rekindle.labels" (list . "rights") | nindent 4 }}
  {{- with .Values.serviceAccount.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
{{- /* Installs the manifests of deploy/rbac. A ServiceAccount cannot join their groups, so it replaces the group in the bindings of the enabled features. */}}
{{- $features := .Values.rbac.features }}
{{- $groups := list }}
{{- range $features }}{{ $groups = append $groups (printf "rekindle:%s" .) }}{{ end }}
{{- $bound := dict }}
{{- $objects := list }}
{{- range $path, $_ := .Files.Glob "rbac/*.yaml" }}
  {{- range $text := splitList "\n---\n" ($.Files.Get $path) }}
    {{- $object := fromYaml $text }}
    {{- if eq ($object.metadata.namespace | default "") "velero" }}
      {{- $_ := set $object.metadata "namespace" $.Values.rbac.veleroNamespace }}
    {{- end }}
    {{- $objects = append $objects $object }}
    {{- range $object.subjects }}
      {{- if has .name $groups }}{{ $_ := set $bound (printf "%s/%s" ($object.metadata.namespace | default "") $object.roleRef.name) true }}{{ end }}
    {{- end }}
  {{- end }}
{{- end }}
{{- range $objects }}
  {{- $role := .metadata.name }}
  {{- if .roleRef }}{{ $role = .roleRef.name }}{{ end }}
  {{- if hasKey $bound (printf "%s/%s" (.metadata.namespace | default "") $role) }}
    {{- if .roleRef }}
      {{- $_ := set . "subjects" (list (dict "kind" "ServiceAccount" "name" $account "namespace" $.Release.Namespace)) }}
    {{- end }}
    {{- $_ := set .metadata "labels" (fromYaml (include "rekindle.labels" (list $ "rights"))) }}
---
{{ toYaml . }}
  {{- end }}
{{- end }}
{{- range $features }}
  {{- if not ($.Files.Get (printf "rbac/%s.yaml" .)) }}{{ fail (printf "rbac.features: there is no deploy/rbac/%s.yaml" .) }}{{ end }}
{{- end }}
