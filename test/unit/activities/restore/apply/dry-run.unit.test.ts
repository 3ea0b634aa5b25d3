import { beforeEach, expect, it } from 'vitest';
import { type Kind, kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import type { Change } from '../../../../../activities/kubernetes/api/port.ts';
import { translateStatus } from '../../../../../activities/kubernetes/client/translate.ts';
import { dryRunCreations } from '../../../../../activities/restore/apply/dry-run.ts';
import type { PlannedObject } from '../../../../../activities/restore/core/contract.ts';
import { LiveKinds, resourceOf } from '../../../../../activities/restore/core/live-kinds.ts';
import type { SavedObject } from '../../../../../activities/restore/core/saved-objects.ts';
import { noModifiers } from '../../../../../activities/restore/transform/modifiers.ts';
import { noVolumes } from '../../../../../activities/restore/transform/volumes.ts';
import { FakeKubernetes } from '../../../../adapters/fake-kubernetes.ts';
import { TestPace } from '../../../../adapters/test-pace.ts';
import { holder } from '../../../../worlds/restores/saved-backup.ts';

const secret: Kind = { ...kinds.configMap, kind: 'Secret', plural: 'secrets' };

let planned: PlannedObject[];
let saved: SavedObject[];
let sent: Change[];
beforeEach(() => {
  [planned, saved, sent] = [[], [], []];
});

function plan(of: Kind, name: string, more: Partial<PlannedObject> = {}, body: object = {}): void {
  const { apiVersion, kind, namespaced } = of;
  const about = { resource: resourceOf(of), namespace: namespaced ? 'shop' : null, name };
  const metadata = { name, ...(namespaced && { namespace: 'shop' }) };
  saved.push({ ...about, object: { apiVersion, kind, metadata, ...body } });
  planned.push({ ...about, kind, from: about.namespace, action: 'create', engine: 'direct', ...more });
}

async function tried(status = 201, message = '', reason = '') {
  const [served, pace] = [new FakeKubernetes(), new TestPace()];
  for (const kind of [kinds.configMap, secret, kinds.service, kinds.namespace, kinds.volume])
    served.add(kind, { metadata: { name: 'other' } });
  const dryRun = async (change: Change) => {
    sent.push(change);
    if (status !== 201)
      throw translateStatus(status, { message, reason }, { cluster: 'prod', method: 'POST', target: 'it' });
  };
  const context = {
    ...{ ...holder, backup: 'nightly', restoreName: 'dry-run', restoreStatus: [], keepNodePorts: true },
    ...{ mapping: {}, modifiers: noModifiers, volumes: noVolumes },
  };
  return dryRunCreations(planned, {
    cluster: { dryRun },
    live: await LiveKinds.of(served, pace.signal()),
    pace,
    saved,
    context,
  });
}

it('sends what is to be created or recreated, without node ports, and nothing else', async () => {
  plan(kinds.service, 'a', {}, { spec: { ports: [{ port: 80, nodePort: 30_080 }] } });
  for (const action of ['recreate', 'update', 'same'] as const) plan(kinds.configMap, action, { action });
  expect(await tried()).toEqual({ accepted: 2, refused: 0, refusals: [], untried: [] });
  expect(JSON.stringify(sent)).not.toMatch(/30080|update|same/);
});

it('counts nothing as accepted that it could not send', async () => {
  plan(kinds.namespace, 'gone');
  for (const name of ['a', 'b']) plan(kinds.configMap, name, { namespace: 'gone' });
  plan(kinds.configMap, 'c', { engine: 'velero' });
  plan({ apiVersion: 'example.org/v1', kind: 'Widget', plural: 'widgets', namespaced: true }, 'd');
  plan(kinds.volume, 'e');
  plan(kinds.configMap, 'f', {}, { size: 2 ** 60 });
  const untried = [/^1 .*PersistentVolume/, /^1 .*Velero/, /^1 .*CRD/, /^2 .*namespace/];
  expect(await tried()).toMatchObject({
    accepted: 1,
    refused: 1,
    untried: untried.map((why) => expect.stringMatching(why)),
  });
});

it.each([
  [409, 'it exists', 'AlreadyExists', 1, 0, 0],
  [422, 'it is invalid', 'Invalid', 0, 1, 0],
  [500, 'failed calling webhook "policy"', 'InternalError', 0, 0, 1],
  [403, 'it is forbidden: no PriorityClass with name high was found', 'Forbidden', 0, 0, 1],
])('%i %s', async (status, message, reason, ...counts) => {
  plan(kinds.configMap, 'a');
  const { accepted, refused, untried } = await tried(status, message, reason);
  expect([accepted, refused, untried.length]).toEqual(counts);
});

it('names ten refusals in their order, and quotes none of a Secret', async () => {
  for (const name of 'kjihgfedcba') plan(secret, name);
  const { refused, refusals } = await tried(422, 'hunter2 is no key', 'Invalid');
  expect([refused, refusals.length, refusals[0]]).toEqual([11, 10, 'Secret shop/a: rejected-by-api']);
});

it('gives no answer while the API server is away', async () => {
  plan(kinds.configMap, 'a');
  await expect(tried(503, 'starting', 'ServiceUnavailable')).rejects.toMatchObject({ code: 'unavailable' });
});
