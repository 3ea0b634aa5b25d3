/** A lost namespace that only Kasten K10 has saved: one RestoreAction, whoever dies. */
import { kinds } from '../../../activities/kubernetes/api/kinds.ts';
import { workflowId } from '../../../workflows/scenarios/namespace-restore/contract.ts';
import { kastenBackup, restoreStates } from '../../worlds/restores/kasten-world.ts';
import { deleteNamespace, openPort, webNamespace } from '../../worlds/restores/restore-world.ts';
import type { Situation } from '../scenario-matrix.ts';

const cluster = 'prod';

function lost(end: 'recovered' | 'cancelled'): Situation {
  const cancelled = end === 'cancelled';
  return {
    workflowId: (name) => workflowId({ cluster, namespaces: [name] }),
    extras: ['kasten'],
    ...(cancelled && { cancelledIn: 'watchKastenRestore' }),
    async prepare({ sandbox, access }, namespace) {
      const port = openPort(sandbox);
      await webNamespace(port, namespace);
      await kastenBackup(access, namespace, cancelled ? 'hangs' : undefined);
      await deleteNamespace(port, namespace);
      return {
        input: { cluster, backup: 'latest', tool: 'kasten-k10', namespaces: [namespace], approval: 'automatic' },
        async problems(result) {
          const states = (await restoreStates(access, namespace)).join();
          const back = (await port.read(kinds.deployment, { namespace, name: 'web' })) !== null;
          return [
            ...(result.status === end ? [] : [`the run ended ${JSON.stringify(result)}`]),
            ...(states === (cancelled ? 'Cancelled' : 'Complete') ? [] : [`the RestoreActions are: ${states}`]),
            ...(back === cancelled ? [`the Deployment is ${back ? 'back despite the cancel' : 'missing'}`] : []),
          ];
        },
        remove: async () => void (await port.remove(kinds.namespace, { name: namespace })),
      };
    },
  };
}

export const kastenSituations = { 'by-kasten': lost('recovered'), 'cancelled-by-kasten': lost('cancelled') };

const situation = 'by-kasten';

export const kastenEntries = {
  surveyKastenRestore: [{ situation }],
  startKastenRestore: [{ situation, writes: ['POST .*/namespaces\\?', 'POST .*/restorepoints\\?'] }],
  watchKastenRestore: [{ situation }],
  findKastenRestored: [{ situation }],
  cancelKastenRestore: [{ situation: 'cancelled-by-kasten' }],
} as const;
