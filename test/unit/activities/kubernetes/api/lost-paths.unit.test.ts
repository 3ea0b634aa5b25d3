/** Which differences are the cluster’s own way of writing a value, and which changes a modifier may make. */

import { expect, it } from 'vitest';
import { lostPaths } from '../../../../../activities/kubernetes/api/compare-objects.ts';
import { labelValue } from '../../../../../activities/restore/core/saved-objects.ts';
import { prepareService } from '../../../../../activities/restore/transform/item-actions.ts';
import { readModifiers } from '../../../../../activities/restore/transform/modifiers.ts';
import { matchesModifier, prepareObject } from '../../../../../activities/restore/transform/prepare-object.ts';
import { noVolumes } from '../../../../../activities/restore/transform/volumes.ts';
import { objectOf, savedAs } from '../../restore/apply/objects-of.ts';

const at = (path: string, value: unknown) => path.split('.').reduceRight((inner, field) => ({ [field]: inner }), value);

it.each<[string, unknown, unknown, boolean]>([
  ['spec.hard.cpu', 0.5, '500m', false],
  ['spec.volume.sizeLimit', '1024Mi', '1Gi', false],
  ['spec.minimum', '1024Mi', '1Gi', true],
  ['data.spec.max', '1024Mi', '1Gi', true],
  ['spec.max', ['1'], '1', true],
  ['caBundle', 'a', 'b', false],
  ['data.caBundleName', 'a', 'b', true],
  ['data.empty', '', undefined, false],
  ['data.empty', null, undefined, false],
  ['data.empty', undefined, 'default', false],
  ['spec.replicas', 0, undefined, true],
])('%s saved as %j and found as %j is lost: %s', (path, saved, found, lost) => {
  expect(lostPaths(at(path, saved), at(path, found))).toEqual(lost ? [path] : []);
});

const patching = (patchData: string, conditions = {}) =>
  readModifiers([{ conditions: { groupResource: '*', ...conditions }, mergePatches: [{ patchData }] }]);

it.each([
  ['kind: Secret', 'refuse'],
  ['apiVersion: v2', 'refuse'],
  ['metadata: {name: b}', 'refuse'],
  ['data: {}', 'create'],
])('a modifier that sets %s ends in %s', (patch, kind) => {
  const context = {
    recoveryId: 'r',
    workflowId: 'w',
    backup: 'b',
    restoreName: 'r',
    restoreStatus: [],
    mapping: {},
    keepNodePorts: false,
    volumes: noVolumes,
    modifiers: patching(patch),
  };
  expect(prepareObject(savedAs('configmaps', 'a'), context)).toMatchObject({ kind });
});

it('a modifier meets objects of the cluster whatever namespaces it names, and never a namespace', () => {
  const modifiers = patching('{}', { namespaces: ['blog'] });
  const meets = (resource: string) =>
    matchesModifier(savedAs(resource, 'a', {}, { namespace: undefined }), { modifiers });
  expect(['persistentvolumes', 'namespaces'].map(meets)).toEqual([true, false]);
});

it('a Service loses the addresses of both families', () => {
  expect(prepareService(objectOf('a', { spec: { clusterIP: 'a', clusterIPs: ['a', 'b'] } }), true).spec).toEqual({});
});

it('a name is shortened only beyond the length of a label', () => {
  expect(labelValue('x'.repeat(63))).toBe('x'.repeat(63));
  expect(labelValue('x'.repeat(64))).toMatch(/^x{57}[0-9a-f]{6}$/);
});
