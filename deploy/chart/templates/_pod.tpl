{{/* Pod settings shared by the worker and the server. Called with (list $ "component"). */}}
{{- define "rekindle.podMetadata" -}}
{{- $root := first . -}}
labels: {{- include "rekindle.labels" . | nindent 2 }}
annotations:
  checksum/inventory: {{ toYaml $root.Values.inventory | sha256sum }}
{{- end }}

{{- define "rekindle.pod" -}}
{{- $root := first . -}}
serviceAccountName: {{ include "rekindle.serviceAccount" $root }}
{{- with $root.Values.image.pullSecrets }}
imagePullSecrets: {{- range . }}
  - name: {{ . }}
{{- end }}
{{- end }}
securityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001 # only this group can read the credentials
  seccompProfile: { type: RuntimeDefault }
topologySpreadConstraints:
  {{- range $key := list "topology.kubernetes.io/zone" "kubernetes.io/hostname" }}
  - maxSkew: 1
    topologyKey: {{ $key }}
    whenUnsatisfiable: ScheduleAnyway
    labelSelector:
      matchLabels: {{- include "rekindle.selector" $ | nindent 8 }}
  {{- end }}
{{- with $root.Values.nodeSelector }}
nodeSelector: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with $root.Values.tolerations }}
tolerations: {{- toYaml . | nindent 2 }}
{{- end }}
volumes:
  - name: inventory
    configMap: { name: {{ include "rekindle.name" $root }} }
  - name: scratch
    emptyDir: {}
  {{- include "rekindle.credentialsVolume" $root | nindent 2 }}
{{- end }}

{{- define "rekindle.credentialsVolume" -}}
{{- with .Values.credentials }}
{{- if and .secret .secretProviderClass }}{{ fail "credentials: set secret or secretProviderClass, not both" }}{{ end }}
{{- if .secret }}
- name: credentials
  secret: { secretName: {{ .secret }}, defaultMode: 0400 }
{{- else if .secretProviderClass }}
- name: credentials
  csi:
    driver: secrets-store.csi.k8s.io
    readOnly: true
    volumeAttributes: { secretProviderClass: {{ .secretProviderClass }} }
{{- end }}
{{- end }}
{{- end }}

{{- define "rekindle.mounts" -}}
- { name: inventory, mountPath: /etc/rekindle/inventory, readOnly: true }
- { name: scratch, mountPath: /tmp }
{{- with .Values.credentials }}{{ if or .secret .secretProviderClass }}
- { name: credentials, mountPath: /etc/rekindle/credentials, readOnly: true }
{{- end }}{{ end }}
{{- end }}

{{- define "rekindle.containerSecurity" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities: { drop: [ALL] }
{{- end }}

{{/* Called with (list $ .Values.<component>.env). */}}
{{- define "rekindle.environment" -}}
{{- $root := first . -}}
- { name: REKINDLE_CONFIG, value: /etc/rekindle/inventory/rekindle.yaml }
{{- with $root.Values.credentials }}{{ if or .secret .secretProviderClass }}
{{- with .codecKeys }}
- { name: REKINDLE_CODEC_KEYS, value: /etc/rekindle/credentials/{{ . }} }
{{- end }}
{{- with .kubeconfig }}
- { name: KUBECONFIG, value: /etc/rekindle/credentials/{{ . }} }
{{- end }}
{{- end }}{{ end }}
{{- range $name, $value := last . }}
- { name: {{ $name }}, value: {{ $value | quote }} }
{{- end }}
{{- end }}
