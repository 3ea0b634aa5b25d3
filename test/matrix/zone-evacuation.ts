import { ARCZonalShift } from '@aws-sdk/client-arc-zonal-shift';
import type { RecoveryResult } from '../../contracts/recovery/result.ts';
import { homeRegion } from '../../sandbox/aws/account.ts';
import { resources } from '../../sandbox/controllers/kubernetes/resource.ts';
import { sandboxCredentials } from '../../sandbox/environment-file.ts';
import { fault as zoneDown } from '../../sandbox/faults/nodes/zone-down.ts';
import type { Sandbox } from '../../sandbox/sandbox.ts';
import type { ClusterAccess } from '../../sandbox/seed/cluster-access.ts';
import { removeNamespace } from '../../sandbox/seed/remove-namespace.ts';
import { workflowId, workflowType } from '../../workflows/scenarios/zone-evacuation/contract.ts';
import { skipGracePeriod } from '../worlds/nodes/terminated-node.ts';
import {
  deployZoneWorkloads,
  listEvacuationProblems,
  listZoneNodes,
  waitForZoneNodes,
} from '../worlds/nodes/zone-workloads.ts';
import type { ScenarioMatrix, Situation } from './scenario-matrix.ts';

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

/** The zone becomes unreachable with two StatefulSets in it. Its volumes can still be snapshotted. */
function situation(cancelledIn?: string): Situation {
  const end = cancelledIn === undefined ? 'recovered' : 'cancelled';
  return {
    workflowId: (name) => `${workflowId({ cluster, zone })}/${name}`,
    ...(cancelledIn !== undefined && { cancelledIn }),
    async prepare({ sandbox, access }, name) {
      const earlier = lastRemoval;
      let endTurn = (): void => {};
      lastRemoval = new Promise((resolve) => {
        endTurn = resolve;
      });
      await earlier;
      const remove = async () => {
        await zoneDown.heal?.(sandbox, { cluster, zone });
        await cancelShifts(sandbox);
        await waitForZoneNodes(access, zone, true);
        await unfence(access);
        await removeNamespace(access, name);
      };
      try {
        await access.front.setEksCluster('Shop_Prod', { zonalShift: true });
        const workloads = await deployZoneWorkloads(access, name, 2, zone);
        await zoneDown.break(sandbox, { cluster, zone, snapshots: 'complete', lists: 'omit', announced: 'false' });
        for (const { metadata } of await listZoneNodes(access, zone))
          await skipGracePeriod(access, metadata?.name ?? '');
        const problems = async (result: RecoveryResult) => {
          if (result.status !== end) return [`the run ended ${JSON.stringify(result)} instead of ${end}`];
          if (end === 'recovered') return listEvacuationProblems(access, workloads, zone);
          return (await listFenced(access, zone)).map(({ metadata }) => `node ${metadata?.name} is still fenced`);
        };
        // Added nodes outlive a run, so only the first one adds any.
        const addCapacity = (await access.api.list(resources.nodes)).items.length <= seededNodes;
        return {
          input: { cluster, zone, addCapacity, approval: 'automatic' },
          problems,
          remove: () => remove().finally(endTurn),
        };
      } catch (error) {
        endTurn();
        throw error;
      }
    },
  };
}

const situations = { 'zone-down': situation(), 'zone-cancelled': situation('stopZonePods') };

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
    stopZonePods: everyTime,
    snapshotZoneVolumes: everyTime,
    moveZoneVolumes: [{ situation: 'zone-down', writes: ['DELETE .+/persistentvolumes/.+'] }],
    waitZoneEvacuated: once,
    unfenceZone: inRollback,
    cancelZonalShift: inRollback,
  },
};
