apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: rekindle-zone-evacuation
rules:
  # Cordons and taints the nodes of the zone.
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get, list, patch]
  - apiGroups: [""]
    resources: [pods]
    verbs: [get, list, delete]
  # Keeps each PVC, and replaces its PV.
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [get, list, patch]
  - apiGroups: [""]
    resources: [persistentvolumes]
    verbs: [get, list, create, patch, delete]
  - apiGroups: [storage.k8s.io]
    resources: [storageclasses, volumeattachments, volumeattributesclasses]
    verbs: [list]
  # Finds a zone in which each pod can be scheduled.
  - apiGroups: [storage.k8s.io]
    resources: [csinodes]
    verbs: [list]
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [list]
  - apiGroups: [karpenter.sh]
    resources: [nodepools]
    verbs: [list]
  - apiGroups: [karpenter.k8s.aws]
    resources: [ec2nodeclasses]
    verbs: [list]
  - apiGroups: [eks.amazonaws.com]
    resources: [nodeclasses]
    verbs: [list]
  # Makes the CSI driver detach a volume that was moved back from the node that it had before.
  - apiGroups: [storage.k8s.io]
    resources: [volumeattachments]
    verbs: [create, delete]
  # Finds the workloads of the PVCs, and checks that they are available again.
  - apiGroups: [""]
    resources: [replicationcontrollers]
    verbs: [list]
  - apiGroups: [apps]
    resources: [deployments, statefulsets, replicasets, daemonsets]
    verbs: [list]
  # The PVCs of a CronJob get the same zone.
  - apiGroups: [batch]
    resources: [cronjobs]
    verbs: [list]
  # Data checks use exec and port-forward. A WebSocket connection starts with a GET.
  - apiGroups: [""]
    resources: [pods/exec, pods/portforward]
    verbs: [get, create]
  - apiGroups: [""]
    resources: [services]
    verbs: [get, list]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list]
  # Marks a force-deleted pod that has a finalizer as Failed, so that no volume is attached to its node again.
  - apiGroups: [""]
    resources: [pods/status]
    verbs: [patch]
  # Removes the finalizer of a deleted EBS volume's attachment, which the CSI driver may be unable to detach.
  - apiGroups: [storage.k8s.io]
    resources: [volumeattachments]
    verbs: [patch]
  # Explains why a pod does not start.
  - apiGroups: [""]
    resources: [events]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: rekindle-zone-evacuation
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: rekindle-zone-evacuation
subjects:
  - apiGroup: rbac.authorization.k8s.io
    kind: Group
    name: rekindle:zone-evacuation
