import { expect, it } from 'vitest';
import { matrixCases } from '../../matrix/matrix-case.ts';
import { runMatrix } from '../../matrix/run-matrix.ts';
import { scenarioMatrices } from '../../matrix/scenarios.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

it('a worker that thaws after a takeover changes nothing in Kubernetes or AWS', { timeout: 900_000 }, async () => {
  const cases = matrixCases(scenarioMatrices, {
    activity: 'stopVolumeSets,holdGroups',
    situation: 'volume-deleted,node-dead',
    point: 'frozen-cancelled',
  });
  const outcomes = await runMatrix(sharedSandbox(), cases, 2);
  expect(outcomes.length).toBeGreaterThanOrEqual(2);
  expect(outcomes.filter(({ problems, skipped }) => problems.length > 0 || skipped)).toEqual([]);
});
