# values.schema.json describes the values. Only `inventory` is required.

image:
  repository: rekindle # build it from deploy/image/Dockerfile and push it to your registry
  tag: "" # default: the chart's appVersion
  digest: "" # sha256:..., overrides the tag
  pullPolicy: IfNotPresent
  pullSecrets: []

# The inventory, as in rekindle.yaml. For the cluster that this chart is installed in, `context: inClusterContext` means its ServiceAccount.
inventory: {}

# Secret files, from a Secret or from a SecretProviderClass of the secrets-store CSI driver.
# They are mounted at /etc/rekindle/credentials. The inventory can refer to them there (Temporal TLS, age identities).
credentials:
  secret: ""
  secretProviderClass: ""
  codecKeys: codec-keys.json # "" disables encryption: Temporal then stores inputs and results in plain text
  apiTokens: api-tokens.json
  kubeconfig: "" # kubeconfig for other clusters; not needed for clusters with `eks: {name}`
  clientCa: "" # CA for the client certificates of webhook senders; requires server.tlsSecret

serviceAccount:
  create: true
  name: ""
  # IRSA: eks.amazonaws.com/role-arn. Pod Identity needs no annotation, but an association with this ServiceAccount.
  annotations: {}

# Permissions in the cluster that hosts this release, as file names from deploy/rbac. Apply those files to other clusters with kubectl.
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
  # Pins each recovery to the workers that started it (docs/upgrading.md#side-by-side). Off while deploymentName is empty.
  versioning:
    deploymentName: ""
    buildId: "" # default: the image's digest or tag
    # Builds that still have running recoveries, such as {buildId: 0.2.0, image: "rekindle:0.2.0", replicas: 1}.
    previous: []
  # Scales on the Temporal task queue backlog, which your metrics adapter must expose as an external metric.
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
  # A Secret of type kubernetes.io/tls. Without one, an Ingress or mesh must terminate TLS and be the only way to reach the server.
  tlsSecret: ""

# Runs agents on the kubeadm control-plane hosts of this cluster. Prefer the systemd unit in deploy/agent:
# agents must keep running while the API server is down.
agent:
  enabled: false
  cluster: ""
  resources:
    requests: { cpu: 100m, memory: 256Mi }
    limits: { memory: 512Mi }
  env: {}

networkPolicy:
  enabled: true
  # NetworkPolicy peers that may reach the server and metrics. Empty: all pods in the namespace, and the monitoring stack.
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
