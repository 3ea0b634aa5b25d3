import { kinds } from '../../activities/kubernetes/api/kinds.ts';
import { workflowTypeOf } from '../../contracts/catalogue.ts';
import { readyPods, whenBound } from '../../sandbox/seed/wait-for-workload.ts';
import { workflowId, workflowType } from '../../workflows/scenarios/undo/contract.ts';
import { resultOf } from '../worlds/recovery-in-namespace.ts';
import { openPort } from '../worlds/restores/restore-world.ts';
import { approveEveryRun } from './approve.ts';
import type { ScenarioMatrix, Situation } from './scenario-matrix.ts';
import { atTransition, twoVolumes } from './situations/two-volumes.ts';

const cluster = 'prod';
const pvcs = ['data-app-0', 'wal-app-0'];

/** A pod with two PVCs was rolled back, by a restore also its image. It must end up all as before the undo, or all as before the rollback. */
function rolledBack(slug: 'volume-rebind' | 'namespace-restore', cancelledIn?: string): Situation {
  const rollback = twoVolumes(slug);
  const getId = (name: string) => workflowId({ cluster, recovery: rollback.workflowId(name) });
  return {
    workflowId: getId,
    ...(cancelledIn && { cancelledIn }),
    async prepare(ground, namespace) {
      const { access, temporal, sandbox } = ground;
      const { workflow } = temporal.client;
      const readState = async () => {
        const [pod] = await readyPods(access.api, namespace, 'app');
        const bound = await Promise.all(pvcs.map((name) => whenBound(access.api, namespace, name)));
        const workload = await openPort(sandbox).read(kinds.statefulSet, { namespace, name: 'app' });
        const isHeld = JSON.stringify([pod, bound, workload]).includes('"rekindle.io/hold"');
        return { image: pod.spec.containers[0].image, volumes: bound.map(({ handle }) => handle), isHeld };
      };
      const world = await rollback.prepare(ground, namespace);
      const original = await readState();
      const recovery = rollback.workflowId(namespace);
      const { taskQueue } = temporal.settings.inventory.temporal;
      const handle = await workflow.start(workflowTypeOf(slug), {
        workflowId: recovery,
        taskQueue,
        args: [world.input],
      });
      const first = await resultOf(handle, 420_000);
      if (first.status !== 'recovered') throw new Error(`the rollback ended ${JSON.stringify(first)}`);
      const recovered = await readState();
      const stopApproving = approveEveryRun(workflow.getHandle(getId(namespace)));
      return {
        input: { cluster, recovery },
        mayBeCancelled: true,
        async problems(result) {
          if (result.status !== 'recovered' && result.status !== 'cancelled')
            return [`the run ended ${JSON.stringify(result)}`];
          const isUndone = result.status === 'recovered' || result.left.some((line) => line.includes('new volume;'));
          const [found, expected] = [await readState(), isUndone ? original : recovered].map((one) =>
            JSON.stringify(one),
          );
          const volumes = await Promise.all(
            [...original.volumes, ...recovered.volumes].map((id) => access.cloud.volume(id)),
          );
          const offered = (result.undo ?? []).map(({ input }) => input.volumeId).join();
          return [
            found !== expected && `the pod has ${found} instead of ${expected}`,
            volumes.some((one) => !one || one.State.startsWith('delet')) && 'a volume was deleted',
            offered !== (isUndone ? recovered.volumes.join() : '') && 'the result offers the wrong undo',
          ].flatMap((problem) => (problem ? `${problem} after ${JSON.stringify(result)}` : []));
        },
        async remove() {
          stopApproving();
          await world.remove();
        },
      };
    },
  };
}

export const matrix: ScenarioMatrix = {
  slug: 'undo',
  workflowType,
  extras: ['velero'],
  situations: {
    'two-volumes': rolledBack('volume-rebind'),
    'with-objects': rolledBack('namespace-restore'),
    'cancelled-late': rolledBack('namespace-restore', 'bindVolumeSets+'),
  },
  steeredIn: { situation: 'two-volumes', activity: 'stopVolumeSets' },
  entries: {
    findUndoRecord: [{ situation: 'two-volumes', points: ['after'] }],
    findOverwrittenObjects: [{ situation: 'with-objects', points: ['after'] }],
    stopVolumeSets: [atTransition('two-volumes')],
    bindVolumeSets: [atTransition('two-volumes', ['DELETE .+/persistentvolumes/.+'])],
    commitVolumeSets: [atTransition('with-objects')],
    returnObjects: [{ situation: 'with-objects', points: ['effect', 'cancelled'], writes: ['PATCH .+/statefulsets/'] }],
    startVolumeSets: [atTransition('two-volumes')],
    revertVolumeSets: [{ situation: 'cancelled-late', points: ['effect'] }],
  },
};
