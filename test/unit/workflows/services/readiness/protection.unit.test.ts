import { readFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import { veleroKinds } from '../../../../../activities/velero/api/objects.ts';
import { backupKinds } from '../../../../../activities/velero/backup/objects.ts';
import { renderFixes, renderLosses } from '../../../../../client/cli/render/readiness-answer.ts';
import { causeCodes } from '../../../../../contracts/protection/causes.ts';
import { RekindleError } from '../../../../../errors/rekindle-error.ts';
import { clusterBackups } from '../../../../../workflows/services/restore-points/workflow.ts';
import { withActivities } from '../../../../adapters/workflow-context.ts';
import { hoursAgo, inVelero, keyOf, ProtectedCluster } from './protected-cluster.ts';

const nightly = 'rekindle-default';
const both = ['shop', 'web'];
const denied =
  ' name: /db message: /Error backing up item error: /error taking snapshot of volume: rpc error: code = Unknown desc = operation error EC2: CreateSnapshot, https response error StatusCode: 403, api error UnauthorizedOperation: You are not authorized to perform this operation.';
const hookFailed = ' name: /db message: /Error executing hook error: /command terminated with exit code 1';
const exclusion = { metadata: { labels: { 'velero.io/exclude-from-backup': 'true' } } };

let world: ProtectedCluster;

// The nightly Schedule last ran 3 h ago.
beforeEach(() => void vi.useFakeTimers({ toFake: ['Date'], now: Date.parse('2026-01-10T05:17:00Z') }));
afterEach(() => void vi.useRealTimers());

const wait = (hours: number) => vi.setSystemTime(Date.now() + hours * 3_600_000);
const backUp = (ageHours = 0.1, options = {}) => world.takeBackup(nightly, ageHours, options);
const editSchedule = (change: object) => world.api.edit(backupKinds.schedule, inVelero(nightly), change);
const setLocation = (change: object) => {
  world.health = { ...world.health, locations: [{ ...world.health.locations[0], ...change }] };
};

/** Returns the name of last night's backup. */
function setUp(critical: readonly (string | object)[] = both, policy = {}) {
  world = new ProtectedCluster(critical, { policies: { backups: { default: { schedule: '17 2 * * *', ...policy } } } });
  for (const name of both) world.addApplication(name);
  world.addSchedule(nightly, '17 2 * * *');
  return backUp(3);
}

/** Checks the cluster, and that the score, the reasons and the states agree with the findings. */
async function check() {
  const found = await world.check();
  const { applications, findings } = found.protection;
  const named = new Set(findings.flatMap((one) => one.applications));
  for (const { name, state } of applications) expect(named.has(name), name).toBe(state !== 'protected');
  const critical = findings.filter(({ applications: own }) => applications.some(({ name }) => own.includes(name)));
  expect(new Set(found.reasons.flatMap(({ cause }) => cause ?? []))).toEqual(
    new Set(critical.map(({ cause }) => cause)),
  );
  if (critical.length > 0) expect([found.readiness === 'ready', found.score === 100]).toEqual([false, false]);
  return {
    found,
    findings,
    states: applications.map(({ state }) => state).join(' '),
    told: findings.map(({ cause, subject, applications: own, urgent }) =>
      [urgent ? 'urgent' : 'notice', cause, subject, own.join()].filter(Boolean).join(' '),
    ),
    text: JSON.stringify(findings),
  };
}

it('a healthy cluster has no finding, and each application has its own RPO', async () => {
  await setUp([{ name: 'shop', targets: { recoveryPointMinutes: 48 * 60 } }, 'web']);
  const { found } = await check();
  const times = { lastGoodBackupAt: hoursAgo(3), lastGoodBackupExpiresAt: hoursAgo(-165), lastGoodCopyAt: null };
  expect(found).toMatchObject({ readiness: 'ready', score: 100 });
  expect(found.protection).toEqual({
    findings: [],
    applications: [
      { name: 'shop', state: 'protected', rpoSeconds: 172_800, ...times },
      { name: 'web', state: 'protected', rpoSeconds: 86_400, ...times },
    ],
  });
});

it('an application has a last restore test once each of its PVCs has started', async () => {
  await setUp();
  const passed = { backup: 'snap-1', at: hoursAgo(2), outcome: 'proved', detail: 'passed' };
  const measured = { seconds: 40, dataLossSeconds: 3600 };
  world.answers.readRestoreTests = async () => [
    { ...passed, claim: 'shop/data', measured },
    { ...passed, claim: 'web/data' },
  ];
  const { applications } = (await check()).found.protection;
  expect(applications.map(({ lastTest }) => lastTest)).toEqual([{ at: hoursAgo(2), ...measured }, undefined]);
});

describe('names the deepest cause and its fix when', () => {
  it.each<[string, (last: string) => unknown, string[], string, RegExp]>([
    [
      'the Schedule is deleted',
      () => world.api.remove(backupKinds.schedule, inVelero(nightly)),
      [`urgent schedule-missing ${nightly} shop,web`],
      'at-risk at-risk',
      /"command":"rekindle schedules apply"/,
    ],
    [
      'the Schedule is paused',
      () => editSchedule({ spec: { paused: true } }),
      [`urgent schedule-paused ${nightly} shop,web`],
      'at-risk at-risk',
      /velero schedule unpause rekindle-default/,
    ],
    [
      'the Schedule is invalid',
      () => editSchedule({ status: { phase: 'FailedValidation', validationErrors: ['invalid schedule: 4 fields'] } }),
      [`urgent schedule-invalid ${nightly} shop,web`],
      'at-risk at-risk',
      /4 fields/,
    ],
    [
      'the Schedule drops a namespace',
      () => editSchedule({ spec: { template: { excludedNamespaces: ['web'] } } }),
      [`urgent schedule-not-covering ${nightly} web`],
      'protected at-risk',
      /schedules apply/,
    ],
    [
      'the Schedule stops taking snapshots',
      async () => {
        editSchedule({ spec: { template: { snapshotVolumes: false } } });
        await backUp();
      },
      [`urgent schedule-without-volumes ${nightly} shop,web`],
      'at-risk at-risk',
      /no volume data/,
    ],
    [
      'the Schedule skips weekends',
      () => editSchedule({ spec: { schedule: '17 2 * * 1-5' } }),
      [`notice schedule-too-rare ${nightly} shop,web`],
      'at-risk at-risk',
      /3 days between/,
    ],
    [
      'the TTL ends before the next backup',
      () => editSchedule({ spec: { template: { ttl: '12h0m0s' } } }),
      [`urgent ttl-too-short ${nightly} shop,web`],
      'at-risk at-risk',
      /12 h/,
    ],
    [
      'Velero is scaled to 0',
      () => {
        world.health = { ...world.health, server: null };
        world.api.add(kinds.deployment, { metadata: inVelero('velero'), spec: { replicas: 0 } });
      },
      ['urgent velero-down shop,web'],
      'unprotected unprotected',
      /scale deployment velero --replicas 1/,
    ],
    [
      'the location is unavailable',
      async () => {
        setLocation({ phase: 'Unavailable', usable: false, message: 'api error InvalidAccessKeyId' });
        await backUp(1, {
          status: {
            phase: 'FailedValidation',
            validationErrors: [
              "backup can't be created because BackupStorageLocation default is in Unavailable status",
            ],
          },
        });
      },
      ['urgent location-unavailable default shop,web'],
      'unprotected unprotected',
      /InvalidAccessKeyId/,
    ],
    [
      'the location is read-only',
      () => setLocation({ accessMode: 'ReadOnly' }),
      ['urgent location-read-only default shop,web'],
      'at-risk at-risk',
      /patch backupstoragelocations.*ReadWrite/,
    ],
    [
      'a backup never starts',
      () => backUp(1.5, { status: { phase: 'Queued' } }),
      ['urgent backup-stuck shop,web'],
      'at-risk at-risk',
      /still Queued/,
    ],
    [
      'a backup never ends',
      async () => {
        wait(5);
        await backUp(4.5, { status: { phase: 'InProgress' } });
      },
      ['urgent backup-stuck shop,web'],
      'at-risk at-risk',
      /still InProgress/,
    ],
    [
      'a backup fails',
      () => backUp(1, { status: { phase: 'Failed', failureReason: 'error uploading: SlowDown' } }),
      ['urgent backup-failed shop,web'],
      'at-risk at-risk',
      /SlowDown.*--from-schedule rekindle-default/,
    ],
    [
      'EC2 denies the snapshots',
      () => backUp(1, { errors: { shop: [denied], web: [denied] }, snapshots: { shop: null, web: null } }),
      ['urgent snapshot-failed UnauthorizedOperation shop,web'],
      'at-risk at-risk',
      /ec2:CreateSnapshot/,
    ],
    ...[
      ['daemonset pod not found in running state in node ip-10-0-0-5.ec2.internal', /DaemonSet node-agent/],
      ['backup repository is not ready: error to connect to backup repo', /get backuprepositories/],
      ['pod volume backup failed on node ip-10-0-0-5.ec2.internal', /Velero reports errors/],
    ].map(([error, advice]) => [
      `a file-system backup fails with "${error}"`,
      () => backUp(1, { errors: { web: [error] } }),
      ['urgent backup-errors web'],
      'protected at-risk',
      advice,
    ]),
    [
      'a hook of one namespace fails',
      () => backUp(1, { errors: { web: [hookFailed] } }),
      ['urgent hook-failed web'],
      'protected at-risk',
      /exit code 1/,
    ],
    [
      'a snapshot ends in error',
      () => backUp(1, { snapshots: { web: { state: 'error', stateMessage: 'An internal error' } } }),
      ['urgent snapshot-error web'],
      'protected at-risk',
      /An internal error/,
    ],
    [
      'a snapshot is archived',
      () => backUp(1, { snapshots: { web: { storageTier: 'archive' } } }),
      ['urgent snapshot-archived web'],
      'protected at-risk',
      /archived/,
    ],
    [
      'the only snapshot is deleted',
      () => world.ec2.known.delete([...world.ec2.known.keys()].at(-1)),
      ['urgent snapshot-deleted web'],
      'protected unprotected',
      /snap-\w+.*was deleted/,
    ],
    [
      'frequent snapshots never complete',
      async () => {
        wait(8);
        for (const age of [7, 5, 0.1]) await backUp(age, { snapshots: { web: { state: 'pending' } } });
      },
      ['urgent snapshot-stuck web'],
      'protected at-risk',
      /still pending/,
    ],
    [
      'the snapshot that follows a failed one is pending',
      async () => {
        await backUp(1, { snapshots: { web: { state: 'error' } } });
        await backUp(0.1, { snapshots: { web: { state: 'pending' } } });
      },
      ['urgent snapshot-error web'],
      'protected at-risk',
      /the earlier snap-/,
    ],
    [
      'the snapshots that follow an archived one are all pending',
      async () => {
        await backUp(2, { snapshots: { web: { storageTier: 'archive' } } });
        for (const age of [1, 0.5, 0.1]) await backUp(age, { snapshots: { web: { state: 'pending' } } });
      },
      ['urgent snapshot-archived web'],
      'protected at-risk',
      /the earlier snap-/,
    ],
    [
      'a key is pending deletion',
      () => world.keyStates.set(keyOf('web'), 'PendingDeletion'),
      [`urgent key-pending-deletion ${keyOf('web')} web`],
      'protected unprotected',
      /aws kms cancel-key-deletion/,
    ],
    [
      'the bucket’s key is disabled',
      () => {
        world.backup.s3.findKmsKey = async () => keyOf('bucket');
        world.keyStates.set(keyOf('bucket'), 'Disabled');
      },
      [`urgent key-disabled ${keyOf('bucket')} shop,web`],
      'at-risk at-risk',
      /aws kms enable-key/,
    ],
    [
      'a key policy denies the worker',
      () => world.keyStates.set(keyOf('web'), new RekindleError('forbidden', 'with an explicit deny')),
      [`urgent key-denied ${keyOf('web')} web`],
      'protected at-risk',
      /get-key-policy/,
    ],
    [
      'KMS is unreachable',
      () => world.keyStates.set(keyOf('web'), new RekindleError('unavailable', 'timeout')),
      [`notice check-incomplete ${keyOf('web')} web`],
      'protected unknown',
      /reach KMS/,
    ],
    [
      'Velero skips a driver',
      async () => {
        for (const name of both) world.addPvc(name, 'uploads', { ageHours: 2, driver: 'efs.csi.aws.com' });
        await backUp();
      },
      ['urgent pvc-skipped efs.csi.aws.com shop,web'],
      'unprotected unprotected',
      /StorageClass shared.*web\/uploads/,
    ],
    [
      'a PVC gets the exclusion label',
      () => world.api.edit(kinds.claim, { namespace: 'web', name: 'data' }, exclusion),
      ['urgent pvc-excluded web/data web'],
      'protected at-risk',
      /pvc data velero.io\/exclude-from-backup-/,
    ],
    [
      'a lifecycle rule deletes the only archive',
      (last) => world.replaceArchive(last, null),
      ['urgent backup-files-missing default shop,web'],
      'unprotected unprotected',
      /lifecycle/,
    ],
    [
      'the newest archive is damaged',
      async () => world.replaceArchive(await backUp(), 'not gzip'),
      ['urgent backup-files-damaged default shop,web'],
      'at-risk at-risk',
      /cannot be read/,
    ],
    [
      'the worker loses the cluster',
      () => {
        world.answers.readBackupStanding = () => Promise.reject(new RekindleError('unauthenticated', '401'));
      },
      ['urgent access-denied shop,web'],
      'unknown unknown',
      /401/,
    ],
    [
      'the worker loses EC2',
      () => {
        world.answers.findSnapshots = () => Promise.reject(new RekindleError('forbidden', 'UnauthorizedOperation'));
      },
      ['urgent access-denied shop,web'],
      'unknown unknown',
      /UnauthorizedOperation/,
    ],
    [
      'a night has no backup for no known reason',
      () => wait(24),
      ['urgent backup-overdue shop,web'],
      'unprotected unprotected',
      /--from-schedule/,
    ],
    [
      'a PVC outside the critical namespaces is excluded',
      () => {
        world.addApplication('store');
        world.api.edit(kinds.claim, { namespace: 'store', name: 'data' }, exclusion);
      },
      ['notice pvc-unprotected store'],
      'protected protected',
      /store\/data.*exclude-from-backup/,
    ],
  ])('%s', async (_title, change, told, states, evidence) => {
    await change(await setUp());
    const seen = await check();
    expect(seen).toMatchObject({ told, states });
    expect(seen.text).toMatch(evidence);
  });
});

describe('reports nothing while', () => {
  it.each<[string, () => unknown]>([
    [
      'the snapshots of a late backup are uploading',
      async () => {
        wait(23);
        await backUp(0.1, { snapshots: { shop: { state: 'pending' }, web: { state: 'pending' } } });
      },
    ],
    [
      'the backup that is due runs beyond the RPO',
      async () => {
        wait(23);
        await backUp(2, { status: { phase: 'InProgress' } });
      },
    ],
    ['a new PVC waits for its first backup', () => world.addPvc('web', 'cache', { ageHours: 1 })],
    ['a new PVC outside the critical namespaces waits for its first backup', () => world.addApplication('store', 1)],
    [
      'a later backup has replaced failed ones',
      async () => {
        await backUp(2, { status: { phase: 'Failed' } });
        await backUp(1, { errors: { web: [hookFailed] } });
        await backUp();
      },
    ],
    [
      'a more frequent Schedule saves objects only',
      async () => {
        world.addSchedule('objects', '0 */6 * * *', { snapshotVolumes: false });
        await world.takeBackup('objects', 1);
      },
    ],
    [
      'a Schedule that nothing needs is paused',
      () => {
        world.addSchedule('spare', '@hourly');
        world.api.edit(backupKinds.schedule, inVelero('spare'), { spec: { paused: true } });
      },
    ],
    [
      'two Schedules share the week',
      () => {
        editSchedule({ spec: { schedule: '17 2 * * 1-5' } });
        world.addSchedule('weekend', '17 2 * * 0,6');
      },
    ],
    [
      'a PVC that Velero skips needs no backup',
      () =>
        world.addPvc('web', 'cache', {
          driver: 'efs.csi.aws.com',
          metadata: { annotations: { 'rekindle.io/backup': 'not-needed' } },
        }),
    ],
    [
      'the worker may not describe another account’s key',
      () => {
        const key = 'arn:aws:kms:us-east-1:210987654321:key/shared';
        world.backup.s3.findKmsKey = async () => key;
        world.keyStates.set(key, new RekindleError('forbidden', 'AccessDeniedException'));
      },
    ],
  ])('%s', async (_title, change) => {
    await setUp();
    await change();
    expect(await check()).toMatchObject({ told: [], states: 'protected protected' });
  });

  it('a new critical namespace waits for its first backup, but not beyond the deadline', async () => {
    await setUp([...both, 'new']);
    world.addApplication('new', 1);
    expect((await check()).told).toEqual([]);
    wait(25);
    expect((await check()).findings.flatMap(({ applications }) => applications)).toContain('new');
  });

  it('a backup of objects only does not end the wait for the first backup of a PVC', async () => {
    world = new ProtectedCluster(['shop']);
    for (const name of ['shop', 'other']) world.addApplication(name, 2);
    world.addSchedule(nightly, '17 2 * * *');
    world.addSchedule('objects', '0 */6 * * *', { snapshotVolumes: false });
    await world.takeBackup('objects', 1);
    expect((await check()).told).toEqual([]);
    await world.api.remove(backupKinds.schedule, inVelero(nightly));
    expect((await check()).findings.flatMap(({ applications }) => applications)).toContain('shop');
  });

  it('Temporal takes the backups instead of a Velero Schedule', async () => {
    world = new ProtectedCluster(['shop'], { schedules: { 'cluster-backup': { every: '1d' } } });
    world.addApplication('shop');
    world.addSchedule(nightly, '@daily');
    const name = await backUp(3);
    await world.api.remove(backupKinds.schedule, inVelero(nightly));
    world.api.edit(veleroKinds.backup, inVelero(name), { metadata: { labels: { 'velero.io/schedule-name': null } } });
    expect((await check()).told).toEqual([]);
  });
});

it('one cause hides no other, each keeps its identity, and the last good backup does not expire unnoticed', async () => {
  await setUp();
  world.addPvc('web', 'uploads', { driver: 'efs.csi.aws.com' });
  world.keyStates.set(keyOf('shop'), 'Disabled');
  editSchedule({ spec: { paused: true } });
  const known = [
    `urgent key-disabled ${keyOf('shop')} shop`,
    'urgent pvc-skipped efs.csi.aws.com web',
    `urgent schedule-paused ${nightly} shop,web`,
  ];
  expect((await check()).told.sort()).toEqual(known);
  wait(48);
  expect((await check()).told.sort()).toEqual(known);
  wait(72);
  const { told, text } = await check();
  expect(told.sort()).toEqual(['urgent backup-expiring shop,web', ...known]);
  expect(text).toMatch(/patch backups.velero.io rekindle-default-1 /);
});

it('a denied list of volumes is reported, and resolves no finding about their keys', async () => {
  await setUp();
  const list = world.api.list.bind(world.api);
  const { readKeyStates } = world.answers;
  world.answers.readKeyStates = (input) => {
    world.api.list = (kind, ...more) =>
      kind === kinds.volume ? Promise.reject(new RekindleError('forbidden', 'no PVs')) : list(kind, ...more);
    return readKeyStates(input).finally(() => Object.assign(world.api, { list }));
  };
  expect(await check()).toMatchObject({ told: ['notice access-denied KMS keys shop,web'], states: 'unknown unknown' });
});

describe('critical namespaces by pattern', () => {
  async function checkWith(problem: object) {
    await setUp();
    const controlPlane = await world.answer('readControlPlane', [{ cluster: 'prod' }], {});
    world.answers.readControlPlane = async () => ({ ...controlPlane, ...problem });
    return check();
  }

  it('fail the check if they cannot be listed, because a shorter list would resolve their findings', async () => {
    await expect(checkWith({ listProblem: 'they cannot be listed' })).rejects.toThrow('they cannot be listed');
  });

  it('are a finding if their record cannot be saved', async () => {
    const { told, text } = await checkWith({ recordProblem: 'AccessDenied' });
    expect(told).toEqual(['notice check-incomplete critical namespaces']);
    expect(text).toContain('AccessDenied');
  });
});

it('a running backup does not excuse days without one', async () => {
  await setUp();
  wait(48);
  await backUp(0.1, { status: { phase: 'InProgress' } });
  expect(await check()).toMatchObject({ told: ['urgent rpo-missed shop,web'], states: 'unprotected unprotected' });
});

it('a Schedule that is too rare for one application pages when it misses that RPO', async () => {
  await setUp([{ name: 'shop', targets: { recoveryPointMinutes: 120 } }, 'web']);
  expect(await check()).toMatchObject({
    told: [`urgent schedule-too-rare ${nightly} shop`],
    states: 'unprotected protected',
  });
});

it('checks the backups of more namespaces than it plans', async () => {
  const names = Array.from({ length: 25 }, (_, index) => `n${index}`);
  world = new ProtectedCluster(names);
  let last = '';
  for (const name of names) {
    world.addApplication(name);
    world.addSchedule(name, '17 2 * * *', { includedNamespaces: [name] });
    last = await world.takeBackup(name, 3);
  }
  world.replaceArchive(last, null);
  const { told, found } = await check();
  expect(told).toEqual(['urgent backup-files-missing default n24']);
  expect(found.excluded).toContainEqual(expect.stringMatching(/restore plans of n20/));
});

describe('off-site copies', () => {
  const location = { destination: 'us-west-2', region: 'us-west-2' };
  const copyKey = 'arn:aws:kms:us-west-2:123456789012:key/copies';

  async function checkCopy(hoursLater: number, changes: object | null, unread: string[] = []) {
    const backup = await setUp(both, { copies: [{ region: 'us-west-2' }] });
    const volumes = both.map((namespace) => ({ namespace, claim: 'data', kmsKeyId: copyKey }));
    const whole = { location, policy: 'default', backup, phase: 'Completed', takenAt: hoursAgo(3), namespaces: both };
    const copy = { ...whole, volumes, omitted: [], damage: [], ...changes };
    const copies = changes === null ? [] : [{ ...copy, isIntact: copy.damage.length === 0, omittedCount: 0 }];
    world.answers.listOffsiteCopies = async () => ({ destinations: 1, copies, unread });
    world.answers.readOffsiteCopy = async () => copy;
    wait(hoursLater);
    return check();
  }

  it.each<[string, Parameters<typeof checkCopy>, string[]]>([
    ['are under way', [2, null], []],
    ['were never made', [4, null], ['urgent copy-stale us-west-2 shop,web']],
    [
      'have stopped',
      [4, { backup: 'earlier', takenAt: '2026-01-08T02:17:00Z' }],
      ['urgent copy-stale us-west-2 shop,web'],
    ],
    ['are damaged', [0, { damage: ['snapshot snap-1 is missing'] }], ['urgent copy-damaged us-west-2 shop,web']],
    [
      'cannot be read',
      [0, null, ['off-site destination us-west-2: AccessDenied']],
      ['urgent copy-unreadable us-west-2 shop,web'],
    ],
    [
      'lack a PVC',
      [0, { omitted: [{ namespace: 'web', claim: 'data', reason: 'files' }] }],
      ['notice copy-incomplete us-west-2 web'],
    ],
  ])('that %s', async (_title, given, told) => {
    expect((await checkCopy(...given)).told).toEqual(told);
  });

  it('that were tampered with are urgent, although they are intact', async () => {
    await checkCopy(0, {});
    const listing = await world.answers.listOffsiteCopies();
    world.answers.listOffsiteCopies = async () => ({
      ...listing,
      tampering: { 'us-west-2': ['a.gz was overwritten'] },
    });
    const { told, text } = await check();
    expect([told, text]).toEqual([['urgent copy-tampered us-west-2 shop,web'], expect.stringContaining('a.gz was')]);
  });

  it('have a time and a key, which the roles of earlier releases may not describe', async () => {
    const { found } = await checkCopy(4, {});
    expect(found.protection.applications[0]).toMatchObject({ state: 'protected', lastGoodCopyAt: hoursAgo(7) });
    world.keyStates.set(copyKey, 'Disabled');
    expect((await check()).told).toEqual([`urgent key-disabled ${copyKey} shop,web`]);
    world.keyStates.set(copyKey, new RekindleError('forbidden', 'AccessDeniedException'));
    expect((await check()).found).toMatchObject({
      readiness: 'ready',
      excluded: expect.arrayContaining([expect.stringContaining(copyKey)]),
    });
  });
});

it('`backups` has the same findings, and counts no restore point that they make unusable', async () => {
  await setUp();
  const damaged = await backUp();
  world.replaceArchive(damaged, null);
  world.keyStates.set(keyOf('web'), 'Disabled');
  const { findings } = await check();
  const listing = await withActivities(world, () =>
    clusterBackups({ cluster: 'prod', namespace: null, claim: null, proofs: [] }),
  );
  expect(listing.findings).toEqual(findings);
  expect(
    listing.points
      .filter(({ usable }) => !usable)
      .map(({ name, claim }) => claim ?? name)
      .sort(),
  ).toEqual([damaged, 'web/data', 'web/data']);
  expect(listing.exposed[0]).toMatchObject({
    claim: 'web/data',
    domain: null,
    because: expect.stringMatching(/Disabled/),
  });
});

it('the CLI shows the states, and every urgent finding with its command', async () => {
  await setUp();
  editSchedule({ spec: { paused: true } });
  world.keyStates.set(keyOf('web'), 'Disabled');
  const { found } = await check();
  const style = { bold: String, good: String, warn: String, bad: String };
  expect([...renderLosses(found, style), ...renderFixes(found, style)]).toEqual(
    expect.arrayContaining([
      '  UNPROTECTED: web',
      '  at risk: shop',
      '   fix: velero schedule unpause rekindle-default',
      `   fix: aws kms enable-key --region us-east-1 --key-id ${keyOf('web')}`,
    ]),
  );
});

it('the manual explains every cause', () => {
  const page = readFileSync(new URL('../../../../../docs/readiness.md', import.meta.url), 'utf8');
  expect(causeCodes.filter((code) => !page.includes(`\`${code}\``))).toEqual([]);
});
