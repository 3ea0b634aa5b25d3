import { describe, expect, it } from 'vitest';
import { chooseBackup } from '../../../../../activities/restore/velero/find-backup.ts';
import type { BackupObject } from '../../../../../activities/velero/api/objects.ts';
import { inputSchema } from '../../../../../workflows/scenarios/namespace-restore/input-schema.ts';

const at = (time: string) => `2026-01-01T${time}:00Z`;
const backups = ['01', '02', '03', '04'].map(
  (hour) =>
    ({
      metadata: { name: `b${hour}` },
      spec: {},
      status: { phase: 'Completed', startTimestamp: at(`${hour}:00`), completionTimestamp: at(`${hour}:30`) },
    }) as BackupObject,
);

describe('the backup for asOf', () => {
  it.each([
    ['02:45', {}, 'b02', ['b03', 'b01']],
    ['03:00', {}, 'b03', ['b04', 'b02']],
    ['03:10', { b03: at('03:20') }, 'b02', ['b03', 'b01']],
    ['23:00', {}, 'b04', ['b03']],
    ['00:59', {}, undefined, ['b01']],
  ])('%s, given %j as too new, is %s between %j', (time, tooNew, chosen, neighbours) => {
    const found = chooseBackup(backups, { backup: 'latest', namespaces: ['shop'], asOf: at(time), tooNew });
    expect([found.backup?.name, found.neighbours?.map(({ name }) => name)]).toEqual([chosen, neighbours]);
  });
});

describe('the input of namespace-restore', () => {
  const asOf = at('02:00');
  it.each([
    [{ asOf }, []],
    [{ asOf, backup: 'latest' }, []],
    [{}, ['backup']],
    [{ asOf, backup: 'nightly' }, []],
    [{ asOf: '2026-01-01 02:00:00 UTC' }, []],
    [{ asOf, volumeSource: 'newest' }, ['volumeSource']],
    [{ asOf: '2026-01-01T02:00:00' }, ['asOf']],
  ])('%j has problems in %j', (input, fields) => {
    const { error } = inputSchema.safeParse({ cluster: 'prod', ...input });
    expect(error?.issues.map(({ path }) => path[0]) ?? []).toEqual(fields);
  });
});
