import { describe, expect, it } from 'vitest';
import type { SavedVolume } from '../../../../../activities/velero/backup/contract.ts';
import type { Admitted } from '../../../../../contracts/recovery/input.ts';
import { decide } from '../../../../../workflows/scenarios/cluster-backup/decide.ts';
import type { BackupFacts } from '../../../../../workflows/scenarios/cluster-backup/model.ts';
import { runSettings } from '../../../../worlds/run-settings.ts';
import { backup, claim, facts, health, installation, policy, standing } from './facts.ts';

const now = Date.parse('2026-01-01T05:17:00Z');
const admitted: Admitted<{ cluster: string }> = {
  input: { cluster: 'prod', dryRun: false, approval: 'automatic' },
  settings: runSettings,
};

function proceeding(changes: Partial<BackupFacts> = {}) {
  const verdict = decide(admitted, { ...facts, ...changes }, now);
  if (verdict.kind !== 'proceed') throw new Error(JSON.stringify(verdict));
  return verdict;
}

it.each([
  ['v1.12.4', [{ blocking: false, met: false, detail: expect.stringContaining('cannot verify that volumes') }]],
  ['v1.13.0', []],
  ['v1.18.3', []],
  ['v1.19.0', [{ blocking: false, met: false, detail: expect.stringContaining('newer than the supported') }]],
  ['main', [{ blocking: false, met: false, fix: expect.stringContaining('velero version') }]],
])('the plan warns only of an unsupported Velero: %s', (version, warnings) => {
  const server = { version, plugins: health.server?.plugins ?? [] };
  const { preconditions } = proceeding({ health: { ...health, server } }).draft;
  expect(preconditions.filter(({ name }) => name === 'Velero version')).toMatchObject(warnings);
});

describe('the objects of a policy', () => {
  it('are the defaults of the design where the inventory says nothing', () => {
    expect(proceeding().work.backupPrefix).toBe('rekindle-default');
    expect(proceeding().work.spec).toEqual({
      csiSnapshotTimeout: '10m0s',
      itemOperationTimeout: '4h0m0s',
      defaultVolumesToFsBackup: false,
      includedNamespaces: ['*'],
      includedResources: ['*'],
      includeClusterResources: true,
      snapshotVolumes: true,
      ttl: '168h0m0s',
      labelSelector: {
        matchExpressions: [
          { key: 'app.kubernetes.io/component', operator: 'NotIn', values: ['monitoring', 'logging'] },
        ],
      },
      storageLocation: 'default',
      volumeSnapshotLocations: ['default'],
      resourcePolicy: { kind: 'configmap', name: 'rekindle-volumes-default' },
    });
  });

  it('name one place for the snapshots of each provider, the first by name, and none where there is none', () => {
    const places = (...volumeLocations: { name: string; provider: string }[]) =>
      proceeding({ installation: { ...installation, volumeLocations } }).work.spec;
    const all = [
      { name: 'west', provider: 'aws' },
      { name: 'ceph', provider: 'x' },
      { name: 'east', provider: 'aws' },
    ];
    expect(places(...all)).toMatchObject({ volumeSnapshotLocations: ['ceph', 'east'] });
    expect(places()).not.toHaveProperty('volumeSnapshotLocations');
  });

  it('repeat the same backup by a Schedule, which has none where the policy has none', () => {
    const { schedule, spec } = proceeding().work;
    expect(schedule).toEqual({
      name: 'rekindle-default',
      spec: { schedule: '17 2 * * *', template: spec, useOwnerReferencesInBackup: false },
    });
    expect(proceeding({ policy: { ...policy, schedule: null } }).work.schedule.spec).toBeNull();
  });

  it('narrow the backup to the namespaces of the policy', () => {
    const narrowed = { ...policy, namespaces: ['staging'], excludedComponents: [] };
    const { work } = proceeding({ policy: narrowed });
    expect(work.spec).toMatchObject({ includedNamespaces: ['staging'] });
    expect(work.spec).not.toHaveProperty('labelSelector');
    expect(work.claims).toEqual([]);
  });
});

describe('the plan', () => {
  it('names a claim that will not be protected', () => {
    expect(proceeding().draft.warnings[0]).toMatch(/production\/scratch will not be protected: local volumes/);
  });

  it('holds the coverage of every namespace, by which no hash changes', () => {
    const { draft } = proceeding();
    expect(draft.preconditions.map(({ name, met }) => [name, met])).toEqual([
      ['coverage of namespace production', false],
      ['coverage of namespace staging', false],
    ]);
    expect(draft.recoveryPoint).toMatchObject({ seconds: null, basis: expect.stringContaining('production') });
  });
});

it.each<[string, string, Partial<BackupFacts>]>([
  ['Velero does not answer', 'velero-down', { health: { ...health, server: null } }],
  ['there is no location', 'backup-location-unusable', { health: { ...health, locations: [] } }],
  ['a namespace is not there', 'namespace-unknown', { policy: { ...policy, namespaces: ['produciton'] } }],
])('refuses when %s', (_title, code, changes) => {
  expect(decide(admitted, { ...facts, standing, ...changes }, now)).toMatchObject({ kind: 'refuse', code });
});

describe('the coverage in the plan', () => {
  const saved: SavedVolume = {
    ...{ namespace: 'production', claim: 'data', volume: 'pv', handle: 'snap-1' },
    method: 'native-snapshot',
    ...{ succeeded: true, reason: null },
  };
  const schedule = {
    ...{ name: 's', cron: '@daily', paused: false, phase: 'Enabled', namespaces: { included: [], excluded: [] } },
    ...{ narrowedTo: null, lastCompletedAt: null, overdueSince: null },
  };
  const covered = (changes: Partial<typeof standing> = {}, volumes: readonly SavedVolume[] = [saved]) => {
    const whole = {
      ...standing,
      namespaces: ['production'],
      claims: [claim('data')],
      backups: [backup('new')],
      ...changes,
    };
    return proceeding({ standing: whole, saved: { new: volumes }, completedSnapshots: ['snap-1'] }).draft;
  };

  it('is met where all is in time and saved, and never blocks', () => {
    expect(covered().preconditions[0]).toMatchObject({ met: true, blocking: false });
    expect(covered().recoveryPoint.seconds).toBeGreaterThan(0);
    expect(covered({}, []).preconditions[0]).toMatchObject({ met: false, blocking: false });
    const late = { ...schedule, overdueSince: '2026-01-01T02:17:00.000Z' };
    expect(covered({ schedules: [late] }).preconditions[0]).toMatchObject({ met: false });
  });

  it('names a Schedule that Velero finds invalid, and a repository that is broken', () => {
    const schedules = [schedule, { ...schedule, name: 'mistyped', phase: 'FailedValidation' }];
    expect(covered({ schedules }).warnings.filter((warning) => warning.startsWith('Schedule'))).toEqual([
      expect.stringContaining('Schedule mistyped failed'),
    ]);
    const brokenRepositories = [{ name: 'shop', phase: 'NotReady', message: 'no key' }];
    const { draft } = proceeding({ installation: { ...installation, brokenRepositories } });
    expect(draft.preconditions.at(-1)).toEqual({
      ...{ name: 'repository shop', problem: 'repository shop is not ready', blocking: false, met: false },
      detail: 'NotReady: no key',
      fix: expect.stringContaining('BackupRepository shop'),
    });
  });

  const of = (name: string, namespace: string, startedAt: string) =>
    backup(name, { startedAt, namespaces: { included: [namespace], excluded: [] } });
  const ofProduction = of('new', 'production', '2026-01-01T02:17:00Z');
  const ofStaging = of('old', 'staging', '2026-01-01T01:17:00Z');
  it.each<[string, Partial<typeof standing>, number | null, RegExp]>([
    [
      'the age of the oldest of what each namespace would come back from',
      { namespaces: ['production', 'staging'], backups: [ofProduction, ofStaging] },
      14_400,
      /least recently backed-up/,
    ],
    [
      'nothing of a namespace that has neither data nor a backup',
      { namespaces: ['production', 'empty'], backups: [ofProduction] },
      10_800,
      /least recently backed-up/,
    ],
    [
      'everything of a namespace whose data no backup holds',
      {
        namespaces: ['production', 'staging'],
        claims: [claim('a', { namespace: 'staging' })],
        backups: [ofProduction],
      },
      null,
      /^no completed backup contains staging$/,
    ],
    ['that there is no backup yet', { namespaces: ['empty'], claims: [], backups: [] }, null, /there is no backup yet/],
  ])('says what would be lost now: %s', (_what, changes, seconds, basis) => {
    expect(covered(changes).recoveryPoint).toEqual({ ifLostNow: true, seconds, basis: expect.stringMatching(basis) });
  });
});
