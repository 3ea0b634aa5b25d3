import { expect, it } from 'vitest';
import { findWrittenSets } from '../../../../../activities/kubernetes/workloads/pvc-sets.ts';
import { groupBy } from '../../../../../lib/objects.ts';

const metadata = (name, rest = {}) => ({ namespace: 'shop', name, ...rest });
const mounting = (...names) => ({
  volumes: names.map((name) => ({ name, persistentVolumeClaim: { claimName: name, readOnly: name === 'seed' } })),
});
const pod = (...names) => ({ metadata: metadata('pod'), spec: mounting(...names) });
const workload = (spec, templates = []) => ({
  metadata: metadata('db'),
  spec: { template: { spec }, volumeClaimTemplates: templates.map((name) => ({ metadata: { name } })) },
});
const ofJob = metadata('dump', { ownerReferences: [{ kind: 'Job', controller: true }] });

it.each([
  ['pods that share a PVC', [pod('a', 'b'), pod('c', 'b')], [['a', 'b', 'c'], ['d']]],
  ['a Deployment without pods', [workload(mounting('a', 'b'))], [['a', 'b']]],
  [
    'each member of a StatefulSet',
    [workload({}, ['data', 'wal'])],
    [['data-db-1', 'wal-db-1'], ['data-db-11', 'wal-db-11'], ['data-db-2-1']],
  ],
  ['a file share', [pod('a', 'share'), pod('b', 'share')], [['a'], ['b'], ['share']]],
  ['a read-only PVC', [pod('a', 'seed')], [['a'], ['seed']]],
  ['a Job with its own PVCs', [{ ...pod('a', 'b'), metadata: ofJob }], [['a', 'b']]],
  ['a backup job', [pod('a'), { ...pod('a', 'b'), metadata: ofJob }], [['a'], ['b']]],
])('groups the PVCs for %s', (_title, users, sets) => {
  const pvcs = sets.flat().map((name) => ({
    metadata: metadata(name),
    spec: { accessModes: [name === 'share' ? 'ReadWriteMany' : 'ReadWriteOnce'] },
  }));
  const findSet = findWrittenSets(pvcs, users);
  expect([...groupBy(sets.flat(), (name) => findSet(`shop/${name}`)).values()]).toEqual(sets);
});
