import { setTimeout as sleep } from 'node:timers/promises';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { beats } from '../../../sandbox/controllers/nodes/decide-node.ts';
import {
  partitionedFile,
  readPartitioned,
  writePartitioned,
} from '../../../sandbox/controllers/nodes/partitioned-instances.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import type { Sandbox } from '../../../sandbox/sandbox.ts';
import type { ClusterAccess } from '../../../sandbox/seed/cluster-access.ts';
import { instanceOf } from './node-world.ts';

const pleg = 'PLEG is not healthy: pleg was last seen active 9m ago; threshold is 3m0s';

/** While its instance runs, the kubelet renews its Lease and reports NotReady, but neither starts nor stops a pod. */
export async function hangRuntime(
  sandbox: Sandbox,
  { api, cloud, awsName }: ClusterAccess,
  name: string,
  message = pleg,
) {
  const readNode = () => api.get(resources.nodes, { name });
  const instanceId = instanceOf(await readNode());
  const file = partitionedFile(sandbox.dir, 'prod');
  writePartitioned(file, [...readPartitioned(file), instanceId]);
  await waitFor('the end of the usual heartbeat', async () => !beats(await readNode()), { timeoutMs: 60_000 });
  const condition = {
    type: 'Ready',
    status: 'False',
    reason: 'KubeletNotReady',
    message,
    lastTransitionTime: new Date(Date.now() - 360_000),
  };
  const report = async () => {
    const now = new Date().toISOString();
    await api.patch(
      resources.leases,
      { namespace: 'kube-node-lease', name },
      { spec: { renewTime: now.replace('Z', '000Z') } },
    );
    await api.patch(
      resources.nodes,
      { name },
      { status: { conditions: [{ ...condition, lastHeartbeatTime: now }] } },
      { subresource: 'status' },
    );
  };
  const reportWhileRunning = async () => {
    while ((await cloud.instances(awsName)).some(({ id, state }) => id === instanceId && state === 'running')) {
      await report();
      await sleep(5000);
    }
  };
  await report();
  // The sandbox may end first.
  reportWhileRunning().catch(() => {});
}
