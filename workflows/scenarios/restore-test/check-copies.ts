/** Checks each copy, compares it with the last counts before it, and records the result for its restore point. */
import type { Baseline, CheckAnswer, LocatedCheck } from '../../../activities/databases/contract.ts';
import type { ReadFiles } from '../../../activities/restore-tests/contract.ts';
import { copyContainer, getCopyPod, getScratchNamespace, workDirectory } from '../../../contracts/restore-test.ts';
import { plural, truncate } from '../../../lib/text.ts';
import { failureFacts } from '../../engine/failure.ts';
import { tryRead } from '../../engine/retries.ts';
import type { Step } from '../../engine/scenario.ts';
import { searchBaseline } from '../../shared/database-checks/baselines.ts';
import { type CheckResult, evaluateCheck } from '../../shared/database-checks/evaluate.ts';
import { getLimitSeconds, runCheck, saveTestedPoint } from '../../shared/database-checks/proxies.ts';
import { listPvcs } from './decide.ts';
import { readTestFiles, recordRestoreTest } from './proxies.ts';
import { type Copy, describeTarget, listCopies, type Test } from './steps.ts';

type Figures = Readonly<Record<string, number>>;

export function checkCopies(test: Test): Step {
  return {
    id: 'check-copies',
    label: 'Check the data',
    title: 'Check each database, and read the files of the other volumes',
    target: describeTarget(test),
    effect: 'read',
    expectedSeconds: 30,
    skippable: false,
    undo: null,
    async run() {
      const started = listCopies(test).filter(({ state }) => state.start?.outcome === 'started');
      await Promise.all(started.map((copy) => checkCopy(test, copy)));
      return `${plural(started.length, 'copy', 'copies')} checked`;
    },
  };
}

async function checkCopy(test: Test, copy: Copy): Promise<void> {
  const { database } = copy.subject;
  const pvcs = listPvcs(copy);
  // If the pod's spec does not show where the data is, the start has found it on one of the container's volumes.
  const mounted = copy.subject.volumes.flatMap(({ pvc, mounts }) => (mounts.length > 0 ? pvc : []));
  const ofDatabase = database === null || database.check.claims.length > 0 ? (database?.check.claims ?? []) : mounted;
  const results: Record<string, CheckResult> = {};
  const counts: NonNullable<Copy['state']['counts']> = [];
  if (database !== null) {
    const { result, figures } = await checkDatabase(test, copy, database.check);
    for (const pvc of ofDatabase) results[pvc] = result;
    counts.push({ name: database.check.name, figures });
  }
  for (const pvc of pvcs.filter((name) => !ofDatabase.includes(name))) {
    const name = `files ${pvc}`;
    const read = await tryRead(() => readTestFiles({ ...test.place, index: copy.index, pvc }));
    const before = (await findEarlierCounts(test, copy, name))?.checks[0]?.figures.files;
    results[pvc] =
      read.kind === 'answer' ? evaluateFiles(read.answer, before) : { outcome: 'unknown', detail: read.because };
    if (read.kind === 'answer' && read.answer.files !== null)
      counts.push({ name, figures: { files: read.answer.files } });
  }
  Object.assign(copy.state, { results, counts });
}

/** From before the restore point, so that a second test of it has the same result. */
async function findEarlierCounts({ plan, context }: Test, { dataFrom }: Copy, name: string): Promise<Baseline | null> {
  const { cluster, namespace } = plan;
  const { region, artefactBucket: bucket } = context.settings;
  const before = new Date(Date.parse(dataFrom) - 1).toISOString();
  return (await searchBaseline({ cluster, region, bucket, before, checks: [{ namespace, name }], withTests: true }))
    .baseline;
}

const sockets: Readonly<Partial<Record<LocatedCheck['kind'], string>>> = {
  mysql: `${workDirectory}/mysql.sock`,
  mariadb: `${workDirectory}/mysql.sock`,
  redis: `${workDirectory}/redis.sock`,
};

async function checkDatabase(
  test: Test,
  copy: Copy,
  original: LocatedCheck,
): Promise<{ readonly result: CheckResult; readonly figures: Figures }> {
  const { cluster, recoveryId } = test.place;
  const socket = sockets[original.kind];
  const check = {
    ...original,
    claims: [...original.claims],
    namespace: getScratchNamespace(recoveryId),
    pod: getCopyPod(copy.index),
    container: copyContainer,
    ...(socket && { connection: { socket } }),
  };
  // An operator is waiting for a kept copy.
  const depth = test.plan.keepSeconds === null ? 'full' : 'bounded';
  const [read, baseline] = await Promise.all([
    tryRead(() => runCheck({ cluster, recoveryId, check, limitSeconds: getLimitSeconds(check), depth, isCopy: true })),
    findEarlierCounts(test, copy, original.name),
  ]);
  if (read.kind === 'silence') return { result: { outcome: 'unknown', detail: read.because }, figures: {} };
  const answer = omitProductionOnly(read.answer);
  const judged = evaluateCheck(original, answer, baseline, { restored: true, purpose: 'recovery', isCopy: true });
  // The shared advice is about a database in production.
  const { next: _next, ...result } = judged;
  const notes = [...(result.notes ?? []), ...(answer.coverage ? [`The check ${answer.coverage}`] : [])];
  return { result: { ...result, notes }, figures: { ...keepOperatorFacts(baseline), ...answer.figures } };
}

/** A copy has no primary, and no snapshot has the contents of a volatile table. */
function omitProductionOnly(answer: CheckAnswer): CheckAnswer {
  const volatile = answer.findings.flatMap((one) => one.volatile ?? []);
  const findings = answer.findings.filter((one) => one.question !== 'replication' && one.volatile === undefined);
  const figures = Object.entries(answer.figures).filter(([name]) => !volatile.includes(name));
  return {
    ...answer,
    findings,
    figures: Object.fromEntries(figures),
    expiring: [...(answer.expiring ?? []), ...volatile],
  };
}

/** What only production shows, such as an accepted fault, must not be lost behind the newer counts of a test. */
function keepOperatorFacts(baseline: Baseline | null): Figures {
  const earlier = Object.entries(baseline?.checks[0]?.figures ?? {});
  return Object.fromEntries(earlier.filter(([name]) => !/^(rows|keys|persistent-keys|figure|database) /.test(name)));
}

/** `before`: the number of files at the last test. Pure. */
export function evaluateFiles({ files, bytes, isPartial, denied, damaged }: ReadFiles, before = 0): CheckResult {
  if (damaged > 0) return { outcome: 'disproved', detail: `${plural(damaged, 'file')} cannot be read` };
  if (files === 0 && before > 0)
    return { outcome: 'disproved', detail: `the volume is empty, but had ${plural(before, 'file')} at the last test` };
  const read = `read ${(bytes / 2 ** 20).toFixed(1)} MiB${files === null ? '' : ` of ${plural(files, 'file')}`}`;
  if (denied > 0 && bytes === 0) return { outcome: 'unknown', detail: "the pod's user may not read the files" };
  if (files === null && bytes === 0) return { outcome: 'unknown', detail: 'the files could not be listed' };
  const notes = [
    ...(files === 0 ? ['the volume is empty'] : []),
    ...(isPartial ? ['the time limit ended the reading'] : []),
    ...(denied > 0 ? [`the pod's user may not read ${plural(denied, 'path')}`] : []),
  ];
  return { outcome: 'proved', detail: [read, ...notes].join('; ') };
}

/** The result of one PVC. Pure. */
export function judgePvc({ state: { start, results } }: Copy, pvc: string): CheckResult {
  if (start?.outcome === 'failed') return { outcome: 'disproved', detail: start.detail };
  return results?.[pvc] ?? { outcome: 'unknown', detail: `not tested: ${start?.detail ?? 'its copy was not started'}` };
}

export function recordResults(test: Test): Step {
  return {
    id: 'record-results',
    label: 'Record the results',
    title: 'Record the counts of each restore point, and the last test of each PVC',
    target: describeTarget(test),
    effect: 'create',
    expectedSeconds: 1,
    skippable: true,
    undo: null,
    async run() {
      for (const copy of listCopies(test)) {
        await recordPoint(test, copy);
        if (test.plan.isOfNewest) await recordLastTests(test, copy);
      }
      return 'recorded';
    },
  };
}

async function recordPoint({ plan: { namespace }, place, context, state }: Test, copy: Copy): Promise<void> {
  const results = listPvcs(copy).map((pvc) => judgePvc(copy, pvc));
  const failure = results.find(({ outcome }) => outcome === 'disproved');
  if (failure === undefined && results.some(({ outcome }) => outcome !== 'proved')) return;
  const { cluster, region, recoveryId } = place;
  const saved = await tryRead(() =>
    saveTestedPoint({
      ...{ cluster, region, recoveryId, namespace, bucket: context.settings.artefactBucket },
      recordedAt: copy.dataFrom,
      until: copy.dataUntil,
      pvcs: listPvcs(copy),
      failure: failure ? truncate(failure.detail, 400) : null,
      checks: failure ? [] : (copy.state.counts ?? []).map((one) => ({ ...one, namespace })),
    }),
  );
  if (saved.kind === 'silence') state.notes.push(`The result was not saved for later recoveries: ${saved.because}`);
}

async function recordLastTests({ plan, place, state }: Test, copy: Copy): Promise<void> {
  const { namespace, veleroNamespace } = plan;
  const { cluster, recoveryId, workflowId } = place;
  const dataLossSeconds = Math.max(0, Math.round(((state.beganAt ?? 0) - Date.parse(copy.dataFrom)) / 1000));
  for (const [index, pvc] of listPvcs(copy).entries()) {
    const { outcome, detail } = judgePvc(copy, pvc);
    const test = {
      ...{ claim: `${namespace}/${pvc}`, backup: copy.snapshots[index]?.snapshotId ?? '', outcome, detail },
      at: new Date().toISOString(),
      ...(outcome !== 'unknown' && { hasReadData: true as const }),
      ...(outcome === 'proved' && { measured: { seconds: copy.state.seconds ?? 0, dataLossSeconds } }),
    };
    try {
      await recordRestoreTest({ cluster, recoveryId, workflowId, veleroNamespace, test });
    } catch (error) {
      // Without Velero's namespace or its Role, there is no readiness check that would read it.
      if (!['not-found', 'forbidden'].includes(failureFacts(error).code)) throw error;
    }
  }
}
