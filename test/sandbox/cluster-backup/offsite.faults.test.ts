/** Real Velero backups are copied to another region and account. The worker's key may only assume the roles of `deploy/iam`. */

import { DeleteSnapshotCommand, UnlockSnapshotCommand } from '@aws-sdk/client-ec2';
import { DeleteObjectCommand, GetObjectCommand, HeadObjectCommand, PutObjectCommand } from '@aws-sdk/client-s3';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { manifestSchema } from '../../../activities/offsite/contract.ts';
import { readKeyFile } from '../../../config/keys/key-file.ts';
import { signRecord } from '../../../config/keys/signed-record.ts';
import { marks } from '../../../contracts/marks.ts';
import { progressQuery } from '../../../contracts/recovery/messages.ts';
import {
  accountId,
  awsManagedEbsKey,
  homeRegion,
  secondAccountId,
  standbyRegion,
} from '../../../sandbox/aws/account.ts';
import { assumeOnlyKeyId } from '../../../sandbox/aws/front/identities.ts';
import { attachClusterPolicy } from '../../../sandbox/aws/parts.ts';
import { sandboxCredentials } from '../../../sandbox/environment-file.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { type ClusterAccess, openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { deployLightWorkloads } from '../../../sandbox/seed/light-workloads.ts';
import {
  type ClusterBackupInput,
  workflowId,
  workflowType,
} from '../../../workflows/scenarios/cluster-backup/contract.ts';
import type { ClusterBackups } from '../../../workflows/shared/restore-points/contract.ts';
import { withInventory } from '../../worlds/own-inventory.ts';
import { openRecoveryGround, type RecoveryGround, resultOf } from '../../worlds/recovery-in-namespace.ts';
import { offsiteBucket as Bucket, offsite, openDestination } from '../../worlds/restores/offsite-world.ts';
import { readSharing } from '../../worlds/restores/shared-snapshots.ts';
import {
  backupsOf,
  plainBackup,
  type VeleroRun,
  veleroNamespace,
  veleroResources,
} from '../../worlds/restores/velero-world.ts';
import { runRekindle } from '../cli/run-rekindle.ts';
import { ownSandbox } from '../own-sandbox.ts';

const own = ownSandbox();
const { sandbox } = own;
const suffix = Date.now().toString(36);
const [one, many] = [`one-${suffix}`, `many-${suffix}`];
const key = (region: string, account: string) =>
  `arn:aws:kms:${region}:${account}:key/11111111-1111-4111-8111-111111111111`;
const policies = {
  locked: { namespaces: [one], copies: [{ ...offsite, lockDays: 7 }], require: ['other-region' as const] },
  many: { namespaces: [many], copies: [offsite] },
  brief: { namespaces: [one], copies: [{ ...offsite, ttlHours: 1 }] },
  'bad-key': { namespaces: [one], copies: [{ ...offsite, kmsKeyId: key(homeRegion, secondAccountId) }] },
  're-encrypted': {
    namespaces: [one],
    copies: [{ ...offsite, shareKmsKeyId: key(homeRegion, accountId), kmsKeyId: key(standbyRegion, secondAccountId) }],
  },
  scheduled: { namespaces: [one], schedule: '@every 15s', copies: [{ region: standbyRegion }] },
};
let ground: RecoveryGround;
let prod: ClusterAccess;
let destination: ReturnType<typeof openDestination>;

beforeAll(async () => {
  await sandbox.up({ extras: ['velero', 'regions'] });
  // The policy `scheduled` copies within the cluster's own account.
  await attachClusterPolicy(sandbox.context, 'prod', 'offsite-destination', standbyRegion);
  prod = await openCluster(sandbox.context);
  destination = openDestination(sandbox);
  const backups = Object.fromEntries(Object.entries(policies).map(([name, policy]) => [`${name}-${suffix}`, policy]));
  const configured = withInventory(sandbox, 'offsite', (inventory) => ({
    ...inventory,
    clusters: Object.fromEntries(
      Object.entries(inventory.clusters).map(([name, cluster]) => [
        name,
        name === 'prod' ? { ...cluster, policies: { backups } } : cluster,
      ]),
    ),
  }));
  [ground] = await Promise.all([
    openRecoveryGround(configured, `offsite-${suffix}`, { AWS_ACCESS_KEY_ID: assumeOnlyKeyId }),
    deployLightWorkloads(prod, one, 1),
  ]);
});

afterAll(async () => {
  await ground?.close();
  await own.dispose();
});

async function run(policy: keyof typeof policies, more: Partial<ClusterBackupInput> = {}) {
  const input = { cluster: 'prod', policy: `${policy}-${suffix}`, approval: 'automatic' as const, ...more };
  const handle = await ground.start(workflowType, workflowId(input), input);
  const result = await resultOf(handle);
  const [backup] = await backupsOf(prod, handle.firstExecutionRunId);
  return {
    result,
    text: JSON.stringify(result),
    backup: backup?.metadata?.name ?? '',
    progress: await handle.query(progressQuery),
  };
}

/** A backup of the policy whose snapshot is encrypted with aws/ebs. */
async function takeEncryptedBackup(policy: keyof typeof policies): Promise<string> {
  const name = `${policy}-${suffix}`;
  await plainBackup(prod, name, { includedNamespaces: [one] });
  const labels = { [marks.backupPolicy]: name };
  await prod.api.patch(veleroResources.backups, { namespace: veleroNamespace, name }, { metadata: { labels } });
  const [{ snapshotId = '' } = {}] = await readSharing(sandbox, prod, name);
  await prod.front.markSnapshot(snapshotId, { encrypted: true, kmsKeyId: awsManagedEbsKey(accountId) });
  return name;
}

async function listShares(backup: string) {
  return (await readSharing(sandbox, prod, backup)).flatMap(({ accounts, tags }) => [...accounts, ...tags]);
}

async function readManifest(backup: string) {
  const { Body } = await destination.s3.send(new GetObjectCommand({ Bucket, Key: `manifests/prod/${backup}.json` }));
  return manifestSchema.parse(JSON.parse((await Body?.transformToString()) ?? ''));
}

it('copies a backup to another region and account, where no credentials can delete it', async () => {
  const after = await prod.front.journalMark();
  const { result, text, backup } = await run('locked');
  expect(result.status, text).toBe('recovered');
  expect((await prod.front.journal({ after })).filter(({ denied }) => denied !== undefined)).toEqual([]);
  const [original] = await prod.cloud.snapshots({
    'tag:velero.io/backup': backup,
    'tag:kubernetes.io/created-for/pvc/namespace': one,
  });
  const [copy, ...others] = await destination.listSnapshots(backup);
  expect(others).toEqual([]);
  expect(copy).toMatchObject({
    State: 'completed',
    OwnerId: secondAccountId,
    KmsKeyId: awsManagedEbsKey(secondAccountId, standbyRegion),
  });
  expect((await readManifest(backup)).volumes).toMatchObject([
    {
      namespace: one,
      sourceSnapshotId: original?.SnapshotId,
      snapshotId: copy?.SnapshotId,
      takenAt: original?.StartTime?.toISOString(),
    },
  ]);
  expect(await listShares(backup)).toEqual([]);

  const files = await destination.listFiles(backup);
  expect(files.length).toBeGreaterThan(5);
  const SnapshotId = copy?.SnapshotId;
  const sourceAdministrator = openDestination(sandbox, sandboxCredentials.accessKeyId);
  await expect(sourceAdministrator.ec2.send(new DeleteSnapshotCommand({ SnapshotId }))).rejects.toThrow(
    /does not exist/,
  );
  await expect(destination.ec2.send(new DeleteSnapshotCommand({ SnapshotId }))).rejects.toThrow(/is locked/);
  await expect(destination.ec2.send(new UnlockSnapshotCommand({ SnapshotId }))).rejects.toThrow(/compliance/);
  for (const { s3 } of [sourceAdministrator, destination])
    for (const { Key, VersionId } of files)
      await expect(s3.send(new DeleteObjectCommand({ Bucket, Key, VersionId })), Key).rejects.toThrow(/Access Denied/);
  expect(await destination.listFiles(backup)).toEqual(files);

  const { stdout } = await runRekindle(
    ground.temporal.env,
    'backups',
    '--cluster',
    'prod',
    '--namespace',
    one,
    '-o',
    'json',
  );
  const listed: ClusterBackups = JSON.parse(stdout).clusters[0];
  expect(listed.exposed).toEqual([]);
  expect(listed.offsite?.copies).toContainEqual(expect.objectContaining({ backup, isIntact: true }));
  expect(listed.points.filter(({ domain }) => domain === 'elsewhere')).toMatchObject([
    { name: SnapshotId, takenAt: original?.StartTime?.toISOString(), usable: true, offsite: { backup } },
  ]);
});

it('expires old copies, but not the last good one', async () => {
  async function age(backup: string, hours: number) {
    const manifest = {
      ...(await readManifest(backup)),
      takenAt: new Date(Date.now() - hours * 3_600_000).toISOString(),
    };
    // Only the first version of a manifest counts, and only with its HMAC.
    const Key = `manifests/prod/${backup}.json`;
    const signed = signRecord(readKeyFile(sandbox.env.REKINDLE_CODEC_KEYS), Key, manifest);
    const { VersionId } = await destination.s3.send(new HeadObjectCommand({ Bucket, Key }));
    await destination.s3.send(new DeleteObjectCommand({ Bucket, Key, VersionId }));
    await destination.s3.send(new PutObjectCommand({ Bucket, Key, Body: JSON.stringify(signed) }));
  }
  const [older, lastGood] = [await run('brief'), await run('brief')];
  await age(older.backup, 3);
  await age(lastGood.backup, 2);
  // The next backup's snapshot cannot be shared, so its copy is incomplete.
  await takeEncryptedBackup('brief');
  const { result, text, progress } = await run('brief', { copyOnly: true });
  expect(result.status, text).toBe('partial');
  expect(text).toMatch(/encrypted with aws\/ebs.*shareKmsKeyId/);
  expect(progress.steps.at(-1)?.detail).toBe(`1 deleted; kept: ${lastGood.backup} (last good copy)`);
  expect([await destination.listSnapshots(older.backup), await destination.listFiles(older.backup)]).toEqual([[], []]);
  expect(await destination.listSnapshots(lastGood.backup)).toHaveLength(1);
});

it('re-encrypts a snapshot under aws/ebs before it shares it, and deletes the intermediate one', async () => {
  const backup = await takeEncryptedBackup('re-encrypted');
  const after = await prod.front.journalMark();
  const { result, text, progress } = await run('re-encrypted', { copyOnly: true });
  expect(progress.plan?.warnings.join()).toContain('every copy of it is a full copy');
  expect(result.status, text).toBe('recovered');
  expect(await destination.listSnapshots(backup)).toMatchObject([{ KmsKeyId: key(standbyRegion, secondAccountId) }]);
  expect(await prod.front.carriedOut('CopySnapshot', { after })).toBe(2);
  expect(await prod.cloud.snapshots({ 'tag:rekindle.io/offsite-backup': backup })).toEqual([]);
});

it('ends as partial, without a manifest, if a copy ends in state error', async () => {
  const { result, text, backup } = await run('bad-key');
  expect(result.status, text).toBe('partial');
  expect(text).toMatch(/state error: Given key ID is not accessible/);
  expect(await destination.listFiles(backup)).toEqual([]);
  expect(await listShares(backup)).toEqual([]);
});

it('copies the backups of the Velero Schedule', async () => {
  const name = `rekindle-scheduled-${suffix}`;
  expect((await run('scheduled')).result.status).toBe('recovered');
  const list = async () => {
    const { items } = await prod.api.list<VeleroRun>(veleroResources.backups, { namespace: veleroNamespace });
    return items.filter(({ metadata }) => metadata?.labels?.['velero.io/schedule-name'] === name);
  };
  const before = (await list()).length;
  await waitFor('a scheduled backup', async () => (await list()).length > before, { timeoutMs: 120_000 });
  await prod.api.delete(veleroResources.schedules, { namespace: veleroNamespace, name });
  await waitFor('its end', async () => (await list()).every(({ status }) => status?.phase === 'Completed'), {
    timeoutMs: 120_000,
  });
  const { result, text } = await run('scheduled', { copyOnly: true });
  expect(result.status, text).toBe('recovered');
  const sameAccount = openDestination(sandbox, sandboxCredentials.accessKeyId);
  for (const { metadata } of await list())
    expect(await sameAccount.listSnapshots(metadata?.name ?? '')).toHaveLength(1);
  expect((await run('scheduled', { copyOnly: true })).result.status).toBe('nothing-to-do');
});

it('copies 23 snapshots, 20 at a time and each once, although a reply is lost', async () => {
  await deployLightWorkloads(prod, many, 23);
  const { snapshotPending } = await prod.front.setTiming({});
  onTestFinished(async () => void (await prod.front.setTiming({ snapshotPending })));
  await prod.front.setTiming({ snapshotPending: 12_000 });
  await prod.front.loseReply({ action: 'CopySnapshot', remaining: 1 });
  const after = await prod.front.journalMark();
  const { result, text, backup } = await run('many');
  expect(result.status, text).toBe('recovered');
  const copies = await destination.listSnapshots(backup);
  const pendingAt = (time = new Date()) =>
    copies.filter(({ StartTime = time, CompletionTime = time }) => StartTime <= time && time < CompletionTime);
  expect(copies).toHaveLength(23);
  expect(Math.max(...copies.map(({ StartTime }) => pendingAt(StartTime).length))).toBe(20);
  const calls = await prod.front.journal({ after, action: 'CopySnapshot' });
  expect(calls.map(({ error }) => error)).toEqual(Array(23).fill(undefined));
});
