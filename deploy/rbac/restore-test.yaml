apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: rekindle-restore-test
rules:
  # Finds the pods and their volumes, expired scratch namespaces, and why a copy does not start.
  - apiGroups: [""]
    resources: [namespaces, persistentvolumeclaims, pods, events, nodes]
    verbs: [list]
  - apiGroups: [""]
    resources: [persistentvolumes]
    verbs: [get, list, create, delete]
  # Limits the scratch namespace.
  - apiGroups: [""]
    resources: [resourcequotas]
    verbs: [get, create]
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [get, create]
  - apiGroups: [scheduling.k8s.io]
    resources: [priorityclasses]
    verbs: [get, create]
  # Copies the pull Secrets of a private image.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [list, create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: rekindle-restore-test
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: rekindle-restore-test
subjects:
  - apiGroup: rbac.authorization.k8s.io
    kind: Group
    name: rekindle:restore-test
