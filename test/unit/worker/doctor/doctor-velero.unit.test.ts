import { expect, it } from 'vitest';
import { kinds } from '../../../../activities/kubernetes/api/kinds.ts';
import { veleroKinds } from '../../../../activities/velero/api/objects.ts';
import { checkVelero } from '../../../../worker/doctor/check-storage.ts';
import { FakeKubernetes } from '../../../adapters/fake-kubernetes.ts';

const now = Date.parse('2026-01-01T00:10:00Z');

it.each([
  ['it is not installed', null, 'warn', /not installed/, /velero install/],
  ['its bucket is unusable', { phase: 'Unavailable' }, 'warn', /default is Unavailable/, /storage ?location/i],
  [
    'its server stopped to look',
    { phase: 'Available', lastValidationTime: '2026-01-01T00:00:00Z' },
    'warn',
    /no usable/,
    /./,
  ],
  ['all is well', { phase: 'Available', lastValidationTime: '2026-01-01T00:09:50Z' }, 'ok', /usable.*default/, /^$/],
] as const)('the doctor says so when %s', async (_what, status, state, found, mend) => {
  const cluster = new FakeKubernetes();
  const metadata = { namespace: 'velero', name: 'default' };
  if (status !== null) cluster.add(veleroKinds.storageLocation, { metadata, spec: { provider: 'aws' }, status });
  const [finding] = await checkVelero('prod', cluster, 'velero', now);
  expect(finding).toMatchObject({ check: 'cluster prod: Velero', state });
  expect(finding?.found).toMatch(found);
  expect(finding?.mend).toMatch(mend);
});

it.each([
  ['velero/velero:v1.18.3', 'ok', 'Velero v1.18.3 is supported (1.13 to 1.18)'],
  ['registry.example.com:5000/velero:1.13.0-debian-12-r1@sha256:abc', 'ok', 'Velero 1.13.0 is supported'],
  ['velero/velero:v1.12.4', 'warn', 'its backups can be restored, but cluster-backup cannot verify'],
  ['velero/velero:v1.9.7', 'warn', 'older than the supported versions (1.13 to 1.18): backups and restores may fail'],
  ['velero/velero:v0.15.0', 'warn', 'older than the supported versions'],
  ['velero/velero:v1.19.0-rc.1', 'warn', 'newer than the supported versions'],
  ['velero/velero:v2.15.0', 'warn', 'newer than the supported versions'],
  ['velero/velero:latest', 'warn', 'could not be determined'],
  ['registry.example.com:5000/velero@sha256:1234', 'warn', 'could not be determined'],
  [null, 'warn', 'could not be determined'],
])('the version of the image %s is reported as %s', async (image, state, found) => {
  const cluster = new FakeKubernetes();
  cluster.add(veleroKinds.storageLocation, {
    metadata: { namespace: 'velero', name: 'default' },
    spec: { provider: 'aws' },
  });
  const spec = {
    template: {
      spec: {
        containers: [
          { name: 'proxy', image: 'proxy:1.15.0' },
          { name: 'velero', image },
        ],
      },
    },
  };
  if (image !== null) cluster.add(kinds.deployment, { metadata: { namespace: 'velero', name: 'velero' }, spec });
  const [, finding] = await checkVelero('prod', cluster, 'velero', now);
  expect(finding).toMatchObject({
    check: 'cluster prod: Velero version',
    state,
    found: expect.stringContaining(found),
  });
});
