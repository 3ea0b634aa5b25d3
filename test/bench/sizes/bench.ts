/** `npm run bench -- sizes`: recoveries and planned moves of a PostgreSQL by its size. docs/benchmarks.md has the method. */
import { setTimeout as sleep } from 'node:timers/promises';
import { reportQuery } from '../../../contracts/recovery/messages.ts';
import { rates } from '../../../sandbox/aws/ec2/sizes.ts';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import type { Sandbox } from '../../../sandbox/sandbox.ts';
import { openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { readOrders } from '../../../sandbox/seed/orders-table.ts';
import { podDatabase } from '../../../sandbox/seed/pod-database.ts';
import { removeNamespace } from '../../../sandbox/seed/remove-namespace.ts';
import { isReadyPod } from '../../../sandbox/seed/wait-for-workload.ts';
import * as backup from '../../../workflows/scenarios/cluster-backup/contract.ts';
import * as move from '../../../workflows/scenarios/cross-cluster-restore/contract.ts';
import * as rebind from '../../../workflows/scenarios/volume-rebind/contract.ts';
import * as evacuation from '../../../workflows/scenarios/zone-evacuation/contract.ts';
import { answerEverything } from '../../worlds/answering.ts';
import { inputOf, lose } from '../../worlds/claim-world.ts';
import { largeDatabaseWorld } from '../../worlds/large-database.ts';
import { deployInZone } from '../../worlds/nodes/zone-workloads.ts';
import { withInventory } from '../../worlds/own-inventory.ts';
import { resultOf } from '../../worlds/recovery-in-namespace.ts';
import { offsite } from '../../worlds/restores/offsite-world.ts';
import { type BenchGround, openBenchGround, withDefaultHeartbeats } from '../bench-ground.ts';
import { applyAwsTiming, waits } from '../rto/conditions.ts';
import { renderHeading, renderTable } from '../sections.ts';
import { measureFullScan } from './full-scan.ts';

const [cluster, zone, dataSpeed] = ['prod', 'us-east-1c', 60];
/** The emulator's time for a snapshot or a copy without data. */
const emptySnapshotSeconds = 1;
const getName = (sizeGiB: number) => `size-${sizeGiB}`;

export async function benchSizes(sandbox: Sandbox, sizes: readonly number[]): Promise<string> {
  if (!sizes.every((size) => Number.isInteger(size) && size > 1)) throw new Error('--gib needs integers from 2');
  const backups = Object.fromEntries(
    sizes.map(getName).map((name) => [name, { namespaces: [name], copies: [offsite] }]),
  );
  const own = withInventory(withDefaultHeartbeats(sandbox), 'sizes', ({ clusters: { prod, dr }, ...rest }) => ({
    ...rest,
    clusters: {
      prod: { ...prod, fullScanAfterRecovery: false, policies: { backups } },
      dr: { ...dr, fullScanAfterRecovery: false },
    },
  }));
  const ground = await openBenchGround(own);
  try {
    const scan = await measureFullScan(ground);
    await applyAwsTiming(ground.access.front);
    const columns = [];
    for (const size of sizes) columns.push(await measureSize(ground, size));
    const rows = Object.keys(columns[0]).map((label) => [label, ...columns.map((column) => column[label])]);
    return [...renderHeading('sizes'), ...renderTable([['GiB', ...sizes.map(String)], ...rows]), '', scan].join('\n');
  } finally {
    await ground.close();
  }
}

async function run(ground: BenchGround, { workflowType, workflowId }, input) {
  const handle = await ground.start(workflowType, workflowId(input), { ...input, approval: 'automatic' });
  const operator = answerEverything(handle, 2_000);
  const result = await resultOf(handle, 600_000).finally(() => void operator.stop());
  const endedAt = Date.now();
  if (result.status !== 'recovered') throw new Error(`${handle.workflowId} ended ${JSON.stringify(result)}`);
  const { plan, steps } = await handle.query(reportQuery);
  console.log(
    `${handle.workflowId}: ${steps.map((step) => `${step.id} ${((step.endedAt - step.startedAt) / 1000).toFixed(1)}`).join(', ')}`,
  );
  return { plan, steps, endedAt };
}

/** When the pod that now exists stops serving, and when its successor in `target` is Ready. */
async function watchPod(source, target, namespace: string) {
  const find = ({ api }) => api.find(resources.pods, { namespace, name: 'db-0' });
  const { uid } = (await find(source)).metadata;
  const until = async (condition) => {
    while (!(await condition())) await sleep(200);
    return Date.now();
  };
  const serves = (pod) => pod && !pod.metadata.deletionTimestamp && isReadyPod(pod);
  const stoppedAt = await until(async () => !serves(await find(source)));
  const readyAt = await until(() => find(target).then((pod) => serves(pod) && pod.metadata.uid !== uid));
  return { stoppedAt, readyAt };
}

async function measureSize(ground: BenchGround, sizeGiB: number) {
  const { access, sandbox } = ground;
  const { front } = access;
  const namespace = getName(sizeGiB);
  const standby = await openCluster(sandbox.context, 'dr');
  await front.setTiming({ dataSpeed: 0 });
  const world = await deployInZone(access, zone, () => largeDatabaseWorld(access, namespace, { sizeGiB }));
  await world.snapshot();
  await lose(sandbox, world);
  // The volume stays cold throughout the check.
  await front.setTiming({ dataSpeed: 1 });
  const [lost, { readyAt }] = await Promise.all([
    run(ground, rebind, inputOf(world)),
    watchPod(access, access, namespace),
  ]);

  /** `transfers`: the rates of the snapshot and the copies that follow the stop. */
  async function measureDowntime(title: string, target, transfers: number[], prepare, act) {
    const volumeId = await world.getVolumeId();
    await front.setTiming({ dataSpeed: 0 });
    await front.finishInitialization(volumeId);
    await prepare();
    const count = async () => (await access.cloud.snapshots({ 'volume-id': volumeId })).length;
    const before = await count();
    await front.setWritten(volumeId, sizeGiB / 100);
    await front.setTiming({ dataSpeed });
    const writeMore = async () => {
      await waitFor('the early snapshot', async () => (await count()) > before, {
        timeoutMs: 300_000,
        intervalMs: 200,
      });
      await front.setWritten(volumeId, (2 * sizeGiB) / 100);
    };
    const [{ plan }, pod] = await Promise.all([act(), watchPod(access, target, namespace), writeMore()]);
    const dataSeconds = transfers.reduce((sum, rate) => sum + (sizeGiB * 10.24) / rate, 0);
    const downtime = (pod.readyAt - pod.stoppedAt) / 1000 + dataSeconds * (1 - 1 / dataSpeed);
    const floor = dataSeconds + transfers.length * emptySnapshotSeconds + waits.createVolume + waits.attach;
    return {
      [`${title}: downtime, s`]: downtime.toFixed(0),
      [`${title}: ratio to floor`]: `**${(downtime / floor).toFixed(2)}**`,
      [`${title}: estimate to run`]: (plan.downtimeSeconds / downtime).toFixed(2),
    };
  }

  const evacuated = await measureDowntime('Evacuation', access, [rates.snapshot], world.snapshot, () =>
    run(ground, evacuation, { cluster, zone, addCapacity: false }),
  );
  await run(ground, evacuation, { cluster, zone, end: true });
  const input = {
    cluster: 'dr',
    fromCluster: cluster,
    toCluster: 'dr',
    namespaces: [namespace],
    move: true,
    policy: namespace,
  };
  const moved = await measureDowntime(
    'Move to another region',
    standby,
    [rates.snapshot, rates.copy],
    () => run(ground, backup, { cluster, policy: namespace }),
    () => run(ground, move, input),
  );
  const rows = await readOrders(podDatabase(sandbox.context, { cluster: 'dr', namespace, name: 'db-0' }));
  if (JSON.stringify(rows) !== JSON.stringify(world.table)) throw new Error(`${namespace} has lost rows`);
  await Promise.all([access, standby].map((one) => removeNamespace(one, namespace)));
  const figures = {
    'Lost volume: result after Ready, s': `**${((lost.endedAt - readyAt) / 1000).toFixed(1)}**`,
    'Lost volume: estimate to run': (
      lost.plan.recoveryTimeSeconds /
      ((readyAt - lost.steps[0].startedAt) / 1000)
    ).toFixed(2),
    ...evacuated,
    ...moved,
  };
  console.log(figures);
  return figures;
}
