apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: rekindle-namespace-restore-kasten
rules:
  # Never grant `delete`: deleting a RestorePointContent deletes the backup.
  - apiGroups: [apps.kio.kasten.io]
    resources: [restorepointcontents, restorepointcontents/details]
    verbs: [get]
  # RestorePoints are deleted with their namespace and must be recreated.
  - apiGroups: [apps.kio.kasten.io]
    resources: [restorepoints]
    verbs: [get, create]
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get, create]
  - apiGroups: [actions.kio.kasten.io]
    resources: [restoreactions, cancelactions]
    verbs: [create]
  - apiGroups: [actions.kio.kasten.io]
    resources: [restoreactions, restoreactions/details]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: rekindle-namespace-restore-kasten
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: rekindle-namespace-restore-kasten
subjects:
  - apiGroup: rbac.authorization.k8s.io
    kind: Group
    name: rekindle:namespace-restore-kasten
