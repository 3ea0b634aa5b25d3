import { kinds } from '../../../activities/kubernetes/api/kinds.ts';
import { workflowId } from '../../../workflows/scenarios/namespace-restore/contract.ts';
import { putUnderGitOps } from '../../worlds/gitops.ts';
import { deleteNamespace, openPort, takeBackup, webNamespace } from '../../worlds/restores/restore-world.ts';
import type { Situation } from '../scenario-matrix.ts';

const cluster = 'prod';

/** A deleted namespace whose Deployment is managed by a Kustomization, an ApplicationSet and an Application. */
export function underGitOps(cancelledIn?: string): Situation {
  const end = cancelledIn === undefined ? 'recovered' : 'cancelled';
  return {
    workflowId: (name) => workflowId({ cluster, namespaces: [name] }),
    ...(cancelledIn !== undefined && { cancelledIn }),
    async prepare({ sandbox }, namespace, options) {
      const port = openPort(sandbox);
      await webNamespace(port, namespace);
      // Earlier releases do not wait for a running sync.
      const gitOps = await putUnderGitOps(sandbox, { namespace, name: 'web' }, { syncsSlowly: !options?.isUpgraded });
      await takeBackup(port, namespace, [namespace]);
      await deleteNamespace(port, namespace);
      return {
        input: { cluster, backup: namespace, namespaces: [namespace], approval: 'automatic' },
        problems: async (result) => [
          ...(result.status === end ? [] : [`the run ended ${JSON.stringify(result)} instead of ${end}`]),
          ...gitOps.reverts.map((kind) => `a controller had to revert the ${kind}`),
          ...(await gitOps.listChanged()),
        ],
        async remove() {
          await gitOps.remove();
          await port.remove(kinds.namespace, { name: namespace });
        },
      };
    },
  };
}
