{{- $name := include "rekindle.name" . }}
{{- $monitoring := .Values.monitoring }}
{{- $scrapesServer := and $monitoring.podMonitor .Values.server.enabled $monitoring.server.tokenSecret }}
{{- if and $monitoring.server.tokenSecret (not $scrapesServer) }}{{ fail "monitoring.server.tokenSecret: also set monitoring.podMonitor and server.enabled" }}{{ end }}
{{- if $monitoring.podMonitor }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}-worker
  labels: {{- include "rekindle.monitoringLabels" (list . "worker") | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "rekindle.selector" (list . "worker") | nindent 6 }}
  podMetricsEndpoints:
    - { port: metrics, interval: 15s }
{{- end }}
{{- if $scrapesServer }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}-server
  labels: {{- include "rekindle.monitoringLabels" (list . "server") | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "rekindle.selector" (list . "server") | nindent 6 }}
  podMetricsEndpoints:
    - port: api
      interval: 30s
      honorLabels: true # `cluster` names the cluster that is recovered, not the one that the server runs in
      authorization:
        credentials: { name: {{ $monitoring.server.tokenSecret | quote }}, key: {{ $monitoring.server.tokenKey | quote }} }
      relabelings:
        - { action: replace, targetLabel: job, replacement: rekindle-server }
      {{- if .Values.server.tlsSecret }}
      scheme: https
      tlsConfig: {{- merge (deepCopy $monitoring.server.tlsConfig) (dict "serverName" (printf "%s-server.%s.svc" $name .Release.Namespace)) | toYaml | nindent 8 }}
      {{- end }}
{{- end }}
{{- if $monitoring.rules }}
{{- $rules := .Files.Get "monitoring/rules.yaml" }}
{{- with dig "notifications" "consoleUrl" "" .Values.inventory }}{{ $rules = replace "https://rekindle.example.com" (trimSuffix "/" .) $rules }}
{{- else }}{{ $rules = regexReplaceAll "(?m)^ *runbook_url: .*\n" $rules "" }}{{ end }}
{{- $groups := required "monitoring/rules.yaml is missing: copy the chart with its symbolic links resolved" (fromYaml $rules).groups }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  labels: {{- include "rekindle.monitoringLabels" (list . "rules") | nindent 4 }}
spec:
  groups:
    {{- range $groups }}
    {{- if or $scrapesServer (ne .name "rekindle-itself") }}
    {{- list . | toYaml | nindent 4 }}
    {{- end }}
    {{- end }}
    - name: rekindle
      rules:
        {{- if $monitoring.podMonitor }}
        - alert: RekindleWithoutWorker
          expr: absent(up{job="{{ .Release.Namespace }}/{{ $name }}-worker"} == 1) # the job of the PodMonitor
          for: 5m
          labels: { severity: critical }
          annotations:
            summary: No Rekindle worker is running, so no recovery can run.
        {{- end }}
        # The chart's previous name for NodeNotReady. Inventories and Alertmanager routes may still match it.
        - alert: NodeUnready
          expr: kube_node_status_condition{condition="Ready",status="true"} == 0
          for: 3m
          labels: { severity: critical, rekindle: "true" }
          annotations:
            summary: "{{ "{{ $labels.node }}" }} has not been Ready for three minutes"
{{- end }}
{{- if $monitoring.dashboard }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-dashboard
  labels: {{- include "rekindle.labels" (list . "dashboard") | nindent 4 }}
    grafana_dashboard: "1"
data:
  rekindle.json: {{ .Files.Get "monitoring/dashboard.json" | quote }}
{{- end }}
