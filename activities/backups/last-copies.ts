/** Velero expires a backup by `status.expiration` alone, whether or not a newer one has replaced it. */
import type { KubernetesPort } from '../kubernetes/port.ts';
import { veleroKinds } from '../velero/kinds.ts';
import type { BackupObject } from '../velero/objects.ts';
import { backupSummary } from '../velero/translate.ts';
import type { KeepCopiesInput, SavedVolume } from './contract.ts';
import { policyLabel } from './translate.ts';

/** The recovery that last postponed its expiry. */
const keptAnnotation = 'rekindle.io/kept-by';
/** Each costs a download; a day of hourly backups. Those that were kept before are read whatever their age. */
const mostRead = 25;

/** Only backups of the policy are touched, and an expiry is only ever postponed. */
export async function keepLastCopies(
  cluster: KubernetesPort,
  { veleroNamespace: namespace, policy, whole, claims, newest, until, recoveryId }: KeepCopiesInput,
  volumesOf: (backup: string) => Promise<readonly SavedVolume[]>,
): Promise<string[]> {
  const listed = await cluster.list<BackupObject>(veleroKinds.backup, {
    namespace,
  });
  const backups = listed
    .filter(({ metadata }) => metadata.labels?.[policyLabel] === policy)
    .map((one) => ({ ...backupSummary(one), keptBefore: keptAnnotation in (one.metadata.annotations ?? {}) }))
    .filter(({ name, phase }) => name !== newest && ['Completed', 'PartiallyFailed'].includes(phase))
    .sort((one, other) => (other.startedAt ?? '').localeCompare(one.startedAt ?? ''));
  const lastWhole = whole ? backups.find(({ phase }) => phase === 'Completed') : undefined;
  const lacking = new Set(claims);
  const kept: string[] = [];
  for (const [index, backup] of backups.entries()) {
    const { name, uid, expiresAt, keptBefore } = backup;
    const volumes = lacking.size > 0 && (index < mostRead || keptBefore) ? await volumesOf(name) : [];
    const held = volumes.filter((one) => one.succeeded && lacking.delete(`${one.namespace}/${one.claim}`));
    if (held.length === 0 && backup !== lastWhole) continue;
    const early = expiresAt !== null && Date.parse(expiresAt) < Date.parse(until);
    const body = {
      metadata: { annotations: { [keptAnnotation]: recoveryId } },
      ...(early && { status: { expiration: until } }),
    };
    await cluster.patch(veleroKinds.backup, { namespace, name }, body, { uid });
    kept.push(name);
  }
  return kept;
}
