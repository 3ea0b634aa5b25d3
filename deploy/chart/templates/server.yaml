{{- if .Values.server.enabled }}
{{- $name := printf "%s-server" (include "rekindle.name" .) }}
{{- $tls := .Values.server.tlsSecret }}
{{- if and .Values.credentials.clientCa (not $tls) }}{{ fail "credentials.clientCa: client certificates need server.tlsSecret, since no proxy passes them on" }}{{ end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels: {{- include "rekindle.labels" (list . "server") | nindent 4 }}
spec:
  replicas: {{ .Values.server.replicas }}
  selector:
    matchLabels: {{- include "rekindle.selector" (list . "server") | nindent 6 }}
  template:
    metadata: {{- include "rekindle.podMetadata" (list . "server") | nindent 6 }}
    spec: {{- include "rekindle.pod" (list . "server") | nindent 6 }}
        {{- if $tls }}
        - name: tls
          secret: { secretName: {{ $tls }}, defaultMode: 0400 }
        {{- end }}
      containers:
        - name: server
          image: {{ include "rekindle.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          {{- if $tls }}
          args:
            - server
            - --tls-cert=/etc/rekindle/tls/tls.crt
            - --tls-key=/etc/rekindle/tls/tls.key
            {{- with .Values.credentials.clientCa }}
            - --client-ca=/etc/rekindle/credentials/{{ . }}
            {{- end }}
          {{- else }}
          args: [server, --behind-proxy]
          {{- end }}
          env: {{- include "rekindle.environment" (list . .Values.server.env) | nindent 12 }}
            - { name: REKINDLE_SERVER_ADDRESS, value: "0.0.0.0:8090" }
            {{- with .Values.credentials }}{{ if and .apiTokens (or .secret .secretProviderClass) }}
            - { name: REKINDLE_API_TOKENS, value: /etc/rekindle/credentials/{{ .apiTokens }} }
            {{- end }}{{ end }}
          ports:
            - { name: api, containerPort: 8090 }
          readinessProbe: { httpGet: { path: /readyz, port: api, scheme: {{ ternary "HTTPS" "HTTP" (not (empty $tls)) }} }, periodSeconds: 5, timeoutSeconds: 5 }
          livenessProbe: { httpGet: { path: /healthz, port: api, scheme: {{ ternary "HTTPS" "HTTP" (not (empty $tls)) }} }, periodSeconds: 10, timeoutSeconds: 5 }
          securityContext: {{- include "rekindle.containerSecurity" . | nindent 12 }}
          resources: {{- toYaml .Values.server.resources | nindent 12 }}
          volumeMounts: {{- include "rekindle.mounts" . | nindent 12 }}
            {{- if $tls }}
            - { name: tls, mountPath: /etc/rekindle/tls, readOnly: true }
            {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "rekindle.labels" (list . "server") | nindent 4 }}
spec:
  selector: {{- include "rekindle.selector" (list . "server") | nindent 4 }}
  ports:
    - { name: api, port: 8090, targetPort: api }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels: {{- include "rekindle.labels" (list . "server") | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "rekindle.selector" (list . "server") | nindent 6 }}
{{- end }}
