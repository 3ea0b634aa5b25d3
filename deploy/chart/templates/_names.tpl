{{- define "rekindle.name" -}}
{{- if contains .Chart.Name .Release.Name }}{{ .Release.Name | trunc 50 | trimSuffix "-" }}{{ else }}{{ printf "%s-%s" .Release.Name .Chart.Name | trunc 50 | trimSuffix "-" }}{{ end }}
{{- end }}

{{- define "rekindle.serviceAccount" -}}
{{- if .Values.serviceAccount.create }}{{ .Values.serviceAccount.name | default (include "rekindle.name" .) }}{{ else }}{{ required "serviceAccount.name: required if serviceAccount.create is false" .Values.serviceAccount.name }}{{ end }}
{{- end }}

{{/* Called with (list $ "component"). */}}
{{- define "rekindle.selector" -}}
app.kubernetes.io/name: rekindle
app.kubernetes.io/instance: {{ (first .).Release.Name }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{- define "rekindle.labels" -}}
{{ include "rekindle.selector" . }}
app.kubernetes.io/version: {{ (first .).Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ (first .).Release.Service }}
helm.sh/chart: {{ printf "%s-%s" (first .).Chart.Name (first .).Chart.Version }}
{{- end }}

{{- define "rekindle.image" -}}
{{- with .Values.image }}{{ .repository }}{{ if .digest }}@{{ .digest }}{{ else }}:{{ .tag | default $.Chart.AppVersion }}{{ end }}{{ end }}
{{- end }}

{{/* Adds the labels that Prometheus selects on. Called with (list $ "component"). */}}
{{- define "rekindle.monitoringLabels" -}}
{{- merge (fromYaml (include "rekindle.labels" .)) (first .).Values.monitoring.labels | toYaml }}
{{- end }}

{{/* The worker Deployments as a YAML list, the current one first. Each build has its own, so an upgrade does not replace the workers of running recoveries. */}}
{{- define "rekindle.builds" -}}
{{- $name := printf "%s-worker" (include "rekindle.name" .) }}
{{- $current := dict "image" (include "rekindle.image" .) "replicas" .Values.worker.replicas }}
{{- /* `helm upgrade --reuse-values` from an earlier chart has no `versioning`. */}}
{{- $versioning := .Values.worker.versioning | default dict }}
{{- $builds := list }}
{{- if $versioning.deploymentName }}
{{- if hasKey .Values.worker.env "TEMPORAL_DEPLOYMENT_NAME" }}{{ fail "worker.env.TEMPORAL_DEPLOYMENT_NAME: remove it, because worker.versioning sets it" }}{{ end }}
{{- $digest := .Values.image.digest | trimPrefix "sha256:" | trunc 12 }}
{{- $_ := set $current "buildId" (coalesce $versioning.buildId $digest .Values.image.tag .Chart.AppVersion) }}
{{- $labels := list }}
{{- range prepend ($versioning.previous | default list) $current }}
{{- $label := regexReplaceAll "[^a-z0-9]+" (lower .buildId) "-" | trunc 63 | trimAll "-" }}
{{- if has $label $labels }}{{ fail (printf "worker.versioning.previous: the build ID %s is used twice; give the new workers another image or worker.versioning.buildId" .buildId) }}{{ end }}
{{- $labels = append $labels $label }}
{{- $builds = append $builds (dict "name" (printf "%s-%s" $name $label) "label" $label "buildId" .buildId "image" .image "replicas" (dig "replicas" 1 .)) }}
{{- end }}
{{- else if or $versioning.buildId $versioning.previous }}
{{- fail "worker.versioning.deploymentName: required with buildId or previous" }}
{{- else }}
{{- $builds = list (set $current "name" $name) }}
{{- end }}
{{- toYaml $builds }}
{{- end }}
