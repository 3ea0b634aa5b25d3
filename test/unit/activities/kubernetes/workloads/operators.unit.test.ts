import { expect, it } from 'vitest';
import { kind, kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import { findRecreatedClaims } from '../../../../../activities/kubernetes/lost-volumes/lost-claims.ts';
import { readClaimFacts } from '../../../../../activities/kubernetes/volumes/read-claim-facts.ts';
import { claimTags } from '../../../../../contracts/cluster-tags.ts';
import { listOperators } from '../../../../../contracts/operators/match.ts';
import { builtInOperators } from '../../../../../contracts/operators/table.ts';
import { FakeKubernetes } from '../../../../adapters/fake-kubernetes.ts';
import { TestPace } from '../../../../adapters/test-pace.ts';
import { createClaimOperations } from '../../../../adapters/volume-operations.ts';

const { signal } = new AbortController();
const namespace = 'shop';
const example = {
  ...{ name: 'Example', apiVersion: 'example.com/v1', kind: 'Database', plural: 'databases' },
  pause: { field: ['metadata', 'annotations', 'example.com/paused'], value: 'true' },
};
const rows = listOperators([example]);
const ownedBy = ({ apiVersion, kind }) => [{ apiVersion, kind, name: 'main', uid: 'owner', controller: true }];
const podSpec = { containers: [], volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data-0' } }] };

/** A pod that its operator owns directly. */
function createWorld(row, metadata = {}) {
  const cluster = new FakeKubernetes();
  const resource = kind(row.apiVersion, row.kind, row.plural);
  cluster.add(resource, { metadata: { namespace, name: 'main' }, spec: {} });
  cluster.add(kinds.claim, { metadata: { namespace, name: 'data-0' }, spec: {} });
  const pod = { namespace, name: 'main-0', ownerReferences: ownedBy(row), ...metadata };
  cluster.add(kinds.pod, { metadata: pod, spec: podSpec, status: { phase: 'Running' } });
  const read = (known = rows) =>
    readClaimFacts(cluster, { cluster: 'prod', namespace, claim: 'data-0' }, signal, known);
  return { cluster, read, readResource: () => cluster.read(resource, { namespace, name: 'main' }) };
}

it.each(builtInOperators.filter(({ procedure }) => procedure))(
  'the procedure for $kind has the real names',
  async (row) => {
    const { operator, consumers } = await createWorld(row).read();

    expect(operator.procedure).toMatch(
      new RegExp(`^The procedure for ${row.name}, untested by Rekindle: .*kubectl -n shop .*main-0`),
    );
    expect(operator.procedure).not.toMatch(/[{}]/);
    expect(consumers).toMatchObject([{ means: { kind: 'impossible', why: expect.stringContaining('hold-allowed') } }]);
  },
);

it("Strimzi's pod, which a StrimziPodSet owns, is stopped once it has the annotation", async () => {
  const podSet = { apiVersion: 'core.strimzi.io/v1', kind: 'StrimziPodSet', plural: 'strimzipodsets' };
  const metadata = { labels: { 'strimzi.io/cluster': 'main' }, annotations: { 'rekindle.io/hold-allowed': 'true' } };

  expect(await createWorld(podSet, metadata).read()).toMatchObject({
    operator: { name: 'Strimzi' },
    consumers: [{ means: { kind: 'restart' } }],
  });
});

it("an operator of the inventory's stays paused until the last of two recoveries releases it", async () => {
  const { cluster, read, readResource } = createWorld(example);
  expect((await read(builtInOperators)).consumers[0].means.kind).toBe('impossible');
  const { kind, name, uid, reconcilers } = (await read()).consumers[0];
  const { holdWorkload, releaseWorkload } = createClaimOperations({ clusters: cluster.clusters, pace: new TestPace() });
  const by = (id) => ({
    cluster: 'prod',
    recoveryId: id,
    workflowId: id,
    workload: { kind, namespace, name, uid },
    reconcilers,
  });
  const getAnnotations = async () => (await readResource()).metadata.annotations ?? {};

  for (const id of ['a', 'b']) await holdWorkload(by(id));
  await releaseWorkload(by('a'));
  expect(await getAnnotations()).toHaveProperty(['example.com/paused'], 'true');
  await releaseWorkload(by('b'));
  expect(await getAnnotations()).toEqual({});
});

it.each([
  ['2026-01-01T00:00:00Z', []],
  ['2026-01-03T00:00:00Z', ['main-2']],
])('with a database that was initialised at %s, the PVCs %j may be empty', async (initializedAt, expected) => {
  const port = new FakeKubernetes();
  const systemID = `${(BigInt(Date.parse(initializedAt) / 1000) << 32n) + 77n}`;
  port.add(kind('postgresql.cnpg.io/v1', 'Cluster', 'clusters'), {
    metadata: { namespace, name: 'main' },
    status: { systemID },
  });
  const metadata = {
    namespace,
    name: 'main-2',
    labels: { 'cnpg.io/cluster': 'main' },
    creationTimestamp: '2026-01-03T00:00:00Z',
  };
  const objects = {
    claims: [{ metadata, spec: { volumeName: 'pv' } }],
    volumes: [{ metadata: { name: 'pv' }, spec: { csi: { driver: 'ebs.csi.aws.com', volumeHandle: 'vol-02' } } }],
  };
  const tags = { [claimTags.namespace]: namespace, [claimTags.name]: 'main-2' };
  const snapshots = [{ snapshotId: 'snap-1', volumeId: 'vol-01', startedAt: '2026-01-02T00:00:00Z', tags }];
  const ec2 = { snapshots: async () => snapshots, volumesLike: async () => [] };
  const blank = new Map([['vol-02', { volumeId: 'vol-02', sourceSnapshotId: null, state: 'in-use', tags }]]);

  const found = await findRecreatedClaims(objects, blank, { port, ec2, signal, now: Date.parse('2026-01-04') });

  expect(found.map(({ name }) => name)).toEqual(expected);
});
