{{- if .Values.networkPolicy.enabled }}
{{- /* Egress is unrestricted, because Temporal, API servers and AWS can be anywhere. Only probes and Prometheus may reach a worker. */}}
{{- range $component, $ports := dict "worker" (list 9464 8088) "server" (list 8090) }}
{{- if or (eq $component "worker") $.Values.server.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "rekindle.name" $ }}-{{ $component }}
  labels: {{- include "rekindle.labels" (list $ $component) | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "rekindle.selector" (list $ $component) | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from: {{- $.Values.networkPolicy.from | default (list (dict "podSelector" dict)) | toYaml | nindent 8 }}
        {{- if and (not $.Values.networkPolicy.from) (or $.Values.monitoring.podMonitor $.Values.monitoring.rules) }}
        - namespaceSelector:
            matchLabels: { kubernetes.io/metadata.name: {{ $.Values.monitoring.namespace | quote }} }
          podSelector:
            matchExpressions: [{ key: app.kubernetes.io/name, operator: In, values: [prometheus, alertmanager, grafana] }]
        {{- end }}
      ports:
        {{- range $ports }}
        - { port: {{ . }}, protocol: TCP }
        {{- end }}
{{- end }}
{{- end }}
{{- end }}
