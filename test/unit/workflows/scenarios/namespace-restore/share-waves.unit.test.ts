import { expect, it } from 'vitest';
import { describeProgress } from '../../../../../workflows/scenarios/namespace-restore/direct-steps.ts';
import type { RestorePlanData } from '../../../../../workflows/scenarios/namespace-restore/model.ts';
import { restoreSpec } from '../../../../../workflows/scenarios/namespace-restore/restore-object.ts';
import {
  type EngineSplitInput,
  splitBetweenEngines,
} from '../../../../../workflows/scenarios/namespace-restore/waves.ts';

const waves = [
  { priority: 1, namespaces: ['ingress'], changes: 3 },
  { priority: null, namespaces: ['blog'], changes: 2 },
];
const kinds = [
  { resource: 'persistentvolumeclaims', why: 'snapshots', first: true },
  { resource: 'roles.rbac.authorization.k8s.io', why: 'rights', first: true },
  { resource: 'widgets.example.org', why: 'rights', first: false },
];
const plan: EngineSplitInput = {
  ...{ waves, namespaces: ['blog', 'ingress'], existing: 'keep', onCancel: 'take-back', volumes: [] },
  engines: { direct: 4, velero: 1, whole: null, kinds, owned: 0 },
};
const resourcesOf = (list: RestorePlanData['waves'] = []) => list.map(({ resources }) => resources);

it('a plan of an earlier version, and one that is all for Velero, go as ever', () => {
  expect(splitBetweenEngines({ ...plan, engines: undefined })).toEqual({ waves });
  const engines = { direct: 0, velero: 5, whole: 'asked for', kinds: [], owned: 0 };
  expect(splitBetweenEngines({ ...plan, engines })).toEqual({ waves });
});

it('Velero restores what others need before us, and the rest of its kinds after us, each in one Restore', () => {
  const { waves: before, direct } = splitBetweenEngines(plan);
  expect(resourcesOf(before)).toEqual([['persistentvolumeclaims', 'roles.rbac.authorization.k8s.io']]);
  expect(resourcesOf(direct?.later)).toEqual([['widgets.example.org']]);
  expect(direct?.priorities).toEqual([['ingress']]);
  const work = {
    backup: 'nightly',
    namespaceMapping: {},
    existing: 'keep',
    modifiers: [],
    excludedResources: ['pods'],
  };
  const [first] = before;
  if (first === undefined) throw new Error('there is no Restore');
  const restoreStatus = ['widgets.example.org'];
  expect(
    restoreSpec({ ...work, restoreStatus, labelSelector: null } as unknown as RestorePlanData, first, 'r-1'),
  ).toMatchObject({
    restoreStatus: { includedResources: restoreStatus },
    includedNamespaces: ['blog', 'ingress'],
    includedResources: ['persistentvolumeclaims', 'roles.rbac.authorization.k8s.io'],
  });
});

it('definitions that Velero restores have a Restore without namespaces, which would pass over them', () => {
  const definitions = 'customresourcedefinitions.apiextensions.k8s.io';
  const engines = { ...plan.engines, kinds: [{ resource: definitions, why: 'rights', first: true }, ...kinds] };
  const { waves: before } = splitBetweenEngines({ ...plan, engines } as EngineSplitInput);
  expect(before.map(({ part, namespaces }) => [part, namespaces])).toEqual([
    ['definitions', null],
    [undefined, ['blog', 'ingress']],
  ]);
  expect(resourcesOf(before)[1]).not.toContain(definitions);
});

it('volumes have a Restore of their own where Velero is to change what exists', () => {
  const { waves: before } = splitBetweenEngines({ ...plan, existing: 'update' });
  expect(before.map(({ part, resources }) => [part, resources])).toEqual([
    ['volumes', ['persistentvolumeclaims']],
    ['rest', ['roles.rbac.authorization.k8s.io']],
  ]);
});

it('the time that is left follows from the rate until now, also after a new start in the middle', () => {
  const began = { at: 10_000, position: 2_000 };
  expect(describeProgress({ position: 4_000, failed: 0 }, 10_000, began, 14_000)).toBe(
    '4000 of 10000 objects, about 12 s left',
  );
  expect(describeProgress({ position: 10_000, failed: 3 }, 10_000, began, 14_000)).toBe(
    '10000 of 10000 objects, 3 rejected',
  );
});
