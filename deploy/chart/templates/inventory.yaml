{{- if not .Values.inventory.clusters }}{{ fail "inventory: required, in the format of rekindle.yaml" }}{{ end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "rekindle.name" . }}
  labels: {{- include "rekindle.labels" (list . "inventory") | nindent 4 }}
data:
  rekindle.yaml: |
    {{- merge (dict "version" 1) .Values.inventory | toYaml | nindent 4 }}
