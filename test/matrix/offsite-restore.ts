/** cross-cluster-restore from off-site copies: whatever happens to the worker, each PVC gets one volume, or none after a cancel. */
import { kinds } from '../../activities/kubernetes/api/kinds.ts';
import type { RecoveryStatus } from '../../contracts/recovery/result.ts';
import { boundVolume } from '../../sandbox/seed/bound-volume.ts';
import { openCluster } from '../../sandbox/seed/cluster-access.ts';
import { deployLightWorkloads, readMark } from '../../sandbox/seed/light-workloads.ts';
import * as backup from '../../workflows/scenarios/cluster-backup/contract.ts';
import { workflowId, workflowType } from '../../workflows/scenarios/cross-cluster-restore/contract.ts';
import { withAdditions } from '../worlds/own-inventory.ts';
import { openRecoveryGround, resultOf } from '../worlds/recovery-in-namespace.ts';
import { offsite, openDestination } from '../worlds/restores/offsite-world.ts';
import { openPort } from '../worlds/restores/restore-world.ts';
import type { ScenarioMatrix, Situation } from './scenario-matrix.ts';

const clusters = { cluster: 'dr', fromCluster: 'prod', toCluster: 'dr' };

export const inventory = (name: string) => ({
  policies: { backups: { [name]: { namespaces: [name], copies: [offsite] } } },
});

export async function copyOffsite(sandbox, namespace: string) {
  const input = { cluster: 'prod', policy: namespace };
  // The lane's worker has only the permissions of its scenario.
  const { REKINDLE_CONFIG = '' } = withAdditions(sandbox.env, [inventory(namespace)]);
  const ground = await openRecoveryGround(sandbox, `${namespace}-backup`, { REKINDLE_CONFIG });
  const started = ground.start(backup.workflowType, backup.workflowId(input), input);
  const copied = await started.then(resultOf).finally(() => ground.close());
  if (copied.status !== 'recovered') throw new Error(`the backup ended ${JSON.stringify(copied)}`);
}

function restoring(end: RecoveryStatus, cancelledIn?: string): Situation {
  return {
    workflowId: (name) => `${workflowId(clusters)}/${name}`,
    ...(cancelledIn !== undefined && { cancelledIn }),
    inventory,
    async prepare({ sandbox, access }, namespace) {
      // Two volumes make a batch.
      const workloads = await deployLightWorkloads(access, namespace, 2);
      await copyOffsite(sandbox, namespace);
      return {
        input: { ...clusters, backup: 'latest', namespaces: [namespace], approval: 'automatic' },
        async problems(result, recoveryId) {
          const { api, cloud } = await openCluster(sandbox.context, 'dr');
          const status = ['creating', 'available', 'in-use'];
          const volumes = await cloud.volumes({ 'tag:rekindle.io/recovery': recoveryId, status });
          if (result.status !== end) return [`the run ended ${JSON.stringify(result)} instead of ${end}`];
          const restored = end === 'cancelled' ? [] : workloads;
          const problems = volumes.length === restored.length ? [] : [`the standby has ${volumes.length} new volumes`];
          for (const { name, mark } of restored) {
            const bound = await boundVolume(api, namespace, name);
            const isNew = volumes.some(({ VolumeId }) => VolumeId === bound?.handle);
            if (!bound || !isNew || readMark(sandbox.context, bound.handle) !== mark)
              problems.push(`PVC ${name} is not bound to a new volume with its own data`);
          }
          return problems;
        },
        async remove() {
          const ports = [openPort(sandbox), openPort(sandbox, 'dr')];
          await Promise.all(ports.map((port) => port.remove(kinds.namespace, { name: namespace })));
        },
      };
    },
  };
}

const intact = restoring('recovered');

/** Velero needs the current version of each file. */
const tampered: Situation = {
  ...intact,
  async prepare(ground, namespace) {
    const world = await intact.prepare(ground, namespace);
    await openDestination(ground.sandbox).tamper(namespace);
    return { ...world, input: { ...world.input, engine: 'velero' } };
  },
};

const situations = {
  offsite: intact,
  'offsite-tampered': tampered,
  'offsite-cancelled': restoring('cancelled', 'createVolumeSets+'),
};

export const matrix: ScenarioMatrix<keyof typeof situations> = {
  slug: 'cross-cluster-restore',
  workflowType,
  apart: true,
  extras: ['regions'],
  situations,
  entries: {
    listOffsiteCopies: [{ situation: 'offsite', points: ['after'] }],
    readOffsiteCopy: [{ situation: 'offsite', points: ['after'] }],
    reinstateOffsiteFiles: [{ situation: 'offsite-tampered' }],
    createVolumeSets: [{ situation: 'offsite' }],
    reserveVolumes: [{ situation: 'offsite' }],
    revertVolumeSets: [{ situation: 'offsite-cancelled' }],
  },
};
