import { expect, it } from 'vitest';
import { addClaimNames } from '../../../../activities/kasten/activities.ts';
import type { KubernetesPort } from '../../../../activities/kubernetes/api/port.ts';
import { RekindleError } from '../../../../errors/rekindle-error.ts';

const artifacts = [
  { meta: { spec: { resource: 'persistentvolumeclaims', name: 'data' } } },
  { meta: { spec: { resource: 'secrets', name: 'password' } } },
];

const cluster = {
  cluster: 'prod',
  async read(_kind: unknown, { name }: { name: string }) {
    if (name === 'broken') throw new RekindleError('unavailable', 'K10 failed', { details: { status: 500 } });
    if (name === 'denied') throw new RekindleError('forbidden', 'not for this worker');
    return { metadata: {}, status: { restorePointDetails: { artifacts } } };
  },
} as unknown as KubernetesPort;

it('claims are read of the newest usable snapshot and export of a namespace, and an unreadable point hides no other', async () => {
  const usual = { namespace: 'shop', name: 'point', listed: true, exported: false, takenAt: null, sizeBytes: null };
  const points = [
    { ...usual, content: 'imported', imported: true as const },
    { ...usual, content: 'without-profile', exported: true, obstacle: 'its profile is gone' },
    { ...usual, content: 'snapshot' },
    { ...usual, content: 'export', exported: true },
    { ...usual, content: 'older' },
    { ...usual, content: 'broken', namespace: 'blog' },
    { ...usual, content: 'denied', namespace: 'wiki' },
  ];
  const read = await addClaimNames(cluster, points, new AbortController().signal);
  expect(read).toHaveLength(points.length);
  expect(read.flatMap(({ content, claims }) => (claims ? `${content}: ${claims}` : []))).toEqual([
    'snapshot: data',
    'export: data',
  ]);
});
