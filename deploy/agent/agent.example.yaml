# /etc/rekindle/agent.yaml: the agent's host configuration. The values after the names are the kubeadm defaults.
cluster: prod
host: prod-1
manifests: /etc/kubernetes/manifests
pki: /etc/kubernetes/pki
parked: /etc/kubernetes/rekindle/parked # must be on the same file system as the manifests
scratch: /var/lib/rekindle/scratch
tools:
  crictl: crictl
  etcdctl: etcdctl
  etcdutl: etcdutl
