apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: rekindle-claim-staging
rules:
  # A temporary namespace with a PVC and a pod that mounts it.
  - apiGroups: [""]
    resources: [namespaces, pods]
    verbs: [get, create, delete]
  - apiGroups: [""]
    resources: [serviceaccounts]
    verbs: [get]
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [get, create]
  # Deletes the staged PV, even if its StorageClass says Retain.
  - apiGroups: [""]
    resources: [persistentvolumes]
    verbs: [get, list, patch]
  - apiGroups: [snapshot.storage.k8s.io]
    resources: [volumesnapshots, volumesnapshotcontents]
    verbs: [get, create]
  # Kasten K10 restore points.
  - apiGroups: [apps.kio.kasten.io]
    resources: [restorepointcontents, restorepointcontents/details]
    verbs: [get, list]
  - apiGroups: [apps.kio.kasten.io]
    resources: [restorepoints]
    verbs: [get, list, create]
  - apiGroups: [config.kio.kasten.io]
    resources: [profiles]
    verbs: [list]
  - apiGroups: [actions.kio.kasten.io]
    resources: [restoreactions]
    verbs: [get, create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: rekindle-claim-staging
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: rekindle-claim-staging
subjects:
  - apiGroup: rbac.authorization.k8s.io
    kind: Group
    name: rekindle:claim-staging
