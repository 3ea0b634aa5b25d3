apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: rekindle-namespace-restore
rules:
  # A backup may hold every kind; each object of it is compared with the live one. Only `list`: `get` on everything would open every
  # subresource too, such as pods/exec and nodes/proxy.
  - apiGroups: ["*"]
    resources: ["*"]
    verbs: [list]
  # Checks of the data, inside containers and through connections to pods. A web socket is opened by a GET.
  - apiGroups: [""]
    resources: [pods/exec, pods/portforward]
    verbs: [get, create]
  # Webhooks without a backend are passed over, and put back.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingwebhookconfigurations, mutatingwebhookconfigurations]
    verbs: [get, patch]
  - apiGroups: [""]
    resources: [services]
    verbs: [get]
  # GitOps controllers are paused during the restore. Without these rules the plan warns that they keep running.
  - apiGroups: [argoproj.io]
    resources: [applications, applicationsets]
    verbs: [get, patch]
  - apiGroups: [kustomize.toolkit.fluxcd.io]
    resources: [kustomizations]
    verbs: [get, patch]
  - apiGroups: [helm.toolkit.fluxcd.io]
    resources: [helmreleases]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: rekindle-namespace-restore
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: rekindle-namespace-restore
subjects:
  - apiGroup: rbac.authorization.k8s.io
    kind: Group
    name: rekindle:namespace-restore
