/** The usual order of an outage: an instance with a StatefulSet pod is terminated, and its Node is deleted before a recovery starts. */
import { ResumeProcessesCommand } from '@aws-sdk/client-auto-scaling';
import type { V1VolumeAttachment } from '@kubernetes/client-node';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { withAutoScaling } from '../../../sandbox/faults/nodes/auto-scaling-client.ts';
import { removeNamespace } from '../../../sandbox/seed/remove-namespace.ts';
import { isReadyPod, podsOf, readyPods, whenBound } from '../../../sandbox/seed/wait-for-workload.ts';
import { snapshotVolume } from '../../../sandbox/seed/workloads.ts';
import { statefulSetOn } from '../../worlds/nodes/node-pods.ts';
import { nodeWorld } from '../../worlds/nodes/node-world.ts';
import { terminateNodeOf } from '../../worlds/nodes/terminated-node.ts';
import { settled } from '../../worlds/settled-pods.ts';
import type { Situation } from '../scenario-matrix.ts';

const pvc = 'data-db-0';

/** For volume-rebind, the pod's volume is lost too. With two replicas, only its own pod is stopped. */
export function afterNodeTerminated(slug: 'volume-rebind' | 'node-replacement', replicas = 1): Situation {
  const losesVolume = slug === 'volume-rebind';
  return {
    workflowId: (name) => `${slug}/prod/${name}${losesVolume ? `/${pvc}` : ''}`,
    async prepare({ sandbox, access }, namespace) {
      const { api } = access;
      const world = await nodeWorld(sandbox, access, namespace);
      await withAutoScaling(sandbox, (client) =>
        client.send(new ResumeProcessesCommand({ AutoScalingGroupName: namespace })),
      );
      const db = { namespace, name: 'db', node: world.nodeOf(world.instances[0] ?? '') };
      await api.create(resources.namespaces, { metadata: { name: namespace } });
      await api.create(resources.statefulSets, statefulSetOn(db, true));
      await settled(api, db);
      await api.patch(resources.nodes, { name: db.node }, { spec: { unschedulable: true } });
      await api.patch(resources.statefulSets, db, { spec: { replicas } });
      await readyPods(api, namespace, db.name, replicas);
      const { handle } = await whenBound(api, namespace, pvc);
      await snapshotVolume(access, namespace, pvc, handle);
      const node = await terminateNodeOf(access, db);
      if (losesVolume) await sandbox.break('volume-deleted', { namespace, pvc });
      return {
        input: losesVolume ? { cluster: 'prod', namespace, pvc, approval: 'automatic' } : world.input,
        async problems(result) {
          if (result.status !== 'recovered') return [`the run ended ${JSON.stringify(result)} instead of recovered`];
          const { items: attachments } = await api.list<V1VolumeAttachment>(resources.attachments);
          const pods = await podsOf(api, namespace, db.name);
          const ready = pods.filter((pod) => isReadyPod(pod) && pod.spec?.nodeName !== node);
          const bound = await whenBound(api, namespace, pvc);
          return [
            ...(ready.length === replicas ? [] : [`${ready.length} pods are Ready on other nodes`]),
            ...(attachments.some(({ spec }) => spec.nodeName === node)
              ? [`a volume is still attached to ${node}`]
              : []),
            ...((bound.handle !== handle) === losesVolume ? [] : [`the PVC is bound to ${bound.handle}`]),
          ];
        },
        remove: () => removeNamespace(access, namespace).finally(world.remove),
      };
    },
  };
}
