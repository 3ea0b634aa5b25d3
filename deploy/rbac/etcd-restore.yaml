apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: rekindle-etcd-restore
rules:
  # After a restore of etcd every kind is listed, and every Secret decrypted. Only `list`: `get` on everything would open every
  # subresource too, such as pods/exec and nodes/proxy.
  - apiGroups: ["*"]
    resources: ["*"]
    verbs: [list]
  # Tokens from before are accepted.
  - apiGroups: [authentication.k8s.io]
    resources: [tokenreviews]
    verbs: [create]
  # The way through Velero, where etcd itself is out of reach: webhooks without a backend, checks of databases.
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
  # Written, seen by a watcher, read back and removed.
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
