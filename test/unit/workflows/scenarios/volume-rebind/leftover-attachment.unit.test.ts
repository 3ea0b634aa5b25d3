import { expect, it } from 'vitest';
import { readOnlyContext } from '../../../../../workflows/engine/scenario.ts';
import { scenario } from '../../../../../workflows/scenarios/volume-rebind/part.ts';
import { withActivities } from '../../../../adapters/workflow-context.ts';
import { proceeding, volume } from './rebind-facts.ts';

it('waits for the attachment of a deleted PV once its name has a new volume', async () => {
  const { work } = proceeding({ seen: { volume: null } });
  const calls = [];
  const answer = async (name, [input]) => {
    calls.push([name, input.volumeName]);
    return name === 'findRevertedHolds' ? [] : {};
  };

  await withActivities({ answer }, () => {
    const memory = { ...scenario.memory(work), volumeId: 'vol-02' };
    return scenario
      .steps(work, memory, readOnlyContext)
      .find(({ id }) => id === 'swap-volume-object')
      .run();
  });

  expect(calls.map(([name]) => name)).toContain('swapPersistentVolume');
  expect(calls.at(-1)).toEqual(['waitWorkloadQuiet', volume.name]);
});
