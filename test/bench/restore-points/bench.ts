import { PutObjectCommand, S3Client } from '@aws-sdk/client-s3';
import { kinds } from '../../../activities/kubernetes/api/kinds.ts';
import { reportQuery } from '../../../contracts/recovery/messages.ts';
import { accountId } from '../../../sandbox/aws/account.ts';
import type { Sandbox } from '../../../sandbox/sandbox.ts';
import { workflowId, workflowType } from '../../../workflows/scenarios/namespace-restore/contract.ts';
import { resultOf } from '../../worlds/recovery-in-namespace.ts';
import { SavedBackup } from '../../worlds/restores/saved-backup.ts';
import { storedFiles } from '../../worlds/restores/tarball.ts';
import { openBenchGround } from '../bench-ground.ts';
import { peakResidentBytes } from '../etcd-restore/memory.ts';
import { usedByAll } from '../processor-time.ts';
import { renderHeading, renderTable } from '../sections.ts';
import { getSnapshotId, getVolumeId, serveEc2Listings, snapshotsPerPvc } from './ec2-listings.ts';

/** In hours. */
const backupAge = 12;

async function storeBackup(sandbox: Sandbox, count: number, now: number) {
  const saved = new SavedBackup();
  const shared = { accessModes: ['ReadWriteOnce'], storageClassName: 'gp3' };
  saved.save(kinds.namespace, { metadata: { name: 'shop' } });
  const infos = Array.from({ length: count }, (_, pvc) => {
    const [pvName, pvcName] = [`pv-${pvc}`, `data-${pvc}`];
    const spec = { ...shared, volumeName: pvName, resources: { requests: { storage: '1Gi' } } };
    saved.save(kinds.claim, { metadata: { namespace: 'shop', name: pvcName }, spec, status: { phase: 'Bound' } });
    const csi = { driver: 'ebs.csi.aws.com', volumeHandle: getVolumeId(pvc) };
    saved.save(kinds.volume, {
      metadata: { name: pvName },
      spec: { ...shared, csi, capacity: { storage: '1Gi' }, persistentVolumeReclaimPolicy: 'Delete' },
    });
    const snapshotHandle = getSnapshotId(pvc, backupAge);
    const nativeSnapshotInfo = { snapshotHandle, volumeType: 'gp3', volumeAZ: 'us-east-1a' };
    return { pvName, pvcName, pvcNamespace: 'shop', backupMethod: 'NativeSnapshot', nativeSnapshotInfo };
  });
  const members = Object.entries(saved.files).map(([path, content]) => ({ path, content }));
  const startedAt = new Date(now - backupAge * 3_600_000).toISOString();
  const { files } = storedFiles('nightly', members, { volumes: JSON.stringify(infos), startedAt });
  const { AWS_ENDPOINT_URL: endpoint, AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY } = sandbox.env;
  const credentials = { accessKeyId: AWS_ACCESS_KEY_ID, secretAccessKey: AWS_SECRET_ACCESS_KEY };
  const s3 = new S3Client({ endpoint, credentials, region: 'us-east-1', forcePathStyle: true });
  for (const [name, Body] of files)
    await s3.send(new PutObjectCommand({ Bucket: 'rekindle-velero', Key: `backups/nightly/${name}`, Body }));
  s3.destroy();
}

/** A new worker for each size, because peak memory never falls. */
async function measure(sandbox: Sandbox, count: number) {
  const now = Date.now();
  await storeBackup(sandbox, count, now);
  const ec2 = await serveEc2Listings(accountId, now);
  const ground = await openBenchGround(sandbox, { AWS_ENDPOINT_URL_EC2: ec2.url });
  try {
    const { pid } = ground.worker();
    const [began, cpuBefore] = [performance.now(), usedByAll([pid])];
    const input = { cluster: 'prod', namespaces: ['shop'], backup: 'latest', dryRun: true };
    const handle = await ground.start(workflowType, workflowId(input), input);
    const result = await resultOf(handle, 900_000);
    const [ms, cpu] = [performance.now() - began, usedByAll([pid]) - cpuBefore];
    const { plan } = await handle.query(reportQuery);
    if (!JSON.stringify(plan ?? '').includes(getSnapshotId(0, 0)))
      throw new Error(`the plan for ${count} PVCs lacks the newest snapshot: ${JSON.stringify(result)}`);
    return { count, ms, cpu, calls: ec2.countCalls(), peak: peakResidentBytes(pid) };
  } finally {
    await ground.close();
    ec2.close();
  }
}

export async function benchRestorePoints(sandbox: Sandbox, sizes: readonly number[]): Promise<string> {
  const measured = [];
  for (const size of sizes) measured.push(await measure(sandbox, size));
  const [base] = measured;
  const rows = measured.map(({ count, ms, cpu, calls, peak }) =>
    [count, (ms / base.ms).toFixed(1), (cpu / base.cpu).toFixed(1), calls, Math.round(peak / 1024 ** 2)].map(String),
  );
  return [
    ...renderHeading('restore-points'),
    `A worker plans the restore of a deleted namespace whose PVCs have ${snapshotsPerPvc} snapshots each. A loopback server generates EC2's listings.`,
    '',
    ...renderTable([['PVCs', 'Time, relative', 'Worker CPU, relative', 'EC2 calls', 'Worker peak, MiB'], ...rows]),
  ].join('\n');
}
