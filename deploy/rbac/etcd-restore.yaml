apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: rekindle-etcd-restore
rules:
  # Verification lists every kind, which also decrypts every Secret. Only `list`: a wildcard `get` would also grant
  # subresources such as pods/exec and nodes/proxy.
  - apiGroups: ["*"]
    resources: ["*"]
    verbs: [list]
  # Checks that existing tokens are still accepted.
  - apiGroups: [authentication.k8s.io]
    resources: [tokenreviews]
    verbs: [create]
  # For a restore through Velero when etcd is not accessible: bypasses unreachable webhooks and checks databases.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingwebhookconfigurations, mutatingwebhookconfigurations]
    verbs: [get, patch]
  - apiGroups: [""]
    resources: [services]
    verbs: [get]
  - apiGroups: [""]
    resources: [pods/exec, pods/portforward]
    verbs: [get, create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: rekindle-etcd-restore
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: rekindle-etcd-restore
subjects:
  - apiGroup: rbac.authorization.k8s.io
    kind: Group
    name: rekindle:etcd-restore
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: rekindle-etcd-canary
  namespace: kube-system
rules:
  # A probe object is created, watched, read back and deleted.
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [get, create, patch, delete, watch]
  # One probe pod per node shows that its kubelet acts on changes. The kubelet rejects the pod, so it never runs.
  - apiGroups: [""]
    resources: [pods]
    verbs: [create, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: rekindle-etcd-canary
  namespace: kube-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: rekindle-etcd-canary
subjects:
  - apiGroup: rbac.authorization.k8s.io
    kind: Group
    name: rekindle:etcd-restore
