/** `npm run bench -- restore-test`: a test of PostgreSQL, against a script that only creates and attaches the volume, starts the server and checks it. */

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { CreateVolumeCommand, DescribeVolumesCommand, EC2Client } from '@aws-sdk/client-ec2';
import { joinScripts } from '../../activities/databases/run-in-pod.ts';
import { buildPod, buildPv, buildPvc } from '../../activities/restore-tests/objects.ts';
import { listSubjects } from '../../activities/restore-tests/subjects.ts';
import { listRbac } from '../../config/rbac.ts';
import { reportQuery } from '../../contracts/recovery/messages.ts';
import { workflowId, workflowType } from '../../contracts/restore-test.ts';
import { median } from '../../lib/median.ts';
import { homeRegion } from '../../sandbox/aws/account.ts';
import { applyObjects } from '../../sandbox/cluster/apply-objects.ts';
import { resources } from '../../sandbox/controllers/kubernetes/resource.ts';
import { sandboxCredentials } from '../../sandbox/environment-file.ts';
import { ensurePart } from '../../sandbox/parts/ensure-part.ts';
import { waitFor } from '../../sandbox/processes/wait-for.ts';
import { removeNamespace } from '../../sandbox/seed/remove-namespace.ts';
import { deployDatabase } from '../../sandbox/seed/workloads.ts';
import { makeUnique } from '../apps/installation.ts';
import { resultOf } from '../worlds/recovery-in-namespace.ts';
import type { BenchGround } from './bench-ground.ts';
import { applyAwsTiming } from './rto/conditions.ts';
import { renderHeading, renderTable } from './sections.ts';

const rows = 200_000;
const patience = { timeoutMs: 120_000, intervalMs: 100 };

export async function benchRestoreTest(ground: BenchGround, rounds: number): Promise<string> {
  const { access, sandbox } = ground;
  const namespace = makeUnique('tested');
  await applyObjects(sandbox.kubeconfigPath, 'prod', listRbac(['restore-test'], null));
  const { claims } = await deployDatabase(access, { namespace, rows });
  await applyAwsTiming(access.front);
  const runs = [];
  for (let round = 0; round < rounds; round += 1) {
    const floor = await measureScript(ground, namespace, claims[0].snapshot);
    runs.push({ floor, ...(await measureTest(ground, namespace)) });
  }
  await removeNamespace(access, namespace);
  // Some runs of the script take twice as long as others.
  const floor = Math.min(...runs.map((run) => run.floor));
  const [checked, planning, deletion] = ['checked', 'planning', 'deletion'].map((name) =>
    median(runs.map((run) => run[name])),
  );
  return [
    ...renderHeading('restore-test'),
    ...renderTable([
      ['Database', 'Floor, s', 'Checked after, s', 'Ratio to floor', 'Planning, s', 'Deleted after a further, s'],
      [
        `PostgreSQL, ${rows.toLocaleString('en')} rows`,
        ...[floor, checked].map((seconds) => seconds.toFixed(1)),
        `**${(checked / floor).toFixed(2)}**`,
        ...[planning, deletion].map((seconds) => seconds.toFixed(1)),
      ],
    ]),
    '',
    `Medians of ${rounds} runs, with the [emulated timing](#emulated-timing) of AWS. The time counts from the finished plan. The floor is the fastest run of a script that creates ` +
      'the volume and the pod, starts the server, and runs `pg_amcheck` and a count.',
  ].join('\n');
}

async function measureTest(ground: BenchGround, namespace: string) {
  const input = { cluster: 'prod', namespace, approval: 'automatic' };
  const began = Date.now();
  const handle = await ground.start(workflowType, workflowId(input), input);
  const result = await resultOf(handle);
  const ended = Date.now();
  if (result.status !== 'recovered') throw new Error(`the test ended ${JSON.stringify(result)}`);
  const { steps, timeline } = await handle.query(reportQuery);
  console.log(steps.map(({ id, startedAt, endedAt }) => `  ${id} ${endedAt - startedAt} ms`).join());
  const plannedAt = timeline.find(({ event }) => event === 'planned').at;
  const checkedAt = steps.find(({ id }) => id === 'check-copies').endedAt;
  return {
    planning: (plannedAt - began) / 1000,
    checked: (checkedAt - plannedAt) / 1000,
    deletion: (ended - checkedAt) / 1000,
  };
}

async function measureScript({ sandbox, access }: BenchGround, production: string, snapshotId: string) {
  const { api } = access;
  const pod = await api.get(resources.pods, { namespace: production, name: 'db-0' });
  const pvc = await api.get(resources.claims, { namespace: production, name: 'data-db-0' });
  const volumes = new Map([['data-db-0', await api.get(resources.volumes, { name: pvc.spec.volumeName })]]);
  const [subject] = listSubjects({ pods: [pod], volumes, checks: [] }, null).subjects;
  const [volume] = subject.volumes;
  const namespace = makeUnique('floor');
  const copy = { namespace, name: 'copy' };
  const { path: kubectl } = await ensurePart('kubectl');
  const inCopy = (...command: string[]) =>
    promisify(execFile)(kubectl, ['-n', namespace, 'exec', copy.name, '--', ...command], {
      env: { ...sandbox.env, HOME: sandbox.dir },
    });
  const connection = { endpoint: sandbox.awsEndpoint, region: homeRegion, credentials: sandboxCredentials };
  // Gets the same latency.
  const ec2 = new EC2Client({ ...connection, customUserAgent: 'aws-cli' });
  await api.create(resources.namespaces, { metadata: { name: namespace } });

  const began = performance.now();
  const logTime = (what: string) => console.log(`  script: ${what} after ${Math.round(performance.now() - began)} ms`);
  const request = { SnapshotId: snapshotId, AvailabilityZone: volume.zone, VolumeType: 'gp3' };
  const { VolumeId, Size } = await ec2.send(new CreateVolumeCommand(request));
  const describe = async () => (await ec2.send(new DescribeVolumesCommand({ VolumeIds: [VolumeId] }))).Volumes[0];
  await waitFor('the volume', async () => (await describe()).State === 'available', patience);
  logTime('created');
  const restored = { volume, pvName: namespace, volumeId: VolumeId, sizeGiB: Size };
  const wanted = buildPod(subject, { ...copy, defaultImage: '', lifetimeSeconds: 600 });
  await api.create(resources.volumes, buildPv(namespace, restored));
  // Otherwise the PVC may stay Pending until the PV controller's next resync.
  const isSeen = async () => (await api.get(resources.volumes, { name: namespace })).status.phase !== 'Pending';
  await waitFor('the PV', isSeen, patience);
  await api.create(resources.claims, buildPvc(namespace, restored));
  await api.create(resources.pods, { ...wanted, spec: { ...wanted.spec, priorityClassName: undefined } });
  await waitFor('the pod', async () => (await api.get(resources.pods, copy)).status.phase === 'Running', patience);
  logTime('attached');
  const paths = volume.mounts.map(({ mountPath }) => mountPath);
  await inCopy('sh', '-c', joinScripts('copy', 'copy-postgresql'), 'sh', '', '', ...paths);
  logTime('started');
  const check = `PGOPTIONS='-c default_transaction_read_only=off' pg_amcheck --install-missing postgres`;
  const { stdout } = await inCopy('sh', '-ec', `${check}; psql -Atc 'select count(*) from orders' postgres`);
  logTime('checked');
  const seconds = (performance.now() - began) / 1000;

  if (Number(stdout) !== rows) throw new Error(`the script counted ${stdout}`);
  ec2.destroy();
  await removeNamespace(access, namespace);
  return seconds;
}
