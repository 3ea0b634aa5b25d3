import type { KubernetesPort } from '../../kubernetes/port.ts';
import type { LiveKinds } from '../objects/live-kinds.ts';
import { resourceOf } from '../objects/live-kinds.ts';

/** The cluster makes these in every namespace, or on account of what is going. */
const ofTheCluster =
  /^(events(\.events\.k8s\.io)?|configmaps (kube-root-ca|openshift-service-ca)\.crt|serviceaccounts default|endpoints|endpointslices\.discovery\.k8s\.io|leases\.coordination\.k8s\.io)( |$)/;

/** What would be lost with a namespace beside what the cluster makes again, as a reason to leave it; null for nothing. */
export async function othersIn(port: KubernetesPort, live: LiveKinds, namespace: string): Promise<string | null> {
  for (const kind of live.all().filter(({ namespaced }) => namespaced)) {
    const silence = live.silence(resourceOf(kind));
    if (silence !== null) return `it may hold ${kind.plural}, which cannot be listed`;
    const found = (await port.list(kind, { namespace })).find(
      ({ metadata }) =>
        metadata.deletionTimestamp === undefined &&
        (metadata.ownerReferences ?? []).length === 0 &&
        !ofTheCluster.test(`${resourceOf(kind)} ${metadata.name}`),
    );
    if (found !== undefined) return `it holds ${kind.kind} ${found.metadata.name}`;
  }
  // The kinds of a group that does not answer are not among those above.
  const [unknown] = live.silences();
  return unknown === undefined ? null : `it may hold more: ${unknown}`;
}
