{{- if .Values.agent.enabled }}
{{- $name := printf "%s-agent" (include "rekindle.name" .) }}
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: {{ $name }}
  labels: {{- include "rekindle.labels" (list . "agent") | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "rekindle.selector" (list . "agent") | nindent 6 }}
  updateStrategy: { type: RollingUpdate, rollingUpdate: { maxUnavailable: 1 } }
  template:
    metadata: {{- include "rekindle.podMetadata" (list . "agent") | nindent 6 }}
    spec:
      automountServiceAccountToken: false
      serviceAccountName: {{ include "rekindle.serviceAccount" . }}
      priorityClassName: system-node-critical
      hostNetwork: true # etcd serves metrics on the host's loopback, and the pod network may be down
      dnsPolicy: Default
      # A restore can delete this pod from the API. The agent then keeps running until the restore ends, at most 55 minutes.
      # At any other time it exits at once.
      terminationGracePeriodSeconds: 3600
      nodeSelector: { node-role.kubernetes.io/control-plane: "" }
      tolerations: [{ operator: Exists }]
      volumes:
        - name: inventory
          configMap: { name: {{ include "rekindle.name" . }} }
        - name: scratch
          emptyDir: {}
        {{- include "rekindle.credentialsVolume" . | nindent 8 }}
        {{- range $volume, $path := dict "kubernetes" "/etc/kubernetes" "var-lib" "/var/lib" "runtime" "/run/containerd" "tools" "/usr/local/bin" }}
        - name: {{ $volume }}
          hostPath: { path: {{ $path }}, type: Directory }
        {{- end }}
        - name: crictl
          hostPath: { path: /etc/crictl.yaml, type: File }
      containers:
        - name: agent
          image: {{ include "rekindle.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          # The host name in the inventory must equal the node name.
          command: [/bin/sh, -c]
          args:
            - |
              printf 'cluster: "%s"\nhost: "%s"\ndaemonSet: %s\n' "$CLUSTER" "$NODE" "$DAEMON_SET" > /tmp/agent.yaml
              exec node /opt/rekindle/bin/rekindle.js agent --config /tmp/agent.yaml
          env: {{- include "rekindle.environment" (list . .Values.agent.env) | nindent 12 }}
            - { name: CLUSTER, value: {{ required "agent.cluster: set it to this cluster's name in the inventory" .Values.agent.cluster }} }
            - { name: NODE, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }
            - { name: DAEMON_SET, value: {{ printf "%s/%s" .Release.Namespace $name | quote }} }
            - { name: PATH, value: "/usr/local/sbin:/usr/bin:/bin:/opt/host/bin:/usr/local/bin" }
          securityContext:
            runAsUser: 0 # manifests, keys and etcd data are owned by root
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL], add: [DAC_OVERRIDE, FOWNER] }
            seccompProfile: { type: RuntimeDefault }
          resources: {{- toYaml .Values.agent.resources | nindent 12 }}
          volumeMounts: {{- include "rekindle.mounts" . | nindent 12 }}
            - { name: kubernetes, mountPath: /etc/kubernetes }
            # The parent of /var/lib/etcd and /var/lib/rekindle: a mount of either dies with `rm -rf` and follows a `mv`.
            # HostToContainer passes unmounts on, so this pod does not pin the volumes under /var/lib/kubelet.
            - { name: var-lib, mountPath: /var/lib, mountPropagation: HostToContainer }
            - { name: runtime, mountPath: /run/containerd }
            - { name: tools, mountPath: /opt/host/bin, readOnly: true }
            - { name: crictl, mountPath: /etc/crictl.yaml, readOnly: true }
{{- end }}
