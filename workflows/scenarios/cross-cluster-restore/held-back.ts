/** The restore that brings back held-back custom resources once the source has stopped. */

import type { PendingRestore } from '../../../activities/restore/cross-cluster/contract.ts';
import { quote } from '../../../lib/shell-quote.ts';
import { plural } from '../../../lib/text.ts';
import type { RestorePlanData } from '../namespace-restore/model.ts';
import type { CrossClusterRestoreInput } from './contract.ts';

type RestoreInput = PendingRestore['input'];

/** The same backup and selection, limited to the held-back kinds. Undefined if nothing is held back. */
export function buildRestoreInput(
  input: CrossClusterRestoreInput,
  { backup, heldBack }: RestorePlanData,
): RestoreInput | undefined {
  if (heldBack === undefined) return undefined;
  const { fromCluster, toCluster, namespaces, selector, namespaceMapping, modifiers, restoreStatus } = input;
  const { includeFinished, backupSource, excludeNamespaces } = input;
  const optional = Object.entries({
    namespaces,
    excludeNamespaces,
    selector,
    namespaceMapping,
    modifiers,
    restoreStatus,
    includeFinished,
    backupSource,
  });
  return {
    ...{ fromCluster, toCluster, backup },
    ...Object.fromEntries(optional.filter(([, value]) => value !== undefined)),
    ...{ resources: heldBack.resources, neutralise: false },
  };
}

export function describePending({ count, samples }: PendingRestore): string {
  return `${plural(count, 'held-back custom resource is', 'held-back custom resources are')} not restored: ${samples.join(', ')}${count > samples.length ? ', ...' : ''}`;
}

export function adviseRestoring(cluster: string, { input, record }: PendingRestore): string {
  const [namespace = '', name = ''] = record.split('/');
  return (
    `Once the source has stopped, repeat the command that started the promotion with these arguments: cross-cluster-restore --cluster ${quote(cluster)} --input ${quote(JSON.stringify(input))}\n` +
    'First remove from "resources" the kinds that a controller recreates, such as the TargetGroupBindings of an Ingress. ' +
    `To discard the remaining objects instead, run in ${cluster}: kubectl -n ${quote(namespace)} delete configmap ${quote(name)}`
  );
}
