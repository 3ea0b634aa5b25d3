# For the target cluster. Only a planned move contacts the source.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: rekindle-cross-cluster-restore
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
  # Disabled Ingresses use a placeholder class.
  - apiGroups: [networking.k8s.io]
    resources: [ingressclasses]
    verbs: [create]
  # Re-enables the disabled resources on promotion.
  - apiGroups: [""]
    resources: [services]
    verbs: [get, patch]
  - apiGroups: [networking.k8s.io]
    resources: [ingresses]
    verbs: [get, patch]
  - apiGroups: [batch]
    resources: [cronjobs]
    verbs: [get, patch]
  - apiGroups: [apps]
    resources: [deployments, statefulsets]
    verbs: [get, patch]
  # Zone-mapped and off-site PVs are bound to their PVCs before Velero starts.
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get, create]
  - apiGroups: [""]
    resources: [persistentvolumeclaims, persistentvolumes]
    verbs: [get, create, patch, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: rekindle-cross-cluster-restore
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: rekindle-cross-cluster-restore
subjects:
  - apiGroup: rbac.authorization.k8s.io
    kind: Group
    name: rekindle:cross-cluster-restore
