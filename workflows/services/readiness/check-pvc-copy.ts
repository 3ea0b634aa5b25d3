/** Why the backup that a restore would use has no usable copy of a PVC. Pure. */

import type { SavedVolume } from '../../../activities/velero/backup/contract.ts';
import { autoModeDriver, isEbsSnapshot } from '../../../contracts/ebs-driver.ts';
import { excludeFromBackupLabel, marks } from '../../../contracts/marks.ts';
import { deadlines } from '../../../contracts/protection/deadlines.ts';
import { ownValue } from '../../../lib/objects.ts';
import { explainUnsaved, formatAge } from '../../shared/velero/coverage.ts';
import { type Answer, adviseCommand, type Cause, problem, secondsSince, unread, yes } from './answer.ts';
import { storageOf } from './assess.ts';
import { explainErrors, withBackupAdvice } from './check-velero.ts';
import { formatVelero } from './commands.ts';
import { awaitingFirstBackup, listErrors } from './evaluate-namespaces.ts';
import type { CheckedClaim, UnusableSnapshot } from './facts.ts';
import type { NamespaceScope } from './namespace-scope.ts';
import { awaitsFirstBackup, getBackupTime, getDataStart } from './progress.ts';

const optOut = `If the data needs no backup, annotate the PVC with ${marks.backup}=not-needed.`;

/** `saved` is what the backup records of it. `now` is in milliseconds since the epoch. */
export function checkPvcCopy(
  claim: CheckedClaim,
  saved: SavedVolume | undefined,
  scope: NamespaceScope & { readonly completed: ReadonlySet<string> },
  now: number,
): Answer {
  const { source, preview, seen, completed } = scope;
  if (source !== undefined && preview === undefined)
    return unread('the backup of its namespace was not checked', {
      because: 'there are too many backups',
      next: 'Run `rekindle start cluster-backup`.',
    });
  if (preview?.volumes.kind === 'silence')
    return unread(`the volume info of ${preview.name} could not be read`, preview.volumes);
  if (source === undefined || saved === undefined || !saved.succeeded) return explainNotSaved(claim, saved, scope, now);
  const { handle } = saved;
  if (!isEbsSnapshot(handle) || completed.has(handle)) return yes;
  if (seen.completedSnapshots.kind === 'silence')
    return unread('its snapshot could not be looked up in EC2', seen.completedSnapshots);
  const snapshot = ownValue(seen.unusableSnapshots, handle);
  // The data of a snapshot is fixed when it starts, and a restore can wait for it.
  if (
    snapshot?.state === 'pending' &&
    secondsSince(snapshot.startedAt ?? source.startedAt ?? '', now) <= deadlines.snapshot
  )
    return yes;
  return explainSnapshot(handle, snapshot, source.name, scope);
}

function explainSnapshot(
  id: string,
  snapshot: UnusableSnapshot | undefined,
  backup: string,
  scope: NamespaceScope,
): Answer {
  const subject = snapshot === undefined || snapshot.snapshotId === id ? 'it' : `the earlier ${snapshot.snapshotId}`;
  const explain = (code: Cause['code'], state: string, fix: string): Answer => ({
    ...withBackupAdvice({ code, subject: '', summary: `an EBS snapshot ${state}` }, scope, fix),
    detail: `${backup} refers to snapshot ${id}, which is missing or incomplete in EC2: ${subject} ${state}`,
  });
  const { state = 'missing', message } = snapshot ?? {};
  if (state === 'error')
    return explain(
      'snapshot-error',
      `ended in state error${message ? `: ${message}` : ''}`,
      'Check the volume and its KMS key',
    );
  if (state === 'pending')
    return explain(
      'snapshot-stuck',
      `is still pending after ${formatAge(deadlines.snapshot)}`,
      'Check its progress in EC2',
    );
  if (state === 'archived')
    return explain(
      'snapshot-archived',
      'was archived, and takes up to 72 hours to restore',
      'Exclude Velero’s snapshots from archiving',
    );
  return explain('snapshot-deleted', 'was deleted', 'Look for DeleteSnapshot in CloudTrail and stop its caller');
}

function explainNotSaved(
  claim: CheckedClaim,
  saved: SavedVolume | undefined,
  scope: NamespaceScope,
  now: number,
): Answer {
  const { source, preview, history, name } = scope;
  // A newer backup that the restore passes over may be the only one that knows the PVC.
  const record = saved ?? history?.unsaved.find((one) => one.claim === claim.name);
  const detail =
    source === undefined
      ? 'no completed backup contains its namespace'
      : (explainUnsaved(saved, source.name, new Set()) ?? '');
  const excluded = checkExclusion(claim, scope);
  if (excluded !== null) return { ...excluded, detail: `${detail}: ${excluded.detail}` };
  const since = getDataStart(claim);
  const wasAttempted = record !== undefined && record.volume === claim.volume?.name && !source?.withoutVolumes;
  if (!wasAttempted && awaitsFirstBackup(since, scope, now)) return awaitingFirstBackup;
  if (source !== undefined && saved !== undefined && saved.method !== 'none') {
    const [known] = preview ? explainErrors(source.name, listErrors(preview, name), scope) : [];
    const summary = `Velero could not back up a volume (${saved.reason})`;
    return { ...(known ?? withBackupAdvice({ code: 'snapshot-failed', subject: '', summary }, scope)), detail };
  }
  const isNewer = source === undefined || Date.parse(since ?? '') >= getBackupTime(source);
  const hasErrors = record === undefined && preview !== undefined && listErrors(preview, name).length > 0;
  if (source?.withoutVolumes || preview?.empty.includes(name) || hasErrors || (isNewer && record?.method !== 'none')) {
    const cause = {
      code: 'backup-missing',
      subject: '',
      summary: 'no completed backup has the data of a PVC',
      isSymptom: true,
    } as const;
    return { ...withBackupAdvice(cause, scope, 'Check that a backup policy includes it'), detail };
  }
  const skipped = explainSkipped(claim, scope);
  return { ...skipped, detail: `${skipped.detail} (${detail})` };
}

/** Null if no label keeps the PVC out of its namespace's next backups. */
export function checkExclusion(claim: CheckedClaim, { working }: NamespaceScope): Answer | null {
  const { namespace, name, component, excludedBy, volume } = claim;
  const subject = `${namespace}/${name}`;
  if (excludedBy === 'pvc' || excludedBy === 'pv') {
    const object = excludedBy === 'pv' ? `pv ${volume?.name}` : `-n ${namespace} pvc ${name}`;
    const summary = `${excludedBy === 'pv' ? 'the PV of ' : ''}PVC ${subject} has the label ${excludeFromBackupLabel}`;
    const { next, command = '' } = adviseCommand(
      'Remove the label',
      `kubectl label ${object} ${excludeFromBackupLabel}-`,
    );
    return problem('no', { code: 'pvc-excluded', subject, summary }, { next: `${next} ${optOut}`, command });
  }
  if (
    component === null ||
    working.length === 0 ||
    !working.every((one) => one.excludedComponents?.includes(component))
  )
    return null;
  const summary = `Schedule ${working[0]?.name} excludes PVC ${subject} by its label app.kubernetes.io/component=${component}`;
  const next = `Remove ${component} from the policy’s \`excludedComponents\`, and apply that. ${optOut}`;
  return problem('no', { code: 'pvc-excluded', subject, summary }, { next, command: 'rekindle schedules apply' });
}

function explainSkipped(
  { volume, storageClass }: CheckedClaim,
  { source, working, veleroNamespace }: NamespaceScope,
): Answer {
  const driver = volume === null ? 'lost PVs' : storageOf(volume.backedBy);
  const summary = `Velero skips the volumes of driver ${driver}${storageClass ? ` (StorageClass ${storageClass})` : ''}`;
  const fix =
    driver === autoModeDriver
      ? 'Install the snapshot controller and a VolumeSnapshotClass, and start Velero with EnableCSI'
      : 'Install Velero’s node agent for file-system backups, or a VolumeSnapshotClass for the driver';
  const isOfPolicy = working.some(({ policy }) => policy);
  const next = `${fix}${isOfPolicy ? ', then apply the policy again' : ''}. ${optOut}`;
  const command = isOfPolicy
    ? 'rekindle schedules apply'
    : `${formatVelero(veleroNamespace)} backup describe ${source?.name} --details`;
  return problem(
    'no',
    { code: 'pvc-skipped', subject: driver, summary },
    { next, command, scenario: 'cluster-backup' },
  );
}
