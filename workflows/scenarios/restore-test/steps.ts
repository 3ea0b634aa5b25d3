/** The steps that create, start and keep the copies. Whatever fails in them is a result, so that a nightly test pages no one for help. */

import { ParentClosePolicy, startChild } from '@temporalio/workflow';
import type { CreateCopiesInput, ScratchPlace } from '../../../activities/restore-tests/contract.ts';
import { typicalSeconds } from '../../../contracts/ebs-timing.ts';
import { expiryWorkflowType, getScratchNamespace, testLimits } from '../../../contracts/restore-test.ts';
import { duration, formatTime, plural } from '../../../lib/text.ts';
import { isAlreadyStarted } from '../../engine/child-recovery.ts';
import { tryRead } from '../../engine/retries.ts';
import type { ScenarioContext, Step } from '../../engine/scenario.ts';
import { planNewVolume } from '../../shared/volumes/volume-request.ts';
import { listPvcs, sumSizeGiB } from './decide.ts';
import type { CopyState, PlannedCopy, TestPlanData, TestStepState } from './model.ts';
import { createTestCopies, deleteTestCopies, startTestCopy } from './proxies.ts';

export interface Test {
  readonly plan: TestPlanData;
  readonly state: TestStepState;
  readonly context: ScenarioContext;
  readonly place: ScratchPlace;
}

export function createTest(plan: TestPlanData, state: TestStepState, context: ScenarioContext): Test {
  const { recoveryId, workflowId, settings } = context;
  return { plan, state, context, place: { cluster: plan.cluster, region: settings.region, recoveryId, workflowId } };
}

export interface Copy extends PlannedCopy {
  readonly index: number;
  readonly state: CopyState;
}

export function listCopies({ plan, state }: Pick<Test, 'plan' | 'state'>): Copy[] {
  return plan.copies.map((copy, index) => ({ ...copy, index, state: state.copies[index] ?? {} }));
}

export function describeTarget({ plan }: Test): string {
  return `${plural(plan.copies.flatMap(listPvcs).length, 'PVC')} of ${plan.namespace}`;
}

export function createCopies(test: Test): Step {
  const { plan, state, place } = test;
  return {
    id: 'create-copies',
    label: 'Create the copies',
    title: 'Create a scratch namespace, and in it volumes from the snapshots',
    target: describeTarget(test),
    effect: 'create',
    expectedSeconds: typicalSeconds.createVolume,
    timedAs: 'create-volumes',
    skippable: false,
    undo: {
      kind: 'put-back',
      title: 'Delete the scratch namespace and its volumes',
      async run() {
        if (state.keptUntil !== undefined) return `kept until ${formatTime(state.keptUntil)}`;
        await deleteTestCopies(place);
        return 'deleted';
      },
    },
    async run() {
      state.beganAt ??= Date.now();
      const copies = listCopies(test).map((copy) => ({ subject: copy.subject, requests: planVolumes(test, copy) }));
      const input = { ...place, namespace: plan.namespace, lifetimeSeconds: getLifetimeSeconds(plan), copies };
      const created = await tryRead(() => createTestCopies(input));
      if (created.kind === 'answer') return `namespace ${getScratchNamespace(place.recoveryId)}`;
      for (const copy of state.copies) copy.start = { outcome: 'untested', detail: created.because };
      return `not tested: ${created.because}`;
    },
  };
}

/** Longer than the test can take. A full scan gets a second for each MiB, up to six days. */
function getLifetimeSeconds({ copies, keepSeconds }: TestPlanData): number {
  const start = testLimits.pod + testLimits.server;
  return start + (keepSeconds ?? 3_600 + Math.min(6 * 86_400, sumSizeGiB(copies) * 1024));
}

/** Plain gp3 without the snapshot's tags, so that no snapshot policy and no recovery takes the volume for production's. */
function planVolumes(
  { plan, context }: Test,
  { subject, snapshots, index }: Copy,
): CreateCopiesInput['copies'][number]['requests'] {
  const { cluster } = plan;
  const { recoveryId, settings } = context;
  const awsClusterName = settings.awsClusterName ?? cluster;
  return subject.volumes.flatMap(({ pvc, zone, driver }, at) => {
    const snapshot = snapshots[at];
    if (snapshot === undefined) return [];
    return planNewVolume({
      ...{ cluster, clusterNames: [awsClusterName], awsClusterName, zone, driver },
      namespace: getScratchNamespace(recoveryId),
      claimName: pvc,
      volumeName: `rekindle-test-${recoveryId}-${index}-${at}`,
      snapshot: { ...snapshot, tags: {} },
      ...{ old: null, storageClass: null, requestBytes: null, capacityBytes: null, claim: {} },
    }).volume;
  });
}

export function startCopies(test: Test): Step {
  const { plan, state, place } = test;
  const start = async ({ subject, index, state: own }: Copy): Promise<string> => {
    if (own.start === undefined) {
      const started = await tryRead(() => startTestCopy({ ...place, index, subject }));
      own.start = started.kind === 'answer' ? started.answer : { outcome: 'untested', detail: started.because };
      own.seconds = Math.round((Date.now() - (state.beganAt ?? Date.now())) / 1000);
    }
    return own.start.detail;
  };
  const hasDatabase = plan.copies.some(({ subject }) => subject.database !== null);
  return {
    id: 'start-copies',
    label: hasDatabase ? 'Start the databases' : 'Mount the volumes',
    title: hasDatabase ? 'Start each database without network, archiving, replication or jobs' : 'Mount the volumes',
    target: describeTarget(test),
    effect: 'change',
    expectedSeconds: typicalSeconds.startPod,
    timedAs: 'start-pods',
    skippable: false,
    undo: null,
    run: async () => (await Promise.all(listCopies(test).map(start))).join('; '),
  };
}

/** A copy that did not start is kept too, because its files may still help. */
export function keepCopies(test: Test, seconds: number): Step {
  const { state, place } = test;
  return {
    id: 'keep-copies',
    label: 'Keep the copies',
    title: `Leave the copies running, and delete them after ${duration(seconds)}`,
    target: describeTarget(test),
    effect: 'create',
    expectedSeconds: 1,
    skippable: false,
    undo: null,
    async run() {
      if (state.copies.every(({ start }) => start?.outcome === 'untested')) return 'there is no copy to keep';
      const until = new Date(Date.now() + seconds * 1000).toISOString();
      try {
        await startChild(expiryWorkflowType, {
          workflowId: `restore-test-expiry/${place.cluster}/${place.recoveryId}`,
          args: [{ place, until }],
          parentClosePolicy: ParentClosePolicy.ABANDON,
          cancellationType: 'ABANDON',
        });
      } catch (error) {
        if (!isAlreadyStarted(error)) throw error;
      }
      state.keptUntil = until;
      return `until ${formatTime(until)}`;
    },
  };
}
