import { expect, it, vi } from 'vitest';
import { ClientError } from '../../../../client/recoveries/client-error.ts';
import { findRpoGaps } from '../../../../server/console/pages/time-axis.ts';
import { browserOf } from '../api/browser-of.ts';
import { ago, backupsOf, day, fleetOf, hour, pointOf } from './fleet.ts';

const path = '/restore-points?cluster=prod&namespace=shop';

it.each([
  ['daily points', [3, 27, 51], []],
  ['a start that is seconds late', [3, 27.005], []],
  ['a missed day', [3, 51], [48]],
  ['an old newest point', [25, 49], [25]],
])('finds the gaps over a 24 h target with %s', (_name, hoursAgo, expected) => {
  const gaps = findRpoGaps(
    hoursAgo.map((hours) => pointOf(hours * hour)),
    86_400,
    Date.now(),
  );
  expect(gaps.map(({ from, to }) => Math.round((to - from) / hour))).toEqual(expected);
});

it('lets neither an unusable point nor the copy of one PVC close a gap of the namespace', async () => {
  const points = [
    pointOf(hour, { provedAt: ago(0) }),
    pointOf(hour, { domain: 'elsewhere', region: 'us-west-2' }),
    pointOf(day, { usable: false, because: 'it failed' }),
    pointOf(day, { kind: 'ebs-snapshot', claim: 'shop/data' }),
    pointOf(2 * day + hour),
  ];
  const backups = vi.fn(async () => backupsOf(points, { pointsOmitted: 7, unread: ['K10: forbidden'] }));
  const { open, logIn } = browserOf({ ...fleetOf(1), backups });
  await logIn('operator');
  const { body } = await open(path);
  expect(body).toMatch(/K10: forbidden.*omits 7 older.*No restore point for 48.h.*Verified 20.*Unusable/s);
  expect(body).toContain('Off-site: us-west-2');
  expect(body.match(/<form method="post" action="\/start/g)).toHaveLength(4);
  expect(backups).toHaveBeenCalledWith(expect.objectContaining({ complete: true }), expect.anything());
  await logIn('viewer');
  expect((await open(path)).body).not.toContain('action="/start');
});

it.each([
  [
    'volume-rebind',
    'ebs-snapshot',
    'snap-01',
    'shop/data',
    { pvc: 'data', snapshotId: 'snap-01', approval: 'required' },
  ],
  ['volume-rebind', 'volume-snapshot', 'shop/daily', 'shop/data', { pvc: 'data', snapshotId: 'daily', force: true }],
  ['namespace-restore', 'velero-backup', 'nightly', null, { namespaces: ['shop'], backup: 'nightly' }],
] as const)('starts a dry run of %s from the very %s that was clicked', async (slug, kind, name, claim, input) => {
  const point = pointOf(day, { kind, name, claim });
  const { open, send, logIn, done } = browserOf({ backups: async () => backupsOf([point]) });
  await logIn('operator');
  const [, action = '', form = ''] = /action="(\/start[^"]+)">(.*?)<\/form>/.exec((await open(path)).body) ?? [];
  const fields = [...form.matchAll(/name="([^"]+)" value="([^"]*)"/g)].map(([, name, value]) => [name, value]);
  expect((await send(action, Object.fromEntries(fields))).statusCode).toBe(303);
  expect((done.at(-1) as unknown[]).slice(3, 5)).toMatchObject([{ slug }, { ...input, cluster: 'prod', dryRun: true }]);
});

it.each([
  ['is running', async () => null, 'Listing restore points'],
  ['failed', () => Promise.reject(new ClientError('no-worker', 'no worker')), 'could not be listed: no worker'],
  ['found nothing', async () => backupsOf([]), 'no restore points found'],
])('says that the listing %s', async (_name, backups, expected) => {
  const { open, logIn } = browserOf({ backups });
  await logIn('viewer');
  expect((await open(path)).body).toContain(expected);
});
