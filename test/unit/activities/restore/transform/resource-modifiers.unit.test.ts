import { describe, expect, it } from 'vitest';
import type { KubernetesObject } from '../../../../../activities/kubernetes/api/port.ts';
import type { ModifierRule } from '../../../../../activities/restore/core/contract.ts';
import { readModifiers } from '../../../../../activities/restore/transform/modifiers.ts';

const web = {
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'web-1', namespace: 'shop', labels: { tier: 'front' } },
  spec: { replicas: 2, paused: false, ports: [1, 2], template: { a: 1, b: 2 } },
} as KubernetesObject;
const all = { groupResource: 'deployments.apps' };

function specAfter(...rules: readonly object[]) {
  const read = readModifiers(rules.map((rule) => ({ conditions: all, ...rule }) as ModifierRule));
  return read.modified('deployments.apps', web).spec;
}

const patch = (operation: string, path: string, value?: string, from?: string) => ({ operation, path, value, from });

describe('the conditions of a modifier', () => {
  it.each<[ModifierRule['conditions'], boolean]>([
    [all, true],
    [{ groupResource: 'deployments.*' }, true],
    [{ groupResource: '*' }, false],
    [{ groupResource: '**' }, true],
    [{ groupResource: '{services,deployments.apps}' }, true],
    [{ groupResource: 'deployments.a??[r-t]' }, true],
    [{ ...all, namespaces: ['sh*'] }, true],
    [{ ...all, namespaces: ['other'] }, false],
    [{ ...all, resourceNameRegex: 'eb-\\d$' }, true],
    [{ ...all, resourceNameRegex: '(?i)^WEB' }, true],
    [{ ...all, resourceNameRegex: '^eb' }, false],
    [{ ...all, labelSelector: { matchLabels: { tier: 'back' } } }, false],
    [{ ...all, matches: [{ path: '/spec/replicas', value: '2' }] }, true],
    [{ ...all, matches: [{ path: '/spec/replicas', value: '"2"' }] }, false],
    [{ ...all, matches: [{ path: '/spec/none', value: 'null' }] }, true],
    [{ ...all, matches: [{ path: '/spec/none/deeper', value: 'null' }] }, false],
    [{ ...all, matches: [{ path: '/metadata/labels/tier', value: 'front' }] }, true],
  ])('%j: %s', (conditions, expected) => {
    const rules = readModifiers([{ conditions, mergePatches: [{ patchData: '{}' }] }]);
    expect(rules.meets('deployments.apps', web)).toBe(expected);
  });

  it('are asked of the object as it was before the first rule', () => {
    const seen = { ...all, matches: [{ path: '/spec/replicas', value: '2' }] };
    const one = { mergePatches: [{ patchData: 'spec: {replicas: 5}' }] };
    const two = { conditions: seen, mergePatches: [{ patchData: 'spec: {paused: true}' }] };
    expect(specAfter(one, two)).toMatchObject({ replicas: 5, paused: true });
  });
});

describe('JSON patches of a modifier', () => {
  it.each<[string, readonly object[], object]>([
    ['a number', [patch('replace', '/spec/replicas', '3')], { replicas: 3 }],
    ['a number as text', [patch('replace', '/spec/replicas', '"3"')], { replicas: '3' }],
    ['text', [patch('add', '/spec/new', 'a b')], { new: 'a b' }],
    ['no value', [patch('add', '/spec/new')], { new: '' }],
    ['an object', [patch('add', '/spec/new', '{"x": [1]}')], { new: { x: [1] } }],
    ['the end of a list', [patch('add', '/spec/ports/-', '3')], { ports: [1, 2, 3] }],
    ['a move', [patch('move', '/spec/c', undefined, '/spec/template/a')], { c: 1, template: { b: 2 } }],
    ['a copy', [patch('copy', '/spec/c', undefined, '/spec/template/a')], { c: 1, template: { a: 1, b: 2 } }],
    [
      'nothing after a test that fails',
      [patch('replace', '/spec/replicas', '3'), patch('test', '/spec/paused', 'true')],
      { replicas: 2 },
    ],
    [
      'a change after a test that holds',
      [patch('test', '/spec/paused', 'false'), patch('remove', '/spec/ports/0')],
      { ports: [2] },
    ],
  ])('%s', (_what, patches, expected) => {
    expect(specAfter({ patches })).toMatchObject(expected);
    expect(web.spec).toEqual({ replicas: 2, paused: false, ports: [1, 2], template: { a: 1, b: 2 } });
  });

  it.each([
    [[patch('remove', '/spec/none')], /remove \/spec\/none: the object has no such path/],
    [
      [patch('copy', '/spec/ports/9', undefined, '/spec/replicas')],
      /copy \/spec\/ports\/9: the object has no such path/,
    ],
    [[patch('move', '/spec/template/a/b', undefined, '/spec/template')], /no such path/],
    [[patch('replace', '/spec/toString', '1')], /no such path/],
    [[patch('replace', '/spec/ports/-1', '1')], /not allowed/],
    [[patch('add', '/spec/__proto__/x', '1')], /not allowed/],
    [[patch('test', '/spec/none/x', '1')], /no such path/],
    [[patch('Add', '/spec/x', '1')], /not a JSON Patch operation/],
    [[patch('add', '/spec/x', '+1')], /not valid JSON/],
    [[patch('add', '/spec/x', 'say "no"')], /not valid JSON/],
  ])('%j is refused by name', (patches, message) => {
    expect(() => specAfter({ patches })).toThrow(message);
    expect(() => specAfter({ patches })).toThrow(/^modifier 1: /);
  });
});

describe('merge patches of a modifier', () => {
  it('take away what is null, and read YAML as Velero does', () => {
    const patchData = 'spec:\n  template: {a: null, c: yes}\n  ports: [{x: null, z: 22:30}]\n  since: 2026-01-01\n';
    expect(specAfter({ mergePatches: [{ patchData }, { patchData: '{"spec":{"paused":null}}' }] })).toEqual({
      replicas: 2,
      template: { b: 2, c: true },
      ports: [{ z: '22:30' }],
      since: '2026-01-01',
    });
  });
});

describe('a rule that cannot be applied here', () => {
  it.each([
    [{ strategicPatches: [{ patchData: '{}' }] }, /modifier 1: only Velero applies strategicPatches/],
    [{}, /exactly one of/],
    [{ patches: [patch('add', '/a', '1')], mergePatches: [{ patchData: '{}' }] }, /exactly one of/],
  ])('%j', (rule, message) => {
    expect(() => specAfter(rule)).toThrow(message);
  });
});
