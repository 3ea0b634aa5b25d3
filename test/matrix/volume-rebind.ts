import { randomUUID } from 'node:crypto';
import { createLeaseClient } from '../../activities/coordination/client.ts';
import { leaseWorkflowId } from '../../contracts/lease/contract.ts';
import { notificationsWorkflowId } from '../../contracts/notifications/contract.ts';
import type { RecoveryResult, RecoveryStatus } from '../../contracts/recovery/result.ts';
import { waitFor } from '../../sandbox/processes/wait-for.ts';
import type { ClusterAccess } from '../../sandbox/seed/cluster-access.ts';
import { removeNamespace } from '../../sandbox/seed/remove-namespace.ts';
import { podsOf, whenBound } from '../../sandbox/seed/wait-for-workload.ts';
import { saveClaim } from '../../sandbox/seed/workloads.ts';
import type { VolumeRebindInput } from '../../workflows/scenarios/volume-rebind/contract.ts';
import { type Expectation, recoveredProblems, undoneProblems } from '../worlds/claim-problems.ts';
import {
  type ClaimWorld,
  databaseWorld,
  inputOf,
  type Loss,
  lightWorld,
  lose,
  workflowIdOf,
} from '../worlds/claim-world.ts';
import { deleteSnapshotsOf, retainDeleted } from '../worlds/restores/retention-rules.ts';
import { deployStatefulSet, getPodUids } from '../worlds/stateful-set.ts';
import { approveWhenAsked } from './approve.ts';
import type { ScenarioMatrix, Situation } from './scenario-matrix.ts';
import { lostPrimary } from './situations/helm-releases.ts';
import { podRolledBack } from './situations/pod-rollback.ts';
import { afterNodeTerminated } from './situations/terminated-node.ts';
import { atTransition, twoVolumes } from './situations/two-volumes.ts';

interface SituationShape {
  /** Default: a light workload. */
  readonly make?: (access: ClusterAccess, namespace: string) => Promise<ClaimWorld>;
  /** Default `light-000`: the one of the light workload. */
  readonly claim?: string;
  /** Null: the volume stays intact. */
  readonly lost?: Loss | null;
  readonly changesZone?: true;
  readonly expectation?: Expectation;
  /** Beside cluster, namespace and claim. */
  readonly input?: Partial<VolumeRebindInput>;
  /** The run is cancelled while it is in this activity. */
  readonly cancelledIn?: string;
}

function situation(shape: SituationShape): Situation {
  const { make = lightWorld, claim = 'light-000', lost, expectation, input, cancelledIn } = shape;
  const end: RecoveryStatus = cancelledIn === undefined ? 'recovered' : 'cancelled';
  return {
    workflowId: (namespace) => workflowIdOf({ namespace, claim }),
    ...(cancelledIn === undefined ? {} : { cancelledIn }),
    async prepare({ sandbox, access }, namespace) {
      const world = await make(access, namespace);
      if (lost !== null) await lose(sandbox, world, lost);
      const { AvailabilityZone: zone } = shape.changesZone
        ? await access.cloud.volume((await whenBound(access.api, namespace, claim)).handle)
        : {};
      return {
        input: {
          ...inputOf(world),
          ...input,
          ...(zone && { zone: zone === 'us-east-1a' ? 'us-east-1b' : 'us-east-1a' }),
        },
        async problems(result, recoveryId) {
          const wrong = wrongEnd(result, end);
          if (wrong.length > 0) return wrong;
          return end === 'recovered'
            ? recoveredProblems(access, world, recoveryId, expectation)
            : undoneProblems(access, world, recoveryId);
        },
        remove: () => removeNamespace(access, namespace),
      };
    },
  };
}

function wrongEnd(result: RecoveryResult, wanted: RecoveryStatus): string[] {
  if (result.status !== wanted) return [`the run ended ${JSON.stringify(result)} instead of ${wanted}`];
  return result.status === 'cancelled' && result.left.length > 0 ? [`left: ${result.left.join('; ')}`] : [];
}

/** The lease has the scope down for a recovery that Temporal does not know any more. */
const staleLease: Situation = {
  ...situation({}),
  struckWorkflowId: leaseWorkflowId('prod'),
  async prepare(ground, namespace) {
    const world = await situation({}).prepare(ground, namespace);
    const { client, settings } = ground.temporal;
    const { taskQueue } = settings.inventory.temporal;
    const leases = createLeaseClient({ client, taskQueue, signal: () => AbortSignal.timeout(120_000) });
    const holder = { workflowId: workflowIdOf({ namespace, claim: 'forgotten' }), recoveryId: randomUUID() };
    await leases.acquire('prod', { holder, scopes: [`namespaces/${namespace}`] }, randomUUID());
    return world;
  },
};

/** Its plan waits for a person, who is told so, and of the end: by a workflow beside it. */
const asked: Situation = {
  ...situation({}),
  struckWorkflowId: notificationsWorkflowId({ recoveryId: '*' }),
  async prepare(ground, namespace) {
    const world = await situation({ input: { approval: 'required' } }).prepare(ground, namespace);
    const handle = ground.temporal.client.workflow.getHandle(workflowIdOf({ namespace, claim: 'light-000' }));
    let over = false;
    const approval = approveWhenAsked(handle, 150_000, () => over).catch(() => {});
    const told = async (recoveryId: string) => {
      const all = await ground.access.front.notices();
      return all.flatMap(({ type, data }) => (data.recovery.recoveryId === recoveryId ? [type] : [])).sort();
    };
    return {
      ...world,
      async problems(result, recoveryId) {
        const expected = ['recovery.answered', 'recovery.approval', 'recovery.ended'];
        const complete = async () => (await told(recoveryId)).length >= expected.length;
        await waitFor('the notices', complete, { timeoutMs: 60_000 }).catch(() => {});
        const came = await told(recoveryId);
        const wrong = came.join() === expected.join() ? [] : [`people were told ${came.join(', ') || 'nothing'}`];
        return [...wrong, ...(await world.problems(result, recoveryId))];
      },
      async remove() {
        over = true;
        await approval;
        await world.remove();
      },
    };
  },
};

/** One pod of two loses its volume. The other pod must never restart. */
function memberSituation(storage: 'gp3' | 'ceph', cancelledIn?: string): Situation {
  const claim = 'data-app-0';
  return {
    workflowId: (namespace) => workflowIdOf({ namespace, claim }),
    ...(cancelledIn === undefined ? {} : { cancelledIn }),
    async prepare({ sandbox, access }, namespace) {
      await deployStatefulSet(access, namespace, { replicas: 2, storage });
      const lost = await saveClaim(access, namespace, claim, storage === 'ceph' ? 'kubernetes' : 'ec2');
      const before = await getPodUids(access, namespace, 2);
      await sandbox.break('volume-deleted', { namespace, pvc: claim });
      return {
        input: { cluster: 'prod', namespace, pvc: claim, approval: 'automatic', force: storage === 'ceph' },
        async problems(result) {
          const problems = wrongEnd(result, cancelledIn === undefined ? 'recovered' : 'cancelled');
          const isReplaced = async () => (await podsOf(access.api, namespace, 'app')).length === 2;
          await waitFor('the new pod', isReplaced, { timeoutMs: 60_000 }).catch(() =>
            problems.push('app-0 was not recreated'),
          );
          const pods = await podsOf(access.api, namespace, 'app');
          if (!pods.some(({ metadata }) => metadata?.uid === before['app-1'])) problems.push('app-1 was restarted');
          if (pods.some(({ metadata }) => metadata?.finalizers?.length)) problems.push('a pod still has a finalizer');
          const { handle } = await whenBound(access.api, namespace, claim);
          if ((handle === lost.handle) !== (cancelledIn !== undefined)) problems.push(`the PVC is bound to ${handle}`);
          return problems;
        },
        remove: () => removeNamespace(access, namespace),
      };
    },
  };
}

/** The volume, or only its snapshots, are in the Recycle Bin. */
function binnedSituation(type: 'EBS_VOLUME' | 'EBS_SNAPSHOT', cancelledIn?: string): Situation {
  return {
    ...situation(cancelledIn === undefined ? {} : { cancelledIn }),
    async prepare({ sandbox, access, temporal }, namespace) {
      const deleteRule = await retainDeleted(sandbox, namespace, type);
      const world = await lightWorld(access, namespace);
      const { handle: volumeId } = await whenBound(access.api, namespace, world.claim);
      await deleteSnapshotsOf(sandbox, volumeId);
      await lose(sandbox, world);
      let isOver = false;
      // The data loss of a deleted snapshot is unknown, which needs approval if there is an RPO target.
      const handle = temporal.client.workflow.getHandle(workflowIdOf(world));
      const approval = type === 'EBS_SNAPSHOT' && approveWhenAsked(handle, 300_000, () => isOver).catch(() => {});
      return {
        input: inputOf(world),
        async problems(result, recoveryId) {
          const wrong = wrongEnd(result, cancelledIn === undefined ? 'recovered' : 'cancelled');
          if (wrong.length > 0) return wrong;
          if (cancelledIn === undefined)
            return recoveredProblems(access, world, recoveryId, { ebs: type === 'EBS_SNAPSHOT' });
          const isKept = (await access.cloud.volume(volumeId)) !== undefined;
          return [
            ...(isKept ? [] : [`${volumeId} was deleted again`]),
            ...(await undoneProblems(access, world, recoveryId)),
          ];
        },
        async remove() {
          isOver = true;
          await approval;
          await deleteRule();
          await removeNamespace(access, namespace);
        },
      };
    },
  };
}

const situations = {
  'node-terminated': afterNodeTerminated('volume-rebind'),
  'volume-binned': binnedSituation('EBS_VOLUME'),
  'volume-binned-cancelled': binnedSituation('EBS_VOLUME', 'bindVolumeSets+'),
  'snapshot-binned': binnedSituation('EBS_SNAPSHOT'),
  member: memberSituation('gp3'),
  'pod-rolled-back': podRolledBack(),
  'pod-rollback-cancelled': podRolledBack('bindVolumeSets+'),
  'member-ceph': memberSituation('ceph'),
  'member-cancelled': memberSituation('gp3', 'bindVolumeSets+'),
  'member-ceph-cancelled': memberSituation('ceph', 'bindVolumeSets+'),
  'redis-primary': lostPrimary('queue', 'data-queue-primary-0'),
  'postgresql-primary': lostPrimary('ledger+replica', 'data-ledger-primary-0'),
  'two-volumes': twoVolumes('volume-rebind'),
  asked,
  'stale-lease': staleLease,
  'volume-deleted': situation({}),
  'claim-deleted': situation({ lost: 'claim-deleted', expectation: { sameClaim: false } }),
  // No volume is made: the claim is bound to its own again.
  'objects-deleted': situation({ lost: 'objects-deleted', expectation: { sameClaim: false, ebs: false } }),
  'with-database': situation({ make: databaseWorld, claim: 'data-db-0' }),
  ceph: situation({
    make: (access, namespace) => databaseWorld(access, namespace, { storage: 'ceph' }),
    claim: 'data-db-0',
    expectation: { sameClaim: false, ebs: false },
    // Nobody but the driver could prove that an image is gone.
    input: { force: true },
  }),
  'ceph-late': situation({
    make: (access, namespace) => databaseWorld(access, namespace, { storage: 'cephLate' }),
    claim: 'data-db-0',
    expectation: { sameClaim: false, ebs: false },
    input: { force: true },
  }),
  'zone-changed': situation({ lost: null, input: { force: true }, changesZone: true }),
  'cancelled-late': situation({ cancelledIn: 'bindVolumeSets+' }),
  'claim-deleted-cancelled': situation({ lost: 'claim-deleted', cancelledIn: 'bindVolumeSets+' }),
};

const everyTime = [{ situation: 'volume-deleted' }] as const;
const withoutClaim = [{ situation: 'claim-deleted' }] as const;
const pvChange = ['PATCH .+/persistentvolumes/.+'];
const pvDeletion = ['DELETE .+/persistentvolumes/.+'];
const withDriverSnapshot = [{ situation: 'ceph' }] as const;

export const matrix: ScenarioMatrix<keyof typeof situations> = {
  slug: 'volume-rebind',
  workflowType: 'volumeRebind',
  situations,
  storeLostIn: ['volume-deleted', 'claim-deleted', 'ceph', 'cancelled-late'],
  steeredIn: { situation: 'volume-deleted', activity: 'stopVolumeSets' },
  entries: {
    admitRecovery: everyTime,
    findLostRun: everyTime,
    saveCheckpoint: everyTime,
    sendNotification: [{ situation: 'asked' }],
    planRecovery: everyTime,
    readClaimFacts: everyTime,
    readDefinitions: withoutClaim,
    listClusterSnapshots: everyTime,
    findSnapshots: everyTime,
    findVolumes: everyTime,
    readVolumeUsers: [{ situation: 'objects-deleted' }],
    readVolume: [{ situation: 'volume-deleted' }, { situation: 'volume-deleted', call: 2 }],
    listBinnedVolumes: [{ situation: 'volume-binned' }],
    listBinnedSnapshots: [{ situation: 'snapshot-binned' }],
    restoreBinnedVolume: [{ situation: 'volume-binned' }],
    restoreBinnedSnapshot: [{ situation: 'snapshot-binned' }],
    rehearseCreateVolume: everyTime,
    dryRunChanges: everyTime,
    readStepTimes: [{ situation: 'volume-deleted', points: ['after'] }],
    findFailedTests: [{ situation: 'volume-deleted', points: ['after'] }],
    acquireScopes: everyTime,
    endedHolders: [{ situation: 'stale-lease' }],
    saveDefinitions: everyTime,
    snapshotZoneVolumes: [{ situation: 'zone-changed' }, { situation: 'redis-primary', points: ['effect'] }],
    readReplica: [{ situation: 'redis-primary', points: ['effect'] }],
    flushReplica: [{ situation: 'redis-primary' }],
    promoteStandby: [{ situation: 'postgresql-primary' }],
    createVolumeSets: [{ situation: 'volume-deleted', writes: pvChange }, atTransition('two-volumes')],
    stopVolumeSets: [
      ...everyTime,
      { situation: 'member' },
      { situation: 'node-terminated' },
      atTransition('two-volumes'),
    ],
    bindVolumeSets: [
      { situation: 'volume-deleted', writes: pvDeletion },
      { situation: 'claim-deleted', writes: ['POST .+/persistentvolumeclaims'] },
      { situation: 'member-ceph', writes: ['DELETE .+/persistentvolumeclaims/'] },
      { situation: 'pod-rolled-back', points: ['effect'] },
      atTransition('two-volumes', pvDeletion),
    ],
    recordReplacedVolumes: everyTime,
    commitVolumeSets: [...everyTime, atTransition('two-volumes')],
    startVolumeSets: [...everyTime, atTransition('two-volumes')],
    waitClaimBound: [{ situation: 'ceph-late', points: ['effect'] }],
    waitWorkloadReady: everyTime,
    readClaimUse: everyTime,
    locateChecks: [{ situation: 'with-database' }],
    findBaseline: [{ situation: 'with-database' }],
    runCheck: [{ situation: 'with-database' }],
    releaseScopes: everyTime,
    saveReport: everyTime,
    findMirroredPools: withDriverSnapshot,
    importClusterSnapshot: withDriverSnapshot,
    waitClusterSnapshotReady: withDriverSnapshot,
    removeImportedSnapshot: withDriverSnapshot,
    revertVolumeSets: [
      { situation: 'cancelled-late', writes: [...pvDeletion, ...pvChange] },
      { situation: 'pod-rollback-cancelled', points: ['effect'], writes: pvDeletion },
      { situation: 'member-cancelled' },
      { situation: 'volume-binned-cancelled' },
      { situation: 'claim-deleted-cancelled' },
      { situation: 'member-ceph-cancelled', writes: ['DELETE .+/persistentvolumeclaims/'] },
    ],
  },
};
