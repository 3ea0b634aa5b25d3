/** What is restored directly, against a real API server that refuses, is killed, and is told to stop in the middle. */

import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Kind } from '../../../activities/kubernetes/api/kinds.ts';
import type { KubernetesObject } from '../../../activities/kubernetes/api/port.ts';
import { readManifests } from '../../conformance/objects.ts';
import { layeredNamespace, notRestored } from '../../worlds/layered-namespace.ts';
import { configMapKind } from '../../worlds/restores/restore-world.ts';
import type { SeededObject } from '../../worlds/restores/seeded-backup.ts';
import { type AppliedGround, manyObjects, openAppliedGround, restorers } from './applied-ground.ts';

const ofCluster = (apiVersion: string, kind: string, plural: string): Kind => {
  return { apiVersion, kind, plural, namespaced: false };
};
const flowSchema = ofCluster('flowcontrol.apiserver.k8s.io/v1', 'FlowSchema', 'flowschemas');
const priorityLevel = ofCluster(
  'flowcontrol.apiserver.k8s.io/v1',
  'PriorityLevelConfiguration',
  'prioritylevelconfigurations',
);
const webhooks = ofCluster(
  'admissionregistration.k8s.io/v1',
  'ValidatingWebhookConfiguration',
  'validatingwebhookconfigurations',
);

let ground: AppliedGround;
beforeAll(async () => {
  ground = await openAppliedGround();
});
afterAll(() => ground?.bare.close());

describe('objects that are restored directly', () => {
  it('are all there after a webhook that timed out, and an API server that was killed and away for half a minute', async () => {
    const objects = manyObjects('outage');
    let asked = 0;
    const silent = createServer(() => {
      asked += 1;
    }).listen(0, '127.0.0.1');
    await once(silent, 'listening');
    await admitBy('outage', (silent.address() as AddressInfo).port);
    const restore = await ground.restore('outage', objects);
    const away = new Promise<void>((resolve, reject) => {
      restore.onCreated = (_kind, created) => {
        if (created === 200) ground.bare.killApiServer(30_000).then(resolve, reject);
      };
    });
    const applying = restore.apply();
    try {
      // More than are asked at once: some have timed out and are repeated. Then somebody takes it away.
      await expect.poll(() => asked).toBeGreaterThan(32);
      await ground.admin.remove(webhooks, { name: 'silent' });
      expect(await applying).toMatchObject({ done: objects.length, created: objects.length, failed: 0 });
      await away;
      expect(await notRestored(ground.admin, objects)).toEqual([]);
    } finally {
      silent.close();
    }
  });

  it('are all there although the API server refuses most of the writes for its load', async () => {
    const objects = manyObjects('refused');
    await ground.admin.create<KubernetesObject>(priorityLevel, {
      metadata: { name: 'narrow' },
      spec: { type: 'Limited', limited: { nominalConcurrencyShares: 1, limitResponse: { type: 'Reject' } } },
    });
    await ground.admin.create<KubernetesObject>(flowSchema, {
      metadata: { name: 'narrow' },
      spec: {
        priorityLevelConfiguration: { name: 'narrow' },
        matchingPrecedence: 100,
        rules: [
          {
            subjects: [{ kind: 'Group', group: { name: restorers } }],
            resourceRules: [{ verbs: ['create'], apiGroups: [''], resources: ['configmaps'], namespaces: ['*'] }],
          },
        ],
      },
    });
    try {
      const restore = await ground.restore('refused', objects);
      expect(await restore.apply()).toMatchObject({ created: objects.length, failed: 0 });
      expect(await notRestored(ground.admin, objects)).toEqual([]);
    } finally {
      await ground.admin.remove(flowSchema, { name: 'narrow' });
    }
  });
});

it('objects that are too large for etcd or for the API server are refused, and keep no other from coming back', async () => {
  const large = [1.7, 2.5, 3.5].map((mebibytes): SeededObject => {
    const containers = [{ name: 'one', image: 'one:1', args: ['x'.repeat(mebibytes * 1024 ** 2)] }];
    const kind = { apiVersion: 'v1', kind: 'PodTemplate', plural: 'podtemplates', namespaced: true };
    return {
      kind,
      object: { metadata: { namespace: 'large', name: `of-${mebibytes}` }, template: { spec: { containers } } },
    };
  });
  const restore = await ground.restore('large', [...manyObjects('large', 2), ...large]);
  expect(await restore.apply()).toMatchObject({ created: 3, failed: 3 });
});

it('`validate: server` names what the API server would refuse, counts what it cannot try, and creates nothing', async () => {
  const metadata = { namespace: 'default', name: 'fine' };
  const objects = [
    { kind: configMapKind, object: { metadata } },
    { kind: configMapKind, object: { metadata: { ...metadata, name: 'odd' }, data: { 'no key': '' } } },
    ...manyObjects('tried', 3),
  ];
  const { dryRuns } = await (await ground.restore('tried', objects)).validate();
  const refusals = [expect.stringMatching(/^ConfigMap default\/odd: .*422/)];
  expect(dryRuns).toEqual({ accepted: 2, refused: 1, refusals, untried: [expect.stringMatching(/^3 .*namespace/)] });
  expect(await notRestored(ground.admin, objects)).toHaveLength(objects.length);
});

it('with deploy/flow-control.yaml the writes of a restore have a priority level of their own', async () => {
  for (const object of readManifests(readFileSync('deploy/flow-control.yaml', 'utf8')))
    await ground.admin.create(object.kind === flowSchema.kind ? flowSchema : priorityLevel, object);
  const metrics = () => ground.bare.kubectl('get', '--raw', '/metrics');
  await expect.poll(metrics).toContain('priority_level="rekindle-restores"');
  await (await ground.restore('own-share', manyObjects('own-share', 50))).apply();
  expect(await metrics()).toMatch(/_dispatched_requests_total\{flow_schema="rekindle-restores".*\} 51\n/);
});

describe('a cancel', () => {
  const waves = [
    ...['customresourcedefinitions', 'namespaces', 'serviceaccounts', 'secrets', 'services', 'deployments'],
    ...['own kinds', 'resourcequotas'],
  ];

  /** Runs until the first object of the wave is there; then somebody changes one. */
  async function cancelledIn(wave: string, name: string) {
    const { objects } = layeredNamespace(name, 8);
    const isOfWave = ({ plural }: Kind) => plural === (wave === 'own kinds' ? name.replaceAll('-', '') : wave);
    const restore = await ground.restore(name, objects);
    restore.onCreated = (kind) => {
      if (isOfWave(kind)) restore.cancel();
    };
    const applied = await restore.apply();
    // All that is left of the last wave may be under way already.
    if (wave !== waves.at(-1)) expect(applied.done).toBeLessThan(objects.length);
    const there: SeededObject[] = [];
    for (const one of objects) {
      const found = await ground.admin.read(one.kind, one.object.metadata);
      if (found !== null) there.push({ kind: one.kind, object: found });
    }
    expect(there.some(({ kind }) => isOfWave(kind))).toBe(true);
    const edited = there.findLast(({ kind }) => isOfWave(kind)) as SeededObject;
    await ground.admin.patch(edited.kind, edited.object.metadata, { metadata: { labels: { edited: 'by-somebody' } } });
    return { restore, applied, there, edited };
  }

  it('in any wave takes back what was created, but for what somebody has changed, and what is around it', async () => {
    const run = async (wave: string, index: number) => {
      const { restore, applied, there, edited } = await cancelledIn(wave, `back-${index}`);
      const seen = await restore.takeBack('take-back', applied);
      const stays = ({ kind, object }: SeededObject) =>
        object === edited.object ||
        kind.plural === 'customresourcedefinitions' ||
        (kind.plural === 'namespaces' && edited.kind.namespaced);
      const left: SeededObject[] = [];
      for (const one of there) if ((await ground.admin.read(one.kind, one.object.metadata)) !== null) left.push(one);
      expect([wave, ...left.map(nameOf)]).toEqual([wave, ...there.filter(stays).map(nameOf)]);
      expect([wave, seen.removed, seen.left]).toEqual([wave, there.length - left.length, left.length]);
      const now = await ground.admin.read(edited.kind, edited.object.metadata);
      expect(now?.metadata.labels).toMatchObject({ edited: 'by-somebody' });
    };
    await Promise.all(waves.map(run));
  });

  it('in any wave leaves what was created where that is asked for, and lists it', async () => {
    const run = async (wave: string, index: number) => {
      const { restore, applied, there } = await cancelledIn(wave, `left-${index}`);
      const seen = await restore.takeBack('leave', applied);
      expect([wave, seen.removed, seen.left, seen.list?.objects]).toEqual([wave, 0, there.length, there.length]);
      const still = await Promise.all(there.map((one) => ground.admin.read(one.kind, one.object.metadata)));
      expect(still.filter((one) => one === null)).toEqual([]);
    };
    await Promise.all(waves.map(run));
  });
});

/** Each new ConfigMap of the namespace needs the word of a server that never says one. */
async function admitBy(namespace: string, port: number): Promise<void> {
  await ground.admin.create<KubernetesObject>(webhooks, {
    metadata: { name: 'silent' },
    webhooks: [
      {
        name: 'silent.example.org',
        admissionReviewVersions: ['v1'],
        sideEffects: 'None',
        failurePolicy: 'Fail',
        timeoutSeconds: 1,
        namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': namespace } },
        rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['configmaps'] }],
        clientConfig: { url: `https://127.0.0.1:${port}/` },
      },
    ],
  });
}

function nameOf({ kind, object }: SeededObject): string {
  return `${kind.kind} ${object.metadata.name}`;
}
