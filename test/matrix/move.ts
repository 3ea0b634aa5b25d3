/** A planned move: whatever happens to the worker, the application runs in exactly one cluster, on the source's last data. */
import { setTimeout as sleep } from 'node:timers/promises';
import { kinds } from '../../activities/kubernetes/api/kinds.ts';
import { boundVolume } from '../../sandbox/seed/bound-volume.ts';
import { openCluster } from '../../sandbox/seed/cluster-access.ts';
import { deployLightWorkloads, readMark } from '../../sandbox/seed/light-workloads.ts';
import { workflowId, workflowType } from '../../workflows/scenarios/cross-cluster-restore/contract.ts';
import { offsite } from '../worlds/restores/offsite-world.ts';
import { openPort } from '../worlds/restores/restore-world.ts';
import { approveWhenAsked } from './approve.ts';
import type { ScenarioMatrix, Situation } from './scenario-matrix.ts';

const clusters = { cluster: 'dr', fromCluster: 'prod', toCluster: 'dr' };
const idOf = (name: string) => `${workflowId(clusters)}/${name}`;

function moving(cancelledIn?: string): Situation {
  const [end, active, idle] = cancelledIn === undefined ? ['recovered', 'dr', 'prod'] : ['cancelled', 'prod', 'dr'];
  return {
    workflowId: idOf,
    ...(cancelledIn !== undefined && { cancelledIn }),
    inventory: (name) => ({ policies: { backups: { [name]: { namespaces: [name], copies: [offsite] } } } }),
    async prepare({ sandbox, access, temporal }, namespace) {
      const accessTo = { prod: access, dr: await openCluster(sandbox.context, 'dr') };
      const [[source], [older]] = await Promise.all(
        [accessTo.prod, accessTo.dr].map((one) => deployLightWorkloads(one, namespace, 1)),
      );
      const { name, mark } = source;
      const listPods = (cluster) => openPort(sandbox, cluster).list(kinds.pod, { namespace });
      const [{ metadata: olderPod }] = await listPods('dr');
      const problems = new Set<string>();
      let isOver = false;
      const watch = async () => {
        for (; !isOver; await sleep(300)) {
          const countNew = async () => (await listPods('dr')).filter((one) => one.metadata.uid !== olderPod.uid).length;
          if ((await countNew()) > 0 && (await listPods('prod')).length > 0 && (await countNew()) > 0)
            problems.add('both clusters ran the application');
        }
      };
      watch().catch((error) => problems.add(`the pods could not be watched: ${error}`));
      approveWhenAsked(temporal.client.workflow.getHandle(idOf(namespace)), 900_000, () => isOver).catch(() => {});
      const readDeployment = (cluster) => openPort(sandbox, cluster).read(kinds.deployment, { namespace, name });
      return {
        input: { ...clusters, backup: 'latest', namespaces: [namespace], move: true, policy: namespace },
        async problems(result) {
          if (result.status !== end) return [`the run ended ${JSON.stringify(result)} instead of ${end}`];
          const [running, stopped] = [await readDeployment(active), await readDeployment(idle)];
          if (running.spec.replicas !== 1) problems.add(`${active} has ${running.spec.replicas} replicas`);
          if (stopped.spec.replicas !== 0) problems.add(`${idle} has ${stopped.spec.replicas} replicas`);
          const left = Object.keys(running.metadata.annotations).filter((key) => /hold|neutralised/.test(key));
          if (left.length > 0) problems.add(`the Deployment in ${active} still has ${left}`);
          const { handle } = await boundVolume(accessTo[active].api, namespace, name);
          if (readMark(sandbox.context, handle) !== mark) problems.add(`the PVC in ${active} lacks the source's data`);
          for (const one of [source, older])
            if (readMark(sandbox.context, one.volumeId) !== one.mark) problems.add(`volume ${one.volumeId} is gone`);
          return [...problems];
        },
        async remove() {
          isOver = true;
          await Promise.all(
            [active, idle].map((one) => openPort(sandbox, one).remove(kinds.namespace, { name: namespace })),
          );
        },
      };
    },
  };
}

const situations = { move: moving(), 'move-cancelled': moving('promoteNeutralised') };

export const matrix: ScenarioMatrix<keyof typeof situations> = {
  slug: 'cross-cluster-restore',
  workflowType,
  apart: true,
  extras: ['regions'],
  situations,
  entries: {
    placeLiveWorkloads: [{ situation: 'move', points: ['after'] }],
    surveyWriters: [{ situation: 'move', points: ['after'] }],
    // The first call stops the target, and the second one the source.
    stopWriters: [{ situation: 'move', call: 2 }],
    findRevertedHolds: [{ situation: 'move', points: ['effect'] }],
    promoteNeutralised: [{ situation: 'move', points: ['after'] }],
    // The first call precedes the restore. A rollback releases the target with the second, and the source with the third.
    releaseWriters: [
      { situation: 'move', call: 2, points: ['after'] },
      { situation: 'move-cancelled', call: 3 },
    ],
  },
};
