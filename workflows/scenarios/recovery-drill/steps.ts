import { CancellationScope, CancelledFailure, isCancellation } from '@temporalio/workflow';
import type { CheckedData } from '../../../activities/drills/contract.ts';
import { formatStartCommand } from '../../../contracts/recovery/advice.ts';
import type { DrillFinding, DrillMeasures } from '../../../contracts/recovery/drill.ts';
import type { Evidence } from '../../../contracts/recovery/result.ts';
import { duration, formatTime, plural } from '../../../lib/text.ts';
import { withMeasuredDuration } from '../../engine/eta.ts';
import { EndedByStep, failureFacts } from '../../engine/failure.ts';
import { flags } from '../../engine/flags.ts';
import type { ScenarioContext, Step } from '../../engine/scenario.ts';
import { verifyAll } from '../../engine/verify.ts';
import { evaluateAgainstBaseline, noBaseline, searchBaseline } from '../../shared/database-checks/baselines.ts';
import { scenario as crossClusterRestore } from '../cross-cluster-restore/workflow.ts';
import { cleanUp, removeLeftovers } from './clean-up.ts';
import { evaluateProbe } from './isolation.ts';
import type { DrillPlanData, DrillStepState } from './model.ts';
import { checkDrillData, isolateNamespaces, limits, probeProduction, scanDrillData } from './proxies.ts';

/** The steps of a real cross-cluster restore. The first one starts the clock. */
export function restoreBackup(work: DrillPlanData, memory: DrillStepState, context: ScenarioContext): Step[] {
  return crossClusterRestore.steps(work.restore, memory.restore, context).map((step, index) => ({
    ...step,
    // The clean-up deletes everything, so the restore's own `revert` rollbacks are not needed.
    undo: step.undo?.kind === 'put-back' ? step.undo : null,
    run: () => {
      if (index === 0) startRecoveryClock(memory, context);
      return step.run();
    },
  }));
}

export function runUnattended(step: Step, { expected }: DrillPlanData, memory: DrillStepState): Step {
  return {
    ...withMeasuredDuration(step, expected),
    skippable: false,
    run: () => endDrillOnFailure(step, memory, step.run),
  };
}

/**
 * A drill is unattended. A failure that would make a recovery wait for an operator ends the drill and triggers the
 * clean-up.
 */
async function endDrillOnFailure(step: Step, memory: DrillStepState, run: () => Promise<string>): Promise<string> {
  try {
    return await run();
  } catch (error) {
    if (isCancellation(error) || error instanceof EndedByStep) throw error;
    // Temporal does not retry a cancelled activity, so one whose worker is gone fails with a timeout.
    if (CancellationScope.current().consideredCancelled && flags.drillPrefersCancelToFailure.isOn())
      throw new CancelledFailure('cancelled during a step');
    const { code, message, next } = failureFacts(error);
    throw new EndedByStep({
      ...{ code, next, evidence: memory.evidence },
      target: step.target,
      message: `${step.title}: ${message}`,
    });
  }
}

/** Starts the recovery time clock. The earlier steps exist only in a drill. */
function startRecoveryClock(memory: DrillStepState, context: ScenarioContext): void {
  if (memory.record.declaredAt !== null) return;
  memory.record = { ...memory.record, declaredAt: new Date(Date.now()).toISOString() };
  context.record(memory.record);
}

function getSourceOptions({ restore }: DrillPlanData): { readonly isSourceOptional?: true } {
  return restore.offsite === undefined ? {} : { isSourceOptional: true };
}

export function isolate(work: DrillPlanData, memory: DrillStepState, context: ScenarioContext): Step {
  const { source, cluster, names, leftovers } = work;
  const { recoveryId, workflowId } = context;
  return {
    id: 'isolate',
    label: 'Create isolated namespaces',
    title: 'Create isolated namespaces (deny egress except to each other, DNS and the API server)',
    target: `namespaces ${Object.values(names).join(', ')} of ${cluster}`,
    effect: 'create',
    expectedSeconds: leftovers.length === 0 ? 2 : 60,
    skippable: false,
    undo: {
      kind: 'put-back',
      title: 'Delete the namespaces, volumes and all other resources that the drill created',
      run: () => cleanUp(work, memory, context),
    },
    run: async () => {
      context.record(memory.record);
      const before = await removeLeftovers(work, context);
      const isolated = await isolateNamespaces({
        source,
        cluster,
        namespaces: names,
        recoveryId,
        workflowId,
        ...getSourceOptions(work),
      });
      return `${before}${isolated}`;
    },
  };
}

export function checkIsolation(work: DrillPlanData, memory: DrillStepState, context: ScenarioContext): Step {
  const { source, cluster, names } = work;
  return {
    id: 'prove-isolation',
    label: 'Check the isolation',
    title: 'Verify from a probe pod that production is unreachable',
    target: `a pod in each of ${Object.values(names).join(', ')}`,
    effect: 'create',
    expectedSeconds: 15,
    skippable: false,
    undo: null,
    run: async () => {
      const findings = await probe(work, context, 'probe', limits.probe);
      note(memory, context, findings);
      const open = findings.find(({ outcome }) => outcome !== 'proved');
      if (open === undefined) return findings.map(({ detail }) => detail).join('; ');
      throw new EndedByStep({
        code: 'drill-not-isolated',
        target: `${cluster}, drill of ${source}`,
        message: `nothing was restored: ${open.detail}`,
      });
    },
  };
}

async function probe(
  work: DrillPlanData,
  { recoveryId, workflowId }: ScenarioContext,
  from: 'probe' | 'restored',
  limitSeconds: number,
): Promise<readonly DrillFinding[]> {
  const { source, cluster, names } = work;
  return Promise.all(
    Object.values(names).map(async (namespace) => {
      const asked = {
        source,
        cluster,
        namespace,
        from,
        limitSeconds,
        recoveryId,
        workflowId,
        ...getSourceOptions(work),
      };
      const when = from === 'probe' ? 'before the restore' : 'after the restore';
      return evaluateProbe(`production is unreachable from ${namespace} ${when}`, await probeProduction(asked));
    }),
  );
}

function note(memory: DrillStepState, context: ScenarioContext, findings: readonly DrillFinding[]): void {
  const asked = findings.map(({ question }) => question);
  const before = memory.record.isolation.filter(({ question }) => !asked.includes(question));
  memory.record = { ...memory.record, isolation: [...before, ...findings] };
  context.record(memory.record);
}

export function checkRestore(work: DrillPlanData, memory: DrillStepState, context: ScenarioContext): Step {
  return {
    id: 'check-restored',
    label: 'Check the restore',
    title: 'Verify the restored objects and workloads',
    target: `${work.restore.restore.list.objects} objects of ${work.cluster}`,
    effect: 'read',
    expectedSeconds: 30,
    skippable: false,
    undo: null,
    run: async () => {
      const onScanned = (seconds: number): void => {
        memory.scanSeconds = seconds;
      };
      const checks = crossClusterRestore.verify(work.restore, memory.restore, { ...context, onScanned });
      const { evidence, notes = [] } = await verifyAll(checks);
      memory.notes = notes;
      memory.evidence = evidence.map((one) => adviseOnBackup(one, work));
      return countPassed(evidence);
    },
  };
}

export function checkData(work: DrillPlanData, memory: DrillStepState, context: ScenarioContext): Step {
  return {
    id: 'check-data',
    label: 'Check the data',
    title: 'Run the configured data checks and measure data loss',
    target: `checks of ${work.source}`,
    effect: 'read',
    expectedSeconds: 10,
    skippable: false,
    undo: null,
    run: async () => {
      const { evidence, recoveryPoint } = await checkNamedData(work, memory, context);
      memory.evidence = [...memory.evidence, ...evidence.map((one) => adviseOnBackup(one, work))];
      const { declaredAt } = memory.record;
      const since =
        declaredAt === null ? null : (Date.now() - Date.parse(declaredAt)) / 1000 - (memory.scanSeconds ?? 0);
      memory.record = { ...memory.record, recoveryTimeSeconds: since, ...recoveryPoint };
      context.record(memory.record);
      return `${countPassed(evidence)}; ${recoveryPoint.recoveryPointBasis}`;
    },
  };
}

/** A restored policy or a privileged pod may have reopened egress. */
export function checkIsolationAgain(work: DrillPlanData, memory: DrillStepState, context: ScenarioContext): Step {
  return {
    id: 'prove-still-isolated',
    label: 'Check the isolation again',
    title: 'Verify from the restored pods that production is unreachable',
    target: `a restored pod in each of ${Object.values(work.names).join(', ')}`,
    effect: 'read',
    expectedSeconds: 10,
    skippable: false,
    undo: null,
    run: async () => {
      const findings = await probe(work, context, 'restored', limits.probeRestored);
      note(memory, context, findings);
      memory.evidence = [
        ...memory.evidence,
        ...findings.map(
          ({ question, outcome, detail }): Evidence => ({
            claim: 'isolated',
            target: question,
            ...{ outcome, detail },
            source: 'exec in a pod',
            next: "Check for the network plugin's own policies that allow egress, and for pods with `hostNetwork`.",
          }),
        ),
      ];
      return findings.map(({ detail }) => detail).join('; ');
    },
  };
}

/** The usual advice names a pod. The drill's pod is deleted by then, and the only one of that name is production's. */
function adviseOnBackup(evidence: Evidence, { source, restore }: DrillPlanData): Evidence {
  if (evidence.claim !== 'consistent' || evidence.outcome === 'proved') return evidence;
  const check = formatStartCommand({ scenario: 'consistency-check', input: { cluster: source } });
  const ifExpected =
    evidence.outcome === 'disproved'
      ? 'If rows were deleted on purpose, set `tolerancePercent`, or record a baseline with `acceptLoss` before that backup.'
      : 'If it passes and the drill stays inconclusive, record a baseline before that backup.';
  return {
    ...evidence,
    next: `This concerns backup ${restore.restore.backup} of ${source}, not its running pods. \`${check}\` shows whether the live data is affected too, and only reads. Then take a new backup and repeat the drill. ${ifExpected}`,
  };
}

function countPassed(evidence: readonly Evidence[]): string {
  const proved = evidence.filter(({ outcome }) => outcome === 'proved').length;
  return `${proved} of ${plural(evidence.length, 'check')} passed`;
}

/** The configured figure that holds the time of the newest row, in seconds since the epoch. */
const newestRow = 'figure newest-row';

export interface NamedData {
  readonly evidence: readonly Evidence[];
  readonly recoveryPoint: Pick<DrillMeasures, 'recoveryPointSeconds' | 'recoveryPointBasis'>;
}

/** Runs the source's checks on the restored data, against the source's last baseline before the backup. */
async function checkNamedData(
  { source, cluster, names: namespaces, restore: { restore, offsite } }: DrillPlanData,
  memory: DrillStepState,
  { recoveryId, settings }: ScenarioContext,
): Promise<NamedData> {
  const { dataFrom } = restore;
  const input = { source, cluster, namespaces, recoveryId, limitSeconds: limits.data };
  const bounded = await checkDrillData({ ...input, depth: 'bounded' });
  const decidedAt = Date.now();
  const sampled = bounded.flatMap(({ check, answer }) => (answer.coverage === undefined ? [] : check.name));
  const scanned = sampled.length === 0 ? [] : await scanDrillData({ ...input, depth: 'full', checks: sampled });
  memory.scanSeconds = (memory.scanSeconds ?? 0) + (Date.now() - decidedAt) / 1000;
  const checked = bounded.map((one) => scanned.find(({ check }) => check.name === one.check.name) ?? one);
  const place = { cluster: source, region: settings.region, bucket: settings.artefactBucket };
  // The baselines are in the source's bucket, which a drill from off-site copies does not call.
  const known = checked.length > 0 && dataFrom !== 'unknown' && offsite === undefined;
  const wanted = checked.map(({ check: { namespace, name } }) => ({ namespace, name }));
  // Without a baseline, only the check's own findings count.
  const found = known ? await searchBaseline({ ...place, before: dataFrom, checks: wanted }) : noBaseline;
  const evidence = checked.map(({ check, answer }): Evidence => {
    const { notes = [], ...judgement } = evaluateAgainstBaseline(check, answer, found);
    memory.notes = [...(memory.notes ?? []), ...notes];
    return {
      claim: 'consistent',
      target: `check ${check.name} of ${check.namespace}`,
      source: check.kind,
      ...judgement,
    };
  });
  return { evidence, recoveryPoint: recoveryPointOf(bounded, dataFrom, memory.record.declaredAt) };
}

/** The data loss of the database whose newest row is oldest. */
export function recoveryPointOf(
  checked: readonly CheckedData[],
  dataFrom: string,
  declaredAt: string | null,
): NamedData['recoveryPoint'] {
  const disaster = Date.parse(declaredAt ?? '');
  const backup = Date.parse(dataFrom);
  const since = (at: number) => Math.max(0, Math.round((disaster - at) / 1000));
  const rows = checked.flatMap(({ check, answer }) => {
    const seconds = answer.figures[newestRow];
    return seconds === undefined ? [] : [{ name: check.name, at: seconds * 1000 }];
  });
  const [oldest] = rows.toSorted((left, right) => left.at - right.at);
  if (Number.isNaN(disaster)) return { recoveryPointSeconds: null, recoveryPointBasis: 'the restore did not start' };
  if (oldest !== undefined) {
    const before = Math.max(0, Math.round((backup - oldest.at) / 1000));
    const age = Number.isNaN(backup) ? '' : `, ${duration(before)} before the backup started`;
    const when = formatTime(oldest.at);
    return {
      recoveryPointSeconds: since(oldest.at),
      recoveryPointBasis: `newest row of ${oldest.name}: ${when}${age}`,
    };
  }
  if (Number.isNaN(backup)) return { recoveryPointSeconds: null, recoveryPointBasis: 'the age of the data is unknown' };
  return {
    recoveryPointSeconds: since(backup),
    recoveryPointBasis: `measured from the start of the backup, ${formatTime(dataFrom)}, because no check has a newest-row figure`,
  };
}
