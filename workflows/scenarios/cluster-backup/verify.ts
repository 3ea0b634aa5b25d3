import type { SettledSnapshots } from '../../../activities/aws/ec2/contract.ts';
import type { SavedVolume } from '../../../activities/velero/backup/contract.ts';
import type { Evidence } from '../../../contracts/recovery/result.ts';
import { groupBy } from '../../../lib/objects.ts';
import { duration, plural } from '../../../lib/text.ts';
import type { Check } from '../../engine/scenario.ts';
import { explainUnsaved, indexByPvc } from '../../shared/velero/coverage.ts';
import type { BackupPlanData, BackupStepState, ClaimRoute } from './model.ts';
import { offsiteChecks } from './offsite.ts';
import { limits } from './proxies.ts';
import { restoreTestChecks } from './restore-test.ts';
import { claimsLeft, requiredChecks } from './safeguards.ts';

/** Per check. Velero's results file lists all. */
const mostNamed = 20;

const orphanedPvAdvice =
  'Velero reports an error for each Released PV whose PVC was deleted. Delete the named PVs, or label them velero.io/exclude-from-backup=true.';

type ExpectedContent = Pick<BackupPlanData, 'namespaces' | 'claims'>;

export function verify(work: BackupPlanData, memory: BackupStepState): readonly Check[] {
  return [
    ...listContentChecks(work, memory),
    ...offsiteChecks(work, memory),
    ...requiredChecks(work, claimsLeft(work, memory)),
    ...restoreTestChecks(work, memory),
  ];
}

/** The check of the Backup, and then one for the PVCs of each namespace. They call nothing. */
export function listContentChecks(work: ExpectedContent, memory: BackupStepState): Check[] {
  const namespaces = [...new Set(work.claims.map(({ namespace }) => namespace))].sort();
  const planned = groupBy(work.claims, ({ namespace }) => namespace);
  const saved = groupBy(memory.outcome?.volumes ?? [], ({ namespace }) => namespace);
  const snapshots = { completed: new Set(memory.completedSnapshots), pending: new Set(memory.pendingSnapshots) };
  return [
    checkBackupStatus(work, memory),
    ...namespaces.map((namespace) =>
      checkPvcProtection(namespace, planned.get(namespace) ?? [], saved.get(namespace) ?? [], memory, snapshots),
    ),
  ];
}

/** Checks that Velero reports `Completed` without errors, warnings or failed hooks. */
function checkBackupStatus({ namespaces: wanted }: ExpectedContent, { outcome }: BackupStepState): Check {
  const about = {
    claim: 'restored',
    target: `Backup ${outcome?.backup.name ?? ''}`,
    source: 'GET backups; BackupResourceList, BackupResults',
  } as const;
  return {
    ...about,
    run: async (): Promise<Evidence> => {
      if (outcome === null) return { ...about, outcome: 'unknown', detail: 'its content was not read' };
      const { backup, items, errors, warnings, namespaces } = outcome;
      const { phase, failureReason, hooksFailed } = backup;
      const faults = [
        ...(phase === 'Completed' ? [] : [`phase ${phase}${failureReason === null ? '' : `: ${failureReason}`}`]),
        ...(items === 0 ? ['it contains no items'] : []),
        ...wanted
          .filter((name) => !namespaces.includes(name))
          .map((name) => `it contains no objects of namespace ${name}`),
        ...describeMessages('error', backup.errors, errors),
        ...describeMessages('warning', backup.warnings, warnings),
        ...(hooksFailed === 0 ? [] : [`${plural(hooksFailed, 'hook')} failed, so the data may be inconsistent`]),
      ];
      const orphans = errors.some((error) => /persistentvolumeclaims "[^"]+" not found/.test(error));
      if (faults.length > 0)
        return {
          ...about,
          outcome: 'disproved',
          detail: faults.join('; '),
          ...(orphans && { next: orphanedPvAdvice }),
        };
      return {
        ...about,
        outcome: 'proved',
        detail: `${phase}: ${plural(items, 'item')} in ${plural(namespaces.length, 'namespace')}`,
      };
    },
  };
}

function describeMessages(sort: string, count: number, messages: readonly string[]): string[] {
  if (count === 0 && messages.length === 0) return [];
  const shown = messages.slice(0, mostNamed).join(' | ');
  return [`${plural(Math.max(count, messages.length), sort)}${shown === '' ? '' : `: ${shown}`}`];
}

const pendingAdvice =
  'EC2 is still creating the snapshot. The backup can restore the PVC once `aws ec2 describe-snapshots` reports it as completed.';

const unprotectedAdvice =
  "Create a VolumeSnapshotClass for the driver, install Velero's node agent, or back up the data another way. Until then it is lost if the cluster fails.";

/** Checks that every covered PVC of the namespace has a usable copy, and names those that do not. */
function checkPvcProtection(
  namespace: string,
  planned: readonly ClaimRoute[],
  volumes: readonly SavedVolume[],
  { outcome, gone }: BackupStepState,
  { completed, pending }: Record<keyof SettledSnapshots, ReadonlySet<string>>,
): Check {
  const about = {
    claim: 'consistent',
    target: `PVCs in namespace ${namespace}`,
    source: 'BackupVolumeInfos; EC2 DescribeSnapshots',
  } as const;
  return {
    ...about,
    run: async (): Promise<Evidence> => {
      if (outcome === null) return { ...about, outcome: 'unknown', detail: 'the content of the backup was not read' };
      const own = planned.filter(({ name }) => !gone.includes(`${namespace}/${name}`));
      const byPvc = indexByPvc(volumes);
      const unprotected = own.flatMap(({ name, why }) => {
        const saved = byPvc.get(`${namespace}/${name}`);
        const isPending = pending.has(saved?.handle ?? '');
        const reason = isPending
          ? `snapshot ${saved?.handle} is still pending after ${duration(limits.snapshots)}`
          : explainUnsaved(saved, outcome.backup.name, completed);
        return reason === null ? [] : [{ text: `${name} (${why ?? reason})`, isPending }];
      });
      if (unprotected.length > 0) {
        const shown = unprotected
          .slice(0, mostNamed)
          .map(({ text }) => text)
          .join('; ');
        const detail = `${unprotected.length} of ${plural(own.length, 'PVC')} unprotected: ${shown}`;
        const next = unprotected.every(({ isPending }) => isPending) ? pendingAdvice : unprotectedAdvice;
        return { ...about, outcome: 'disproved', detail, next };
      }
      const handles = volumes.map(({ handle }) => handle);
      const saved =
        own.length === 0
          ? 'no PVC remains'
          : `${plural(own.length, 'PVC')} backed up: ${handles.slice(0, mostNamed).join(', ')}`;
      const left = planned.filter((claim) => !own.includes(claim)).map(({ name }) => name);
      const deleted = left.length === 0 ? '' : `; deleted after planning: ${left.slice(0, mostNamed).join(', ')}`;
      return { ...about, outcome: 'proved', detail: `${saved}${deleted}` };
    },
  };
}
