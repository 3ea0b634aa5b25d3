/** What the inventory may put in from an alert: the value of a label, and nothing else. */
import { describe, expect, it } from 'vitest';
import { fillTemplate, isTemplate, labelName, labelsOf, listStrings } from '../../../config/label-template.ts';

it.each([
  ['{{ namespace }}', true],
  ['{{namespace}}/{{ detail.instance-id }}', true],
  ['plain', true],
  ['{{ .Labels.namespace }}', false],
  ['{{ namespace | lower }}', false],
  ['{{  namespace }}', false],
  ['{{ namespace }', false],
  ['}}', false],
])('%s is a template: %s', (text, expected) => {
  expect(isTemplate(text)).toBe(expected);
});

it.each([
  ['a'.repeat(200), true],
  ['a'.repeat(201), false],
  ['_private', true],
  ['1st', false],
  ['a b', false],
  ['detail.state', true],
])('a label may be called %s: %s', (name, expected) => {
  expect(labelName.test(name)).toBe(expected);
});

describe('an input with labels', () => {
  const input = {
    cluster: 'prod',
    names: ['{{ pvc }}', 'x'],
    more: [{ of: '{{ namespace }}/{{ pvc }}' }],
    count: 3,
    none: null,
  };

  it('names each label once, however deep, with the place of each text', () => {
    expect(labelsOf(input)).toEqual(['pvc', 'namespace']);
    expect(listStrings(input).map(({ keys }) => keys)).toEqual([
      ['cluster'],
      ['names', 0],
      ['names', 1],
      ['more', 0, 'of'],
    ]);
  });

  it('is filled in everywhere, and braces of a label stay text', () => {
    const labels = new Map([
      ['pvc', '{{ namespace }}'],
      ['namespace', 'shop'],
    ]);
    expect(fillTemplate(input, labels)).toEqual({
      ...{
        cluster: 'prod',
        names: ['{{ namespace }}', 'x'],
        more: [{ of: 'shop/{{ namespace }}' }],
        count: 3,
        none: null,
      },
    });
  });
});
