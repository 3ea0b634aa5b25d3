/** Objects that were created: their kinds, their owners, and whether they may be taken back. */

import { beforeEach, describe, expect, it } from 'vitest';
import { type Kind, kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import { applyObjects } from '../../../../../activities/restore/apply/apply-objects.ts';
import {
  computeContentDigest,
  isModifiedSinceCreation,
} from '../../../../../activities/restore/apply/content-digest.ts';
import { linkOwners } from '../../../../../activities/restore/apply/link-owners.ts';
import { takeBackCreated } from '../../../../../activities/restore/apply/rollback.ts';
import { ServedKinds } from '../../../../../activities/restore/apply/served-kinds.ts';
import type { PlannedObject } from '../../../../../activities/restore/core/contract.ts';
import { crdResource } from '../../../../../activities/restore/plan/definitions.ts';
import type { Code } from '../../../../../errors/codes.ts';
import { RekindleError } from '../../../../../errors/rekindle-error.ts';
import type { FakeKubernetes } from '../../../../adapters/fake-kubernetes.ts';
import { holder, lists, place, SavedBackup } from '../../../../worlds/restores/saved-backup.ts';
import { failingWith, objectOf, plannedAs, savedAs } from './objects-of.ts';

const annotations = { 'rekindle.io/recovery': holder.recoveryId };
let world: SavedBackup;
let cluster: FakeKubernetes;

beforeEach(() => {
  world = new SavedBackup();
  cluster = world.cluster;
});

async function planOf(...objects: readonly PlannedObject[]) {
  const list = await world.list(objects.map((one) => ({ engine: 'direct', ...one })));
  return { ...place, lists, list, backup: 'nightly', content: world.content, namespaceMapping: {}, priorities: [] };
}

it.each([
  [{ time: '2026-01-01T00:00:02Z' }, false],
  [{ time: '2026-01-01T00:00:03Z' }, true],
  [{}, true],
  [{ subresource: 'status' }, false],
  [{ manager: 'kube-controller-manager' }, false],
])('without a mark, the write %j is somebody’s change: %s', (write, changed) => {
  const creationTimestamp = '2026-01-01T00:00:00Z';
  const object = objectOf('a', {}, { creationTimestamp, managedFields: [{ time: creationTimestamp }, write] });
  expect(isModifiedSinceCreation('configmaps', object, undefined)).toBe(changed);
});

it('a mark ignores the order of fields, and is no digest of a Secret', () => {
  const mark = (data: unknown) => computeContentDigest('configmaps', objectOf('a', { data }));
  expect(mark({ b: null, a: 1, c: 2 })).toBe(mark({ c: 2, a: 1, b: null }));
  expect(new Set([1, 2, ['a'], { 0: 'a' }].map(mark)).size).toBe(4);
  expect(computeContentDigest('secrets', objectOf('a', { data: { password: 'x' } }, { resourceVersion: '7' }))).toBe(
    'version 7',
  );
});

describe('a definition that came back', () => {
  const name = 'widgets.example.org';
  const widget = { apiVersion: 'example.org/v2', kind: 'Widget', plural: 'widgets', namespaced: true };
  const status = (established: string) => ({
    conditions: [
      { type: 'NamesAccepted', status: 'True' },
      { type: 'Established', status: established },
    ],
  });

  it.each([
    [2, 5, 5],
    [5, 2, 5],
    [99, 2, 30],
  ])(
    'established after %i s and discovered after %i s is waited for %i s',
    async (established, discovered, seconds) => {
      const { pace } = world;
      for (const one of [name, 'others.example.org']) cluster.add(kinds.definition, { metadata: { name: one } });
      pace.onSleep = (elapsed) => {
        cluster.edit(kinds.definition, { name }, { status: status(elapsed >= established * 1000 ? 'True' : 'False') });
        if (elapsed >= discovered * 1000) cluster.add(widget, objectOf('w'));
      };
      const served = await ServedKinds.of(cluster, pace);
      await served.established([plannedAs(crdResource, name)]);
      expect(Math.floor((pace.now() - pace.began()) / 1000)).toBe(seconds);
      expect(served.kindOf(savedAs(name, 'w', { apiVersion: 'example.org/v1' }))).toEqual({
        ...widget,
        apiVersion: 'example.org/v1',
      });
    },
  );

  it('among many is waited for as long as the API server makes progress', async () => {
    const plurals = [...'abcdefghij'];
    world.pace.onSleep = (elapsed) => {
      for (const plural of plurals.slice(0, elapsed / 20_000)) cluster.add({ ...widget, plural }, objectOf('w'));
    };
    const served = await ServedKinds.of(cluster, world.pace);
    await served.established(plurals.map((plural) => plannedAs(crdResource, `${plural}.example.org`)));
    expect(served.kindOf(savedAs('j.example.org', 'w'))).toMatchObject({ plural: 'j' });
  });

  it('is not given up because the API server was down for a minute', async () => {
    const served = await ServedKinds.of(cluster, world.pace);
    const discover = cluster.discover.bind(cluster);
    cluster.discover = () => Promise.reject(new RekindleError('unavailable', 'it is down'));
    world.pace.onSleep = (elapsed) => {
      if (elapsed > 60_000) cluster.discover = discover;
      if (elapsed > 70_000) cluster.add(widget, objectOf('w'));
    };
    await served.established([plannedAs(crdResource, name)]);
    expect(served.kindOf(savedAs(name, 'w'))).not.toBeNull();
  });

  it('is followed by its objects in the same part, except those that are Velero’s', async () => {
    cluster.add(kinds.definition, { metadata: { name: 'others.example.org' } });
    world.save(kinds.definition, { metadata: { name } });
    for (const one of 'abc') world.save(widget, objectOf(one));
    const { onSleep } = world.pace;
    world.pace.onSleep = (elapsed) =>
      cluster.has(kinds.definition, { name }) ? cluster.add(widget, objectOf('other')) : onSleep(elapsed);
    const plan = await planOf(
      plannedAs(crdResource, name, { from: null, namespace: null }),
      plannedAs(name, 'a'),
      plannedAs(name, 'b'),
      plannedAs(name, 'c', { engine: 'velero' }),
    );
    const answer = await applyObjects(world.deps, {
      ...plan,
      restoreName: 'r',
      modifiers: [],
      existing: 'keep',
      keepNodePorts: false,
      from: 0,
      count: 9,
    });
    expect(answer).toMatchObject({ done: 3, created: 3 });
    expect(world.pace.reports.filter((line) => /^\d objects? processed/.test(line))).toHaveLength(2);
  });
});

describe('owners', () => {
  const owner = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web', uid: 'old' };

  it.each<[string, object, object, readonly Code[], string, number]>([
    ['are linked', {}, {}, [], 'of 1 object', 1],
    ['of somebody else’s object stay', {}, { annotations: {} }, [], 'of 0 objects', 0],
    ['that an operator set stay', {}, { ownerReferences: [owner] }, [], 'of 1 object', 0],
    ['that are gone are left out', { name: 'gone' }, {}, [], '; 1 left without an owner', 0],
    ['of another group are not mistaken', { apiVersion: 'example.org/v1' }, {}, [], '; 1 left without an owner', 0],
    ['of another kind are not mistaken', { kind: 'StatefulSet' }, {}, [], '; 1 left without an owner', 0],
    ['that the API refuses are counted', {}, {}, ['forbidden'], '; 1 left without an owner', 0],
  ])('%s', async (_title, change, live, failures, ending, patches) => {
    cluster.add(kinds.deployment, objectOf('web'));
    world.save(
      kinds.configMap,
      objectOf('a', {}, { ownerReferences: [{ ...owner, ...change }] }),
      objectOf('a', {}, { annotations, ...live }),
    );
    world.save(kinds.configMap, objectOf('free', {}, { annotations }), {});
    cluster.patch = failingWith(failures, cluster.patch.bind(cluster));
    const plan = await planOf(plannedAs('configmaps', 'a'), plannedAs('configmaps', 'free'));
    expect(await linkOwners(world.deps, plan)).toMatch(new RegExp(`${ending}$`));
    expect(cluster.effects.filter((line) => line.startsWith('patch'))).toHaveLength(patches);
  });
});

describe('the undo', () => {
  const takeBack = async () =>
    takeBackCreated(world.deps, { ...(await planOf()), restoreName: 'r', applied: [], way: 'take-back' });
  const created = (kind: Kind, name: string, more = {}) =>
    cluster.add(kind, { metadata: { name, annotations, ...(kind.namespaced && { namespace: 'shop' }), ...more } });

  it.each<Code>(['unauthenticated', 'kubeconfig-unusable'])(
    'stops at %s instead of leaving the object',
    async (code) => {
      created(kinds.configMap, 'a');
      cluster.remove = failingWith([code], cluster.remove.bind(cluster));
      await expect(takeBack()).rejects.toMatchObject({ code });
    },
  );

  it('never deletes claims, volumes or definitions, and names ten of what stays', async () => {
    for (const name of 'abcdefghij') created(kinds.claim, name);
    created(kinds.volume, 'pv');
    created(kinds.definition, 'widgets.example.org');
    expect(await takeBack()).toMatchObject({
      removed: 0,
      left: 12,

      samples: Array(10).fill(expect.any(String)),
    });
  });

  it('deletes a namespace that holds only what the cluster makes, what is owned and what is leaving', async () => {
    created(kinds.namespace, 'shop');
    cluster.add(kinds.configMap, objectOf('kube-root-ca.crt'));
    cluster.add(kinds.pod, objectOf('owned', {}, { ownerReferences: [{}] }));
    cluster.add(kinds.pod, objectOf('leaving', {}, { deletionTimestamp: 'now' }));
    expect(await takeBack()).toMatchObject({ removed: 1, left: 0, list: null });
    created(kinds.namespace, 'shop');
    cluster.add(kinds.configMap, objectOf('kube-root-ca.crt.old'));
    expect(await takeBack()).toMatchObject({ removed: 0, left: 1 });
  });

  it('names what the API refuses and what a finalizer holds, and gives up on a server that is unreachable', async () => {
    created(kinds.configMap, 'a');
    cluster.remove = failingWith(['forbidden', 'conflict', 'unavailable'], cluster.remove.bind(cluster));
    expect((await takeBack()).samples).toEqual(['ConfigMap shop/a (refused)']);
    expect((await takeBack()).samples).toEqual([expect.stringMatching(/shop\/a .*rejected/)]);
    await expect(takeBack()).rejects.toMatchObject({ code: 'unavailable' });
    created(kinds.configMap, 'a', { deletionTimestamp: 'now' });
    expect((await takeBack()).samples).toEqual([expect.stringMatching(/shop\/a .*finalizer/)]);
  });

  it.each<[string, object, boolean]>([
    ['a controller writes its status', { status: { seen: true } }, false],
    ['a person changes it', { metadata: { managedFields: [{ manager: 'kubectl' }] } }, true],
    ['another one takes its name', { metadata: { uid: 'other' } }, true],
  ])('looks again when %s at the last moment', async (_what, change, stays) => {
    const { metadata } = created(kinds.configMap, 'a');
    const remove = cluster.remove.bind(cluster);
    cluster.remove = (...call) => {
      cluster.remove = remove;
      cluster.edit(kinds.configMap, metadata, { ...change });
      return remove(...call);
    };
    await takeBack();
    expect(cluster.has(kinds.configMap, metadata)).toBe(stays);
  });
});
