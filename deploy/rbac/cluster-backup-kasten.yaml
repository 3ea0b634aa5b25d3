apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: rekindle-cluster-backup-kasten
rules:
  - apiGroups: [config.kio.kasten.io]
    resources: [policies]
    verbs: [get]
  - apiGroups: [actions.kio.kasten.io]
    resources: [runactions]
    verbs: [get, create]
  - apiGroups: [actions.kio.kasten.io]
    resources: [runactions/details]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: rekindle-cluster-backup-kasten
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: rekindle-cluster-backup-kasten
subjects:
  - apiGroup: rbac.authorization.k8s.io
    kind: Group
    name: rekindle:cluster-backup-kasten
