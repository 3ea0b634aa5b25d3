/** A local volume that was lost with its node comes back from real kopia bytes; from altered ones no database starts. */

import { isDeepStrictEqual } from 'node:util';
import type { V1Pod } from '@kubernetes/client-node';
import { backupKinds } from '../../../activities/velero/backup/objects.ts';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { readOrders } from '../../../sandbox/seed/orders-table.ts';
import { podDatabase, podServer } from '../../../sandbox/seed/pod-database.ts';
import { runNodeAgent } from '../../../sandbox/velero/node-agent.ts';
import { workflowId } from '../../../workflows/scenarios/namespace-restore/contract.ts';
import { nodeOfPod, tamper, tamperWithPacks } from '../../worlds/restores/kopia-world.ts';
import { lostLocalDatabase } from '../../worlds/restores/local-database.ts';
import { type VeleroRun, veleroNamespace } from '../../worlds/restores/velero-world.ts';
import { unlessProved } from '../afterwards.ts';
import type { Ground, Situation } from '../scenario-matrix.ts';

const cluster = 'prod';

interface Variant {
  readonly damage?: (ground: Ground, namespace: string) => Promise<void>;
  readonly verifyFiles?: true;
  /** Of the result as JSON. */
  readonly end: RegExp;
}

function situation({ damage, end, verifyFiles }: Variant): Situation {
  return {
    workflowId: (name) => workflowId({ cluster, namespaces: [name] }),
    async prepare(ground, namespace) {
      const { sandbox, access } = ground;
      const { table, pod, survivor, remove } = await lostLocalDatabase(sandbox, access, namespace);
      if (verifyFiles) await runNodeAgent(access, await nodeOfPod(access));
      await damage?.(ground, namespace);
      return {
        input: { cluster, backup: namespace, namespaces: [namespace], approval: 'automatic', verifyFiles },
        remove,
        async problems(result) {
          if (!end.test(JSON.stringify(result))) return [`the run ended ${JSON.stringify(result)}`];
          if (result.status === 'refused' && (await access.api.find(resources.namespaces, { name: namespace })))
            return ['the namespace was restored despite the refusal'];
          if (damage !== undefined)
            return podServer(sandbox.context, pod) === undefined ? [] : ['a database runs on damaged files'];
          const { spec } = await access.api.get<V1Pod>(resources.pods, pod);
          const found = { ...(await readOrders(podDatabase(sandbox.context, pod))), node: spec?.nodeName };
          if (!isDeepStrictEqual(found, { ...table, node: survivor }))
            return [`what came back is ${JSON.stringify(found)}`];
          const recovery = { workflowId: workflowId({ cluster, namespaces: [namespace] }), namespace };
          return unlessProved(ground, recovery, ['velero-backup', 'file-copy']);
        },
      };
    },
  };
}

/** The repository cannot be opened any more, and Velero has tried. */
async function breakRepository({ sandbox, access: { api } }: Ground, namespace: string): Promise<void> {
  await tamper(sandbox, namespace, 'kopia.repository', () => 0);
  const ref = { namespace: veleroNamespace, name: `${namespace}-default-kopia` };
  const { metadata, spec } = await api.get<VeleroRun>(backupKinds.repository, ref);
  await api.delete(backupKinds.repository, ref);
  await api.create(backupKinds.repository, { metadata: { ...ref, labels: metadata?.labels ?? {} }, spec });
  const noticed = async () => (await api.get<VeleroRun>(backupKinds.repository, ref)).status?.phase === 'NotReady';
  await waitFor('Velero to find the repository broken', noticed, { timeoutMs: 120_000, intervalMs: 500 });
}

export const fileSituations = {
  'local-volume': situation({ end: /"status":"recovered"/ }),
  'tampered-files': situation({
    damage: ({ sandbox }, namespace) => tamperWithPacks(sandbox, namespace),
    end: /"status":"partial".*files of PVC .*(checksum|decrypt)/,
  }),
  'verified-files': situation({ verifyFiles: true, end: /"status":"recovered"/ }),
  'tampered-verified-files': situation({
    verifyFiles: true,
    damage: ({ sandbox }, namespace) => tamperWithPacks(sandbox, namespace),
    end: /"status":"refused".*copy-not-restorable.*(checksum|decrypt)/,
  }),
  'tampered-repository': situation({
    damage: breakRepository,
    end: /"status":"refused".*files-not-restorable.*NotReady/,
  }),
};
