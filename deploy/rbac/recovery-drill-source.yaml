# For the source cluster of a drill. Read-only: the cluster's identity and its namespace labels.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: rekindle-recovery-drill-source
rules:
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get]
  - apiGroups: [""]
    resources: [nodes]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: rekindle-recovery-drill-source
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: rekindle-recovery-drill-source
subjects:
  - apiGroup: rbac.authorization.k8s.io
    kind: Group
    name: rekindle:recovery-drill-source
