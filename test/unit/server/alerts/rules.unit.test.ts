import { expect, it } from 'vitest';
import { validateAlertRules } from '../../../../server/alerts/rules.ts';
import { inventoryWith, lostClaim } from './inventory-with.ts';

const rule = (fields: string) => `{name: one, match: {alertname: A}, ${fields}}`;

it('a rule is usable when only what a label will say is left open', () => {
  const [first, second] = validateAlertRules(
    inventoryWith(
      `${lostClaim}, ${rule("cooldownMinutes: 5, scenario: cluster-recovery, input: {cluster: prod, layers: ['{{ layer }}']}")}`,
      'cooldownMinutes: 30, ',
    ),
  );
  expect(first).toMatchObject({ name: 'lost-claim', from: 'alertmanager', cooldownMs: 1_800_000 });
  expect(second).toMatchObject({ name: 'one', cooldownMs: 300_000 });
  expect(validateAlertRules({ clusters: {} })).toEqual([]);
});

it.each([
  [
    'a field that the scenario lacks',
    'scenario: node-replacement, input: {cluster: prod, maxParalel: 2}',
    /maxParallel/,
  ],
  ['no cluster', 'scenario: node-replacement, input: {}', /input\.cluster: got nothing/],
  ['a cluster that the inventory lacks', 'scenario: node-replacement, input: {cluster: prd}', /Did you mean prod/],
  [
    'a label where a number belongs',
    "scenario: node-replacement, input: {cluster: prod, maxParallel: '{{ count }}'}",
    /input\.maxParallel: .*expected a number/,
  ],
  [
    'the word of a person',
    "scenario: volume-rebind, input: {cluster: prod, namespace: a, pvc: '{{ pvc }}', force: true}",
    /input\.force: .*only an operator/,
  ],
  ['another requester', 'scenario: node-replacement, input: {cluster: prod, requestedBy: jo}', /input\.requestedBy/],
])('a rule with %s is refused before an alert comes', (_what, fields, expected) => {
  expect(() => validateAlertRules(inventoryWith(rule(fields)))).toThrow(expected);
  expect(() => validateAlertRules(inventoryWith(rule(fields)))).toThrow(
    expect.objectContaining({ code: 'alert-rules-invalid' }),
  );
});

it.each([
  [
    'braces that name no label',
    rule("scenario: node-replacement, input: {cluster: '{{ .Labels.cluster }}'}"),
    /input\.cluster/,
  ],
  ['a function', rule("scenario: node-replacement, input: {cluster: '{{ cluster | lower }}'}"), /input\.cluster/],
  [
    'nothing to match',
    '{name: one, match: {}, scenario: node-replacement, input: {cluster: prod}}',
    /at least one label/,
  ],
  ['a name that is taken', `${lostClaim}, ${lostClaim}`, /rules\[1\]\.name/],
  ['an unknown scenario', rule('scenario: node-replacment, input: {}'), /Did you mean "node-replacement"/],
])('the inventory refuses %s', (_what, rules, expected) => {
  expect(() => inventoryWith(rules)).toThrow(expected);
});
