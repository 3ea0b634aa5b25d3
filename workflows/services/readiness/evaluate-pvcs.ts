import type { ClaimFinding } from '../../../activities/restore/core/contract.ts';
import type { SavedVolume, ScopeClaim } from '../../../activities/velero/backup/contract.ts';
import { isArchiveOf, type WalArchive } from '../../../contracts/operators/wal-archive.ts';
import { formatTime } from '../../../lib/text.ts';
import { claimsWithData } from '../../shared/restore-points/exposed-claims.ts';
import { explainUnsaved } from '../../shared/velero/coverage.ts';
import {
  type Answer,
  type AnsweredTarget,
  adviseBackup,
  checkPlan,
  checkPlanAndPreconditions,
  newestProof,
  no,
  partly,
  unknown,
  yes,
} from './answer.ts';
import { describeSkipped } from './evaluate-namespaces.ts';
import type { BackupPreview, BackupPreviews, ClaimSnapshot, ReadinessFacts } from './facts.ts';

const inBackup = adviseBackup('Start cluster-backup. Its plan shows how each PVC is backed up, or why it cannot be.');

const byVolumeRebind = adviseBackup('Start cluster-backup. Until then, volume-rebind restores that copy.');

/**
 * Evaluates the PVCs with data in the critical namespaces. Backup age is evaluated per namespace, in `namespaces`.
 * `now` is in milliseconds since the epoch.
 */
export function evaluatePvcs(
  facts: ReadinessFacts,
  namespaces: readonly AnsweredTarget[],
  now: number,
): readonly AnsweredTarget[] {
  const { backups, storage, proofs, recoveryPointTargetSeconds } = facts;
  // The PVCs are unknown then. The namespaces report the failure.
  if (backups.kind === 'silence') return [];
  const { standing, completedSnapshots, snapshots } = backups.answer;
  const bySnapshot = new Map(snapshots.map((one) => [one.claim, one]));
  const byNamespace = new Map(namespaces.map((one) => [one.name, one]));
  const accounts = new Map(
    backups.answer.backups
      .map(indexVolumes)
      .flatMap((one) => one.backup.namespaces.map((name) => [name, one] as const)),
  );
  const completed = new Set(completedSnapshots.kind === 'answer' ? completedSnapshots.answer : []);
  const oldest = recoveryPointTargetSeconds === null ? null : now - recoveryPointTargetSeconds * 1000;
  const answerOf = (claim: ScopeClaim): Answer => {
    const path = `${claim.namespace}/${claim.name}`;
    const source = byNamespace.get(claim.namespace)?.source ?? null;
    const orByRebind = (answer: Answer): Answer => {
      const found = orBySnapshot(answer, bySnapshot.get(path), oldest);
      const rebind = backups.answer.rebinds?.find((one) => one.claim === path);
      const plan = rebind && found.outcome === 'partly' ? checkPlan(rebind.plan) : yes;
      return plan.outcome === 'yes' ? found : plan;
    };
    if (source === null) return orByRebind(no('no completed backup contains its namespace', inBackup));
    const account = accounts.get(claim.namespace);
    if (account === undefined) return unknown('the backup of its namespace was not checked', inBackup);
    const { backup, saved, findings } = account;
    const copy = checkCopy(saved.get(path), backup, completedSnapshots, completed);
    if (copy.outcome !== 'yes') return orByRebind(copy);
    const example = storage.find((one) => one.claim === path);
    const plan = example === undefined ? yes : checkPlanAndPreconditions(example.plan);
    if (plan.outcome !== 'yes') {
      return { ...plan, detail: `as a sample of all PVCs on ${example?.storage}: ${plan.detail}` };
    }
    if (backup.skipped !== undefined) return partly(describeSkipped(backup.skipped), inBackup);
    const finding = findings.get(path);
    return finding === undefined
      ? yes
      : partly(`a restore would not complete (${finding.detail})`, 'Create the missing resources in the cluster.');
  };
  return claimsWithData(standing.claims)
    .filter(({ namespace }) => byNamespace.has(namespace))
    .map((claim) => {
      const { namespace, name } = claim;
      const { source = null, ageSeconds = null, provedAt = null } = byNamespace.get(namespace) ?? {};
      const own = newestProof(proofs, { kind: 'claim', name: `${namespace}/${name}` });
      const path = `${namespace}/${name}`;
      const other = accounts.get(namespace)?.saved.get(path)?.succeeded ? undefined : bySnapshot.get(path);
      const otherAge = other?.takenAt ? Math.max(0, Math.round((now - Date.parse(other.takenAt)) / 1000)) : null;
      return {
        kind: 'claim',
        name: path,
        source: other?.name ?? source,
        ageSeconds: other ? otherAge : ageSeconds,
        provedAt: own ?? provedAt,
        answers: {
          recoverable: withArchive(
            answerOf(claim),
            backups.answer.archives?.find((one) => isArchiveOf(one, claim)),
          ),
          fresh: null,
          proved: null,
        },
      };
    });
}

function withArchive(answer: Answer, archive: WalArchive | undefined): Answer {
  if (archive === undefined) return answer;
  const { problem, path } = archive;
  if (problem !== null)
    return answer.outcome === 'yes' ? partly(`WAL archive ${path}: ${problem}`, archiveAdvice) : answer;
  const next =
    'Take snapshots too: without one, the database is recovered beside the original, and applications must switch over.';
  return answer.outcome === 'no' ? partly(`${answer.detail}; WAL archive ${path} has its data`, next) : answer;
}

export const archiveAdvice =
  'Check the Cluster’s ContinuousArchiving condition and its ObjectStore, then take a base backup.';

/**
 * A PVC that the backup lacks is partly recoverable if another tool has a recent snapshot in the cluster's region.
 * `oldest` is the earliest time that meets the RPO target, in milliseconds since the epoch, or null.
 */
function orBySnapshot(answer: Answer, snapshot: ClaimSnapshot | undefined, oldest: number | null): Answer {
  if (answer.outcome !== 'no' || snapshot === undefined) return answer;
  const { name, takenAt, inRegion } = snapshot;
  const found = `${answer.detail}; ${name} from ${takenAt === null ? 'an unknown time' : formatTime(takenAt)} has its data`;
  if (!inRegion) return { ...answer, detail: `${found}, but is in another region` };
  if (oldest !== null && (takenAt === null || Date.parse(takenAt) < oldest)) {
    return { ...answer, detail: `${found}, but is older than the RPO target` };
  }
  return partly(found, byVolumeRebind);
}

interface BackupVolumes {
  readonly backup: BackupPreview;
  readonly saved: ReadonlyMap<string, SavedVolume>;
  readonly findings: ReadonlyMap<string, ClaimFinding>;
}

function indexVolumes(backup: BackupPreview): BackupVolumes {
  const { volumes, findings } = backup;
  const known = volumes.kind === 'answer' ? volumes.answer : [];
  return {
    backup,
    saved: new Map(known.map((volume) => [`${volume.namespace}/${volume.claim}`, volume])),
    findings: new Map(findings.map((finding) => [finding.from ?? finding.claim, finding])),
  };
}

function checkCopy(
  saved: SavedVolume | undefined,
  { name, volumes }: BackupPreview,
  snapshots: BackupPreviews['completedSnapshots'],
  completed: ReadonlySet<string>,
): Answer {
  if (volumes.kind === 'silence') {
    return unknown(`the volume info of ${name} could not be read (${volumes.because})`, volumes.next);
  }
  const handle = saved?.handle ?? '';
  if (snapshots.kind === 'silence' && saved?.succeeded === true && handle.startsWith('snap-')) {
    return unknown(`its snapshot could not be looked up in EC2 (${snapshots.because})`, snapshots.next);
  }
  const why = explainUnsaved(saved, name, completed);
  return why === null ? yes : no(why, inBackup);
}
