# For `existing: update` or `recreate`, and for direct restores. Velero restores the kinds that are not listed here.
# `delete` is used to recreate objects and to roll back a cancelled restore. Narrow the list to the kinds that you restore.
# It lists built-in kinds, because `*` would also grant subresources such as ServiceAccount tokens and pods/exec.
# Add a rule for each API group of your custom resources.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: rekindle-namespace-restore-existing
rules:
  - apiGroups: [""]
    resources:
      - configmaps
      - endpoints
      - limitranges
      - namespaces
      - persistentvolumeclaims
      - persistentvolumes
      - pods
      - podtemplates
      - replicationcontrollers
      - resourcequotas
      - secrets
      - serviceaccounts
      - services
    verbs: [create, patch, delete]
  # Restarts the pods that read a reverted Secret or ConfigMap.
  - apiGroups: [""]
    resources: [pods/eviction]
    verbs: [create]
  - apiGroups: [apps]
    resources: [controllerrevisions, daemonsets, deployments, replicasets, statefulsets]
    verbs: [create, patch, delete]
  - apiGroups: [autoscaling]
    resources: [horizontalpodautoscalers]
    verbs: [create, patch, delete]
  - apiGroups: [batch]
    resources: [cronjobs, jobs]
    verbs: [create, patch, delete]
  # Restores a Job that had succeeded as completed.
  - apiGroups: [batch]
    resources: [jobs/status]
    verbs: [patch]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create, patch, delete]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [create, patch, delete]
  - apiGroups: [networking.k8s.io]
    resources: [ingressclasses, ingresses, networkpolicies]
    verbs: [create, patch, delete]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [create, patch, delete]
  # The API server prevents privilege escalation through these.
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [clusterrolebindings, clusterroles, rolebindings, roles]
    verbs: [create, patch, delete]
  - apiGroups: [resource.k8s.io]
    resources: [resourceclaims, resourceclaimtemplates]
    verbs: [create, patch, delete]
  # Cluster-scoped kinds, for the restore of a whole backup and for an application's parts outside its namespace.
  - apiGroups: [admissionregistration.k8s.io]
    resources:
      - mutatingwebhookconfigurations
      - validatingadmissionpolicies
      - validatingadmissionpolicybindings
      - validatingwebhookconfigurations
    verbs: [create, patch, delete]
  - apiGroups: [apiregistration.k8s.io]
    resources: [apiservices]
    verbs: [create, patch, delete]
  - apiGroups: [apiextensions.k8s.io]
    resources: [customresourcedefinitions]
    verbs: [create, patch]
  - apiGroups: [node.k8s.io]
    resources: [runtimeclasses]
    verbs: [create, patch, delete]
  - apiGroups: [scheduling.k8s.io]
    resources: [priorityclasses]
    verbs: [create, patch, delete]
  - apiGroups: [storage.k8s.io]
    resources: [csidrivers, storageclasses]
    verbs: [create, patch, delete]
  # Removes the finalizer of a deleted EBS volume's attachment, which the CSI driver may be unable to detach.
  - apiGroups: [storage.k8s.io]
    resources: [volumeattachments]
    verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: rekindle-namespace-restore-existing
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: rekindle-namespace-restore-existing
subjects:
  - apiGroup: rbac.authorization.k8s.io
    kind: Group
    name: rekindle:namespace-restore-existing
