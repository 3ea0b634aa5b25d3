import { expect, it } from 'vitest';
import { restoreInputs } from '../../../../activities/restore/core/contract.ts';

const identity = {
  cluster: 'prod',
  recoveryId: '01234567-89ab-7cde-8f01-23456789abcd',
  workflowId: 'namespace-restore/prod',
};
const bucket = { region: 'us-east-1', bucket: 'lists' };
const list = { bucket: 'lists', key: 'reports/plan.json', sha256: 'a'.repeat(64), objects: 1 };

it.each([
  ['auto', 'keep'],
  ['direct', 'update'],
  ['velero', 'recreate'],
])('a survey by %s with %s', (engine, existing) => {
  const input = {
    ...identity,
    veleroNamespace: 'velero',
    backup: 'nightly',
    namespaces: null,
    resources: null,
    selector: null,
    namespaceMapping: {},
    lists: bucket,
    engine,
    existing,
    modifiers: [{ conditions: { groupResource: 'pods' }, patches: [] }],
  };
  expect(restoreInputs.surveyRestore.parse(input)).toEqual(input);
  expect(restoreInputs.surveyRestore.safeParse({ ...input, modifiers: [{ conditions: {} }] }).success).toBe(false);
});

it.each(['take-back', 'leave'])('the undo %s', (way) => {
  const input = { ...identity, lists: bucket, list, restoreName: 'run', applied: [list], way };
  expect(restoreInputs.takeBackCreated.parse(input)).toEqual(input);
});
