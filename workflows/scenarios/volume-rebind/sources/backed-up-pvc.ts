/** Only a backup has the labels and annotations of a deleted PVC, without which Helm refuses the next upgrade. */

import type { KubernetesObject } from '../../../../activities/kubernetes/api/objects.ts';
import type { RecoveryIdentity } from '../../../../contracts/recovery/identity.ts';
import { getLocationCluster } from '../../../../contracts/restore-points/ownership.ts';
import { sortNewestFirst } from '../../../../contracts/restore-points/select.ts';
import { flags } from '../../../engine/flags.ts';
import type { RebindFacts, RebindRequest } from '../model.ts';
import { choosePoint } from '../restore-points/choose.ts';
import { readOptional } from './assess.ts';
import { findVeleroBackup, getBackupName, readBackedUpPvc } from './velero.ts';

export async function withBackedUpPvc(
  request: RebindRequest,
  facts: RebindFacts,
  identity: RecoveryIdentity,
): Promise<RebindFacts> {
  const { claim, namespaceFound } = facts.cluster;
  if (claim !== null || !namespaceFound || !flags.readsDeletedPvcFromBackup.isOn()) return facts;
  const unread = [...(facts.unread ?? [])];
  const find = (): Promise<RebindFacts['backedUp']> => findBackedUpPvc(request, facts, identity);
  const backedUp = await readOptional("the PVC's definition in Velero's backups", find, undefined, unread);
  return { ...facts, unread, ...(backedUp && { backedUp }) };
}

/** Tries the backup of the data, the last one before the data, and the last one with any data of the PVC. Each is a download. */
async function findBackedUpPvc(
  request: RebindRequest,
  facts: RebindFacts,
  identity: RecoveryIdentity,
): Promise<RebindFacts['backedUp']> {
  const { input } = request;
  const { best, eligible, points } = choosePoint(request, facts);
  const own = [...sortNewestFirst(eligible.filter(({ isForeign }) => !isForeign)), ...points];
  // A file backup is not usable until the definition is known.
  const data = best ?? own[0];
  const tagged = own.flatMap((one) => getBackupName(one) ?? []).slice(0, 1);
  const isSaved = facts.saved.some(({ kind }) => kind === 'PersistentVolumeClaim');
  const tried = new Set<string>();
  for (const name of [(data && getBackupName(data)) ?? [], 'latest', tagged].flat()) {
    const backup = await findVeleroBackup(input, name, data?.isUndated ? undefined : data?.time);
    if (backup === null || tried.has(backup.name)) continue;
    if (name === 'latest' && getLocationCluster(backup.storageLocation) !== undefined) continue;
    if (isSaved && Date.parse(backup.startedAt ?? '') <= Date.parse(facts.savedAt ?? '')) continue;
    tried.add(backup.name);
    const claim = await readBackedUpPvc(input, backup.name, identity);
    if (claim !== null) return { backup: backup.name, claim: omitBackupMetadata(claim) };
  }
  return undefined;
}

/** Velero's CSI plugin adds these to the saved PVC only. A later restore would look for that backup's snapshot. */
const addedByBackup =
  /^(velero\.io\/(backup-name|volume-snapshot-name|data-upload-name)|backup\.velero\.io\/must-include-additional-items)$/;

function omitBackupMetadata(claim: KubernetesObject): KubernetesObject {
  const { labels, annotations } = claim.metadata;
  const omit = (values: Readonly<Record<string, string>>): Record<string, string> =>
    Object.fromEntries(Object.entries(values).filter(([key]) => !addedByBackup.test(key)));
  const cleaned = { ...(labels && { labels: omit(labels) }), ...(annotations && { annotations: omit(annotations) }) };
  return { ...claim, metadata: { ...claim.metadata, ...cleaned } };
}
