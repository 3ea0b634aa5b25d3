/**
 * Tests the restore of a backup's PVCs in turn. The scenario restore-test starts the database on an EBS snapshot. Any other
 * copy is only mounted, as is a snapshot without that scenario's permissions. Readiness reads the results.
 */
import type { RestoreTest, SavedVolume } from '../../../activities/velero/backup/contract.ts';
import type { Staging } from '../../../activities/volume-staging/contract.ts';
import { formatStartCommand } from '../../../contracts/recovery/advice.ts';
import { workflowId, workflowType } from '../../../contracts/restore-test.ts';
import { runDetached } from '../../engine/child-recovery.ts';
import { flags } from '../../engine/flags.ts';
import { tryRead } from '../../engine/retries.ts';
import type { Check, ScenarioContext, Step } from '../../engine/scenario.ts';
import { pathOf } from '../../shared/restore-points/found-point.ts';
import { findClaimCopies, findMissingStagingRights, readClaimShape } from '../../shared/volumes/proxies.ts';
import { checkStagingPermissions, stageCopy, stagingSeconds, stagingUndo } from '../../shared/volumes/stage-copy.ts';
import type { BackupPlanData, BackupStepState } from './model.ts';
import { findMissingTestPermissions, readRestoreTests, recordRestoreTest } from './proxies.ts';
import { check, savedClaims } from './safeguards.ts';

/** Less than a day, so that a daily backup that ends early is still tested. */
export const restMs = 20 * 3_600_000;
const dayMs = 24 * 3_600_000;
/** A longer test continues alone and records its own result, so that it holds up no backup. */
const testWaitMs = 10 * 60_000;

/** By PVC. A time in the future would postpone its tests. */
function getTestTimes(tests: readonly RestoreTest[], now: number): Map<string, number> {
  return new Map(tests.map(({ claim, at }) => [claim, Date.parse(at)] as const).filter(([, at]) => at <= now));
}

/** The least recently tested PVC; null if any PVC was tested today. `now` is in milliseconds since the epoch. */
export function nextSample(claims: readonly string[], tests: readonly RestoreTest[], now: number): string | null {
  const times = getTestTimes(tests, now);
  const last = (claim: string) => times.get(claim) ?? 0;
  if (claims.some((claim) => now - last(claim) < restMs)) return null;
  return claims.toSorted((one, other) => last(one) - last(other))[0] ?? null;
}

/**
 * Today's PVCs, least recently tested first. `sizes`: GiB by PVC. One that exceeds the budget is tested alone, and
 * then uses up the budget of the following days.
 */
export function listWithinBudget(
  sizes: ReadonlyMap<string, number>,
  tests: readonly RestoreTest[],
  gibPerDay: number,
  now: number,
): string[] {
  const times = getTestTimes(tests, now);
  const pvcs = [...sizes].map(([claim, size]) => ({ claim, size, age: now - (times.get(claim) ?? 0) }));
  const recent = pvcs.filter(({ size, age }) => age < restMs + (Math.ceil(size / gibPerDay) - 1) * dayMs);
  let spent = recent.reduce((sum, { size }) => sum + size, 0);
  const due: string[] = [];
  for (const { claim, size } of pvcs.filter((one) => !recent.includes(one)).sort((one, other) => other.age - one.age)) {
    if (spent > 0 && spent + size > gibPerDay) break;
    spent += size;
    due.push(claim);
  }
  return due;
}

export function restoreTestStep(work: BackupPlanData, memory: BackupStepState, context: ScenarioContext): Step[] {
  const { cluster, veleroNamespace, restoreTest } = work;
  if (restoreTest === undefined) return [];
  const place = { cluster, recoveryId: context.recoveryId, workflowId: context.workflowId };
  const run = async () => {
    let unreadable = '';
    if (memory.tested === undefined) {
      const saved = savedClaims(memory);
      // A backup also contains the PVs of namespaces outside its policy.
      const own = work.claims.map(pathOf).filter((one) => saved.has(one));
      const stored = restoreTest.claim === null ? await readRestoreTests({ cluster, veleroNamespace }) : [];
      unreadable = stored.flatMap((one) => ('unreadable' in one ? `; ${one.unreadable}` : [])).join('');
      const claim =
        restoreTest.claim ??
        nextSample(
          own,
          stored.filter((one) => 'claim' in one),
          Date.now(),
        );
      if (claim === null) return `no test is due${unreadable}`;
      const backup = memory.outcome?.backup.name ?? '';
      const sample = { claim, backup, veleroNamespace, saved: saved.get(claim) };
      const tested = await testRestore(cluster, sample, memory, context);
      if (tested === null) return `${claim}: its test has not finished, and records its own result${unreadable}`;
      memory.tested = tested;
    }
    memory.tested = (await recordRestoreTest({ ...place, veleroNamespace, test: memory.tested })) ?? memory.tested;
    return `${memory.tested.claim}: ${memory.tested.detail}${unreadable}`;
  };
  const removal = stagingUndo(place);
  const undo = { ...removal, run: async () => (memory.staged ? removal.run() : 'no scratch namespace was created') };
  return [
    {
      id: 'restore-test',
      title: 'Test-restore one PVC into a scratch namespace',
      target: restoreTest.claim ?? 'the least recently tested PVC',
      ...{ effect: 'create', expectedSeconds: stagingSeconds(0), skippable: true, undo, run },
    },
  ];
}

interface Sample {
  /** `namespace/name` */
  readonly claim: string;
  readonly backup: string;
  readonly veleroNamespace: string;
  readonly saved: SavedVolume | undefined;
}

/** Null if the test is still running, or gave way to a recovery. */
export async function testRestore(
  cluster: string,
  sample: Sample,
  memory: Pick<BackupStepState, 'staged'>,
  context: ScenarioContext,
): Promise<RestoreTest | null> {
  const { claim, saved, veleroNamespace } = sample;
  if (!(await canStartDatabase(cluster, saved))) return mountCopy(cluster, sample, memory, context);
  const began = new Date().toISOString();
  const [namespace = '', pvc = ''] = claim.split('/');
  const input = { cluster, namespace, pvc };
  const result = await runDetached({ workflowType, workflowId: workflowId(input), input }, testWaitMs);
  if (result === null || result.status === 'cancelled') return null;
  const stored = await readRestoreTests({ cluster, veleroNamespace });
  const recorded = stored.filter((one) => 'claim' in one).find((one) => one.claim === claim && one.at >= began);
  // The scenario records nothing for a PVC that it cannot test.
  return recorded ?? mountCopy(cluster, sample, memory, context);
}

async function canStartDatabase(cluster: string, saved: SavedVolume | undefined): Promise<boolean> {
  if (!saved?.handle?.startsWith('snap-') || saved.moved || !flags.restoreTestStartsDatabase.isOn()) return false;
  const missing = await tryRead(() => findMissingTestPermissions({ cluster }));
  return missing.kind === 'answer' && missing.answer.length === 0;
}

/** Sets `memory.staged` before it creates the scratch namespace, which the caller deletes. */
async function mountCopy(
  cluster: string,
  { claim, backup, saved }: Sample,
  memory: Pick<BackupStepState, 'staged'>,
  context: ScenarioContext,
): Promise<RestoreTest> {
  const place = { cluster, recoveryId: context.recoveryId, workflowId: context.workflowId };
  const attempt = async (): Promise<Pick<RestoreTest, 'outcome' | 'detail'>> => {
    const staging =
      saved === undefined ? `${backup} has no usable copy of it` : await stagingOf(cluster, backup, saved);
    if (typeof staging === 'string') return { outcome: 'unknown', detail: staging };
    const missing = await findMissingStagingRights({ cluster, kind: staging.from.kind });
    if (missing === null) return { outcome: 'unknown', detail: 'the worker is read-only' };
    const allowed = checkStagingPermissions(missing);
    if (!allowed.met) return { outcome: 'unknown', detail: allowed.detail };
    memory.staged = true;
    const { outcome, detail } = await stageCopy({ ...place, ...staging }, context);
    return outcome === 'filled'
      ? { outcome: 'proved', detail: `${detail}; mounted by a pod, but not opened by its application` }
      : { outcome: 'disproved', detail };
  };
  // A test that cannot run must not wait for an operator, because that would block the next backup.
  const tried = await tryRead(attempt);
  const found = tried.kind === 'answer' ? tried.answer : ({ outcome: 'unknown', detail: tried.because } as const);
  return { claim, backup, at: new Date().toISOString(), ...found };
}

/** Returns a message if the PVC cannot be tested. */
async function stagingOf(
  cluster: string,
  backup: string,
  { namespace, claim, method, moved, handle }: SavedVolume,
): Promise<Staging | string> {
  const shape = await readClaimShape({ cluster, namespace, claim });
  // Files of a local volume are restored into an emptyDir, so that a test does not use up a spare disk.
  const where = { claim, volume: shape?.volume ?? null, like: null, zones: [] };
  if (method !== 'file-system') {
    if (shape === null || handle === null)
      return 'snapshots can be tested only for CSI file system volumes whose StorageClass has no unbound PV';
    if (!moved) return { ...where, from: { kind: 'snapshot', driver: shape.driver, snapshotHandle: handle } };
  }
  const {
    copies: [copy],
    unusable,
    unread,
  } = await findClaimCopies({ cluster, namespace, claim, backup });
  if (copy !== undefined) return { ...where, from: copy.from };
  return ['no usable upload was found', ...unusable.map(({ why }) => why), ...unread].join('; ');
}

export function restoreTestChecks(
  { cluster, policy }: Pick<BackupPlanData, 'cluster' | 'policy'>,
  { tested }: Pick<BackupStepState, 'tested'>,
): Check[] {
  if (tested === undefined) return [];
  const { claim, outcome, detail } = tested;
  const retest = formatStartCommand({ scenario: 'cluster-backup', input: { cluster, policy, restoreTest: claim } });
  const next = `Fix the cause, then run \`${retest}\`.`;
  return [
    check(`restore test of PVC ${claim}`, 'a scratch namespace', async () => ({
      outcome,
      detail,
      ...(outcome !== 'proved' && { next }),
    })),
  ];
}
