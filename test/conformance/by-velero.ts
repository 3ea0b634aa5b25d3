/** The other side of the comparison: a Restore of the real Velero. */

import { parseSelector } from '../../activities/kubernetes/api/label-selector.ts';
import type { KubernetesObject } from '../../activities/kubernetes/api/port.ts';
import { putModifiers } from '../../activities/restore/activities.ts';
import { veleroKinds } from '../../activities/velero/api/objects.ts';
import { waitFor } from '../../sandbox/processes/wait-for.ts';
import { restoreKind, veleroNamespace } from '../worlds/restores/restore-world.ts';
import type { ApiServer } from './api-servers.ts';
import type { ConformanceCase } from './cases.ts';

const patience = { timeoutMs: 900_000, intervalMs: 250 };

/** Restores what the case says, and returns the phase that it ended in. */
export async function restoreByVelero(
  { port }: Pick<ApiServer, 'port'>,
  backup: string,
  name: string,
  wanted: ConformanceCase,
): Promise<string> {
  const { namespaces, resources, selector, mapping, modifiers = [], keepNodePorts, existing } = wanted;
  const place = { namespace: veleroNamespace, name };
  const held = async () => (await port.read(veleroKinds.backup, { ...place, name: backup })) !== null;
  await waitFor(`${backup} to be found in the bucket`, held, patience);
  if (modifiers.length > 0) {
    const holder = { recoveryId: 'conformance', workflowId: 'conformance' };
    await putModifiers(port, { ...holder, cluster: port.cluster, veleroNamespace, name, rules: modifiers });
  }
  const spec = {
    backupName: backup,
    restorePVs: true,
    ...(namespaces === null ? { includeClusterResources: true } : { includedNamespaces: namespaces }),
    ...(resources && { includedResources: resources }),
    ...(selector !== undefined && { labelSelector: parseSelector(selector) }),
    ...(mapping && { namespaceMapping: mapping }),
    ...(modifiers.length > 0 && { resourceModifier: { kind: 'ConfigMap', name } }),
    ...(keepNodePorts && { preserveNodePorts: true }),
    ...(existing === 'update' && { existingResourcePolicy: 'update' }),
  };
  await port.create<KubernetesObject>(restoreKind, { metadata: place, spec });
  const phase = async () => {
    const seen = await port.read(restoreKind, place);
    return (seen?.status as { phase?: string } | undefined)?.phase ?? '';
  };
  const ended = async () => /^(Completed|PartiallyFailed|Failed|FailedValidation)$/.test(await phase());
  await waitFor(`restore ${name}`, ended, patience);
  return phase();
}
