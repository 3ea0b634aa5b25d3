import { expect, it } from 'vitest';
import { runUntilResolved } from '../../../../workflows/engine/execute.ts';
import { EndedByStep } from '../../../../workflows/engine/failure.ts';

type Run = Parameters<typeof runUntilResolved>[3];

function waiting(): { readonly run: Run; readonly parked: string[] } {
  const parked: string[] = [];
  const gate = {
    pass: async () => {},
    park: async (id: string) => {
      parked.push(id);
      return 'skip';
    },
  };
  return { run: { gate, journal: { note: () => {} } } as unknown as Run, parked };
}

const failing = (error: Error) => () => Promise.reject(error);

it('a step that ends the recovery by itself asks nobody', async () => {
  const { run, parked } = waiting();
  const end = new EndedByStep({ code: 'drill-not-isolated', target: 'dr', message: 'a pod reaches production' });
  await expect(runUntilResolved('prove', 'Prove', ['retry'], run, failing(end))).rejects.toBe(end);
  expect(parked).toEqual([]);
  expect(end.next).toMatch(/network/);
});

it('any other step that fails waits for a person', async () => {
  const { run, parked } = waiting();
  expect(await runUntilResolved('restore', 'Restore', ['skip'], run, failing(new Error('broken')))).toBeNull();
  expect(parked).toEqual(['restore']);
});
