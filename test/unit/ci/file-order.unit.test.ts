import { expect, it } from 'vitest';
import { inTurns } from '../../file-order.ts';

const ordered = (...files: string[]) => inTurns(files, (file) => file.split('/')[0] ?? '');

it('the few files of one project are spread over the many of another, each project in its own order', () => {
  expect(ordered('velero/long', 'velero/short', 'sandbox/a', 'sandbox/b', 'sandbox/c', 'sandbox/d')).toEqual([
    ...['velero/long', 'sandbox/a', 'sandbox/b'],
    ...['velero/short', 'sandbox/c', 'sandbox/d'],
  ]);
});

it('the files of the workflows come after those of the faults', () => {
  expect(ordered('workflow/a', 'faults/a', 'workflow/b', 'faults/b')).toEqual([
    ...['faults/a', 'faults/b'],
    ...['workflow/a', 'workflow/b'],
  ]);
});
