import { expect, it } from 'vitest';
import { inTurns } from '../../file-order.ts';

const ordered = (...files: string[]) => inTurns(files, (file) => file.split('/')[0] ?? '');

it('the few files of one project are spread over the many of another, each project in its own order', () => {
  expect(ordered('faults/long', 'faults/short', 'velero/a', 'velero/b', 'velero/c', 'velero/d')).toEqual([
    ...['faults/long', 'velero/a', 'faults/short'],
    ...['velero/b', 'velero/c', 'velero/d'],
  ]);
});

it('files whose process is kept stand together', () => {
  expect(ordered('workflow/a', 'sandbox/a', 'workflow/b', 'sandbox/b')).toEqual([
    ...['sandbox/a', 'sandbox/b'],
    ...['workflow/a', 'workflow/b'],
  ]);
});
