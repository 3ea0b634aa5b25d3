/** Objects that no tool would write, against a cluster: each is refused, left or restored by name, and none holds up the others. */

import { beforeEach, expect, it } from 'vitest';
import { differences } from '../../../../../activities/kubernetes/api/compare-objects.ts';
import { type Kind, kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import type { KubernetesObject } from '../../../../../activities/kubernetes/api/port.ts';
import { computeContentDigest } from '../../../../../activities/restore/apply/content-digest.ts';
import { linkOwners } from '../../../../../activities/restore/apply/link-owners.ts';
import type { PlannedObject } from '../../../../../activities/restore/core/contract.ts';
import { mergePatchOf } from '../../../../../activities/restore/plan/against-live.ts';
import { findLostFields } from '../../../../../activities/restore/plan/created-object.ts';
import { surveyRestore } from '../../../../../activities/restore/survey/survey.ts';
import { noModifiers } from '../../../../../activities/restore/transform/modifiers.ts';
import { holder, lists, place, SavedBackup } from '../../../../worlds/restores/saved-backup.ts';
import { deploymentSchema, withContainers } from '../../kubernetes/api/open-api.ts';

const configMap: Kind = { apiVersion: 'v1', kind: 'ConfigMap', plural: 'configmaps', namespaced: true };
const context = { mapping: {}, modifiers: noModifiers, autoscaled: () => false };
const of = { resource: 'widgets.example.org', name: 'a', namespace: 'shop' };
const withList = (list: unknown): KubernetesObject => ({ metadata: { name: 'a', namespace: 'shop' }, spec: { list } });
const numbers = (many: number) => Array.from({ length: many }, (_, index) => index);

let world: SavedBackup;
beforeEach(() => {
  world = new SavedBackup();
});

function nested(depth: number, inner: unknown, wrap: (value: unknown) => unknown): unknown {
  let value = inner;
  for (let level = 0; level < depth; level += 1) value = wrap(value);
  return value;
}

it('a Secret among the pods, which come later and may be fewer people’s to read, ends the plan', async () => {
  world.cluster.add(kinds.pod, { metadata: { name: 'there', namespace: 'shop' } });
  const object = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'a', namespace: 'shop' } };
  world.files['resources/pods/namespaces/shop/a.json'] = JSON.stringify(object);
  const survey = surveyRestore(world.deps, {
    ...{ ...place, lists, backup: 'nightly', namespaces: ['shop'], resources: null, selector: null },
    ...{ namespaceMapping: {}, existing: 'keep', modifiers: [], engine: 'direct' },
  });
  await expect(survey).rejects.toMatchObject({
    code: 'backup-unreadable',
    message: expect.stringContaining('pods has kind Secret'),
  });
});

it('objects that own each other are given to each other, and one that owns itself to itself', async () => {
  const owners = { a: 'b', b: 'a', c: 'c' };
  const planned: PlannedObject[] = [];
  for (const [name, owner] of Object.entries(owners)) {
    const metadata = { name, namespace: 'shop' };
    const ownerReferences = [{ apiVersion: 'v1', kind: 'ConfigMap', name: owner, uid: 'old' }];
    world.save(configMap, { metadata: { ...metadata, ownerReferences } });
    world.cluster.add(configMap, {
      metadata: { ...metadata, annotations: { 'rekindle.io/recovery': holder.recoveryId } },
    });
    const about = { resource: 'configmaps', kind: 'ConfigMap', from: 'shop', namespace: 'shop', name };
    planned.push({ ...about, action: 'create', engine: 'direct' });
  }
  const { content } = world;
  const input = { ...place, lists, list: await world.list(planned), backup: 'nightly', content };
  expect(await linkOwners(world.deps, { ...input, namespaceMapping: {}, priorities: [] })).toBe(
    'restored the ownerReferences of 3 objects',
  );
  const there = new Map((await world.cluster.list(configMap)).map((one) => [one.metadata.name, one.metadata]));
  for (const [name, owner] of Object.entries(owners))
    expect(there.get(name)?.ownerReferences?.[0]?.uid).toBe(there.get(owner)?.uid);
});

it('an object that somebody has nested thousands deep in the cluster is compared like any other', () => {
  const metadata = { name: 'a', namespace: 'shop' };
  const deep: KubernetesObject = { metadata, spec: nested(9_000, {}, (a) => ({ a })) };
  const saved: KubernetesObject = { metadata, spec: { a: 1 } };
  expect(differences(saved, deep)).toEqual(['spec.a']);
  expect(findLostFields({ ...of, object: saved }, deep, context)).toEqual(['spec.a']);
  expect(mergePatchOf(deep, saved)).toEqual({ spec: { a: 1 } });
  expect(computeContentDigest(of.resource, deep)).not.toBe(computeContentDigest(of.resource, saved));
});

it('lists within lists, and long ones, cost no more than their length', () => {
  const lists = (inner: unknown) => nested(400, inner, (value) => [value]);
  expect(findLostFields({ ...of, object: withList(lists(1)) }, withList(lists(2)), context)).toHaveLength(1);
  const long = numbers(200_000);
  expect(findLostFields({ ...of, object: withList(long) }, withList(long.toReversed()), context)).toHaveLength(10);
});

/** What is asked of a value is counted: a time would be that of the machine. */
function counted<T extends object>(value: T, asked: () => void): T {
  const count = <Answer>(answer: Answer): Answer => {
    asked();
    return answer;
  };
  return new Proxy(value, {
    get: (target, key, receiver) => count(Reflect.get(target, key, receiver)),
    ownKeys: (target) => count(Reflect.ownKeys(target)),
  });
}

it('lists of lists in another order are searched for a while, and then compared by position', () => {
  let reads = 0;
  const read = () => {
    reads += 1;
  };
  // Alike but for the last item, which only a comparison of all the others comes to.
  const lists = (many: number) => numbers(many).map((index) => [...numbers(many), `own ${index}`]);
  const reordered = (many: number) => lists(many).map((list) => counted(list.toReversed(), read));
  const lost = (many: number) =>
    findLostFields({ ...of, object: withList(lists(many)) }, withList(reordered(many).toReversed()), context);
  expect(lost(10)).toEqual([]);
  expect(lost(60)).not.toEqual([]);
  expect(reads).toBeLessThan(1_000_000);
});

it('a long list of named things is read once, in whatever order it is', () => {
  let reads = 0;
  const named = numbers(2_000).map((index) => ({ name: `n${index}`, index }));
  const found = counted(named.toReversed(), () => {
    reads += 1;
  });
  expect(
    findLostFields({ ...of, object: withContainers(named) }, withContainers(found), context, deploymentSchema),
  ).toEqual([]);
  expect(reads).toBeLessThan(10_000);
});

it('what lies hundreds of levels deep is not looked through again for each of them', () => {
  let looks = 0;
  const empties = Object.fromEntries(numbers(100).map((index) => [`e${index}`, {}]));
  const deep = (z: number) => {
    const bottom = counted({ ...empties, z }, () => {
      looks += 1;
    });
    return withList(nested(450, bottom, (a) => ({ a })));
  };
  const [saved, found] = [deep(1), deep(2)];
  expect(findLostFields({ ...of, object: saved }, found, context)).toHaveLength(1);
  expect(differences(saved, found)).toHaveLength(1);
  expect(Object.keys(mergePatchOf(found, saved))).toEqual(['spec']);
  // Each of the hundred fields of both is read some times, not 450 times.
  expect(looks).toBeLessThan(5_000);
});

it('a field that is called like a method, or by a text without end, is compared like any other', () => {
  const object = (limits: object): KubernetesObject => ({
    metadata: { name: 'a', namespace: 'shop' },
    spec: { limits },
  });
  const lost = (one: object, other: object) => findLostFields({ ...of, object: object(one) }, object(other), context);
  expect(lost({ toString: '1' }, { toString: '2' })).toEqual(['spec.limits.toString']);
  const endless = 'x'.repeat(1_000_000);
  expect(lost({ [endless]: 'a' }, {})[0]).toHaveLength(500);
  expect(differences({ [endless]: 'a' }, {})[0]).toHaveLength(500);
});
