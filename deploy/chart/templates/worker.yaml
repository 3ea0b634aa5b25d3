{{- $name := printf "%s-worker" (include "rekindle.name" .) }}
{{- $builds := include "rekindle.builds" . | fromYamlArray }}
{{- range $index, $_ := $builds }}
{{- $podMetadata := include "rekindle.podMetadata" (list $ "worker") | fromYaml }}
{{- $selector := include "rekindle.selector" (list $ "worker") | fromYaml }}
{{- with .label }}
{{- $_ := set $podMetadata.labels "rekindle.io/build" . }}
{{- $_ := set $selector "rekindle.io/build" . }}
{{- end }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .name }}
  labels: {{- include "rekindle.labels" (list $ "worker") | nindent 4 }}
spec:
  {{- if or $index (not $.Values.worker.autoscaling.enabled) }}
  replicas: {{ .replicas }}
  {{- end }}
  selector:
    matchLabels: {{- toYaml $selector | nindent 6 }}
  template:
    metadata: {{- toYaml $podMetadata | nindent 6 }}
    spec: {{- include "rekindle.pod" (list $ "worker") | nindent 6 }}
      terminationGracePeriodSeconds: 90 # running activities get 60 s, and a quarter more to end
      containers:
        - name: worker
          image: {{ .image | quote }}
          imagePullPolicy: {{ $.Values.image.pullPolicy }}
          args: [worker{{ with $.Values.worker.clusters }}, {{ printf "--clusters=%s" (join "," .) | quote }}{{ end }}]
          env: {{- include "rekindle.environment" (list $ $.Values.worker.env) | nindent 12 }}
            - { name: REKINDLE_HEALTH_ADDRESS, value: "0.0.0.0:8088" }
            - { name: REKINDLE_METRICS_ADDRESS, value: "0.0.0.0:9464" }
            {{- with .buildId }}
            - { name: TEMPORAL_DEPLOYMENT_NAME, value: {{ $.Values.worker.versioning.deploymentName | quote }} }
            - { name: TEMPORAL_WORKER_BUILD_ID, value: {{ . | quote }} }
            {{- end }}
          ports:
            - { name: health, containerPort: 8088 }
            - { name: metrics, containerPort: 9464 }
          # A worker that waits for Temporal is alive and not ready.
          startupProbe: { httpGet: { path: /readyz, port: health }, periodSeconds: 2, failureThreshold: 300 }
          readinessProbe: { httpGet: { path: /readyz, port: health }, periodSeconds: 5 }
          livenessProbe: { httpGet: { path: /healthz, port: health }, periodSeconds: 10, timeoutSeconds: 5 }
          securityContext: {{- include "rekindle.containerSecurity" $ | nindent 12 }}
          resources: {{- toYaml $.Values.worker.resources | nindent 12 }}
          volumeMounts: {{- include "rekindle.mounts" $ | nindent 12 }}
{{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels: {{- include "rekindle.labels" (list . "worker") | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "rekindle.selector" (list . "worker") | nindent 6 }}
{{- with .Values.worker.autoscaling }}
{{- if .enabled }}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ $name }}
  labels: {{- include "rekindle.labels" (list $ "worker") | nindent 4 }}
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: {{ (first $builds).name }} }
  minReplicas: {{ $.Values.worker.replicas }}
  maxReplicas: {{ .maxReplicas }}
  metrics:
    - type: External
      external:
        metric:
          name: {{ .metric }}
          {{- with .labels }}
          selector: { matchLabels: {{- toYaml . | nindent 14 }} }
          {{- end }}
        target: { type: AverageValue, averageValue: {{ .target | quote }} }
{{- end }}
{{- end }}
