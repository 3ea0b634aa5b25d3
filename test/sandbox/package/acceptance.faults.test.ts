/** `npm run acceptance` on EKS clusters with the permissions of docs/install.md and docs/failover.md. */
import { delimiter, join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { mergePatches } from '../../../activities/kubernetes/api/port.ts';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { userAgent } from '../../../sandbox/controllers/user-agent.ts';
import { type ClusterAccess, openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { listResources, runAcceptance } from '../../worlds/acceptance-run.ts';
import { startFailoverClusters } from '../../worlds/failover-stacks.ts';
import { withInventory } from '../../worlds/own-inventory.ts';
import { ownSandbox } from '../own-sandbox.ts';

const { sandbox, dispose } = ownSandbox();
const small = ['--yes', '--size', '4Mi'];
let env: Record<string, string>;
let prod: ClusterAccess;
let before: string[];

beforeAll(async () => {
  await startFailoverClusters(sandbox);
  prod = await openCluster(sandbox.context);
  const copy = {
    region: 'us-west-2',
    roleArn: 'arn:aws:iam::210987654321:role/rekindle-dr',
    shareKmsKeyId: 'arn:aws:kms:us-east-1:123456789012:key/11111111-1111-4111-8111-111111111111',
    lockDays: 7,
  };
  const patch = { clusters: { prod: { policies: { backups: { default: { copies: [copy] } } } } } };
  const PATH = [join(sandbox.dir, 'bin'), process.env.PATH].join(delimiter);
  env = { ...withInventory(sandbox, 'acceptance', (inventory) => mergePatches(inventory, patch)).env, PATH };
  before = await listResources(env);
}, 900_000);

afterAll(dispose);

it.each([
  [[], /creates and then deletes:.*Nothing was changed/s],
  [['--yes', '--context', 'dr'], 'The context dr is not the cluster prod'],
  [['--yes', '--clean-up', 'production'], 'Use the namespace of an earlier run'],
])('changes nothing with %j', async (args, message) => {
  expect(await runAcceptance(env, args)).toMatchObject({ code: 1, output: expect.stringMatching(message) });
  expect(await listResources(env)).toEqual(before);
});

it('passes although EC2 denies calls on deleted volumes, and leaves nothing in either account', {
  timeout: 900_000,
}, async ({ onTestFinished }) => {
  await sandbox.break('aws-deleted-volumes-denied');
  onTestFinished(() => sandbox.heal('aws-deleted-volumes-denied'));
  const { code, output, record } = await runAcceptance(env, [...small, '--offsite']);
  console.log(output);

  expect(output).toMatch(/\n7 passed, 0 failed\n$/);
  expect(code).toBe(0);
  expect(JSON.parse(record).recoveries[0]).toMatchObject({ scenario: 'volume-rebind', result: 'recovered' });
  expect(record).not.toMatch(/\d{12}|arn:|vol-|snap-|prod/);
  expect(await listResources(env)).toEqual(before);
  const dr = await openCluster(sandbox.context, 'dr');
  expect(await dr.front.carriedOut('CopySnapshot')).toBeGreaterThan(0);
  expect(await dr.cloud.snapshots({ 'tag-key': 'rekindle.io/offsite-backup' })).toEqual([]);
});

it.for([
  ['database', 'CreateVolume'],
  ['lost volume', 'AttachVolume'],
])('fails at "%s" if the CSI driver may not call %s', async ([failing, action], { onTestFinished }) => {
  onTestFinished(() => prod.front.removeFaults());
  const deny = (denied) => prod.front.fail({ userAgent, action: denied, code: 'UnauthorizedOperation', status: 403 });
  await deny('DeleteVolume');

  const { code, output, record } = await runAcceptance(env, small, (title) => title === failing && deny(action));

  expect(output).toContain(`${failing}: the EBS CSI driver lacks an AWS permission`);
  expect(output).toMatch(/passed, 1 failed\n$/);
  expect(code).toBe(1);
  expect(JSON.parse(record).awsErrors).toContain('UnauthorizedOperation');
  expect(await listResources(env)).toEqual(before);
});

it.each(['SIGINT', 'SIGKILL'])('leaves nothing after %s during a recovery', async (name) => {
  let { output } = await runAcceptance(env, small, async (title, signal) => {
    if (title === 'clean-up') signal('SIGINT');
    if (title !== 'lost volume') return;
    const listCreated = () => prod.cloud.volumes({ 'tag-key': 'rekindle.io/recovery' });
    await expect.poll(listCreated, { timeout: 200_000 }).not.toEqual([]);
    signal(name);
  });
  if (name === 'SIGKILL')
    ({ output } = await runAcceptance(env, ['--yes', '--clean-up', /rekindle-acceptance-\w+/.exec(output)[0]]));
  else expect(output).toContain(': interrupted');

  expect(output).toMatch(/clean-up +passed/);
  expect(await listResources(env)).toEqual(before);
});

it('replaces a node and evacuates a zone on request', { timeout: 900_000 }, async () => {
  const features = ['volume-rebind', 'node-replacement', 'zone-evacuation'];
  const { REKINDLE_CONFIG } = withInventory(sandbox, 'fewer', (all) =>
    mergePatches(all, { clusters: { prod: { features } } }),
  ).env;

  const { output } = await runAcceptance(env, [...small, '--nodes', '--zones', '--config', REKINDLE_CONFIG]);

  expect(output).toMatch(/deleted namespace +not run.*\n7 passed, 0 failed\n$/s);
  expect((await prod.api.list(resources.nodes)).items.filter(({ spec }) => spec.unschedulable)).toEqual([]);
});
