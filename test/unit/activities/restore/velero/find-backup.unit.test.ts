import { describe, expect, it } from 'vitest';
import type { FindBackupInput } from '../../../../../activities/restore/core/contract.ts';
import { chooseBackup } from '../../../../../activities/restore/velero/find-backup.ts';
import type { BackupObject } from '../../../../../activities/velero/api/objects.ts';

/** Each a day older than the one before. */
function backups(...all: readonly (readonly [name: string, spec: object, phase?: string])[]): BackupObject[] {
  return all.map(([name, spec, phase = 'Completed'], index) => ({
    metadata: { name },
    spec: { ...spec },
    status: { phase, startTimestamp: `2026-01-${String(28 - index).padStart(2, '0')}T00:00:00Z` },
  }));
}

const latest = (all: BackupObject[], wanted: Partial<FindBackupInput> = {}) =>
  chooseBackup(all, { backup: 'latest', namespaces: ['shop'], ...wanted });
const configOnly = { includedResources: ['configmaps'] };

describe('the latest backup', () => {
  it.each<[string, BackupObject[], Partial<FindBackupInput>, string, string[]]>([
    ['the newest that completed', backups(['b', {}, 'PartiallyFailed'], ['a', {}]), {}, 'a', ['b: PartiallyFailed']],
    [
      'never one with fewer kinds than an older one',
      backups(['hourly', configOnly], ['night', {}]),
      {},
      'night',
      ['hourly: only the kinds configmaps'],
    ],
    [
      'one with the only kind that is wanted',
      backups(['hourly', configOnly], ['night', {}]),
      { resources: ['ConfigMap'] },
      'hourly',
      [],
    ],
    [
      'one that holds the namespace',
      backups(['b', { includedNamespaces: ['blog'] }], ['a', { includedNamespaces: ['sh*'] }]),
      {},
      'a',
      [],
    ],
    [
      'one of all namespaces where none is named',
      backups(['b', { includedNamespaces: ['blog'] }], ['a', {}]),
      { namespaces: null },
      'a',
      ['b: only the namespaces blog'],
    ],
    [
      'one with the data of volumes',
      backups(['b', { snapshotVolumes: false }], ['a', {}]),
      {},
      'a',
      ['b: it has no volume data'],
    ],
    [
      'one without volumes where no claim is wanted',
      backups(['b', { snapshotVolumes: false }], ['a', {}]),
      { resources: ['secrets'] },
      'b',
      [],
    ],
    ['one without volumes where no other is there', backups(['b', { snapshotVolumes: false }]), {}, 'b', []],
    [
      'none that was found to hold nothing',
      backups(['b', {}], ['a', {}]),
      { empty: ['b'] },
      'a',
      ['b: it has no objects in a requested namespace'],
    ],
  ])('is %s', (_title, all, wanted, name, others) => {
    expect(latest(all, wanted)).toMatchObject({ backup: { name }, others, lacks: null, olderHoldsMore: false });
  });

  it('is a part where none is whole; whether an older one has other parts is said', () => {
    const alike = latest(backups(['b', configOnly], ['a', configOnly]));
    expect(alike).toMatchObject({ backup: { name: 'b' }, lacks: 'only the kinds configmaps', olderHoldsMore: false });
    const others = latest(backups(['b', configOnly], ['a', { excludedResources: ['secrets'] }]));
    expect(others).toMatchObject({ backup: { name: 'b' }, olderHoldsMore: true });
  });

  it('is the newest, in whatever order the API lists them, by its creation where it has not begun', () => {
    const all = backups(['c', {}], ['b', {}], ['a', {}]);
    for (const listed of [all, all.toReversed(), [all[1], all[2], all[0]] as BackupObject[]]) {
      expect(latest(listed).backup?.name).toBe('c');
      expect(latest(listed, { backup: 'x' }).others).toEqual(['c', 'b', 'a']);
    }
    const [first] = backups(['new', {}]);
    const begun = { metadata: { name: 'new', creationTimestamp: '2026-02-01T00:00:00Z' }, spec: {}, status: {} };
    expect(latest([...all, begun as unknown as BackupObject], { backup: 'x' }).others[0]).toBe(first?.metadata.name);
    expect(latest([begun as unknown as BackupObject]).others).toEqual(['new: New']);
  });

  it('needs the data of volumes where claims are wanted, by whatever name of their kind', () => {
    const all = backups(['b', { snapshotVolumes: false }], ['a', {}]);
    for (const kind of ['pvc', 'PersistentVolumeClaim', 'persistentvolumeclaims', 'persistentvolumeclaims.core']) {
      expect(latest(all, { resources: ['services', kind] }).backup?.name).toBe('a');
    }
    for (const kind of ['services', 'pvcbackups', 'my-pvc']) {
      expect(latest(all, { resources: [kind] }).backup?.name).toBe('b');
    }
  });

  it('names ten that were passed over', () => {
    const failed = Array.from({ length: 15 }, (_, index) => [`f${index}`, {}, 'Failed'] as const);
    expect(latest(backups(...failed, ['good', {}])).others).toHaveLength(10);
    expect(latest(backups(...failed), { backup: 'x' }).others).toHaveLength(10);
  });

  it('is none where the namespace is in no backup', () => {
    const found = latest(backups(['a', { excludedNamespaces: ['shop'] }]));
    expect(found).toEqual({ backup: null, others: ['a: without shop'] });
  });
});

describe('a backup by its name', () => {
  const all = backups(['b', {}, 'PartiallyFailed'], ['a', configOnly]);

  it('is taken as it is, with what it lacks', () => {
    expect(latest(all, { backup: 'b' })).toMatchObject({ backup: { phase: 'PartiallyFailed' }, others: [] });
    const narrow = latest(all, { backup: 'a' });
    expect(narrow).toMatchObject({ lacks: 'only the kinds configmaps' });
    expect(narrow).not.toHaveProperty('olderHoldsMore');
  });

  it('that is not there is none, with those that are', () => {
    expect(latest(all, { backup: 'c' })).toEqual({ backup: null, others: ['b', 'a'] });
  });
});
