/** Whoever can write to Temporal can ask an agent for anything: what an agent does not do for them. */
import fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { S3Regions } from '../../../../../activities/aws/s3/port.ts';
import { createHostActivities } from '../../../../../activities/etcd/agent/activities.ts';
import type { HostActivities } from '../../../../../activities/etcd/agent/host/contract.ts';
import { getAgentBuckets } from '../../../../../config/agent.ts';
import { parseInventory } from '../../../../../config/load.ts';
import { TestPace } from '../../../../adapters/test-pace.ts';
import { type HostFolder, hostFolder } from '../../../../worlds/etcd/host-folder.ts';

const recoveryId = '01234567-89ab-7cde-8f01-23456789abcd';
const places = {
  region: 'us-east-1',
  artefactBucket: 'artefacts',
  ownSnapshotBucket: 'snapshots',
  kmsDemanded: true,
  snapshotBuckets: ['snapshots', 'elsewhere'],
};
const snapshot = { region: 'us-east-1', bucket: 'snapshots', key: 'etcd/prod/snapshots/a.db' };
const sha256 = 'a'.repeat(64);
const endpoints = ['https://10.0.0.1:2379'];
const identity = { recoveryId, workflowId: 'etcd-restore/prod' };
const initialCluster = [{ name: 'prod-1', peerUrl: 'https://10.0.0.1:2380' }];
const prepare = {
  ...identity,
  snapshot,
  sha256,
  initialCluster,
  tokenKey: `etcd/prod/restores/${recoveryId}/token-1`,
  bumpRevision: 1_000,
};
let here: HostFolder;
let agent: HostActivities;
/** Everything that was asked of S3 or of a program. */
let asked: string[];

/** By name and with any input, as it comes from Temporal. */
const ask = (name: string, input: unknown) =>
  (agent as unknown as Record<string, (input: unknown) => Promise<unknown>>)[name]?.(input);

beforeEach(() => {
  here = hostFolder();
  asked = [];
  const stores: S3Regions = {
    region: (region) => {
      asked.push(region);
      throw new Error('reached S3');
    },
  };
  const program = `#!/bin/sh\necho "$*" >> ${here.at('asked')}\nexit 1\n`;
  for (const name of ['crictl', 'etcdctl', 'etcdutl']) here.write(name, program, 0o755);
  here.write('parked/etcd.yaml', '{metadata: {name: etcd}, spec: {containers: [{name: etcd, command: [etcd]}]}}');
  here.write('pki/sa.key', 'key');
  agent = createHostActivities({ ...here.host, stores, sealing: null, places, pace: new TestPace() });
});
afterEach(() => here.remove());

const outside = '../../../../etc/kubernetes/pki';

describe('an agent refuses, before it looks at anything,', () => {
  it.each<[string, string, unknown]>([
    ['to delete a folder by the id of a recovery', 'dropPreparedData', { recoveryId: `x/${outside}` }],
    ['to move data there', 'setAsideEtcdData', { recoveryId: 'x/../../manifests' }],
    ['to swap data there', 'swapEtcdData', { recoveryId: 'x/../../manifests' }],
    ['to put data back from there', 'putBackEtcdData', { recoveryId: 'x/../../manifests' }],
    [
      'to take any file for the manifest of etcd',
      'joinEtcdCluster',
      { recoveryId: `x/${outside}/sa.key`, initialCluster },
    ],
    ['to copy data there', 'startSurvivor', { recoveryId: `x/${outside}` }],
    ['to delete a folder named survivor', 'endSurvivor', { recoveryId: 'x/../../data' }],
    ['a digest that is a path', 'prepareEtcdData', { ...prepare, sha256: '../../data/victim' }],
    ['a digest that is a path, to read', 'readEtcdRewind', { snapshot, sha256: '../../data/victim', endpoints }],
    ['old data of a path', 'readEtcdRewind', { snapshot, sha256, endpoints, movedAsideBy: outside }],
    ['any object as a token', 'prepareEtcdData', { ...prepare, tokenKey: 'secrets/password' }],
    [
      'the token of another recovery',
      'prepareEtcdData',
      { ...prepare, tokenKey: prepare.tokenKey.replace('0123', '9999') },
    ],
    [
      'a member whose name is a flag',
      'addEtcdLearner',
      { endpoints, name: '--endpoints=https://evil:1', peerUrl: 'https://10.0.0.1:2380' },
    ],
    [
      'a member whose name adds another one',
      'prepareEtcdData',
      { ...prepare, initialCluster: [{ name: 'a=https://x:1,b', peerUrl: 'https://10.0.0.1:2380' }] },
    ],
    ['an address that is none', 'readEtcdCluster', { endpoints: ['https://10.0.0.1:2379,https://evil:1'] }],
    ['an address without TLS', 'readEtcdCluster', { endpoints: ['http://10.0.0.1:2379'] }],
    ['an address with a path', 'readEtcdCluster', { endpoints: ['https://10.0.0.1:2379/x'] }],
    ['a member id that is a flag', 'removeEtcdMember', { endpoints, memberId: '--help', onlyLearner: false }],
    [
      'a bucket that the inventory of the host does not know',
      'saveHostFiles',
      { ...identity, region: 'us-east-1', bucket: 'evil' },
    ],
    [
      'to write snapshots into the bucket of another cluster',
      'takeEtcdSnapshot',
      { ...identity, region: 'us-east-1', bucket: 'elsewhere', lockDays: 0 },
    ],
    ['a snapshot of a foreign bucket', 'checkEtcdSnapshot', { ...snapshot, bucket: '169.254.169.254' }],
    ['another region', 'checkEtcdSnapshot', { ...snapshot, region: 'eu-west-1' }],
    ['a key that climbs', 'checkEtcdSnapshot', { ...snapshot, key: 'etcd/../../k.db' }],
    ['to stop a pod that is none of the control plane', 'stopStaticPods', { pods: ['apisix'], limitSeconds: 5 }],
    ['a field that it does not know', 'dropPreparedData', { recoveryId, path: '/etc' }],
    ['an input where none belongs', 'readHostFacts', { path: '/etc' }],
    ['no input where one belongs', 'swapEtcdData', undefined],
  ])('%s', async (_title, name, input) => {
    await expect(ask(name, input)).rejects.toMatchObject({ code: 'invalid-input' });
    expect(asked).toEqual([]);
    expect(here.has('asked')).toBe(false);
    expect(here.read('pki/sa.key')).toBe('key');
  });
});

it('what a recovery asks for is let through', async () => {
  await expect(ask('checkEtcdSnapshot', { ...snapshot, keep: true })).rejects.toThrow('reached S3');
  await expect(ask('checkEtcdSnapshot', { ...snapshot, bucket: 'elsewhere' })).rejects.toThrow('reached S3');
  await expect(ask('prepareEtcdData', prepare)).rejects.toThrow('reached S3');
  const byHand = { ...prepare, workflowId: 'Wiederherstellung für Anna (2. Versuch)' };
  await expect(ask('prepareEtcdData', byHand)).rejects.toThrow('reached S3');
  await expect(ask('saveHostFiles', { ...identity, region: 'us-east-1', bucket: 'artefacts' })).rejects.toThrow(
    'reached S3',
  );
  await expect(ask('readEtcdCluster', { endpoints: [] })).resolves.toMatchObject({ members: [] });
});

it('no input at all makes an agent fail in another way than by a short refusal', async () => {
  const names = Object.keys(agent).filter(
    (name) => !['readHostFacts', 'readSurvivingData', 'releaseAgent'].includes(name),
  );
  await fc.assert(
    fc.asyncProperty(
      fc.constantFrom(...names),
      fc.constantFrom(...fc.sample(fc.anything(), 200)),
      async (name, input) => {
        const refusal = await ask(name, input)?.then(
          () => null,
          (error: unknown) => error,
        );
        expect(refusal).toMatchObject({ code: 'invalid-input' });
        expect((refusal as Error).message.length).toBeLessThan(400);
      },
    ),
    { numRuns: 2_000 },
  );
});

describe('where the agent keeps things', () => {
  const inventory = parseInventory(
    [
      'version: 1',
      'clusters:',
      ...[
        ['prod', 'artefacts', 'snapshots'],
        ['other', 'more', 'elsewhere'],
      ].map(
        ([name, artefacts, etcd]) =>
          `  ${name}: {kind: self-managed, controlPlane: {hosts: [{name: a}]}, context: a, region: us-east-1, ` +
          `buckets: {artefacts: ${artefacts}, etcd: ${etcd}}}`,
      ),
    ].join('\n'),
    'rekindle.yaml',
  );

  it('its own inventory says', () => {
    expect(getAgentBuckets(inventory, 'prod')).toEqual(places);
  });

  it.each(['none', 'constructor', '__proto__'])('it does not start for the cluster %s, which is not in it', (name) => {
    expect(() => getAgentBuckets(inventory, name)).toThrow(`has no cluster ${name}`);
  });
});
