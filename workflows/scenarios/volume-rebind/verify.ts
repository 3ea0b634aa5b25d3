import { formatList } from '../../../lib/text.ts';
import { readOnce } from '../../engine/concurrency.ts';
import { flags } from '../../engine/flags.ts';
import { tryRead } from '../../engine/retries.ts';
import type { Check, ScenarioContext } from '../../engine/scenario.ts';
import { listNoteChecks } from '../../engine/scenario.ts';
import { checkRecovered, listUncheckedNotes } from '../../shared/database-checks/check-recovered.ts';
import { describeHeld } from '../../shared/volumes/describe.ts';
import { heldLimitSeconds, limits, readClaimUse, readVolume } from '../../shared/volumes/proxies.ts';
import { listRevertChecks } from '../../shared/volumes/reverted-holds.ts';
import {
  evaluateBinding,
  evaluateCsiRestore,
  evaluateEbsRestore,
  evaluateReadiness,
  evaluateSibling,
  evaluateToolRestore,
} from './evaluate-evidence.ts';
import type { RebindPlanData, RebindStepState } from './model.ts';
import { claimTarget } from './model.ts';
import { adviseRebind } from './options.ts';
import { listParts } from './pod-batch.ts';
import { withChosenSnapshot } from './recycle-bin/snapshots.ts';
import { readyInput, waitForPods } from './wait-ready.ts';

const objects = 'GET persistentvolumeclaims, persistentvolumes';

/** Checks that the volume is restored, the PVC bound, the pods Ready and the data consistent. */
export function checks(work: RebindPlanData, memory: RebindStepState, context: ScenarioContext): readonly Check[] {
  const readUse = readClaimUseOnce(work, memory, context);
  const list: Check[] = [
    createRestoredCheck(work, memory, readUse),
    createBoundCheck(work, memory, readUse),
    createReadyCheck(work, readUse),
  ];
  const { checkedNamespaces = [], requireDataChecks = [] } = context.settings;
  if (work.database !== null || [...checkedNamespaces, ...requireDataChecks].includes(work.namespace))
    list.push(createDataCheck(work, context, readUse));
  else list.push(...listNoteChecks(listUncheckedNotes([`${work.namespace}/${work.claim}`])));
  return [
    ...list,
    ...checkSiblings(work, context),
    ...listRevertChecks(memory),
    ...listNoteChecks(memory.peerSnapshots),
    ...listNoteChecks(memory.copyRemarks?.notes, memory.copyRemarks),
  ];
}

/** The other lost PVCs of the pod were restored too, from the snapshots that match this one. */
function checkSiblings(work: RebindPlanData, { recoveryId }: ScenarioContext): Check[] {
  const { cluster, namespace, lostSiblings = [] } = work;
  return lostSiblings.map((sibling) => {
    const about = { claim: 'restored', target: `PVC ${namespace}/${sibling.claim}`, source: objects } as const;
    const run = async () => {
      const { binding } = await readClaimUse({ cluster, namespace, claim: sibling.claim, recoveryId, workloads: [] });
      return { ...about, ...evaluateSibling(work, sibling, binding) };
    };
    return { ...about, run };
  });
}

type ClaimUseReader = () => ReturnType<typeof readClaimUse>;

/** Reads the PVC and its pods once for all checks. */
function readClaimUseOnce(
  work: RebindPlanData,
  memory: RebindStepState,
  { recoveryId }: ScenarioContext,
): ClaimUseReader {
  const input = readyInput(work, recoveryId);
  return readOnce(async () => {
    const use = await readClaimUse(input);
    // A disruption budget lets the recovery of the next replica stop its pod as soon as this one is Ready.
    const hasReplicaStopped = memory.wereReplicasReady && use.readiness.unreadyReplicas !== undefined;
    if (!hasReplicaStopped || !flags.waitsForReplicasAgain.isOn()) return use;
    await tryRead(() => waitForPods(work, recoveryId, { limitSeconds: limits.ready, heldLimitSeconds }));
    return readClaimUse(input);
  });
}

/** Checks that the bound volume comes from the chosen source. */
function createRestoredCheck(
  { source, region, attributes }: RebindPlanData,
  memory: RebindStepState,
  readUse: ClaimUseReader,
): Check {
  const volumeId = memory.volumeId ?? '';
  const about = { claim: 'restored', target: `volume ${volumeId}` } as const;
  return {
    ...about,
    run: async () => {
      if (source.kind === 'tool-copy')
        return { ...about, ...evaluateToolRestore(source.label, memory, (await readUse()).binding), source: objects };
      if (source.kind !== 'csi-snapshot') {
        const found = evaluateEbsRestore(source, await readVolume({ region, volumeId }), memory.fetchedId, attributes);
        return { ...about, ...found, source: 'EC2 DescribeVolumes' };
      }
      return { ...about, ...evaluateCsiRestore(source, memory, (await readUse()).binding), source: objects };
    },
  };
}

function createBoundCheck(work: RebindPlanData, memory: RebindStepState, readUse: ClaimUseReader): Check {
  const about = { claim: 'bound', target: claimTarget(work), source: objects } as const;
  const recreated = work.newClaim !== null;
  return {
    ...about,
    run: async () => ({ ...about, ...evaluateBinding((await readUse()).binding, memory.volumeId, recreated) }),
  };
}

function createReadyCheck(work: RebindPlanData, readUse: ClaimUseReader): Check {
  const about = { claim: 'ready', target: claimTarget(work), source: 'GET pods' } as const;
  return {
    ...about,
    run: async () => ({ ...about, ...((await checkReadiness(work, readUse)) ?? { notes: [describeStopped(work)] }) }),
  };
}

async function checkReadiness(
  work: RebindPlanData,
  readUse: ClaimUseReader,
): Promise<ReturnType<typeof evaluateReadiness>> {
  return evaluateReadiness((await readUse()).readiness, work.workloads.length);
}

function describeStopped(work: RebindPlanData): string {
  const scalable = work.workloads.find(({ replicas }) => replicas === 0)?.workload;
  const start = scalable
    ? `. To start it, run \`kubectl -n ${scalable.namespace} scale ${scalable.kind.toLowerCase()} ${scalable.name} --replicas=1\``
    : '';
  return `${formatList(work.workloads.map(describeHeld))} runs no pod for ${claimTarget(work)}, so its data was not checked${start}`;
}

/** Runs the inventory's data checks and the checks of the detected database. */
function createDataCheck(
  work: RebindPlanData,
  { recoveryId, settings }: ScenarioContext,
  readUse: ClaimUseReader,
): Check {
  const { cluster, region, bucket, namespace, claim, dataFrom, replicaClaims = [], earlierPointAt: asOf } = work;
  const claims = [claim, ...replicaClaims].map((name) => `${namespace}/${name}`);
  const about = { claim: 'consistent', target: `data on ${claimTarget(work)}`, source: 'exec in its pods' } as const;
  const ifDamaged =
    asOf === undefined
      ? undefined
      : adviseRebind('To restore the previous restore point, run', { cluster, namespace, pvc: claim, asOf });
  const data = { cluster, recoveryId, dataFrom, claims, baselines: { region, bucket }, ifDamaged };
  return {
    ...about,
    run: async () => {
      const mayBeStopped =
        work.workloads.every(({ minimumReady }) => minimumReady === 0) &&
        !settings.requireDataChecks?.includes(namespace);
      if (mayBeStopped && (await checkReadiness(work, readUse)) === null) return { ...about, notes: [] };
      return { ...about, ...(await checkRecovered({ ...data, limitSeconds: limits.database }, settings)) };
    },
  };
}

/** The checks of each PVC of the pod, on the volume that it got. */
export function listPvcChecks(plan: RebindPlanData, state: RebindStepState, context: ScenarioContext): Check[] {
  return listParts(plan, state).flatMap(({ work, memory }) => {
    const own = {
      ...memory,
      ...state.newVolumes?.[`${work.namespace}/${work.claim}`],
      // One step waits for the pods of all PVCs.
      wereReplicasReady: state.wereReplicasReady === true,
    };
    return checks(withChosenSnapshot(work, memory), own, context);
  });
}
