import { randomUUID } from 'node:crypto';
import { ARCZonalShift } from '@aws-sdk/client-arc-zonal-shift';
import type { V1Node, V1PersistentVolume } from '@kubernetes/client-node';
import { holdZoneVolumes } from '../../activities/kubernetes/zones/hold-volumes.ts';
import { ZoneState } from '../../activities/kubernetes/zones/zone-state.ts';
import type { RecoveryResult } from '../../contracts/recovery/result.ts';
import { homeRegion } from '../../sandbox/aws/account.ts';
import { resources } from '../../sandbox/controllers/kubernetes/resource.ts';
import { sandboxCredentials } from '../../sandbox/environment-file.ts';
import { fault as zoneDown } from '../../sandbox/faults/nodes/zone-down.ts';
import { waitFor } from '../../sandbox/processes/wait-for.ts';
import type { Sandbox } from '../../sandbox/sandbox.ts';
import type { ClusterAccess } from '../../sandbox/seed/cluster-access.ts';
import { removeNamespace } from '../../sandbox/seed/remove-namespace.ts';
import { podsOf } from '../../sandbox/seed/wait-for-workload.ts';
import { workflowId, workflowType } from '../../workflows/scenarios/zone-evacuation/contract.ts';
import { realPace } from '../adapters/test-pace.ts';
import { instanceOf } from '../worlds/nodes/node-world.ts';
import { skipGracePeriod } from '../worlds/nodes/terminated-node.ts';
import {
  anchorInZone,
  deployInZone,
  deployZoneWorkloads,
  listEvacuationProblems,
  listZoneNodes,
  waitForZoneNodes,
  type ZoneWorkload,
} from '../worlds/nodes/zone-workloads.ts';
import { openPort } from '../worlds/restores/restore-world.ts';
import { approveWhenAsked } from './approve.ts';
import type { ScenarioMatrix, Situation } from './scenario-matrix.ts';
import { atTransition, deployTwoVolumes } from './situations/two-volumes.ts';

const cluster = 'prod';
const zone = 'us-east-1a';
const seededNodes = 6;
const taintKey = 'rekindle.io/zone-evacuated';

/** Settles when the latest world is removed. A lane prepares the next world during a run, which would evacuate it too. */
let lastRemoval: Promise<void> = Promise.resolve();

async function listFenced(access: ClusterAccess, zoneName: string) {
  return (await listZoneNodes(access, zoneName)).filter(({ spec }) =>
    spec?.taints?.some(({ key }) => key === taintKey),
  );
}

async function unfence(access: ClusterAccess): Promise<void> {
  for (const { metadata, spec } of await listFenced(access, zone)) {
    const taints = spec?.taints?.filter(({ key }) => key !== taintKey);
    await access.api.patch(resources.nodes, { name: metadata?.name ?? '' }, { spec: { unschedulable: null, taints } });
  }
}

async function cancelShifts(sandbox: Sandbox): Promise<void> {
  const arc = new ARCZonalShift({ endpoint: sandbox.awsEndpoint, region: homeRegion, credentials: sandboxCredentials });
  const resourceIdentifier = `arn:aws:eks:${homeRegion}:123456789012:cluster/Shop_Prod`;
  const { zonalShifts = [] } = await arc.getManagedResource({ resourceIdentifier });
  for (const { zonalShiftId } of zonalShifts) await arc.cancelZonalShift({ zonalShiftId });
  arc.destroy();
}

interface Variant {
  readonly cancelledIn?: string;
  /** The zone works, so the run needs approval. */
  readonly isPlanned?: true;
  /** One pod with two PVCs, in place of the two workloads. */
  readonly hasTwoVolumes?: true;
  /** Prepares the workloads further, and returns the input and the checks that differ. */
  readonly change?: (access: ClusterAccess, workloads: readonly ZoneWorkload[], sandbox: Sandbox) => Promise<Change>;
}

interface Change {
  readonly input: object;
  readonly end: RecoveryResult['status'];
  problems(): Promise<string[]>;
  remove?(): Promise<void>;
}

/** What differs from a workload that was never evacuated. */
async function listChanged({ api }: ClusterAccess, { namespace, claim, volumeId }: ZoneWorkload): Promise<string[]> {
  const { items } = await api.list<V1PersistentVolume>(resources.volumes);
  const own = items.filter(({ spec }) => spec?.claimRef?.namespace === namespace && spec.claimRef.name === claim);
  const found = own.map(({ spec }) => [
    spec?.csi?.volumeHandle,
    spec?.persistentVolumeReclaimPolicy,
    JSON.stringify(spec).includes('rekindle.io/hold'),
  ]);
  return found.join() === [volumeId, 'Delete', false].join()
    ? []
    : [`the PVs of ${claim} are ${JSON.stringify(found)}`];
}

/** The first pod cannot be scheduled in another zone. */
const anchored: Variant['change'] = async (access, [first, ...others]) => {
  await anchorInZone(access, first.namespace, first.name, zone);
  // The outcome check would wait for these pods in every case.
  const annotations = { 'rekindle.io/outcome-check': 'ignore' };
  const { namespace, name } = first;
  await access.api.patch(resources.statefulSets, { namespace, name }, { metadata: { annotations } });
  await access.api.patch(resources.pods, { namespace, name: 'anchor' }, { metadata: { annotations } });
  return {
    ...{ input: { readyTimeoutSeconds: 30 }, end: 'partial' },
    problems: async () => [
      ...(await listChanged(access, first)),
      ...(await listEvacuationProblems(access, others, zone)),
    ],
  };
};

/** The first volume's snapshot completes only after the other workload runs again. */
const slowSnapshot: Variant['change'] = async (access, workloads) => {
  const [first, ...others] = workloads;
  await access.front.slowSnapshots(600_000, first.volumeId);
  const hasMoved = async () => (await listEvacuationProblems(access, others, zone)).length === 0;
  const late = waitFor('the other workload', hasMoved, { timeoutMs: 240_000, intervalMs: 1_000 })
    .then(
      () => [],
      ({ message }) => [message],
    )
    .finally(() => access.front.finishSnapshots(first.volumeId));
  return {
    ...{ input: {}, end: 'recovered' },
    problems: async () => [...(await late), ...(await listEvacuationProblems(access, workloads, zone))],
  };
};

/** The first volume is as an evacuation moves it back: attached to a node, without a VolumeAttachment. */
const strayAttachment: Variant['change'] = async ({ api, cloud }, [{ namespace, name, claim, volumeId }]) => {
  const node = (await podsOf(api, namespace, name))[0]?.spec?.nodeName ?? '';
  const stateOf = async () => (await cloud.volume(volumeId))?.State;
  await api.patch(resources.statefulSets, { namespace, name }, { spec: { replicas: 0 } });
  const { items: volumes } = await api.list<V1PersistentVolume>(resources.volumes);
  const pvName = volumes.find(({ spec }) => spec?.csi?.volumeHandle === volumeId)?.metadata?.name ?? claim;
  const isDetached = async () => !JSON.stringify((await api.list(resources.attachments)).items).includes(pvName);
  await waitFor(`${volumeId} to be detached`, isDetached, { timeoutMs: 120_000 });
  const { items: nodes } = await api.list<V1Node>(resources.nodes);
  const instanceId = instanceOf(nodes.find(({ metadata }) => metadata?.name === node));
  await cloud.attachVolume(volumeId, instanceId, '/dev/xvdcz');
  await api.patch(
    resources.volumes,
    { name: pvName },
    { metadata: { annotations: { 'rekindle.io/last-node': node } } },
  );
  return {
    ...{ input: { end: true }, end: 'recovered' },
    // A cancelled run may not have detached it.
    remove: async () => {
      if ((await isDetached()) && (await stateOf()) === 'in-use') await cloud.detachVolume(volumeId, instanceId);
    },
    problems: async () => [
      ...((await stateOf()) === 'available' ? [] : [`${volumeId} is still attached`]),
      ...((await isDetached()) ? [] : [`a VolumeAttachment of ${pvName} is left`]),
    ],
  };
};

/** The first PV is still held by an evacuation that was terminated. */
const leftHeld: Variant['change'] = async ({ api }, [{ namespace, claim: name }], sandbox) => {
  const port = openPort(sandbox);
  const state = await ZoneState.read(port, zone, realPace.signal());
  const { metadata, spec } = state.getVolume(`${namespace}/${name}`);
  const pv = { metadata: { name: metadata.name, annotations: metadata.annotations }, spec };
  const pvcs = [{ namespace, name, set: name, claimUid: spec.claimRef.uid, pvUid: metadata.uid, pv }];
  await holdZoneVolumes(
    port,
    { cluster, zone, recoveryId: randomUUID(), workflowId: 'terminated', pvcs },
    realPace,
    state,
  );
  const isHeld = async () =>
    JSON.stringify((await api.get(resources.volumes, { name: metadata.name })).spec).includes('rekindle.io/hold');
  return {
    input: { end: true },
    end: 'recovered',
    problems: async () => ((await isHeld()) ? ['the PV is still held'] : []),
  };
};

/** By default the zone becomes unreachable with two StatefulSets in it. Its volumes can still be snapshotted. */
function situation({ cancelledIn, isPlanned, hasTwoVolumes, change }: Variant = {}): Situation {
  const idOf = (name: string) => `${workflowId({ cluster, zone })}/${name}`;
  return {
    workflowId: idOf,
    ...(cancelledIn !== undefined && { cancelledIn }),
    async prepare({ sandbox, access, temporal }, name) {
      const earlier = lastRemoval;
      let endTurn = (): void => {};
      lastRemoval = new Promise((resolve) => {
        endTurn = resolve;
      });
      await earlier;
      let isOver = false;
      let changed: Change | undefined;
      const remove = async () => {
        isOver = true;
        await zoneDown.heal?.(sandbox, { cluster, zone });
        await cancelShifts(sandbox);
        await waitForZoneNodes(access, zone, true);
        await unfence(access);
        await changed?.remove?.();
        await removeNamespace(access, name);
      };
      try {
        await access.front.setEksCluster('Shop_Prod', { zonalShift: true });
        const judge =
          hasTwoVolumes && (await deployInZone(access, zone, () => deployTwoVolumes(access, openPort(sandbox), name)));
        const workloads = judge ? [] : await deployZoneWorkloads(access, name, 2, zone);
        changed = await change?.(access, workloads, sandbox);
        const end = changed?.end ?? (cancelledIn === undefined ? 'recovered' : 'cancelled');
        if (isPlanned) {
          approveWhenAsked(temporal.client.workflow.getHandle(idOf(name)), 900_000, () => isOver).catch(() => {});
        } else {
          await zoneDown.break(sandbox, { cluster, zone, snapshots: 'complete', lists: 'omit', announced: 'false' });
          for (const { metadata } of await listZoneNodes(access, zone))
            await skipGracePeriod(access, metadata?.name ?? '');
        }
        const problems = async (result: RecoveryResult) => {
          if (result.status !== end) return [`the run ended ${JSON.stringify(result)} instead of ${end}`];
          if (changed !== undefined) return changed.problems();
          if (end === 'recovered') return listEvacuationProblems(access, workloads, zone);
          return [
            ...(await listFenced(access, zone)).map(({ metadata }) => `node ${metadata?.name} is still fenced`),
            ...(await Promise.all(workloads.map((one) => listChanged(access, one)))).flat(),
          ];
        };
        // Added nodes outlive a run, so only the first one adds any.
        const addCapacity = (await access.api.list(resources.nodes)).items.length <= seededNodes;
        return {
          input: { cluster, zone, addCapacity, approval: 'automatic', ...changed?.input },
          problems: judge || problems,
          mayBeCancelled: hasTwoVolumes,
          remove: () => remove().finally(endTurn),
        };
      } catch (error) {
        endTurn();
        throw error;
      }
    },
  };
}

const situations = {
  'zone-down': situation(),
  'zone-cancelled': situation({ cancelledIn: 'stopZonePods' }),
  'zone-planned': situation({ isPlanned: true }),
  'zone-planned-cancelled': situation({ isPlanned: true, cancelledIn: 'stopZonePods' }),
  'two-volumes': situation({ isPlanned: true, hasTwoVolumes: true }),
  'zone-left-held': situation({ isPlanned: true, change: leftHeld }),
  'zone-slow-snapshot': situation({ change: slowSnapshot }),
  'zone-unschedulable': situation({ change: anchored }),
  'zone-returned': situation({ isPlanned: true, change: strayAttachment }),
};

const pvDeletion = ['DELETE .+/persistentvolumes/.+'];
const everyTime = [{ situation: 'zone-down' }] as const;
const once = [{ situation: 'zone-down', points: ['before'] }] as const;
const inRollback = [{ situation: 'zone-cancelled' }] as const;

/** One case after another on a sandbox of its own: each run acts on a whole zone. */
export const matrix: ScenarioMatrix<keyof typeof situations> = {
  slug: 'zone-evacuation',
  workflowType,
  hosts: 1,
  apart: true,
  extras: ['eks'],
  situations,
  steeredIn: { situation: 'zone-down', activity: 'fenceZone' },
  entries: {
    // First, because only a run that adds capacity calls it.
    readZoneGroups: once,
    surveyZone: once,
    readZoneStatus: once,
    readZoneVolumes: once,
    startZonalShift: everyTime,
    fenceZone: everyTime,
    rehearseCreateVolume: [{ situation: 'zone-planned', points: ['before'] }],
    stopVolumeSets: [{ situation: 'zone-planned', writes: pvDeletion }, atTransition('two-volumes')],
    stopZonePods: everyTime,
    snapshotZoneVolumes: everyTime,
    createVolumeSets: [{ situation: 'zone-down', points: ['effect'] }, atTransition('two-volumes')],
    commitVolumeSets: [atTransition('two-volumes')],
    bindVolumeSets: [
      atTransition('two-volumes', pvDeletion),
      { situation: 'zone-down', writes: pvDeletion },
      { situation: 'zone-slow-snapshot', call: 2, points: ['effect'] },
    ],
    waitZoneEvacuated: once,
    returnZoneVolumes: [{ situation: 'zone-unschedulable', writes: pvDeletion }],
    releaseZoneVolumes: [{ situation: 'zone-left-held', writes: pvDeletion }],
    revertVolumeSets: [{ situation: 'zone-planned-cancelled', writes: pvDeletion }],
    detachStrayVolumes: [{ situation: 'zone-returned', writes: ['POST .+/volumeattachments'] }],
    unfenceZone: inRollback,
    cancelZonalShift: inRollback,
  },
};
