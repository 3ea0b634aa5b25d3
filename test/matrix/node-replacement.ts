import { ResumeProcessesCommand } from '@aws-sdk/client-auto-scaling';
import { CreateTagsCommand, EC2Client } from '@aws-sdk/client-ec2';
import type { V1Namespace, V1VolumeAttachment } from '@kubernetes/client-node';
import type { RecoveryStatus } from '../../contracts/recovery/result.ts';
import { homeRegion } from '../../sandbox/aws/account.ts';
import { joinTag } from '../../sandbox/aws/join-tag.ts';
import { resources } from '../../sandbox/controllers/kubernetes/resource.ts';
import { sandboxCredentials } from '../../sandbox/environment-file.ts';
import { withAutoScaling } from '../../sandbox/faults/nodes/auto-scaling-client.ts';
import { removeNamespace } from '../../sandbox/seed/remove-namespace.ts';
import { readyPods } from '../../sandbox/seed/wait-for-workload.ts';
import { workflowId, workflowType } from '../../workflows/scenarios/node-replacement/contract.ts';
import { endedMachines, wronglyEnded } from '../worlds/nodes/ended-machines.ts';
import { hangRuntime } from '../worlds/nodes/hung-runtime.ts';
import { createLocalVolume, statefulSetOn } from '../worlds/nodes/node-pods.ts';
import { nodeWorld, replacedProblems, settingsProblems } from '../worlds/nodes/node-world.ts';
import { settled } from '../worlds/settled-pods.ts';
import { approveEveryRun } from './approve.ts';
import type { ScenarioMatrix, Situation } from './scenario-matrix.ts';
import { afterNodeTerminated } from './situations/terminated-node.ts';

/** One of two instances of a group died, or lives and is to be drained. */
function situation(which: 'dead' | 'drained' | 'hung', cancelledIn?: string): Situation {
  const end: RecoveryStatus = cancelledIn === undefined ? 'recovered' : 'cancelled';
  return {
    // One of its own for each case: the worker of the next case, already armed, must not strike this one.
    workflowId: (name) => `${workflowId({ cluster: 'prod' })}/${name}`,
    ...(cancelledIn === undefined ? {} : { cancelledIn }),
    async prepare({ sandbox, access, temporal }, name) {
      const world = await nodeWorld(sandbox, access, name);
      if (which === 'dead') await world.kill(1);
      const before = await world.read();
      const [first = '', second = ''] = world.instances;
      if (which === 'hung') await hangRuntime(sandbox, access, world.nodeOf(first));
      const run = temporal.client.workflow.getHandle(`${workflowId({ cluster: 'prod' })}/${name}`);
      const stopApproving = which === 'hung' ? approveEveryRun(run) : undefined;
      const replaced = [first];
      const mark = await access.front.journalMark();
      return {
        // Cases share the cluster. Next to other hung or dead nodes, a hung node is replaced only if it is named.
        input: which === 'dead' ? world.input : { ...world.input, drainNodes: [world.nodeOf(first)] },
        async problems(result) {
          if (result.status !== end) return [`the run ended ${JSON.stringify(result)} instead of ${end}`];
          // A stopped run ends what it launched and what was no Ready node yet.
          const ended = end === 'cancelled' ? await endedMachines(access, world.group, mark) : [];
          const launched = ended.filter((id) => !world.instances.includes(id));
          const wrongly = await wronglyEnded(access, world.group, mark, [...replaced, ...launched]);
          if (end === 'recovered') return [...wrongly, ...(await replacedProblems(world, before, replaced))];
          const after = await world.read();
          const members = after.Instances?.map(({ InstanceId }) => InstanceId) ?? [];
          const lost = (which === 'dead' ? [second] : world.instances).filter((id) => !members.includes(id));
          // The replacement of a living node lives as well, and may have pods by now: it stays, and the capacity covers it.
          const desired = (before.DesiredCapacity ?? 0) + (which === 'dead' ? 0 : 1);
          const declared = { ...before, DesiredCapacity: desired, MaxSize: Math.max(before.MaxSize ?? 0, desired) };
          return [
            ...wrongly,
            ...settingsProblems(declared, after, await world.nodes()),
            ...lost.map((id) => `${id} was ended`),
          ];
        },
        remove() {
          stopApproving?.();
          return world.remove();
        },
      };
    },
  };
}

/** A node that is never replaced dies while it runs a StatefulSet pod with a volume. */
const fenceOnly: Situation = {
  workflowId: (name) => `${workflowId({ cluster: 'prod' })}/${name}`,
  async prepare({ sandbox, access }, name) {
    const { api } = access;
    const world = await nodeWorld(sandbox, access, name);
    const node = world.nodeOf(world.instances[0] ?? '');
    const db = { namespace: name, name: 'db', node };
    await api.patch(resources.nodes, { name: node }, { metadata: { labels: { 'node-role.kubernetes.io/etcd': '' } } });
    await api.create<V1Namespace>(resources.namespaces, { metadata: { name } });
    await api.create(resources.statefulSets, statefulSetOn(db, true));
    await settled(api, db);
    await world.kill(1);
    const before = await world.read();
    const mark = await access.front.journalMark();
    return {
      input: world.input,
      async problems(result) {
        if (result.status !== 'recovered') return [`the run ended ${JSON.stringify(result)} instead of recovered`];
        const nodes = await world.nodes();
        const [pod] = await readyPods(api, name, db.name, 1);
        const { items: attachments } = await api.list<V1VolumeAttachment>(resources.attachments);
        return [
          ...(await wronglyEnded(access, world.group, mark, [])),
          ...settingsProblems(before, await world.read(), nodes),
          ...(nodes.some(({ metadata }) => metadata?.name === node) ? [] : [`Node ${node} was deleted`]),
          ...(pod?.spec?.nodeName === node ? [`the pod is still on ${node}`] : []),
          ...(attachments.some(({ spec }) => spec.nodeName === node) ? [`a volume is still attached to ${node}`] : []),
        ];
      },
      async remove() {
        try {
          await removeNamespace(access, name);
        } finally {
          await world.remove();
        }
      },
    };
  },
};

/** The drained node is the only one in the zone of a database, and also has an unused local PV. */
const withData: Situation = {
  workflowId: (name) => `${workflowId({ cluster: 'prod' })}/${name}`,
  async prepare({ sandbox, access, temporal }, name) {
    const { api } = access;
    const world = await nodeWorld(sandbox, access, name, { zones: ['a', 'b'] });
    const before = await world.read();
    const drained = before.Instances?.find(({ AvailabilityZone }) => AvailabilityZone?.endsWith('b'))?.InstanceId ?? '';
    const db = { namespace: name, name: 'db', node: world.nodeOf(drained) };
    const { pv } = createLocalVolume({ ...db, name: 'cache' });
    const pvName = pv.metadata?.name ?? '';
    await api.create<V1Namespace>(resources.namespaces, { metadata: { name } });
    await api.create(resources.volumes, pv);
    await api.create(resources.statefulSets, statefulSetOn(db, true));
    await settled(api, db);
    const stopApproving = approveEveryRun(temporal.client.workflow.getHandle(withData.workflowId(name)));
    return {
      input: { ...world.input, drainNodes: [db.node] },
      async problems(result) {
        if (result.status !== 'recovered') return [`the run ended ${JSON.stringify(result)} instead of recovered`];
        await readyPods(api, name, db.name, 1);
        return [
          ...(await replacedProblems(world, before, [drained])),
          ...(result.notes?.some((note) => note.includes(pvName)) ? [] : [`no note names PV ${pvName}`]),
        ];
      },
      async remove() {
        stopApproving();
        try {
          await api.delete(resources.volumes, { name: pvName });
          await removeNamespace(access, name);
        } finally {
          await world.remove();
        }
      },
    };
  },
};

/** An operator deletes the Node of a database whose instance keeps running, with the volume attached. */
const nodeDeleted: Situation = {
  workflowId: (name) => `${workflowId({ cluster: 'prod' })}/${name}`,
  async prepare({ sandbox, access, temporal }, name) {
    const { api } = access;
    const world = await nodeWorld(sandbox, access, name);
    const [instance = ''] = world.instances;
    const db = { namespace: name, name: 'db', node: world.nodeOf(instance) };
    // A kubelet registers its Node only when it starts, but the sandbox would register it again at once.
    const ec2 = new EC2Client({ endpoint: sandbox.awsEndpoint, region: homeRegion, credentials: sandboxCredentials });
    await ec2.send(new CreateTagsCommand({ Resources: [instance], Tags: [{ Key: joinTag, Value: 'never' }] }));
    ec2.destroy();
    await withAutoScaling(sandbox, (client) => client.send(new ResumeProcessesCommand({ AutoScalingGroupName: name })));
    await api.create<V1Namespace>(resources.namespaces, { metadata: { name } });
    await api.create(resources.statefulSets, statefulSetOn(db, true));
    await settled(api, db);
    const mark = await access.front.journalMark();
    await api.delete(resources.nodes, { name: db.node });
    const stopApproving = approveEveryRun(temporal.client.workflow.getHandle(nodeDeleted.workflowId(name)));
    return {
      input: world.input,
      async problems(result) {
        if (result.status !== 'recovered') return [`the run ended ${JSON.stringify(result)} instead of recovered`];
        const [pod] = await readyPods(api, name, db.name, 1);
        return [
          ...(await wronglyEnded(access, world.group, mark, [instance])),
          ...(pod?.spec?.nodeName === db.node ? [`the pod is still on ${db.node}`] : []),
        ];
      },
      async remove() {
        stopApproving();
        // After a cancel, Kubernetes would keep the VolumeAttachment of the deleted Node for six minutes.
        const { items: attachments } = await api.list<V1VolumeAttachment>(resources.attachments);
        for (const { metadata } of attachments.filter(({ spec }) => spec.nodeName === db.node))
          await api.delete(resources.attachments, { name: metadata?.name ?? '' });
        await removeNamespace(access, name).finally(world.remove);
      },
    };
  },
};

const situations = {
  'node-deleted': nodeDeleted,
  'node-with-data': withData,
  'node-terminated': afterNodeTerminated('node-replacement'),
  'fence-only': fenceOnly,
  'node-dead': situation('dead'),
  'node-hung': situation('hung'),
  'node-drained': situation('drained'),
  'cancelled-early': situation('dead', 'waitReplacements'),
  'cancelled-fencing': situation('dead', 'fenceNodes'),
  'cancelled-retiring': situation('dead', 'retireMachines'),
  'cancelled-emptying': situation('dead', 'clearNodes'),
  'cancelled-late': situation('dead', 'waitPodsStarted'),
  'cancelled-draining': situation('drained', 'drainNodes'),
};

const everyTime = [{ situation: 'node-dead' }] as const;
const drained = [{ situation: 'node-drained' }] as const;

export const matrix: ScenarioMatrix<keyof typeof situations> = {
  slug: 'node-replacement',
  workflowType,
  situations,
  storeLostIn: ['node-dead', 'node-drained'],
  steeredIn: { situation: 'node-dead', activity: 'raiseCapacity' },
  entries: {
    readNodes: everyTime,
    readNodeWorkloads: [{ situation: 'fence-only' }],
    hasRoomElsewhere: [{ situation: 'node-hung' }],
    readLocalVolumes: [{ situation: 'node-with-data' }],
    previewDrain: drained,
    placeDrainedPods: [...drained, { situation: 'node-with-data', call: 2 }],
    findBoundVolumes: [{ situation: 'node-with-data' }],
    readGroups: everyTime,
    readVcpuQuota: everyTime,
    holdGroups: everyTime,
    raiseCapacity: everyTime,
    waitReplacements: everyTime,
    fenceNodes: [...everyTime, { situation: 'node-dead', call: 2 }],
    retireMachines: [...everyTime, ...drained, { situation: 'node-hung' }, { situation: 'node-deleted' }],
    clearNodes: [...everyTime, { situation: 'node-terminated' }, { situation: 'node-dead', call: 2 }],
    waitPodsStarted: everyTime,
    waitPodsRescheduled: [{ situation: 'fence-only' }, { situation: 'fence-only', call: 2, points: ['before'] }],
    drainNodes: drained,
    uncordonNodes: [...drained, { situation: 'cancelled-draining' }],
    unfenceNodes: [...everyTime, { situation: 'cancelled-late' }],
    releaseGroups: [
      ...everyTime,
      { situation: 'cancelled-early' },
      { situation: 'cancelled-fencing' },
      { situation: 'cancelled-retiring' },
      { situation: 'cancelled-emptying' },
      { situation: 'cancelled-late' },
      { situation: 'cancelled-draining' },
    ],
  },
};
