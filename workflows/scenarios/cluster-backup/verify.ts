import type { Evidence } from '../../../contracts/recovery/result.ts';
import type { Check } from '../../engine/scenario.ts';
import { explainUnsaved } from '../../shared/velero/coverage.ts';
import type { BackupPlanData, BackupStepState } from './model.ts';
import { restoreTestChecks } from './restore-test.ts';
import { requiredChecks } from './safeguards.ts';

/** Per check. Velero's results file lists all. */
const mostNamed = 20;

const orphanedPvAdvice =
  'Velero fails on each Released PersistentVolume whose claim is gone: delete the named ones, or label them velero.io/exclude-from-backup=true.';

export function verify(work: BackupPlanData, memory: BackupStepState): readonly Check[] {
  const namespaces = [...new Set(work.claims.map(({ namespace }) => namespace))].sort();
  return [
    checkBackupStatus(work, memory),
    ...namespaces.map((namespace) => checkPvcProtection(namespace, work, memory)),
    ...requiredChecks(work, memory),
    ...restoreTestChecks(memory),
  ];
}

/** Checks that Velero reports `Completed` without errors, warnings or failed hooks. */
function checkBackupStatus({ namespaces: wanted }: BackupPlanData, { outcome }: BackupStepState): Check {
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
        ...(items === 0 ? ['it holds no item'] : []),
        ...wanted.filter((name) => !namespaces.includes(name)).map((name) => `it holds nothing of namespace ${name}`),
        ...describeMessages('error', backup.errors, errors),
        ...describeMessages('warning', backup.warnings, warnings),
        ...(hooksFailed === 0 ? [] : [`${hooksFailed} hooks failed: what they quiesce may be inconsistent`]),
      ];
      const orphans = errors.some((error) => /persistentvolumeclaims "[^"]+" not found/.test(error));
      if (faults.length > 0)
        return {
          ...about,
          outcome: 'disproved',
          detail: faults.join('; '),
          ...(orphans && { next: orphanedPvAdvice }),
        };
      return { ...about, outcome: 'proved', detail: `${phase}: ${items} items of ${namespaces.length} namespaces` };
    },
  };
}

function describeMessages(sort: string, count: number, messages: readonly string[]): string[] {
  if (count === 0 && messages.length === 0) return [];
  const shown = messages.slice(0, mostNamed).join(' | ');
  return [`${Math.max(count, messages.length)} ${sort}(s)${shown === '' ? '' : `: ${shown}`}`];
}

const next =
  'Give the driver a VolumeSnapshotClass or Velero its node agent, or save the data by other means; until then it is lost with the cluster.';

/** Checks that every covered PVC of the namespace has a usable copy, and names those that do not. */
function checkPvcProtection(namespace: string, { claims }: BackupPlanData, memory: BackupStepState): Check {
  const about = {
    claim: 'consistent',
    target: `claims of namespace ${namespace}`,
    source: 'BackupVolumeInfos; EC2 DescribeSnapshots',
  } as const;
  return {
    ...about,
    run: async (): Promise<Evidence> => {
      const { outcome, completedSnapshots, gone } = memory;
      if (outcome === null) return { ...about, outcome: 'unknown', detail: 'the content of the backup was not read' };
      const planned = claims.filter((claim) => claim.namespace === namespace);
      const own = planned.filter(({ name }) => !gone.includes(`${namespace}/${name}`));
      const unprotected = own.flatMap(({ name, why }) => {
        const saved = outcome.volumes.find((volume) => volume.namespace === namespace && volume.claim === name);
        const reason = explainUnsaved(saved, outcome.backup.name, completedSnapshots);
        return reason === null ? [] : [`${name} (${why ?? reason})`];
      });
      if (unprotected.length > 0) {
        const shown = unprotected.slice(0, mostNamed).join('; ');
        const detail = `${unprotected.length} of ${own.length} claims are unprotected: ${shown}`;
        return { ...about, outcome: 'disproved', detail, next };
      }
      const handles = outcome.volumes.filter((volume) => volume.namespace === namespace).map(({ handle }) => handle);
      const saved =
        own.length === 0 ? 'no claim is left' : `${own.length} claims saved: ${handles.slice(0, mostNamed).join(', ')}`;
      const left = planned.filter((claim) => !own.includes(claim)).map(({ name }) => name);
      const deleted = left.length === 0 ? '' : `; deleted since the plan: ${left.slice(0, mostNamed).join(', ')}`;
      return { ...about, outcome: 'proved', detail: `${saved}${deleted}` };
    },
  };
}
