/** Objects that describe the cluster they were saved in. In another cluster they would cut off its nodes or point them at the source. */
import type { LiveKinds } from '../core/live-kinds.ts';
import type { SavedObject } from '../core/saved-objects.ts';

/** Matched against `<resource> <namespace>/<name>`. */
const identityObjects = new RegExp(
  `^(${[
    'leases\\.coordination\\.k8s\\.io kube-(node-lease|system)/.*',
    '(services|endpoints|endpointslices\\.discovery\\.k8s\\.io) default/kubernetes',
    'configmaps kube-public/cluster-info',
    'configmaps kube-system/(aws-auth|extension-apiserver-authentication|kubeadm-config|kubelet-config|kube-apiserver-.*)',
    'secrets kube-system/bootstrap-token-.*',
    '(certificatesigningrequests\\.certificates|servicecidrs\\.networking)\\.k8s\\.io /.*',
    // The add-ons that EKS and kubeadm install, with their configuration and permissions.
    '\\S+ kube-system/(aws-node|amazon-vpc-cni|kube-proxy|kube-proxy-config|coredns|kube-dns|eks-pod-identity-agent)',
    '\\S+\\.rbac\\.authorization\\.k8s\\.io [^/]*/eks:.*',
    '\\S+\\.(vpcresources|crd)\\.k8s\\.(aws|amazonaws\\.com) /.*',
  ].join('|')})$`,
);

export function isClusterIdentity(saved: SavedObject): boolean {
  const { resource, namespace, name } = saved;
  if (identityObjects.test(`${resource} ${namespace ?? ''}/${name}`)) return true;
  if (namespace !== null && namespace !== 'kube-system') return false;
  const { labels = {} } = saved.object.metadata;
  return 'eks.amazonaws.com/component' in labels || labels['app.kubernetes.io/managed-by'] === 'EKS';
}

/** Whether the operator asked for the object by naming both its kind and its namespace. */
export function isNamed(
  { namespace }: SavedObject,
  selection: { readonly namespaces: readonly string[] | null; readonly resources: readonly string[] | null },
): boolean {
  return selection.resources !== null && (namespace === null || selection.namespaces !== null);
}

/** Velero also lists the backups of other clusters that share its bucket. The uid of `kube-system` identifies a cluster. */
export async function isFromOtherCluster(saved: readonly SavedObject[], live: LiveKinds): Promise<boolean> {
  const own = saved.find(({ resource, name }) => resource === 'namespaces' && name === 'kube-system')?.object.metadata
    .uid;
  const found = own === undefined ? null : await live.find('namespaces', null, 'kube-system');
  return found !== null && found.metadata.uid !== own;
}
