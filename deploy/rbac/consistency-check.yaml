apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: rekindle-consistency-check
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
  - apiGroups: [""]
    resources: [services, persistentvolumeclaims, persistentvolumes]
    verbs: [get]
  # Data checks use exec and port-forward. A WebSocket connection starts with a GET.
  - apiGroups: [""]
    resources: [pods/exec, pods/portforward]
    verbs: [get, create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: rekindle-consistency-check
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: rekindle-consistency-check
subjects:
  - apiGroup: rbac.authorization.k8s.io
    kind: Group
    name: rekindle:consistency-check
