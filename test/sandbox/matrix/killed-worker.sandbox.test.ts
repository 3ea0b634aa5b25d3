import { expect, it } from 'vitest';
import { matrixCases } from '../../matrix/matrix-case.ts';
import { runMatrix } from '../../matrix/run-matrix.ts';
import { scenarioMatrices } from '../../matrix/scenarios.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

it('a database is recovered although its worker is killed during the PV swap', async () => {
  const cases = matrixCases(scenarioMatrices, {
    scenario: 'volume-rebind',
    situation: 'volume-deleted',
    activity: 'bindVolumeSets',
    point: 'effect',
  });
  expect(await runMatrix(sharedSandbox(), cases, 1)).toMatchObject([
    { problems: [], secondsAfterDeath: expect.any(Number) },
  ]);
});
