import { expect, it } from 'vitest';
import { kinds } from '../../../../activities/kubernetes/api/kinds.ts';
import { listSubjects, readProduction } from '../../../../activities/restore-tests/subjects.ts';
import { FakeKubernetes } from '../../../adapters/fake-kubernetes.ts';

async function listUntested({ volumeName = undefined, podPhase = null, onlyPvc = null }) {
  const api = new FakeKubernetes();
  api.add(kinds.claim, { metadata: { namespace: 'shop', name: 'dumps' }, spec: { volumeName } });
  if (podPhase !== null) {
    const volumes = [{ name: 'dumps', persistentVolumeClaim: { claimName: 'dumps' } }];
    const spec = { containers: [{ name: 'dump', image: 'busybox' }], volumes };
    api.add(kinds.pod, { metadata: { namespace: 'shop', name: 'dump' }, spec, status: { phase: podPhase } });
  }
  const production = await readProduction(api, 'shop', [], new AbortController().signal);
  return listSubjects(production, onlyPvc).untested;
}

it('a restore test skips a PVC that waits for its first pod', async () => {
  expect(await listUntested({})).toEqual([]);
});

it.each([
  ['whose PV is gone', { volumeName: 'deleted' }],
  ['that a Pending pod waits for', { podPhase: 'Pending' }],
  ['that the user named', { onlyPvc: 'dumps' }],
])('a restore test reports an unbound PVC %s', async (_which, shape) => {
  expect(await listUntested(shape)).toEqual([{ pvc: 'dumps', why: 'it is not bound' }]);
});
