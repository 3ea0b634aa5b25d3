# Every value is described in values.schema.json. Only `inventory` must be given.

image:
  repository: rekindle # of your registry: deploy/image/Dockerfile makes it
  tag: "" # default: the chart's appVersion
  digest: "" # sha256:..., wins over the tag
  pullPolicy: IfNotPresent
  pullSecrets: []

# The inventory, as in rekindle.yaml. For the cluster that this chart is installed in, `context: inClusterContext` means its ServiceAccount.
inventory: {}

# Files that only Rekindle may read, from a Secret of that name or, by the secrets-store CSI driver, from a SecretProviderClass.
# Mounted at /etc/rekindle/credentials, where the inventory names them too (TLS of Temporal, identities of age).
credentials:
  secret: ""
  secretProviderClass: ""
  codecKeys: codec-keys.json # "" for none: Temporal then stores inputs and results readable
  apiTokens: api-tokens.json
  kubeconfig: "" # the file with the contexts of other clusters; not needed for clusters with `eks: {name}`
  clientCa: "" # the authority of client certificates that Alertmanager may show; needs server.tlsSecret

serviceAccount:
  create: true
  name: ""
  # IRSA: eks.amazonaws.com/role-arn. Pod Identity needs no annotation, but an association with this ServiceAccount.
  annotations: {}

# What Rekindle may do in the cluster that it is installed in: names of files of deploy/rbac. Other clusters get them by kubectl.
rbac:
  features: []
  veleroNamespace: velero

worker:
  replicas: 2 # 0 for a release that only installs the agents
  # Only the task queues of these clusters (`temporal.ownQueues` of the inventory). Empty: all queues.
  clusters: []
  resources:
    requests: { cpu: 250m, memory: 512Mi }
    limits: { memory: 1Gi }
  env: {}
  # By the tasks that wait in Temporal's queue, as an external metric of your metrics adapter.
  autoscaling:
    enabled: false
    maxReplicas: 6
    metric: temporal_approximate_backlog_count
    labels: {}
    target: "20"

server:
  enabled: false
  replicas: 2
  resources:
    requests: { cpu: 100m, memory: 256Mi }
    limits: { memory: 512Mi }
  env: {}
  # TLS ends at the Ingress or mesh before it; without a Secret of type kubernetes.io/tls only that may reach it.
  tlsSecret: ""

# Agents on the control-plane hosts of the cluster that this chart is installed in (kubeadm). Mostly the hosts have it as a systemd unit
# instead: deploy/agent. They must run while the API server does not.
agent:
  enabled: false
  cluster: ""
  resources:
    requests: { cpu: 100m, memory: 256Mi }
    limits: { memory: 512Mi }
  env: {}

networkPolicy:
  enabled: true
  # Who may call the server and read metrics: peers of a NetworkPolicy. Empty: every pod of the namespace, and the monitoring stack.
  from: []

# The defaults fit a kube-prometheus-stack release of that name in the namespace `monitoring`.
monitoring:
  podMonitor: false
  rules: false # deploy/monitoring/rules.yaml as a PrometheusRule
  dashboard: false # a ConfigMap for Grafana's sidecar
  labels: { release: kube-prometheus-stack } # Prometheus ignores monitors and rules without its release name
  namespace: monitoring # its Prometheus, Alertmanager and Grafana pass the NetworkPolicy, unless networkPolicy.from is set
  # The server's metrics need a viewer token. Without one the server is not scraped, and the rules about Rekindle itself are left out.
  server:
    tokenSecret: ""
    tokenKey: token
    tlsConfig: {} # of the PodMonitor, with server.tlsSecret

nodeSelector: {}
tolerations: []
