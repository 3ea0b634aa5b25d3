import { expect, it } from 'vitest';
import { namesStep } from '../../../contracts/recovery/earlier-releases.ts';

it.each([
  ['wait-quiet', 'hold-statefulset-db', true],
  ['retain-old-volume', 'create-volume', true],
  ['wait-bound-2', 'swap-volume-object', true],
  ['replace-pvc-3', 'replace-pvc-1', true],
  ['volume-2', 'create-volume-1', true],
  ['create-volume-7', 'finish-volumes', true],
  ['hold-webhooks', 'stop-workload-1', false],
  ['create-volume', 'start-workload', false],
])('a decision for %s answers the step %s: %s', (given, id, isAccepted) => {
  expect(namesStep(given, id)).toBe(isAccepted);
});
