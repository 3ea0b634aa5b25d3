/** Stateful workloads whose EBS volumes are all in one zone. Nothing in their specs names the zone. */
import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { V1Node, V1StatefulSet } from '@kubernetes/client-node';
import { startupSecondsAnnotation } from '../../../sandbox/cluster/kwok-stages.ts';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { isReady } from '../../../sandbox/controllers/nodes/decide-node.ts';
import { zoneLabel } from '../../../sandbox/controllers/nodes/node-objects.ts';
import { query } from '../../../sandbox/controllers/postgres/wire.ts';
import { volumeRoots } from '../../../sandbox/controllers/volume-roots.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { boundVolume } from '../../../sandbox/seed/bound-volume.ts';
import type { ClusterAccess } from '../../../sandbox/seed/cluster-access.ts';
import { storageClassNames } from '../../../sandbox/seed/cluster-objects.ts';
import { readMark } from '../../../sandbox/seed/light-workloads.ts';
import { isReadyPod, podsOf, readyPods, whenBound } from '../../../sandbox/seed/wait-for-workload.ts';
import { snapshotVolume } from '../../../sandbox/seed/workloads.ts';

export interface ZoneWorkload {
  readonly namespace: string;
  /** Of the StatefulSet, and its `app` label. */
  readonly name: string;
  readonly claim: string;
  readonly volumeId: string;
  readonly snapshotId: string;
  /** The content of the volume and its snapshot: see `readMark`. */
  readonly mark: string;
}

export async function listZoneNodes({ api }: ClusterAccess, zone: string): Promise<V1Node[]> {
  return (await api.list<V1Node>(resources.nodes, { labelSelector: `${zoneLabel}=${zone}` })).items;
}

/** Runs `deploy` while the nodes of the other zones are cordoned. Only for a sandbox that no other test uses. */
export async function deployInZone<Result>(
  { api }: ClusterAccess,
  zone: string,
  deploy: () => Promise<Result>,
): Promise<Result> {
  const { items } = await api.list<V1Node>(resources.nodes, { labelSelector: `${zoneLabel}!=${zone}` });
  const names = items.filter(({ spec }) => !spec?.unschedulable).map(({ metadata }) => metadata?.name ?? '');
  const cordon = (unschedulable: true | null) =>
    Promise.all(names.map((name) => api.patch(resources.nodes, { name }, { spec: { unschedulable } })));
  await cordon(true);
  try {
    return await deploy();
  } finally {
    await cordon(null);
  }
}

/** `count` single-pod StatefulSets in a new namespace, each with a marked volume and a snapshot. A node takes about 25. */
export async function deployZoneWorkloads(
  access: ClusterAccess,
  namespace: string,
  count: number,
  zone = 'us-east-1a',
): Promise<ZoneWorkload[]> {
  await access.api.create(resources.namespaces, { metadata: { name: namespace } });
  const names = Array.from({ length: count }, (_, index) => `store-${String(index).padStart(3, '0')}`);
  return deployInZone(access, zone, async () => {
    const deployed: ZoneWorkload[] = [];
    // In batches, so that nothing times out.
    for (let start = 0; start < count; start += 20) {
      const batch = names.slice(start, start + 20);
      deployed.push(...(await Promise.all(batch.map((name) => deployOne(access, namespace, name)))));
    }
    return deployed;
  });
}

async function deployOne(access: ClusterAccess, namespace: string, name: string): Promise<ZoneWorkload> {
  const { api, context } = access;
  const labels = { app: name };
  const container = { name: 'app', image: 'busybox:1', volumeMounts: [{ name: 'data', mountPath: '/data' }] };
  const spec = {
    accessModes: ['ReadWriteOnce'],
    storageClassName: storageClassNames.gp3,
    resources: { requests: { storage: '1Gi' } },
  };
  await api.create<V1StatefulSet>(resources.statefulSets, {
    metadata: { namespace, name },
    spec: {
      replicas: 1,
      serviceName: name,
      selector: { matchLabels: labels },
      template: {
        metadata: { labels, annotations: { [startupSecondsAnnotation]: '0' } },
        spec: { containers: [container] },
      },
      volumeClaimTemplates: [{ metadata: { name: 'data' }, spec }],
    },
  });
  await readyPods(api, namespace, name);
  const claim = `data-${name}-0`;
  const { handle: volumeId } = await whenBound(api, namespace, claim);
  const mark = randomUUID();
  writeFileSync(join(volumeRoots(context).ebs, volumeId, 'mark'), mark);
  const snapshotId = await snapshotVolume(access, namespace, claim, volumeId);
  return { namespace, name, claim, volumeId, snapshotId, mark };
}

/**
 * Makes the next pod of the StatefulSet require a neighbour that stays in the zone. A second such pod is Pending and might
 * get any zone, so only the scheduler finds out.
 */
export async function anchorInZone(
  { api }: ClusterAccess,
  namespace: string,
  name: string,
  zone: string,
): Promise<void> {
  const labels = { app: 'anchor' };
  await api.create(resources.pods, {
    metadata: { namespace, name: 'anchor', labels, annotations: { [startupSecondsAnnotation]: '0' } },
    spec: {
      nodeSelector: { [zoneLabel]: zone },
      tolerations: [{ operator: 'Exists', effect: 'NoExecute' }],
      containers: [{ name: 'app', image: 'busybox:1' }],
    },
  });
  await readyPods(api, namespace, 'anchor');
  await api.create(resources.pods, {
    metadata: { namespace, name: 'anchor-gated', labels, annotations: { 'rekindle.io/outcome-check': 'ignore' } },
    spec: { schedulingGates: [{ name: 'example.com/never' }], containers: [{ name: 'app', image: 'busybox:1' }] },
  });
  const terms = [{ topologyKey: zoneLabel, labelSelector: { matchLabels: labels } }];
  const affinity = { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } };
  const spec = { updateStrategy: { type: 'OnDelete', rollingUpdate: null }, template: { spec: { affinity } } };
  await api.patch(resources.statefulSets, { namespace, name }, { spec });
}

/** Merges `spec` into the pod template of StatefulSet `db`, and waits until its new pod is Ready. */
export async function changeDatabasePod({ api }: ClusterAccess, namespace: string, spec: object): Promise<void> {
  const [before] = await podsOf(api, namespace, 'db');
  await api.patch(resources.statefulSets, { namespace, name: 'db' }, { spec: { template: { spec } } });
  const isReplaced = async () =>
    (await podsOf(api, namespace, 'db')).some((pod) => pod.metadata?.uid !== before?.metadata?.uid && isReadyPod(pod));
  await waitFor(`the new pod in ${namespace}`, isReplaced, { timeoutMs: 300_000, intervalMs: 500 });
}

/** Kubernetes marks a silent node NotReady after about 50 s. */
export async function waitForZoneNodes(access: ClusterAccess, zone: string, ready: boolean): Promise<void> {
  const reached = async () => (await listZoneNodes(access, zone)).every((node) => isReady(node) === ready);
  await waitFor(`${ready ? 'Ready' : 'NotReady'} nodes in ${zone}`, reached, { timeoutMs: 240_000, intervalMs: 1_000 });
}

/** Empty if each workload has one Ready pod outside the zone, on a new volume with its data, and its old volume is kept. */
export async function listEvacuationProblems(
  access: ClusterAccess,
  workloads: readonly ZoneWorkload[],
  zone = 'us-east-1a',
): Promise<string[]> {
  const { api, context } = access;
  const evacuated = new Set((await listZoneNodes(access, zone)).map(({ metadata }) => metadata?.name));
  const problems: string[] = [];
  for (const { namespace, name, claim, volumeId, mark } of workloads) {
    const [pod, ...others] = await podsOf(api, namespace, name);
    const handle = (await boundVolume(api, namespace, claim))?.handle ?? volumeId;
    if (pod === undefined || others.length > 0 || !isReadyPod(pod) || evacuated.has(pod.spec?.nodeName))
      problems.push(`${name} does not have exactly one Ready pod outside ${zone}`);
    if (handle === volumeId) problems.push(`${claim} has no new volume`);
    else if (readMark(context, handle) !== mark) problems.push(`${handle} lacks the data of ${claim}`);
    if (readMark(context, volumeId) === undefined) problems.push(`the old volume of ${claim} was deleted`);
  }
  return problems;
}

/** Inserts rows throughout `act`. `lost`: the acknowledged rows that the database lacks afterwards. */
export async function writeDuring(database, act) {
  await query(database(), 'CREATE TABLE beats (id integer PRIMARY KEY)');
  const acknowledged: string[] = [];
  let isOver = false;
  const writer = (async () => {
    for (let id = 0; !isOver; id += 1) {
      try {
        await query(database(), `INSERT INTO beats VALUES (${id})`);
        acknowledged.push(String(id));
      } catch {
        // The database is down.
      }
      await sleep(100);
    }
  })();
  const result = await act().finally(() => {
    isOver = true;
  });
  await writer;
  const stored = new Set((await query(database(), 'SELECT id FROM beats')).flat());
  return { result, acknowledged, lost: acknowledged.filter((id) => !stored.has(id)) };
}
