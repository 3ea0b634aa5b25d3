apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: rekindle-namespace-restore
rules:
  # A backup can hold any kind, and each object is compared with the live one. Only `list`: a wildcard `get` would also grant
  # subresources such as pods/exec and nodes/proxy.
  - apiGroups: ["*"]
    resources: ["*"]
    verbs: [list]
  # Data checks use exec and port-forward. A WebSocket connection starts with a GET.
  - apiGroups: [""]
    resources: [pods/exec, pods/portforward]
    verbs: [get, create]
  # Temporarily sets failurePolicy: Ignore on unreachable admission webhooks.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingwebhookconfigurations, mutatingwebhookconfigurations]
    verbs: [get, patch]
  - apiGroups: [""]
    resources: [services]
    verbs: [get]
  # GitOps controllers are paused during the restore. Without these rules the plan warns that they keep running.
  - apiGroups: [argoproj.io]
    resources: [applications, applicationsets]
    verbs: [get, patch]
  - apiGroups: [kustomize.toolkit.fluxcd.io]
    resources: [kustomizations]
    verbs: [get, patch]
  - apiGroups: [helm.toolkit.fluxcd.io]
    resources: [helmreleases]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: rekindle-namespace-restore
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: rekindle-namespace-restore
subjects:
  - apiGroup: rbac.authorization.k8s.io
    kind: Group
    name: rekindle:namespace-restore
