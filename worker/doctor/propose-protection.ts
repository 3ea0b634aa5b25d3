/** The critical namespaces, backup policy, RPO and scheduled check that `rekindle init` proposes. Pure. */
import { listFeatures } from '../../contracts/features.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { formatList } from '../../lib/text.ts';
import type { ClusterEntry } from './discover.ts';
import type { ProtectionFacts } from './discover-protection.ts';

export interface Proposal {
  readonly fields: Pick<ClusterEntry, 'criticalNamespaces' | 'targets' | 'policies' | 'schedules'>;
  readonly notes: readonly string[];
}

/** In UTC, which has no daylight saving time to skip a night. */
const nightly = '17 2 * * *';
/** Data is 24 h old when the next backup starts. That has 4 h for its snapshots, as in cluster-backup, and 2 h for its copy. */
const rpoHours = 24 + 4 + 2;
/** The shortest interval that a check's cost allows. It finds a missed backup six days before the last good one expires. */
const checkInterval = '1h';

const withoutVelero: Readonly<Record<ProtectionFacts['velero'], string>> = {
  missing: 'Velero is not installed. With --eks and a new role, `init` prepares it',
  unusable: 'Velero has no BackupStorageLocation',
  unknown: 'the permissions do not show whether Velero is installed',
  installed: 'Velero has no bucket',
};

/** `entry` has `buckets.velero` if Velero is installed, or will be. */
export function proposeProtection(
  name: string,
  entry: ClusterEntry,
  facts: ProtectionFacts,
  copyRegion?: string,
): Proposal {
  const criticalNamespaces = [...(facts.applications ?? [])];
  const critical = criticalNamespaces.length > 0 ? { criticalNamespaces } : {};
  const obstacle = findObstacle(entry, facts);
  if (copyRegion !== undefined) checkCopyRegion(name, entry, copyRegion, obstacle);
  if (obstacle !== null)
    return {
      fields: critical,
      notes: [describeApplications(facts), `No backup is proposed: ${obstacle}. See docs/protect.md.`],
    };
  const policy = { schedule: nightly, ...(copyRegion !== undefined && { copies: [{ region: copyRegion }] }) };
  // A check of a cluster without applications, or without the permissions to plan a restore, would never pass.
  const canRestore = (['namespace-restore', 'volume-rebind'] as const).every((one) =>
    listFeatures(entry).includes(one),
  );
  const isChecked = criticalNamespaces.length > 0 && canRestore;
  return {
    fields: {
      ...critical,
      targets: { recoveryPointMinutes: rpoHours * 60 },
      policies: { backups: { default: policy } },
      ...(isChecked && { schedules: { readiness: { every: checkInterval } } }),
    },
    notes: [
      describeApplications(facts),
      `Proposed: a backup every night at 02:17 UTC, kept for 7 days, and an RPO of ${rpoHours} h.`,
      copyRegion === undefined
        ? 'No off-site copy is proposed, so backups would be lost with the region. See --copy-to.'
        : `Each backup is copied to ${copyRegion}, in the same account.`,
      isChecked
        ? 'Readiness is checked every hour.'
        : 'No check is scheduled: it needs critical namespaces, and the features namespace-restore and volume-rebind.',
      ...listWarnings(facts),
    ],
  };
}

/** Why the cluster can have no backup policy. */
function findObstacle(entry: ClusterEntry, { velero }: ProtectionFacts): string | null {
  if (!listFeatures(entry).includes('cluster-backup')) return '--features omits cluster-backup';
  return entry.buckets.velero === undefined ? withoutVelero[velero] : null;
}

function checkCopyRegion(name: string, { region }: ClusterEntry, copyRegion: string, obstacle: string | null): void {
  if (obstacle !== null)
    throw new RekindleError('precondition-unmet', `--copy-to: ${name} can have no backups to copy: ${obstacle}`, {
      advice: 'Fix that, or omit --copy-to.',
    });
  if (copyRegion === region)
    throw new RekindleError('invalid-input', `--copy-to: ${name} itself is in ${region}`, {
      advice: 'Choose another region.',
    });
}

function describeApplications({ applications }: ProtectionFacts): string {
  if (applications === null)
    return 'Listing namespaces, PVCs or workloads is forbidden. Add criticalNamespaces to the inventory.';
  const names = applications.map(({ name }) => name);
  if (names.length === 0) return 'No namespace has an application yet. Add criticalNamespaces when one does.';
  return `Critical namespaces: ${formatList(names, 10)}.`;
}

function listWarnings({ otherPvcs, veleroSchedules }: ProtectionFacts): string[] {
  const warnings: string[] = [];
  if (otherPvcs.length > 0)
    warnings.push(`Not on EBS, so without an EBS snapshot: PVC ${formatList(otherPvcs)}. See docs/protect.md.`);
  if (veleroSchedules.length > 0)
    warnings.push(`The policy adds a Velero Schedule, and does not replace ${formatList(veleroSchedules)}.`);
  return warnings;
}
