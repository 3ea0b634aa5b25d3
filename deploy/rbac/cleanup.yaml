apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: rekindle-cleanup
rules:
  - apiGroups: [""]
    resources: [persistentvolumes]
    verbs: [list, patch, delete]
  # Not a real resource. The worker checks this permission before it deletes anything.
  - apiGroups: [rekindle.io]
    resources: [leftovers]
    verbs: [delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: rekindle-cleanup
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: rekindle-cleanup
subjects:
  - apiGroup: rbac.authorization.k8s.io
    kind: Group
    name: rekindle:cleanup
