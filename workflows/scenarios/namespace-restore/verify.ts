import type { Evidence } from '../../../contracts/recovery/result.ts';
import type { Check, ScenarioContext } from '../../engine/scenario.ts';
import { checkRecovered } from '../../shared/database-checks/check-recovered.ts';
import { limits, waitRestoredReady } from '../../shared/velero/proxies.ts';
import { listRevertChecks } from '../../shared/volumes/paused-workloads.ts';
import { judgeClaimData, listMismatchChecks } from './claim-data/verify.ts';
import { describeHeldBack, listDependentChecks } from './held-back.ts';
import { judgeBound, judgeObjects, judgeReady } from './judge-evidence.ts';
import type { RestoredWork, RestoreMemory, RestoreWork } from './model.ts';

/** Timeouts in seconds if files are missing, because the pods that wait for them will never start. */
const hopeless = { ready: 10, database: 10 };

/** Checks each object, then the PVCs, workloads and databases. */
export function checks(work: RestoreWork, memory: RestoreMemory, context: ScenarioContext): readonly Check[] {
  const patience = memory.judgement?.filesMissing ? hopeless : limits;
  return [
    restored(work, memory),
    ...failedObjects(memory),
    ...known(work),
    ...listRevertChecks(memory),
    ...listDependentChecks(work),
    ...runningChecks(work, memory, context, patience),
  ];
}

/** The PVC, workload and database checks, which are the same for both tools. */
export function runningChecks(
  work: RestoredWork,
  memory: RestoreMemory,
  context: ScenarioContext,
  patience: typeof hopeless = limits,
): readonly Check[] {
  const state = once(async () => {
    const { cluster, region, artefactBucket: bucket, list: planned, emptyClaims: withoutData, expectations } = work;
    const lists = { region, bucket };
    const readiness = await waitRestoredReady({
      ...{ cluster, lists, list: planned, withoutData, limitSeconds: patience.ready },
      ...(expectations !== undefined && { expectations }),
    });
    memory.filledClaims = readiness.filledClaims.filter((claim) => !readiness.retainedClaims?.includes(claim));
    return readiness;
  });
  const { claims, workloads } = work.expected;
  return [
    ...listMismatchChecks(work.mismatchedClaims),
    ...(claims > 0 ? [bound(work, state)] : []),
    ...(workloads > 0 || work.expectations !== undefined ? [ready(work, state)] : []),
    ...(work.claimsWithData > 0 ? [consistent(work, state, context, patience.database)] : []),
  ];
}

type State = () => ReturnType<typeof waitRestoredReady>;

function once(ask: State): State {
  let asked: ReturnType<State> | undefined;
  return () => {
    asked ??= ask();
    return asked;
  };
}

function restored(work: RestoreWork, { judgement }: RestoreMemory): Check {
  const about = {
    claim: 'restored',
    target: `${work.list.objects} objects of backup ${work.backup}`,
    source: 'GET of every object; RestoreResults',
  } as const;
  return {
    ...about,
    run: async () => {
      const outcome = judgeObjects(judgement, work.list.objects);
      const held = work.heldBack === undefined ? '' : `; ${describeHeldBack(work.heldBack)}`;
      return { ...about, ...outcome, detail: `${outcome.detail}${held}` };
    },
  };
}

/** One failed check for each object that differs from the plan. */
function failedObjects({ judgement }: RestoreMemory): Check[] {
  return (judgement?.failures ?? []).map(({ object, reason, next }) => ({
    claim: 'restored',
    target: object,
    run: async () => ({
      claim: 'restored',
      target: object,
      outcome: 'disproved',
      detail: reason,
      source: 'GET of the object',
      next,
    }),
  }));
}

/** Gaps in the backup fail verification even though the plan showed them. */
function known({ emptyClaims, backupErrors, backup }: RestoreWork): Check[] {
  const disproved = (claim: Evidence['claim'], target: string, detail: string, next: string): Check => ({
    claim,
    target,
    run: async () => ({
      claim,
      target,
      outcome: 'disproved',
      detail,
      source: 'BackupVolumeInfos, BackupResults',
      next,
    }),
  });
  return [
    ...emptyClaims.map((claim) =>
      disproved(
        'consistent',
        `claim ${claim}`,
        'the backup has no data of its volume: it is empty',
        'Bring its data back with volume-rebind from a snapshot, or from another backup.',
      ),
    ),
    ...backupErrors.map((text) =>
      disproved(
        'restored',
        `backup ${backup}`,
        `what the backup itself lacks: ${text}`,
        'Look for it in an older backup.',
      ),
    ),
  ];
}

function bound(work: RestoredWork, state: State): Check {
  const about = { claim: 'bound', target: `claims of ${work.cluster}`, source: 'GET persistentvolumeclaims' } as const;
  return {
    ...about,
    run: async () => {
      const { claims, data } = await state();
      return { ...about, ...judgeClaimData(judgeBound(claims, work.expected.claims), data) };
    },
  };
}

function ready(work: RestoredWork, state: State): Check {
  const about = {
    claim: 'ready',
    target: `workloads of ${work.cluster}`,
    source: 'GET deployments, statefulsets, daemonsets, replicasets, jobs, pods',
  } as const;
  return {
    ...about,
    run: async () => {
      const readiness = await state();
      return { ...about, ...judgeReady(readiness.workloads, work.expected.workloads, readiness) };
    },
  };
}

/** One check for all restored data, with a result for each database. */
function consistent(work: RestoredWork, state: State, { recoveryId }: ScenarioContext, limitSeconds: number): Check {
  const { cluster, region, artefactBucket: bucket, dataFrom, namespaceMapping } = work;
  const baselines = { ...(work.countedIn ?? { region, bucket }), namespaceMapping };
  const about = { claim: 'consistent', target: `restored data of ${cluster}`, source: 'exec in the pods' } as const;
  return {
    ...about,
    run: async () => {
      const { filledClaims: claims } = await state();
      const data = { cluster, recoveryId, claims, dataFrom, baselines };
      return { ...about, ...(await checkRecovered({ ...data, limitSeconds })) };
    },
  };
}
