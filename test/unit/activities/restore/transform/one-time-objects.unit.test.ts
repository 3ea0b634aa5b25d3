import { describe, expect, it } from 'vitest';
import { kind, kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import type { PlannedObject } from '../../../../../activities/restore/core/contract.ts';
import { readModifiers } from '../../../../../activities/restore/transform/modifiers.ts';
import { getRunState, type RunState } from '../../../../../activities/restore/transform/skipped-objects.ts';
import { judgeRestored } from '../../../../../activities/restore/verify/verify-restore.ts';
import { listSideEffectWarnings } from '../../../../../workflows/scenarios/namespace-restore/draft.ts';
import { lists, place, SavedBackup } from '../../../../worlds/restores/saved-backup.ts';

const condition = (type: string, status = 'True') => ({ status: { conditions: [{ type, status }] } });
const phase = (value: string) => ({ status: { phase: value } });
const named = (name: string) => ({ metadata: { namespace: 'shop', name } });

it.each<[string, string, object, RunState]>([
  ['jobs.batch', 'Job', condition('Failed'), 'finished'],
  ['jobs.batch', 'Job', condition('FailureTarget'), 'finished'],
  ['jobs.batch', 'Job', condition('SuccessCriteriaMet'), 'finished'],
  ['jobs.batch', 'Job', condition('Failed', 'False'), 'unfinished'],
  ['jobs.batch', 'Job', { spec: { suspend: true } }, null],
  ['pods', 'Pod', phase('Failed'), 'finished'],
  ['pods', 'Pod', { spec: { restartPolicy: 'Never' } }, 'unfinished'],
  ['pods', 'Pod', phase('Running'), null],
  ['restores.k8s.mariadb.com', 'Restore', condition('Complete'), 'finished'],
  ['restores.k8s.mariadb.com', 'Restore', {}, 'unfinished'],
  ['backups.k8s.mariadb.com', 'Backup', { ...condition('Complete'), spec: { schedule: { cron: '0 * * * *' } } }, null],
  ['backups.postgresql.cnpg.io', 'Backup', phase('completed'), 'finished'],
  ['scheduledbackups.postgresql.cnpg.io', 'ScheduledBackup', {}, null],
  ['perconapgrestores.pgv2.percona.com', 'PerconaPGRestore', { status: { state: 'Succeeded' } }, 'finished'],
  [
    'perconaservermongodbrestores.psmdb.percona.com',
    'PerconaServerMongoDBRestore',
    { status: { state: 'ready' } },
    'finished',
  ],
  ['kafkarebalances.kafka.strimzi.io', 'KafkaRebalance', condition('Ready'), 'finished'],
  ['kafkas.kafka.strimzi.io', 'Kafka', condition('Ready'), null],
  ['podvolumerestores.velero.io', 'PodVolumeRestore', phase('Completed'), 'finished'],
  ['deletebackuprequests.velero.io', 'DeleteBackupRequest', phase('Processed'), 'finished'],
  ['workflows.argoproj.io', 'Workflow', phase('Error'), 'finished'],
  ['workflows.argoproj.io', 'Workflow', phase('Running'), 'unfinished'],
  ['cronworkflows.argoproj.io', 'CronWorkflow', {}, null],
  ['pipelineruns.tekton.dev', 'PipelineRun', condition('Succeeded', 'False'), 'finished'],
  ['pipelineruns.tekton.dev', 'PipelineRun', condition('Succeeded', 'Unknown'), 'unfinished'],
  ['tasks.tekton.dev', 'Task', {}, null],
  ['resets.example.org', 'Reset', { status: { phase: 'Done', finishedAt: '2026-01-01T00:00:00Z' } }, 'finished'],
  ['resets.example.org', 'Reset', phase('Done'), 'uncertain'],
  ['rollouts.argoproj.io', 'Rollout', condition('Completed'), null],
  ['resets.example.org', 'Reset', { status: { phase: 7, conditions: 'Complete' } }, null],
])('%s %s %j is %s', (resource, name, body, state) => {
  const object = { kind: name, ...named('one'), ...body };
  expect(getRunState({ resource, ...object.metadata, object })).toBe(state);
});

describe('the plan', () => {
  const restore = kind('db.example.org/v1', 'Restore', 'restores');
  const secret = kind('v1', 'Secret', 'secrets');

  function createBackup(): SavedBackup {
    const backup = new SavedBackup();
    for (const one of [kinds.job, restore, secret]) backup.cluster.add(one, { metadata: { name: 'served' } });
    backup.save(kinds.job, { ...named('failed'), ...condition('Failed') });
    backup.save(kinds.job, named('running'));
    backup.save(restore, { ...named('spring'), ...condition('Complete') });
    return backup;
  }

  it('leaves out what has finished, and warns about what runs again', async () => {
    const { survey, actions } = await createBackup().plan();
    expect(actions).toEqual(['leave Job failed', 'create Job running', 'leave Restore spring']);
    expect(survey.excludedResources).toEqual(['restores.db.example.org']);
    expect(listSideEffectWarnings(survey)).toEqual([
      expect.stringContaining('"includeFinished": ["jobs.batch","restores.db.example.org"]'),
      expect.stringContaining('will run again from the start: Job shop/running'),
      expect.stringContaining('reject the excluded jobs.batch'),
    ]);
  });

  it.each([
    [{ includeFinished: ['jobs'] }, ['failed', 'running']],
    [{ includeFinished: ['restores'] }, ['running', 'spring']],
    [{ restoreStatus: ['*'] }, ['running', 'spring']],
  ])('with %j creates %j', async (options, names) => {
    const { objects } = await createBackup().plan({ engine: 'direct', ...options });
    expect(objects.flatMap(({ engine, name }) => (engine === 'direct' ? name : []))).toEqual(names);
  });

  it('rejects an unknown kind in includeFinished', async () => {
    await expect(createBackup().plan({ includeFinished: ['jbos'] })).rejects.toThrow('includeFinished: "jbos"');
  });

  it('needs no modifier for Jobs that are restored directly', async () => {
    expect((await createBackup().plan({ engine: 'direct' })).survey.veleroExclusions).toBeUndefined();
  });

  it.each([0, 3])('makes exactly the failed Jobs invalid for Velero, with %i more of them', async (more) => {
    const backup = createBackup();
    for (let index = 0; index < more; index++)
      backup.save(kinds.job, { ...named(`failed.${index}`), ...condition('Failed') });
    const { survey, objects } = await backup.plan({ engine: 'velero' });
    const modifiers = readModifiers(survey.veleroExclusions ?? []);
    const isInvalid = ({ resource, name }: PlannedObject) =>
      modifiers.modified(resource, named(name)).metadata.labels?.['rekindle.io/excluded'] !== undefined;
    expect(objects.filter(isInvalid)).toEqual(objects.filter(({ name }) => name.startsWith('failed')));
  });

  it('does not count a finished owner as lost', async () => {
    const backup = new SavedBackup();
    backup.save(restore, { ...named('spring'), ...condition('Complete') });
    const ownerReferences = [{ apiVersion: restore.apiVersion, kind: 'Restore', name: 'spring', uid: 'u' }];
    backup.save(secret, { metadata: { ...named('log').metadata, ownerReferences } });
    backup.cluster.add(secret, { metadata: { name: 'served' } });
    const { list } = (await backup.plan()).survey;
    backup.cluster.add(secret, named('log'));
    const input = { ...place, lists, list, backup: 'nightly', restores: [], modifiers: [] };
    expect(await judgeRestored(backup.deps, input)).toMatchObject({ restored: 1, failed: 0 });
  });

  it('warns that a token Secret gets a new token', async () => {
    const backup = createBackup();
    backup.save(secret, { ...named('deployer'), type: 'kubernetes.io/service-account-token' });
    backup.save(secret, named('password'));
    expect(listSideEffectWarnings((await backup.plan()).survey)).toContainEqual(
      expect.stringContaining('get a new token: Secret shop/deployer. '),
    );
  });
});
