import { describe, expect, it, vi } from 'vitest';
import { type Kind, kind } from '../../../../../activities/kubernetes/api/kinds.ts';
import type { KubernetesObject } from '../../../../../activities/kubernetes/api/objects.ts';
import type { KubernetesPort } from '../../../../../activities/kubernetes/api/port.ts';
import { progressTimeouts } from '../../../../../activities/kubernetes/health/contract.ts';
import { createLossActivities } from '../../../../../activities/kubernetes/lost-volumes/activities.ts';
import { createOutcomeActivities } from '../../../../../activities/kubernetes/outcome/activities.ts';
import type { OutcomeCheckInput, OutcomeScope } from '../../../../../activities/kubernetes/outcome/contract.ts';
import { RekindleError } from '../../../../../errors/rekindle-error.ts';

const start = Date.parse('2026-01-01T12:00:00Z');
const at = (seconds: number) => new Date(start + seconds * 1000).toISOString();
const conditions = (ready: string, seconds = -3600) => [
  { type: 'Ready', status: ready, lastTransitionTime: at(seconds) },
  { type: 'PodScheduled', status: 'True', lastTransitionTime: at(seconds) },
];

function object(kindName: string, name: string, fields: object = {}, metadata: object = {}): KubernetesObject {
  const scope = ['Node', 'Namespace', 'PersistentVolume'].includes(kindName) ? {} : { namespace: 'shop' };
  return { kind: kindName, metadata: { name, uid: `${kindName}/${name}`, ...scope, ...metadata }, spec: {}, ...fields };
}

const ownedBy = (kindName: string, name: string) => ({
  ownerReferences: [{ kind: kindName, name, uid: `${kindName}/${name}`, controller: true }],
});
const template = { metadata: { labels: { app: 'web' } }, spec: { containers: [] } };
const deployment = (replicas = 1, metadata = {}) =>
  object('Deployment', 'web', { spec: { replicas, template } }, metadata);
const replicaSet = object('ReplicaSet', 'web-1', { spec: { replicas: 5, template } }, ownedBy('Deployment', 'web'));
const node = (ready = 'True') => object('Node', 'a', { status: { conditions: conditions(ready) } });
const service = (metadata = {}) => object('Service', 'web', { spec: { selector: { app: 'web' } } }, metadata);
const slice = object(
  'EndpointSlice',
  'web-x',
  { endpoints: [{}] },
  { labels: { 'kubernetes.io/service-name': 'web' } },
);
const namespace = object('Namespace', 'shop');

function pod(status: object = {}, spec: object = {}, metadata: object = {}): KubernetesObject {
  const fields = {
    spec: { nodeName: 'a', ...spec },
    status: { phase: 'Running', conditions: conditions('True'), ...status },
  };
  return object('Pod', 'web-1-x', fields, { labels: { app: 'web' }, ...ownedBy('ReplicaSet', 'web-1'), ...metadata });
}

const waitingFor = (reason: string, seconds?: number) => ({
  conditions: conditions('False', seconds),
  containerStatuses: [{ state: { waiting: { reason } } }],
});
const base = [namespace, node(), replicaSet];
const cnpg = kind('postgresql.cnpg.io/v1', 'Cluster', 'clusters');

/** `objects` is called with the seconds since the check began. */
function createCluster(
  objects: readonly KubernetesObject[] | ((seconds: number) => readonly KubernetesObject[]),
  forbidden = '',
) {
  let now = start;
  const reports: string[] = [];
  const port = {
    serves: async () => false,
    discover: async () => ({ kinds: [], silent: [], scalable: [cnpg] }),
    read: async ({ kind: name }: Kind) =>
      typeof objects === 'function' ? null : (objects.find((one) => one.kind === name) ?? null),
    async list({ kind: name, plural }: Kind, selection: { namespace?: string; fieldSelector?: string }) {
      if (plural === forbidden) throw new RekindleError('forbidden', plural);
      return (typeof objects === 'function' ? objects((now - start) / 1000) : objects).filter(
        (one) => one.kind === name && [undefined, one.metadata.namespace].includes(selection.namespace),
      );
    },
  } as unknown as KubernetesPort;
  const pace = {
    ...{ now: () => now, began: () => start, signal: () => new AbortController().signal },
    report: (line: string) => void reports.push(line),
    sleep: async (milliseconds: number) => {
      now += milliseconds;
    },
  };
  const group = { zones: ['b', 'c'], members: [{ instanceId: 'i-0123456789abcdef0' }] };
  const machines = { region: () => ({ groups: async () => [group], machines: async () => [] }) as never };
  const dependencies = { clusters: { cluster: () => port }, regions: { region: () => ({}) as never }, machines, pace };
  return { dependencies, reports, waited: () => (now - start) / 1000 };
}

async function check(
  objects: Parameters<typeof createCluster>[0],
  scope: Partial<OutcomeScope> = {},
  wait: OutcomeCheckInput['wait'] = 'none',
  forbidden = '',
) {
  const { dependencies, reports, waited } = createCluster(objects, forbidden);
  const input = { cluster: 'prod', region: 'r', scope: { namespaces: ['shop'], ...scope }, startedAt: start, wait };
  const outcome = await createOutcomeActivities(dependencies).checkOutcome(input);
  const lines = outcome.problems.map(({ target, cause, next }) => `${target}: ${cause}. ${next}`);
  return { ...outcome, lines, reports, waited: waited() };
}

const pvc = (fields: object, metadata = {}) => object('PersistentVolumeClaim', 'data', fields, metadata);
const unscheduled = {
  phase: 'Pending',
  conditions: [{ type: 'PodScheduled', reason: 'Unschedulable', message: 'no cpu' }],
};
const withPvc = { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] };
const requiring = (field: string, key: string, value: string) => ({
  affinity: {
    nodeAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: {
        nodeSelectorTerms: [{ [field]: [{ key, operator: 'In', values: [value] }] }],
      },
    },
  },
});
const crashed = { containerStatuses: [{ lastState: { terminated: { exitCode: 1, finishedAt: at(-2) } } }] };

describe('the outcome check fails', () => {
  it.each<[string, KubernetesObject[], RegExp]>([
    ['a replica is missing', [deployment(2), pod()], /1 of 2 replicas.*not created/],
    ['a pod crash-loops', [deployment(), pod(waitingFor('CrashLoopBackOff'))], /CrashLoopBackOff.*logs web-1-x/],
    ['a pod is Ready between two crashes', [deployment(), pod(crashed)], /has just crashed/],
    ['a pod is unschedulable', [deployment(), pod(unscheduled, { nodeName: undefined })], /Pending: no cpu/],
    ['a PVC was deleted', [deployment(), pod(unscheduled, { nodeName: undefined, ...withPvc })], /start volume-rebind/],
    [
      'a Ready pod is on a deleted node',
      [deployment(), pod({}, { nodeName: 'b' })],
      /no longer exists.*kube-controller-manager/,
    ],
    [
      'a pod is stuck Terminating',
      [deployment(0), pod({}, {}, { deletionTimestamp: at(-60) })],
      /stuck in Terminating/,
    ],
    ['a workload is being deleted', [deployment(1, { deletionTimestamp: at(0) }), pod()], /being deleted/],
    ['a workload is left scaled down', [deployment(0, { annotations: { 'rekindle.io/hold': '{}' } })], /paused/],
    ['a Service has no endpoints', [deployment(), pod(), service()], /Ready pods but no endpoints/],
    ['a PVC is Lost', [deployment(0), pvc({ status: { phase: 'Lost' } })], /Lost.*volume-rebind/],
    [
      'a PVC waits for its PV',
      [deployment(0), pvc({ spec: { volumeName: 'pv', storageClassName: 'gp3' } })],
      /Pending/,
    ],
    [
      'an operator reports too few instances',
      [deployment(0), object('Cluster', 'pg', { spec: { instances: 3 }, status: { readyInstances: 1 } })],
      /Cluster shop\/pg: 1 of 3/,
    ],
    [
      'the pod of an unknown controller is not Ready',
      [deployment(0), pod({ conditions: conditions('False') }, {}, ownedBy('StrimziPodSet', 'kafka'))],
      /Pod shop\/web-1-x: .* not Ready/,
    ],
  ])('if %s', async (_name, objects, expected) => {
    expect((await check([...base, ...objects])).lines).toEqual([expect.stringMatching(expected)]);
  });

  it('if a pod is on a node that stopped reporting', async () => {
    const { lines } = await check([namespace, node('Unknown'), replicaSet, deployment(), pod()]);
    expect(lines).toEqual([expect.stringContaining('on node a, which is not Ready')]);
  });

  it('if a namespace in scope does not exist', async () => {
    expect((await check([])).lines).toEqual([
      expect.stringMatching(/Namespace shop: it does not exist.*namespace-restore/),
    ]);
  });

  it('for a PVC whose namespace is being deleted, although its pod still runs', async () => {
    const rest = [node(), replicaSet, deployment(), pod({}, withPvc), pvc({ status: { phase: 'Bound' } })];
    const terminating = object('Namespace', 'shop', {}, { deletionTimestamp: at(0) });
    expect((await check([namespace, ...rest], { pvc: 'data' })).lines).toEqual([]);
    expect((await check([terminating, ...rest], { pvc: 'data' })).lines).toEqual([
      expect.stringContaining('being deleted'),
    ]);
  });

  it('if a critical namespace has lost its workloads, or one of its Services has', async () => {
    const critical = { criticalNamespaces: ['shop'] };
    const rest = [namespace, object('CronJob', 'report')];
    expect((await check([namespace], critical)).lines).toEqual([expect.stringContaining('has no workload')]);
    expect((await check([...rest, service()], critical)).lines).toEqual([
      expect.stringContaining('no workload matches'),
    ]);
    expect((await check([...rest, service()])).lines).toEqual([]);
    expect((await check([...rest, service(ownedBy('Cluster', 'pg'))], critical)).lines).toEqual([]);
  });

  it.each(['pods', 'statefulsets', 'clusters'])('as inconclusive, at once, if it may not list %s', async (plural) => {
    const { problems, waited } = await check([...base, deployment(), pod()], {}, 'after-change', plural);
    expect(problems).toMatchObject([{ type: 'not-checked', target: expect.stringContaining(plural) }]);
    expect(waited).toBe(0);
  });
});

describe('the outcome check passes', () => {
  const job = { ...ownedBy('Job', 'report'), name: 'report-x' };
  it.each<[string, KubernetesObject[]]>([
    ['a working application', [deployment(), pod(), service(), slice]],
    ['a workload that is scaled to zero', [deployment(0), service()]],
    ['a pod that is shutting down', [deployment(), pod(), pod({}, {}, { name: 'old', deletionTimestamp: at(30) })]],
    ['a failed Job', [deployment(0), pod({ phase: 'Failed', conditions: [] }, {}, job)]],
    ['a running Job that is not Ready', [deployment(0), pod({ conditions: [] }, { restartPolicy: 'Never' }, job)]],
    ['an unused PVC that waits for its first consumer', [deployment(0), pvc({ spec: { storageClassName: 'gp3' } })]],
  ])('%s', async (_name, objects) => {
    expect((await check([...base, ...objects], { criticalNamespaces: ['shop'] })).lines).toEqual([]);
  });

  it('and names what a user has annotated', async () => {
    const annotations = { 'rekindle.io/outcome-check': 'ignore' };
    const expected = { lines: [], ignored: [expect.stringContaining('Deployment shop/web')] };
    expect(await check([...base, deployment(1, { annotations })])).toMatchObject(expected);
    expect(await check([object('Namespace', 'shop', {}, { annotations }), deployment()])).toMatchObject(expected);
  });

  it('a node replacement despite a pod that was crash-looping before, but not one that crashes on its new node', async () => {
    const scope = { namespaces: null, infrastructureOnly: true } as const;
    const scheduledAt = (seconds: number) => [...base, deployment(), pod(waitingFor('CrashLoopBackOff', seconds))];
    expect(await check(scheduledAt(-60), scope)).toMatchObject({ problemCount: 0, ignored: [expect.any(String)] });
    expect(await check(scheduledAt(5), scope)).toMatchObject({ problemCount: 1, ignored: [] });
  });

  it('a node replacement despite Pending pods that are older than the failure, or that cannot run on its groups', async () => {
    const zone = 'topology.kubernetes.io/zone';
    const spec = { providerID: 'aws:///us-east-1b/i-0123456789abcdef0', taints: [{ key: 'db', effect: 'NoSchedule' }] };
    const member = object(
      'Node',
      'member',
      { spec, status: { conditions: conditions('True') } },
      { labels: { [zone]: 'b' } },
    );
    const scope = {
      namespaces: null,
      infrastructureOnly: true,
      autoScalingGroups: ['db'],
      nodesFailedAt: start - 600_000,
    } as const;
    const count = async (podSpec: object, seconds: number) => {
      const pending = pod(unscheduled, { nodeName: undefined, ...podSpec }, { creationTimestamp: at(seconds) });
      return (await check([...base, member, deployment(), pending], scope)).problemCount;
    };
    const tolerations = [{ key: 'db', operator: 'Exists' }];
    expect([await count({ tolerations }, -900), await count({}, -60)]).toEqual([0, 0]);
    // The group has no node left in zone c.
    expect([
      await count({ tolerations }, -60),
      await count({ tolerations, nodeSelector: { [zone]: 'c' } }, -60),
    ]).toEqual([1, 1]);
  });

  it('a node replacement despite a PVC that was recreated empty, only if none of its pods can run on its groups', async () => {
    const spec = { providerID: 'aws:///us-east-1b/i-0123456789abcdef0', taints: [{ key: 'db', effect: 'NoSchedule' }] };
    const member = object('Node', 'member', { spec, status: { conditions: conditions('True') } });
    const emptied = pvc({ status: { phase: 'Bound' } }, { creationTimestamp: at(0) });
    const former = object('PersistentVolume', 'former', {
      spec: { claimRef: { namespace: 'shop', name: 'data', uid: 'former' } },
      status: { phase: 'Released' },
    });
    const checkWith = (pods: KubernetesObject[], scope: object = { autoScalingGroups: ['db'] }) =>
      check([...base, member, emptied, former, ...pods], { namespaces: null, infrastructureOnly: true, ...scope });
    const elsewhere = pod({}, withPvc, { ownerReferences: [] });
    const tolerations = [{ key: 'db', operator: 'Exists' }];
    const tolerating = pod({}, { ...withPvc, tolerations }, { name: 'db', ownerReferences: [] });
    const isAboutPvc = expect.stringMatching(/shop\/data.*recreated empty/);

    const outcome = await checkWith([elsewhere]);
    expect(outcome.ignored).toContainEqual(isAboutPvc);
    expect(outcome.lines).not.toContainEqual(isAboutPvc);
    for (const pods of [[], [tolerating], [elsewhere, tolerating]])
      expect((await checkWith(pods)).lines).toContainEqual(isAboutPvc);
    expect((await checkWith([elsewhere], {})).lines).toContainEqual(isAboutPvc);
    for (const nodeName of ['member', 'replaced']) {
      const bound = pod({}, { ...withPvc, nodeName }, { ownerReferences: [] });
      expect((await checkWith([bound])).lines).toContainEqual(isAboutPvc);
    }
  });

  it.each([
    ['a node selector', (host) => ({ nodeSelector: { 'kubernetes.io/hostname': host } })],
    ['a required hostname', (host) => requiring('matchExpressions', 'kubernetes.io/hostname', host)],
    ['a required node name', (host) => requiring('matchFields', 'metadata.name', host)],
  ])('a node replacement despite a Pending pod with %s, only if that node is in another group', async (_what, pin) => {
    const spec = { providerID: 'aws:///us-east-1b/i-0123456789abcdef0' };
    const member = object('Node', 'member', { spec, status: { conditions: conditions('True') } });
    const scope = { namespaces: null, infrastructureOnly: true, autoScalingGroups: ['db'] } as const;
    const checkWith = (host: string) =>
      check([...base, member, deployment(), pod(unscheduled, { nodeName: undefined, ...pin(host) })], scope);

    expect((await checkWith('a')).lines).toEqual([]);
    expect((await checkWith('replaced')).lines).toEqual([expect.stringContaining('shop/web')]);
  });

  describe('a node replacement despite the DaemonSet and static pods of a fenced node', () => {
    const scope = { namespaces: null, infrastructureOnly: true, fencedNodes: ['a'] } as const;
    const labels = { 'node-role.kubernetes.io/control-plane': '' };
    const down = [namespace, object('Node', 'a', { status: { conditions: conditions('Unknown') } }, { labels })];
    const daemonSet = object('DaemonSet', 'proxy', { spec: { template }, status: { desiredNumberScheduled: 1 } });
    const daemonPod = (status = {}) => pod(status, {}, ownedBy('DaemonSet', 'proxy'));
    const mirror = { name: 'etcd-a', ownerReferences: [], annotations: { 'kubernetes.io/config.mirror': 'x' } };
    const nodeBound = [...down, daemonSet, daemonPod(), pod({}, {}, mirror)];

    it('and lists them', async () => {
      const listed = expect.stringContaining('its node stays down, as planned');
      expect(await check(nodeBound, scope)).toMatchObject({ lines: [], ignored: [listed, listed] });
    });

    it('but counts them on a node that the plan did not name, and does not advise to replace a control-plane node', async () => {
      const advice = expect.stringContaining('Start or repair control-plane node a');
      expect((await check(nodeBound, { ...scope, fencedNodes: ['b'] })).lines).toEqual([advice, advice]);
    });

    it('but counts a pod that should have moved', async () => {
      const { lines } = await check([...down, replicaSet, deployment(), pod()], scope);
      expect(lines).toEqual([expect.stringMatching(/^Deployment shop\/web: .*rekindle start node-replacement/)]);
    });

    it('but counts a DaemonSet pod that crashes once the node is back', async () => {
      const objects = [namespace, node(), daemonSet, daemonPod(waitingFor('CrashLoopBackOff', 5))];
      expect(await check(objects, scope)).toMatchObject({ problemCount: 1, ignored: [] });
    });
  });

  it('a selective restore despite workloads outside its selection', async () => {
    const objects = [...base, deployment(1, { labels: { tier: 'front' } })];
    const count = async (scope: Partial<OutcomeScope>) => (await check(objects, scope)).problemCount;
    expect([await count({ resources: ['configmaps'] }), await count({ selector: 'tier=back' })]).toEqual([0, 0]);
    expect([await count({ resources: ['deployments.apps'] }), await count({ selector: 'tier=front' })]).toEqual([1, 1]);
  });
});

describe('the outcome check waits', () => {
  const starting = pod({ phase: 'Pending', ...waitingFor('ContainerCreating') });

  it('for a pod that is starting, and says so', async () => {
    const result = await check(
      (seconds) => [...base, deployment(), seconds < 200 ? starting : pod()],
      {},
      'after-change',
    );
    expect(result.lines).toEqual([]);
    expect(result.reports[0]).toMatch(/^Waiting for Deployment shop\/web: .*ContainerCreating/);
  });

  it.each(['after-change', 'unchanged'] as const)(
    'for Kubernetes to replace a pod of a deleted node (%s)',
    async (wait) => {
      const getPod = (seconds: number) => {
        const replacement = pod({ phase: 'Pending', ...waitingFor('ContainerCreating', 80) });
        return seconds < 80 ? pod({}, { nodeName: 'deleted' }) : seconds < 120 ? replacement : pod();
      };
      expect((await check((seconds) => [...base, deployment(), getPod(seconds)], {}, wait)).lines).toEqual([]);
    },
  );

  it.each([
    ['a control-plane node that stopped reporting long ago', { 'node-role.kubernetes.io/control-plane': '' }, 3600, 0],
    ['a worker node that stopped reporting during the recovery', {}, 0, 0],
    ['a worker node that stopped reporting before it, but only briefly', {}, 3600, 1],
  ])('for %s', async (_, labels, secondsAgo, problems) => {
    const silent = object('Node', 'a', { status: { conditions: conditions('Unknown', -secondsAgo) } }, { labels });
    const objects = (seconds: number) => [namespace, seconds < 60 ? silent : node(), replicaSet, deployment(), pod()];
    expect((await check(objects, {}, 'after-change')).lines).toHaveLength(problems);
  });

  it('until its timeout, and then names the cause', async () => {
    const result = await check([...base, deployment(), starting], {}, 'after-change');
    expect(result).toMatchObject({ problemCount: 1, waited: progressTimeouts.starting });
  });

  it('not at all for an old failure if nothing was changed', async () => {
    expect(await check([...base, deployment(), starting], {}, 'unchanged')).toMatchObject({
      problemCount: 1,
      waited: 0,
    });
  });

  it('not for a rollout that begins during the check', async () => {
    const later = object('Pod', 'later', { spec: { nodeName: 'a' }, status: { phase: 'Pending' } });
    const result = await check(
      (seconds) => [...base, deployment(), ...(seconds < 5 ? [starting] : [pod(), later])],
      {},
      'after-change',
    );
    expect(result.lines).toEqual([]);
  });
});

describe('a critical namespace is lost', () => {
  const find = async (objects: readonly KubernetesObject[]) => {
    const { findLosses } = createLossActivities({
      ...createCluster(objects).dependencies,
      zones: { readZoneStatus: vi.fn() },
    });
    return (await findLosses({ cluster: 'prod', region: 'r', namespaces: ['shop'] })).namespaces;
  };

  it('if it is Terminating', async () => {
    expect(await find([object('Namespace', 'shop', {}, { deletionTimestamp: at(-60) })])).toEqual(['shop']);
    expect(await find([namespace])).toEqual([]);
  });
});

describe('a PVC that was recreated after its snapshot', () => {
  const ofCluster = (name: string) => ({ [`kubernetes.io/cluster/${name}`]: 'owned' });
  const volumeId = 'vol-0123456789abcdef0';
  const pv = object('PersistentVolume', 'pv', { spec: { csi: { driver: 'ebs.csi.aws.com', volumeHandle: volumeId } } });

  function createDependencies(claim: KubernetesObject, snapshotOwner = 'prod', others = [pod({}, withPvc)]) {
    const tags = {
      'kubernetes.io/created-for/pvc/namespace': 'shop',
      'kubernetes.io/created-for/pvc/name': 'data',
      ...ofCluster(snapshotOwner),
    };
    const ec2 = {
      volume: async () => ({ volumeId, state: 'in-use', sourceSnapshotId: null, tags: ofCluster('prod') }),
      snapshots: async () => [{ snapshotId: 'snap-1', volumeId: 'vol-1', startedAt: at(-600), tags }],
      volumesLike: async () => [],
      impairedVolumes: async () => new Map(),
    };
    const { dependencies } = createCluster([...base, deployment(), ...others, pv, claim]);
    return { ...dependencies, regions: { region: () => ec2 as never }, zones: {} as never };
  }

  it.each([
    ['is found before it is bound', {}, 'prod', ['data']],
    ['is not lost if it has a data source', { dataSource: { kind: 'VolumeSnapshot', name: 'a' } }, 'prod', []],
    ["is not lost if the snapshot is another cluster's", {}, 'staging', []],
  ])('%s', async (_title, spec, snapshotOwner, expected) => {
    const claim = pvc({ spec, status: { phase: 'Pending' } }, { creationTimestamp: at(-5) });
    const { findLosses } = createLossActivities(createDependencies(claim, snapshotOwner));
    const { claims } = await findLosses({ cluster: 'prod', region: 'r', namespaces: [] });
    expect(claims.map(({ name }) => name)).toEqual(expected);
  });

  it.each([
    ['is a rebuilt member if a peer predates the snapshot', true, 'main', -900, []],
    ['is lost if its peer is new too', true, 'main', -5, ['data']],
    ['is lost if only another database is older', true, 'other', -900, ['data']],
    ['is lost if its operator rebuilds nothing', false, 'main', -900, ['data']],
  ])('%s', async (_title, rebuildsMembers, database, peerAge, expected) => {
    const member = (name, db) => {
      const volumes = [name, 'shared'].map((claimName) => ({ persistentVolumeClaim: { claimName } }));
      return object('Pod', name, { spec: { volumes } }, { namespace: 'shop', labels: { db } });
    };
    const pending = (name, age) =>
      pvc({ spec: {}, status: { phase: 'Pending' } }, { name, creationTimestamp: at(age) });
    const others = [
      member('data', 'main'),
      member('peer', database),
      pending('peer', peerAge),
      pending('shared', -900),
    ];
    const { findLosses } = createLossActivities({
      ...createDependencies(pending('data', -5), 'prod', others),
      operatorsOf: () => [{ apiVersion: 'example.org/v1', kind: 'Db', nameLabel: 'db', rebuildsMembers }],
    });
    const { claims } = await findLosses({ cluster: 'prod', region: 'r', namespaces: [] });
    expect(claims.map(({ name }) => name)).toEqual(expected);
  });

  it.each([
    ['fails the run if it is newer', {}, ['shop/other', 'web'], [expect.stringContaining('snap-1')]],
    ['is left to the plan if it is older than the run', { creationTimestamp: at(-5) }, [], []],
    ['passes if the run restored it', {}, ['shop/data'], []],
    ['passes if the run restored its namespace', {}, ['shop'], []],
    ['passes if the run restored the whole scope', {}, undefined, []],
    ['passes if it is ephemeral', { ownerReferences: [{ kind: 'Pod', name: 'web', uid: 'u' }] }, [], []],
  ])('%s', async (_title, metadata, restored, expected) => {
    const claim = pvc(
      { spec: { volumeName: 'pv' }, status: { phase: 'Bound' } },
      { creationTimestamp: at(0), ...metadata },
    );
    const input = {
      cluster: 'prod',
      region: 'r',
      scope: { namespaces: ['shop'] },
      startedAt: start + 900,
      wait: 'after-change',
      restored,
    } as const;
    const { problems } = await createOutcomeActivities(createDependencies(claim)).checkOutcome(input);
    expect(problems.map(({ cause }) => cause)).toEqual(expected);
  });
});

it.each([
  ['in one zone', 'b', 5, '', [0, 0]],
  ['that the recovery has split', 'c', 5, '', [1, 0]],
  ['that were split before', 'c', -60, '', [0, 1]],
  ['that the worker may not find', 'c', 5, 'cronjobs', [1, 0]],
])("checks a CronJob's volumes %s", async (_title, second, createdAt, forbidden, expected) => {
  const storage = Object.entries({ data: 'b', dump: second }).flatMap(([name, zone]) => [
    object('PersistentVolumeClaim', name, { spec: { volumeName: name } }),
    object(
      'PersistentVolume',
      name,
      { spec: { csi: { driver: 'ebs.csi.aws.com', volumeHandle: 'vol-0123456789abcdef0' } } },
      { labels: { 'topology.kubernetes.io/zone': zone }, creationTimestamp: at(createdAt) },
    ),
  ]);
  const volumes = ['data', 'dump'].map((claimName) => ({ persistentVolumeClaim: { claimName } }));
  const cronJob = object('CronJob', 'dump', { spec: { jobTemplate: { spec: { template: { spec: { volumes } } } } } });
  const scope = { infrastructureOnly: true, movesVolumes: true };
  const usable = { ...node(), metadata: { name: 'a', labels: { 'topology.kubernetes.io/zone': 'c' } } };
  const { problems, ignored } = await check([cronJob, usable, ...storage], scope, 'none', forbidden);
  expect([problems.length, ignored.length]).toEqual(expected);
  expect(problems.flatMap(({ nextActions = [] }) => nextActions)).toMatchObject(
    expected[0] && !forbidden ? [{ input: { pvc: 'data', zone: 'c' } }] : [],
  );
});

it.each([
  ['forbidden', { problems: [{ target: 'EC2 instances', type: 'not-checked' }] }],
  ['unavailable', { problems: [], ignored: [expect.stringContaining('not checked')] }],
])('the instances of Ready nodes are unknown if EC2 is %s', async (code, expected) => {
  const onEc2 = { ...node(), spec: { providerID: 'aws:///us-east-1a/i-0123456789abcdef0' } };
  const { dependencies } = createCluster([namespace, onEc2, replicaSet, deployment(), pod()]);
  const machines = { region: () => ({ machines: () => Promise.reject(new RekindleError(code, 'EC2')) }) };
  const input = { cluster: 'prod', region: 'r', scope: { namespaces: ['shop'] }, startedAt: start, wait: 'none' };
  expect(await createOutcomeActivities({ ...dependencies, machines }).checkOutcome(input)).toMatchObject(expected);
});

it('the outcome check does not wait out a pod that lacks its Secret', async () => {
  const volumes = [{ name: 'tls', secret: { secretName: 'tls' } }];
  const creating = pod({ phase: 'Pending', ...waitingFor('ContainerCreating', 0) }, { volumes });
  const { lines, waited } = await check([...base, deployment(), creating], {}, 'after-change');
  expect(lines).toEqual([expect.stringContaining('needs Secret tls, which does not exist')]);
  expect(waited).toBeLessThan(60);
});

describe('the advice for the pod of an intact volume', () => {
  const zone = 'topology.kubernetes.io/zone';
  const inZone = (name: string, labels = {}) =>
    object('Node', name, { status: { conditions: conditions('True') } }, { labels: { [zone]: name, ...labels } });
  const terms = [{ matchExpressions: [{ key: zone, operator: 'In', values: ['a'] }] }];
  const storage = [
    pvc({ spec: { volumeName: 'pv' }, status: { phase: 'Bound' } }),
    object('PersistentVolume', 'pv', { spec: { nodeAffinity: { required: { nodeSelectorTerms: terms } } } }),
  ];
  const workload = [namespace, replicaSet, deployment(), ...storage];
  const pending = pod(unscheduled, { nodeName: undefined, nodeSelector: { pool: 'db' }, ...withPvc });

  it.each([
    ['no node matches', [inZone('a'), inZone('b')], /in a\)\. Add a node in a that matches.*"zone":"b"/],
    ['only another zone matches', [inZone('a'), inZone('b'), inZone('c', { pool: 'db' })], /"zone":"c"/],
    [
      'a node of its zone is full',
      [inZone('a', { pool: 'db' }), inZone('b')],
      /Add a node in a that fits the pod\. Run/,
    ],
  ])('names the zone if %s', async (_name, nodes, expected) => {
    expect((await check([...workload, ...nodes, pending])).lines).toEqual([expect.stringMatching(expected)]);
  });

  const pool = (spec: object, labels = { pool: 'db' }, rest = {}) => ({
    kind: 'NodePool',
    metadata: { name: 'pool' },
    spec: { template: { metadata: { labels }, spec }, ...rest },
  });
  it.each([
    ['was deleted', pool({}, { pool: 'web' }), /no node or NodePool matches it.*nodepools\.karpenter\.sh/],
    [
      'excludes the zone',
      pool({ requirements: [{ key: zone, operator: 'In', values: ['c'] }] }),
      /NodePool pool cannot use a\).*"zone":"c"/,
    ],
    ['is at its limit', pool({}, undefined, { limits: { cpu: '0' } }), /NodePool pool has reached its cpu limit/],
    ['can launch a node', pool({}), /\(its volume is in a\)\. Add a node in a that fits/],
  ])('says so if its NodePool %s', async (_name, nodePool, expected) => {
    const { dependencies } = createCluster([...workload, ...['a', 'b', 'c'].map((name) => inZone(name)), pending]);
    const port = dependencies.clusters.cluster();
    const list = port.list.bind(port);
    port.list = async (listed, selection) => (listed.kind === 'NodePool' ? [nodePool] : list(listed, selection));
    const input = { cluster: 'prod', region: 'r', scope: { namespaces: ['shop'] }, startedAt: start, wait: 'none' };
    const { problems } = await createOutcomeActivities(dependencies).checkOutcome(input);
    expect(problems.map(({ cause, next }) => `${cause}. ${next}`)).toEqual([expect.stringMatching(expected)]);
  });

  it('offers to replace the data only if the operator named the PVC and nothing was changed', async () => {
    const objects = [...workload, node(), pod(waitingFor('CrashLoopBackOff'), withPvc)];
    const named = await check(objects, { pvc: 'data' }, 'unchanged');
    expect(named.lines).toEqual([expect.stringMatching(/--previous.*recover pvc data -n shop -c prod --force/)]);
    expect(named.problems[0].nextActions).toBeUndefined();
    for (const other of [await check(objects, {}, 'unchanged'), await check(objects, { pvc: 'data' })])
      expect(other.lines).toEqual([expect.not.stringContaining('--force')]);
  });
});
