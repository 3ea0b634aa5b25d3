import { expect, it } from 'vitest';
import { callDirectActivity } from '../../../../workflows/engine/planner.ts';
import { planning } from '../../../../workflows/engine/retries.ts';
import { withActivities } from '../../../adapters/workflow-context.ts';

it.each(['planRecovery', 'planBatch', 'runSteps'])('rejects a result of %s in a later format', async (name) => {
  const answer = async () => ({ version: 99, value: {}, notes: [] });
  await expect(withActivities({ answer }, () => callDirectActivity(name, {}, {}, planning))).rejects.toThrow(
    new RegExp(`the result of ${name}.*99`),
  );
});
