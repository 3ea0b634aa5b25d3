/** A rollback in a cluster with off-site copies: whatever happens to the worker, the destination gets one mark. */

import { kinds } from '../../activities/kubernetes/api/kinds.ts';
import { deployLightWorkloads } from '../../sandbox/seed/light-workloads.ts';
import { workflowId, workflowType } from '../../workflows/scenarios/volume-rebind/contract.ts';
import { openDestination } from '../worlds/restores/offsite-world.ts';
import { openPort } from '../worlds/restores/restore-world.ts';
import { copyOffsite, inventory } from './offsite-restore.ts';
import type { ScenarioMatrix } from './scenario-matrix.ts';

const toTarget = (namespace: string) => ({ cluster: 'prod', namespace, pvc: 'light-000' });

export const matrix: ScenarioMatrix<'offsite-rollback'> = {
  slug: 'volume-rebind',
  workflowType,
  apart: true,
  extras: ['velero', 'regions'],
  situations: {
    'offsite-rollback': {
      workflowId: (name) => workflowId(toTarget(name)),
      inventory,
      async prepare({ sandbox, access }, namespace) {
        await deployLightWorkloads(access, namespace, 1);
        await copyOffsite(sandbox, namespace);
        return {
          input: { ...toTarget(namespace), force: true, approval: 'automatic' },
          async problems(result) {
            if (result.status !== 'recovered') return [`the run ended ${JSON.stringify(result)}`];
            const marks = await openDestination(sandbox).listMarks(namespace);
            return marks.length === 1 ? [] : [`the destination has ${marks.length} marks`];
          },
          remove: async () => void (await openPort(sandbox).remove(kinds.namespace, { name: namespace })),
        };
      },
    },
  },
  entries: { markOffsiteCopies: [{ situation: 'offsite-rollback' }] },
};
