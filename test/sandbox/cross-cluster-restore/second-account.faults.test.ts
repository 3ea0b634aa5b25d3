/**
 * `dr` is in a second AWS account, and the Velero bucket of `prod` in another region. The worker's own key may only assume roles, and each
 * role has the policies of `deploy/iam` for its own cluster.
 */

import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { kinds } from '../../../activities/kubernetes/api/kinds.ts';
import { veleroKinds } from '../../../activities/velero/api/objects.ts';
import type { InventoryFile } from '../../../config/schema.ts';
import { reportQuery } from '../../../contracts/recovery/messages.ts';
import { accountId, awsManagedEbsKey, secondAccountId } from '../../../sandbox/aws/account.ts';
import { assumeOnlyKeyId, readerKeyId } from '../../../sandbox/aws/front/identities.ts';
import { secondAccountKeyId } from '../../../sandbox/environment-file.ts';
import { type ClusterAccess, openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { deployLightWorkloads, readMark } from '../../../sandbox/seed/light-workloads.ts';
import { deployDatabase } from '../../../sandbox/seed/workloads.ts';
import * as crossCluster from '../../../workflows/scenarios/cross-cluster-restore/contract.ts';
import * as drill from '../../../workflows/scenarios/recovery-drill/contract.ts';
import * as rebind from '../../../workflows/scenarios/volume-rebind/contract.ts';
import { withInventory } from '../../worlds/own-inventory.ts';
import {
  openRecoveryGround,
  progressUntil,
  type RecoveryGround,
  resultOf,
} from '../../worlds/recovery-in-namespace.ts';
import { openPort, takeBackup } from '../../worlds/restores/restore-world.ts';
import { readSharing } from '../../worlds/restores/shared-snapshots.ts';
import { runRekindle, unwrapFindings } from '../cli/run-rekindle.ts';
import { ownSandbox } from '../own-sandbox.ts';

const own = ownSandbox();
const { sandbox } = own;
const suffix = Date.now().toString(36);
const [database, files] = [`till-${suffix}`, `files-${suffix}`];
const assumeOnly = { AWS_ACCESS_KEY_ID: assumeOnlyKeyId };
const clusters = { cluster: 'dr', fromCluster: 'prod', toCluster: 'dr' };
const notShared = [{ snapshotId: expect.any(String), accounts: [], tags: [] }];
let ground: RecoveryGround;
let prod: ClusterAccess;
let dr: ClusterAccess;
let mark: string | undefined;

type ClusterEntry = InventoryFile['clusters'][string];

function withProd(name: string, change: (cluster: ClusterEntry) => ClusterEntry) {
  return withInventory(sandbox, name, (inventory) => ({
    ...inventory,
    clusters: { ...inventory.clusters, prod: change(inventory.clusters.prod as ClusterEntry) },
  }));
}

beforeAll(async () => {
  await sandbox.up({ extras: ['accounts'] });
  [prod, dr] = await Promise.all([openCluster(sandbox.context), openCluster(sandbox.context, 'dr')]);
  // Without `veleroRegion` the worker has to follow the redirect.
  const withoutRegion = withProd('no-region', ({ buckets: { veleroRegion: _region, ...buckets }, ...cluster }) => ({
    ...cluster,
    buckets,
  }));
  const [opened, [workload]] = await Promise.all([
    openRecoveryGround(withoutRegion, `accounts-${suffix}`, assumeOnly),
    deployLightWorkloads(prod, files, 1),
    deployDatabase(prod, { namespace: database, rows: 50, snapshot: 'none' }),
  ]);
  [ground, mark] = [opened, workload?.mark];
  for (const namespace of [database, files]) await takeBackup(openPort(sandbox), namespace, [namespace]);
});

afterAll(async () => {
  await ground?.close();
  await own.dispose();
});

async function run(workflowType: string, workflowId: string, input: object) {
  const handle = await ground.start(workflowType, workflowId, input);
  const result = await resultOf(handle, 400_000);
  const report = await handle.query(reportQuery);
  return { result, report, log: JSON.stringify([result, report.timeline], null, 1) };
}

function restore(namespace: string, options: object = {}) {
  const input = { ...clusters, backup: namespace, namespaces: [namespace], ...options };
  return run(crossCluster.workflowType, crossCluster.workflowId(clusters), input);
}

describe('into a second account', () => {
  it('a drill passes, and leaves no volume and no shared snapshot', async () => {
    const after = await prod.front.journalMark();
    const input = { cluster: 'prod', drillCluster: 'dr', backup: database, namespaces: [database] };
    const { result, log } = await run(drill.workflowType, drill.workflowId(input), input);
    expect(result, log).toMatchObject({ status: 'recovered' });
    const sharing = await readSharing(sandbox, prod, database);
    expect(sharing).toEqual(notShared);
    const calls = await prod.front.journal({ after });
    const created = calls.filter(({ action }) => action === 'CreateVolume');
    expect(created.map(({ parameters }) => parameters.SnapshotId)).toEqual([sharing[0]?.snapshotId]);
    expect(created[0]?.accessKeyId).toMatch(new RegExp(`^(${secondAccountKeyId}|ASIA${secondAccountId})`));
    expect(
      await dr.cloud.volumes({ 'volume-id': created[0]?.resource ?? '', status: ['available', 'in-use'] }),
    ).toEqual([]);
    // Velero tries to upload its restore log to the source's bucket, and is meant to fail.
    expect(calls.filter(({ denied, accessKeyId }) => denied !== undefined && accessKeyId !== readerKeyId)).toEqual([]);
  });

  it('a cross-cluster-restore verifies the data, and the CLI reads its report from that account', async () => {
    const { result, report, log } = await restore(database, { engine: 'velero' });
    expect(result, log).toMatchObject({ status: 'recovered' });
    expect(await readSharing(sandbox, prod, database)).toEqual(notShared);
    const location = { namespace: 'velero', name: 'rekindle-from-prod' };
    expect(await openPort(sandbox, 'dr').read(veleroKinds.storageLocation, location)).toMatchObject({
      spec: { config: { region: 'eu-west-1' } },
    });
    // The default namespace of Temporal does not know the run, so the report comes from the bucket.
    const shown = await runRekindle(
      { ...sandbox.env, ...assumeOnly },
      'report',
      crossCluster.workflowId(clusters),
      '-o',
      'json',
    );
    expect(shown.stdout, shown.stderr).toContain(report.recoveryId);
  });

  it('refuses a snapshot that the AWS managed key encrypts', async () => {
    const [{ snapshotId = '' } = {}] = await readSharing(sandbox, prod, files);
    await prod.front.markSnapshot(snapshotId, { encrypted: true, kmsKeyId: awsManagedEbsKey(accountId) });
    const { result } = await restore(files);
    expect(result).toMatchObject({
      status: 'refused',
      message: expect.stringContaining(`${snapshotId}: encrypted with the AWS managed key aws/ebs`),
    });
    expect(await openPort(sandbox, 'dr').read(kinds.namespace, { name: files })).toBeNull();
  });

  it('creates a volume in another zone without the key of the source, and keeps what an operator has shared', async () => {
    const [{ snapshotId = '' } = {}] = await readSharing(sandbox, prod, files);
    const kmsKeyId = `arn:aws:kms:us-east-1:${accountId}:key/11111111-2222-4333-8444-555555555555`;
    await prod.front.markSnapshot(snapshotId, { encrypted: true, kmsKeyId, sharedWith: [secondAccountId] });
    const after = await prod.front.journalMark();
    const zoneMapping = { 'us-east-1a': 'us-east-1b', 'us-east-1b': 'us-east-1c', 'us-east-1c': 'us-east-1a' };
    const { log } = await restore(files, { zoneMapping });
    const volumes = await dr.cloud.volumes({ 'snapshot-id': snapshotId });
    expect(
      volumes.map(({ VolumeId = '' }) => readMark(sandbox.context, VolumeId)),
      log,
    ).toEqual([mark]);
    const [creation] = await prod.front.journal({ after, action: 'CreateVolume' });
    expect([creation?.parameters.Encrypted, creation?.parameters.KmsKeyId]).toEqual(['true', undefined]);
    expect(await readSharing(sandbox, prod, files)).toEqual([{ snapshotId, accounts: [secondAccountId], tags: [] }]);
  });
});

describe('the volumes of prod', () => {
  const input = { cluster: 'prod', namespace: database, pvc: 'data-db-0', dryRun: true };

  it('are looked up with its role', async () => {
    const { result, log } = await run(rebind.workflowType, rebind.workflowId(input), input);
    expect(result, log).toMatchObject({ status: 'nothing-to-do' });
  });

  it('are not judged lost by a worker in the wrong account', async () => {
    const withoutRole = withProd(
      'no-role',
      ({ roleArn: _role, eks: _eks, ...cluster }: ClusterEntry & { eks?: unknown }) => ({
        ...cluster,
        ...{ context: 'prod', kubeconfig: sandbox.context.path('kubeconfig') },
      }),
    );
    const wrong = await openRecoveryGround(withoutRole, `wrong-${suffix}`, { AWS_ACCESS_KEY_ID: secondAccountKeyId });
    onTestFinished(() => wrong.close());
    const handle = await wrong.start(rebind.workflowType, rebind.workflowId(input), input);
    const progress = await progressUntil(handle, 'the account check', (one) =>
      JSON.stringify(one).includes('belong to'),
    );
    expect(JSON.stringify(progress)).toContain(`The AWS credentials for prod belong to account ${secondAccountId}`);
    expect(progress.steps).toEqual([]);
  });
});

it('doctor checks each cluster in its own account', async () => {
  const stdout = unwrapFindings((await runRekindle({ ...sandbox.env, ...assumeOnly }, 'doctor')).stdout);
  expect(stdout).toMatch(new RegExp(`cluster prod: AWS account.*${accountId}`));
  expect(stdout).toMatch(new RegExp(`cluster dr: AWS account.*${secondAccountId}`));
  // A restored volume has the KMS key of the other account, which the role of dr may not describe.
  const foreignKey = new RegExp(`^warn +cluster dr: KMS keys of volumes +key arn:aws:kms:[^:]+:${accountId}:.*$`, 'gm');
  expect(stdout.replace(foreignKey, '')).not.toMatch(
    /AccessDenied|UnauthorizedOperation|PermanentRedirect|Cannot choose/,
  );
});
