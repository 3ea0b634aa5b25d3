apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: rekindle-cluster-backup
rules:
  # Finds PVCs that no backup covers.
  - apiGroups: [""]
    resources: [namespaces, persistentvolumeclaims, persistentvolumes, pods]
    verbs: [list]
  - apiGroups: [snapshot.storage.k8s.io]
    resources: [volumesnapshotclasses, volumesnapshots, volumesnapshotcontents]
    verbs: [list]
  # Reads the initialization rates, for readiness.
  - apiGroups: [storage.k8s.io]
    resources: [storageclasses]
    verbs: [list]
  # Detects other backup tools.
  - apiGroups: [snapscheduler.backube]
    resources: [snapshotschedules]
    verbs: [list]
  - apiGroups: [ceph.rook.io]
    resources: [cephclusters]
    verbs: [list]
  - apiGroups: [postgresql.cnpg.io]
    resources: [clusters]
    verbs: [list]
  - apiGroups: [barmancloud.cnpg.io]
    resources: [objectstores]
    verbs: [get]
  - apiGroups: [config.kio.kasten.io]
    resources: [policies, profiles]
    verbs: [list]
  - apiGroups: [apps.kio.kasten.io]
    resources: [restorepoints, restorepointcontents]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: rekindle-cluster-backup
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: rekindle-cluster-backup
subjects:
  - apiGroup: rbac.authorization.k8s.io
    kind: Group
    name: rekindle:cluster-backup
