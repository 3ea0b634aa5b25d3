import type { OutcomeScope } from '../../../activities/kubernetes/outcome/contract.ts';
import type { EvacuationStatus } from '../../../activities/kubernetes/zones/contract.ts';
import type { Advice } from '../../../contracts/recovery/advice.ts';
import type { ReportPoint } from '../../../contracts/recovery/report.ts';
import type { Claim, Finding, Judgement } from '../../../contracts/recovery/result.ts';
import { snapshotKey } from '../../../contracts/restore-point-key.ts';
import { groupBy } from '../../../lib/objects.ts';
import { formatTime, plural } from '../../../lib/text.ts';
import type { Check, ReportAddition, ScenarioContext } from '../../engine/scenario.ts';
import { listNoteChecks } from '../../engine/scenario.ts';
import { checkRecovered, concerns, listUncheckedNotes } from '../../shared/database-checks/check-recovered.ts';
import { locateChecks } from '../../shared/database-checks/proxies.ts';
import { listReplacementChecks, reportReplacements } from '../../shared/volumes/replaced.ts';
import type { ZoneEvacuationInput } from './contract.ts';
import {
  type EndPlanData,
  type EvacuationPlanData,
  formatNames,
  getProgress,
  keyOf,
  type LeftPvc,
  stateOf,
  type ZoneFacts,
  type ZonePlanData,
  type ZoneStepState,
} from './model.ts';
import { listPasswordChecks } from './password-checks.ts';
import { checkZoneEvacuated, limits, readZoneStatus } from './proxies.ts';
import type { Restore } from './sets.ts';
import { listMoved, listRestorableSets } from './sets.ts';

const objects = 'GET nodes, pods, PVCs, PVs';

function createCheck(claim: Claim, target: string, source: string, judge: () => Promise<Finding>): Check {
  return { claim, target, run: async () => ({ claim, target, source, ...(await judge()) }) };
}

/** Passes if there is no problem. */
function judge(problems: readonly string[], passed: string, next: string): Judgement {
  return problems.length === 0
    ? { outcome: 'proved', detail: passed }
    : { outcome: 'disproved', detail: formatNames(problems), next };
}

export function checks(work: ZonePlanData, memory: ZoneStepState, context: ScenarioContext): readonly Check[] {
  if (work.kind === 'end') return listEndChecks(work);
  const { cluster, zone, owners } = work;
  const pvcs = listMoved(work, memory);
  let reading: Promise<EvacuationStatus> | undefined;
  const fromStatus = (claim: Claim, target: string, evaluate: (status: EvacuationStatus) => Judgement) =>
    createCheck(claim, target, objects, async () => {
      reading ??= checkZoneEvacuated({ cluster, zone, pvcs, owners, limitSeconds: 0 });
      return evaluate(await reading);
    });
  const describe = (status: EvacuationStatus, field: 'unbound' | 'unready') =>
    status.pvcs.flatMap((one) => (one[field] === null ? [] : `PVC ${one.pvc}: ${one[field]}`));
  const moved = plural(pvcs.length, 'moved PVC');
  const fail = (claim: Claim, target: string, detail: string, next: string, advice?: Partial<Advice>) =>
    createCheck(claim, target, 'the steps of this recovery', async () => ({
      outcome: 'disproved',
      detail,
      next,
      ...advice,
    }));
  const { shiftFailure } = memory;
  const complete = new Set(
    reportDataLoss(work, memory).recoveryPoints?.flatMap(({ name, seconds }) => (seconds === 0 ? name : [])),
  );
  return [
    ...listReplacementChecks(cluster, memory, context, { zone, hasLostData: (key) => !complete.has(key) }),
    ...listNoteChecks(describeOlderSnapshots(work, memory)),
    ...listLeft(work, memory).map(({ pvc, cause, ...advice }) =>
      fail('restored', `PVC ${pvc}`, `it is still in ${zone}: ${cause}`, advice.next, advice),
    ),
    fromStatus('isolated', `zone ${zone}`, ({ unfencedNodes, remainingPods }) =>
      judge(
        [
          ...unfencedNodes.map((node) => `node ${node} is not fenced`),
          ...remainingPods.map((pod) => `pod ${pod} is still in the zone`),
        ],
        'every node is fenced, and no displaced pod remains',
        'Re-run to fence new nodes. Delete a remaining pod yourself once its instance is confirmed down.',
      ),
    ),
    ...(shiftFailure === undefined
      ? []
      : [
          fail(
            'isolated',
            `zonal shift from ${zone}`,
            `it was not started: ${shiftFailure}`,
            'Fix the cause, then re-run.',
          ),
        ]),
    ...(pvcs.length === 0
      ? []
      : [
          fromStatus('bound', moved, (status) =>
            judge(
              describe(status, 'unbound'),
              'each is Bound to the volume created from its snapshot',
              'Run `kubectl describe pvc`.',
            ),
          ),
          fromStatus('ready', moved, (status) =>
            judge(
              describe(status, 'unready'),
              `each one in use has a Ready pod, and none has a pod in ${zone}`,
              'Run `kubectl describe pod`, and add nodes if the pod cannot be scheduled.',
            ),
          ),
        ]),
    ...listDataChecks(work, memory, context),
    ...listPasswordChecks(cluster, listRestored(work, memory), context),
  ];
}

/** The PVCs that are still in the zone: by plan, or because their move failed. */
function listLeft(work: EvacuationPlanData, memory: ZoneStepState): readonly LeftPvc[] {
  const unmoved = work.moves.filter((move) => getProgress(memory, move).movedAt === undefined);
  const failed = [...groupBy(unmoved, ({ set }) => set).values()].flatMap((set) => {
    const bare = set.find((move) => move.snapshot === null && stateOf(memory, move).fresh === undefined);
    const error = memory.snapshotError === undefined ? '' : ` (${memory.snapshotError})`;
    const cause =
      bare === undefined
        ? (set.map((move) => getProgress(memory, move).failure).find((one) => one !== undefined) ??
          'a step was skipped')
        : `PVC ${keyOf(bare)} has no snapshot, and no fresh one completed${error}`;
    const next = set.some((move) => stateOf(memory, move).isReturned)
      ? 'It has its old volume again. Add nodes or relax the constraint that the scheduler names, and re-run; or end the evacuation when the zone returns.'
      : 'The old volume is unchanged. Re-run to try again, restore the PVC from a backup with volume-rebind, or end the evacuation when the zone returns.';
    return set.map((move) => ({ pvc: keyOf(move), cause, next }));
  });
  return [...work.left, ...failed];
}

function listRestored(work: EvacuationPlanData, memory: ZoneStepState): readonly Restore[] {
  return listRestorableSets(work, memory)
    .flat()
    .filter(({ move }) => getProgress(memory, move).movedAt !== undefined);
}

function describeOlderSnapshots(work: EvacuationPlanData, memory: ZoneStepState): string[] {
  const older = listRestored(work, memory).filter(({ isFresh }) => !isFresh);
  if (older.length === 0 || work.snapshotTimeoutSeconds === 0) return [];
  const names = formatNames(older.map(({ move, snapshot }) => `${keyOf(move)} (${formatTime(snapshot.startedAt)})`));
  return [
    `No fresh snapshot completed, so an older one was restored for PVC ${names}. The later writes are on the old volumes in ${work.zone}`,
  ];
}

/** One check for each namespace with a detected database or configured checks, against a baseline from before its oldest snapshot. */
function listDataChecks(
  work: EvacuationPlanData,
  memory: ZoneStepState,
  { recoveryId, settings }: ScenarioContext,
): readonly Check[] {
  const { cluster, region } = work;
  const inUse = listRestored(work, memory).filter(({ move }) => move.isInUse);
  return [...groupBy(inUse, ({ move }) => move.namespace)].flatMap(([namespace, restores]) => {
    const isConfigured = settings.checkedNamespaces?.includes(namespace) ?? false;
    const isRequired = settings.requireDataChecks?.includes(namespace) ?? false;
    if (!isConfigured && !isRequired && !restores.some(({ move }) => move.isDatabase))
      return listNoteChecks(listUncheckedNotes(restores.map(({ move }) => keyOf(move))));
    return createCheck('consistent', `data in namespace ${namespace}`, 'exec in its pods', async () => {
      const located = (await locateChecks({ cluster, namespaces: [namespace], checks: null })).checks;
      const isMounted = (name: string) => located.some(({ claims }) => claims.includes(name));
      const checked = restores.filter(({ move }) => isRequired || move.isDatabase || isMounted(move.name));
      const claims = checked.map(({ move }) => keyOf(move));
      if (claims.length === 0 && !located.some((check) => concerns(check, claims)))
        return { outcome: 'proved', detail: 'the configured checks cover only PVCs that did not move' };
      const [dataFrom = 'unknown'] = (checked.length > 0 ? checked : restores)
        .map(({ snapshot }) => snapshot.startedAt)
        .sort();
      const baselines = { region, bucket: settings.artefactBucket };
      return checkRecovered(
        {
          cluster,
          recoveryId,
          namespaces: [namespace],
          claims,
          dataFrom,
          baselines,
          limitSeconds: limits.database,
        },
        settings,
      );
    });
  });
}

function listEndChecks({ cluster, zone, cancelsShift, stuck = [] }: EndPlanData): readonly Check[] {
  const next = 'Re-run with "end": true.';
  const nodes = createCheck('cleaned-up', `zone ${zone}`, objects, async () => {
    const { fencedNodes } = await checkZoneEvacuated({ cluster, zone, pvcs: [], owners: [], limitSeconds: 0 });
    return judge(
      fencedNodes.map((node) => `node ${node} is still fenced`),
      'no node has the taint of an evacuation',
      next,
    );
  });
  const shift = createCheck('cleaned-up', `zonal shift from ${zone}`, 'ARC GetManagedResource', async () => {
    const { zonalShift } = await readZoneStatus({ cluster });
    if (zonalShift.kind === 'unread') return { outcome: 'unknown', detail: zonalShift.because };
    const shifts = zonalShift.kind === 'enabled' ? zonalShift.shifts : [];
    const ours = shifts.filter((one) => one.recoveryId !== null && (one.zone ?? zone) === zone);
    return judge(
      ours.map(({ id }) => `${id} is still active`),
      'no zonal shift of an evacuation is active',
      next,
    );
  });
  const attached = stuck.map((target) =>
    createCheck('cleaned-up', target, objects, async () => ({
      outcome: 'unknown',
      detail: 'its volume may still be attached, because the node was not Ready',
      next: 'Re-run with "end": true when the node is Ready.',
    })),
  );
  return [nodes, ...(cancelsShift ? [shift] : []), ...attached];
}

export function getOutcomeScope(
  { end }: ZoneEvacuationInput,
  { survey: { failedAt, pvcs }, failingBefore = [] }: ZoneFacts,
): OutcomeScope | null {
  if (end === true) return null;
  return {
    namespaces: null,
    infrastructureOnly: true,
    ...(pvcs.length > 0 && { movesVolumes: true }),
    ...(failedAt !== null && { nodesFailedAt: failedAt }),
    ...(failingBefore.length > 0 && { failingBefore }),
  };
}

export function listRestorePoints(work: ZonePlanData, memory: ZoneStepState): readonly string[] {
  return work.kind === 'end' ? [] : listRestored(work, memory).map(({ snapshot }) => snapshotKey(snapshot.snapshotId));
}

/** The actual data loss of each PVC. It is an upper bound unless the pod had stopped before a fresh snapshot began. */
export function reportDataLoss(work: ZonePlanData, memory: ZoneStepState): ReportAddition {
  if (work.kind === 'end') return {};
  const moved = listRestored(work, memory).map(({ move, snapshot, isFresh }): ReportPoint => {
    const { isStopped } = stateOf(memory, move);
    const { movedAt = 0, volumeId } = getProgress(memory, move);
    const isComplete = isFresh && isStopped === true;
    const source = `${isFresh ? 'fresh' : 'existing'} snapshot ${snapshot.snapshotId} of ${formatTime(snapshot.startedAt)}`;
    return {
      of: 'claim',
      name: keyOf(move),
      seconds: isComplete ? 0 : Math.max(0, Math.round((movedAt - Date.parse(snapshot.startedAt)) / 1000)),
      basis: `${source}${isComplete ? ', taken after its pods stopped' : ''}; now ${volumeId} in ${move.targetZone}; ${move.volumeId} is kept`,
    };
  });
  const left = listLeft(work, memory).map(
    ({ pvc, cause }): ReportPoint => ({ of: 'claim', name: pvc, seconds: null, basis: `not moved: ${cause}` }),
  );
  const [worst] = moved.toSorted((one, other) => (other.seconds ?? 0) - (one.seconds ?? 0));
  return {
    ...reportReplacements(memory),
    recoveryPoints: [...left, ...moved],
    ...(worst && { recoveryPoint: { seconds: worst.seconds, basis: `PVC ${worst.name}: ${worst.basis}` } }),
  };
}
