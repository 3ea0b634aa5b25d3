/** `npm run bench -- rto`: the time from approval until the applications are available, against the floor, a parallel script and the runbook. */

import type { V1Pod } from '@kubernetes/client-node';
import { approveUpdate } from '../../../contracts/recovery/messages.ts';
import { forEachLimited } from '../../../lib/concurrency.ts';
import { groupBy } from '../../../lib/objects.ts';
import { ObjectStore } from '../../../sandbox/controllers/kubernetes/object-store.ts';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { linkParts } from '../../../sandbox/parts/binaries-directory.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { boundVolume } from '../../../sandbox/seed/bound-volume.ts';
import { readMark } from '../../../sandbox/seed/light-workloads.ts';
import { isReadyPod } from '../../../sandbox/seed/wait-for-workload.ts';
import { temporarySandbox } from '../../../sandbox/temporary-sandbox.ts';
import * as etcdBackup from '../../../workflows/scenarios/etcd-backup/contract.ts';
import { answerEverything } from '../../worlds/answering.ts';
import { auditSince, isOurs, timeOf } from '../../worlds/audit-log.ts';
import { startHostAgent } from '../../worlds/etcd/host-agents.ts';
import { awaitsApproval, progressAtRest, resultOf, type StartedRecovery } from '../../worlds/recovery-in-namespace.ts';
import { type BenchGround, openBenchGround, withDefaultHeartbeats } from '../bench-ground.ts';
import { peakResidentBytes } from '../etcd-restore/memory.ts';
import { renderProcessorTime, watchProcessorTime } from '../processor-time.ts';
import { renderHeading, renderTable } from '../sections.ts';
import { renderProfile, timeProfile } from '../time-profile.ts';
import { isApplicationPod, type Outage, type RtoCase, rtoCases, type Stage } from './cases.ts';
import { computeFloor, delayTemporal, waits } from './conditions.ts';
import { planParallelScript } from './parallel-script.ts';
import { followRunbook } from './runbook.ts';
import { measureStuckWaits } from './stuck-waits.ts';

/** Longer than Kubernetes' own timeouts, which the runbook may have to wait for, and than 1,000 volumes on two cores. */
const patienceMs = 3_600_000;

/** Seconds. `verification` lasts from the availability of the applications to the result. */
interface Measured {
  readonly floor: number;
  readonly available: number;
  readonly verification: number;
  readonly planning: number;
}

export const rtoCaseNames = [...Object.keys(rtoCases), 'stuck'];

export async function benchRto(names: readonly string[], tools: readonly string[], runs: number): Promise<string> {
  const cases = names.flatMap((name) => {
    if (!rtoCaseNames.includes(name)) throw new Error(`--cases: got ${name}, expected ${rtoCaseNames.join(', ')}`);
    return rtoCases[name] ?? [];
  });
  if (tools.some((tool) => !['rekindle', 'script', 'runbook'].includes(tool)))
    throw new Error('--tools: expected any of rekindle, script and runbook');
  if (!Number.isInteger(runs) || runs < 1) throw new Error('--runs: expected a whole number of at least 1');
  const measured = new Map<RtoCase, Measured>();
  const baselines = new Map<RtoCase, number>();
  const scripts = new Map<RtoCase, number>();
  const getMedian = async <T>(measure: () => Promise<T>, getSeconds: (one: T) => number): Promise<T> => {
    const all: T[] = [];
    while (all.length < runs) all.push(await measure());
    return all.sort((one, other) => getSeconds(one) - getSeconds(other))[Math.floor(runs / 2)];
  };
  for (const one of cases) {
    if (tools.includes('rekindle'))
      measured.set(
        one,
        await getMedian(
          () => inSandbox(one, measureRekindle),
          ({ available }) => available,
        ),
      );
    if (tools.includes('script') && one.hasScript)
      scripts.set(one, await getMedian(() => inSandbox(one, measureScript), Number));
    const [own, script] = [measured.get(one), scripts.get(one)];
    if (own && script) console.log(`${one.title}: ratio to parallel script ${(own.available / script).toFixed(2)}`);
  }
  const heading = renderHeading('rto');
  // The scripts mostly wait, so two sandboxes can share the machine.
  await forEachLimited(tools.includes('runbook') ? cases.filter(({ isEks }) => !isEks) : [], 2, async (one) => {
    baselines.set(one, await inSandbox(one, measureRunbook));
  });
  const rows = cases.map((one) => {
    const [own, script, baseline] = [measured.get(one), scripts.get(one), baselines.get(one)];
    return [
      ...[
        one.title,
        own?.floor.toFixed(1),
        own?.available.toFixed(1),
        own && `**${(own.available / own.floor).toFixed(2)}**`,
      ],
      ...[
        script?.toFixed(1),
        own && script && `**${(own.available / script).toFixed(2)}**`,
        own?.planning.toFixed(1),
        own?.verification.toFixed(1),
        baseline && `${baseline.toFixed(0)}${one.sample < one.size ? '\\*' : ''}`,
      ],
    ].map((cell) => cell || '');
  });
  const header = [
    'Case',
    'Floor, s',
    'Available after, s',
    'Ratio to floor',
    'Parallel script, s',
    'Ratio to script',
    'Planning, s',
    'Result after a further, s',
    'Runbook, s',
  ];
  if (names.includes('stuck')) await inSandbox(rtoCases.volume, (_one, bench) => measureStuckWaits(bench));
  return [...heading, ...renderTable([header, ...rows])].join('\n');
}

type Bench = BenchGround & Stage;

async function inSandbox<T>(one: RtoCase, measure: (one: RtoCase, bench: Bench) => Promise<T>): Promise<T> {
  const { sandbox, remove } = temporarySandbox('bench', () => {}, undefined);
  let ground: BenchGround | undefined;
  try {
    await sandbox.up({ hosts: one.losesEtcd ? 3 : 1, extras: one.isEks ? ['eks'] : [] });
    const TEMPORAL_ADDRESS = await delayTemporal(sandbox.context.state.knownPort('temporal'));
    ground = await openBenchGround(withDefaultHeartbeats(sandbox), { TEMPORAL_ADDRESS });
    const { start, temporal } = ground;
    for (const host of one.losesEtcd ? sandbox.hosts('prod') : []) await startHostAgent(host, temporal.env);
    const input = { cluster: 'prod', approval: 'automatic' };
    const backUpEtcd = async () =>
      requireStatus(await start(etcdBackup.workflowType, etcdBackup.workflowId(input), input));
    return await measure(one, { ...ground, backUpEtcd });
  } finally {
    await ground?.close();
    await remove();
  }
}

async function requireStatus(handle: StartedRecovery, status = 'recovered'): Promise<void> {
  const result = await resultOf(handle, patienceMs);
  if (result.status !== status) throw new Error(`${handle.workflowId} ended ${JSON.stringify(result)}`);
}

async function measureRekindle(one: RtoCase, bench: Bench): Promise<Measured> {
  const { access } = bench;
  const outage = await one.strike(bench, one.size);
  const startedAt = Date.now();
  const handle = await bench.start(outage.workflowType, outage.workflowId, { ...outage.input, approval: 'required' });
  const { plan, result } = await progressAtRest(
    handle,
    'the plan',
    (now) => awaitsApproval(now) || now.result !== null,
    patienceMs,
  );
  if (plan === null || result !== null) throw new Error(`${handle.workflowId} ended ${JSON.stringify(result)}`);
  const [after, getUsed] = [await access.front.journalMark(), watchProcessorTime(bench)];
  const approvedAt = Date.now();
  await handle.executeUpdate(approveUpdate, {
    args: [{ actor: 'operator', planHash: plan.hash, decision: 'approve' }],
  });
  // Only the layers above a restored control plane ask again, and each query costs the worker time.
  const operator = answerEverything(handle, one.losesEtcd ? 400 : 10_000);
  const [[availableAt, used], endedAt] = await Promise.all([
    waitUntilAvailable(bench, outage).then((at) => [at, getUsed()] as const),
    requireStatus(handle, one.lacksCapacity ? 'partial' : 'recovered').then(Date.now),
  ]).finally(() => void operator.stop());
  await requireData(bench, outage);

  const launchSeconds =
    outage.deadNodes.length === 0 ? 0 : waits.launch - (approvedAt - (outage.launchedAt ?? approvedAt)) / 1000;
  const floor = computeFloor({
    volumes: outage.lostVolumes.length,
    launchSeconds: outage.isHung ? waits.terminate : launchSeconds,
  });
  const [available, verification] = [(availableAt - approvedAt) / 1000, (endedAt - availableAt) / 1000];
  console.log(
    `${one.title}: ratio to floor ${(available / floor).toFixed(2)} (available after ${available.toFixed(1)} s, floor ${floor.toFixed(1)} s); ` +
      `verification and clean-up ${verification.toFixed(1)} s; planning ${((approvedAt - startedAt) / 1000).toFixed(1)} s`,
  );
  await printProfiles(bench, approvedAt, availableAt);
  const calls = await access.front.journal({ userAgent: 'rekindle', after });
  const throttled = calls.filter(({ faults }) => faults.includes('throttle'));
  const requests = auditSince(access.context, 'prod', approvedAt).filter(
    (one) => isOurs(one) && timeOf(one) < availableAt,
  );
  console.log(
    `  CPU: ${renderProcessorTime(used)}; further questions: ${(await operator.stop()).join(', ') || 'none'}`,
  );
  console.log(`  AWS calls: ${countBy(calls, ({ action }) => action)}; throttled: ${throttled.length}`);
  console.log(`  Kubernetes requests: ${countBy(requests, ({ verb, objectRef }) => `${verb} ${objectRef?.resource}`)}`);
  const { historyLength, historySize = 0 } = await handle.describe();
  const peakMiB = peakResidentBytes(bench.worker().pid) / 1024 ** 2;
  console.log(
    `  History: ${historyLength} events, ${(historySize / 1024 ** 2).toFixed(1)} MiB; worker peak: ${peakMiB.toFixed(0)} MiB`,
  );
  return { floor, available, verification, planning: (approvedAt - startedAt) / 1000 };
}

/** `30 (get pods 20, list pods 10)` */
function countBy<T>(all: readonly T[], getName: (one: T) => string): string {
  const groups = [...groupBy(all, getName)].sort(([, one], [, other]) => other.length - one.length).slice(0, 16);
  return `${all.length} (${groups.map(([name, { length }]) => `${name} ${length}`).join(', ')})`;
}

/** Where the time went in the last run of each workflow type. */
async function printProfiles({ temporal: { client } }: Bench, from: number, to: number): Promise<void> {
  const seen = new Set<string>();
  for await (const { type, workflowId, runId, startTime, closeTime } of client.workflow.list()) {
    if (
      closeTime === undefined ||
      closeTime.getTime() < from ||
      seen.has(type) ||
      workflowId.startsWith('notifications/')
    )
      continue;
    seen.add(type);
    const profile = timeProfile(await client.workflow.getHandle(workflowId, runId).fetchHistory(), { from, to });
    console.log(
      `  ${workflowId} from ${(Math.max(0, startTime.getTime() - from) / 1000).toFixed(1)} s: ${renderProfile(profile, 10, 1)}`,
    );
  }
}

async function measureScript(one: RtoCase, bench: Bench): Promise<number> {
  const outage = await one.strike(bench, one.size);
  const run = await planParallelScript(bench, outage);
  const began = Date.now();
  const [availableAt] = await Promise.all([waitUntilAvailable(bench, outage), run()]);
  await requireData(bench, outage);
  console.log(`${one.title}: parallel script ${((availableAt - began) / 1000).toFixed(1)} s`);
  return (availableAt - began) / 1000;
}

/** Of a sample, only the commands are extrapolated. That leaves out the wait for the last node, so it is a lower bound. */
async function measureRunbook(one: RtoCase, bench: Bench): Promise<number> {
  await linkParts(bench.sandbox.context, ['kubectl', 'aws', 'jq']);
  const outage = await one.strike(bench, one.sample);
  const began = Date.now();
  const script = followRunbook(bench.sandbox, one, outage).then(Date.now);
  const [endedAt] = await Promise.all([one.sample < one.size ? script : waitUntilAvailable(bench, outage), script]);
  await requireData(bench, outage);
  const seconds = ((endedAt - began) / 1000) * (one.size / one.sample);
  console.log(
    `${one.title}: runbook ${seconds.toFixed(0)} s${one.sample < one.size ? `, extrapolated from ${one.sample}` : ''}`,
  );
  return seconds;
}

/** Watches the pods. Returns the time when as many are Ready as before, not counting those that lost their node or volume. */
async function waitUntilAvailable({ access }: Stage, { pods, deadNodes, lostVolumes }: Outage): Promise<number> {
  const namespaces = new Set(pods.map(({ metadata }) => metadata?.namespace));
  const lost = new Set(
    pods
      .filter(({ metadata }) => metadata?.namespace === lostVolumes[0]?.namespace)
      .map(({ metadata }) => metadata?.uid),
  );
  const serves = (pod: V1Pod) =>
    isApplicationPod(pod) &&
    isReadyPod(pod) &&
    namespaces.has(pod.metadata?.namespace) &&
    !lost.has(pod.metadata?.uid) &&
    !deadNodes.includes(pod.spec?.nodeName ?? '');
  const [store, watch] = [new ObjectStore<V1Pod>(access.api, resources.pods, () => {}), new AbortController()];
  void store.run(watch.signal);
  try {
    await waitFor('the applications', () => store.list().filter(serves).length >= pods.length, {
      timeoutMs: patienceMs,
      intervalMs: 50,
    });
    return Date.now();
  } finally {
    watch.abort();
  }
}

async function requireData({ access }: Stage, { lostVolumes }: Outage): Promise<void> {
  for (const { namespace, claim, mark } of lostVolumes) {
    const volume = await boundVolume(access.api, namespace, claim);
    if (readMark(access.context, volume?.handle ?? '') !== mark) throw new Error(`PVC ${claim} lacks its data`);
  }
}
