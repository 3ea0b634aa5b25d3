import { existsSync, mkdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { RekindleError } from '../../../../errors/rekindle-error.ts';
import type { ActivityRuntime } from '../../../runtime/activity-runtime.ts';
import { confirmAttempt } from '../../../runtime/attempt-fence.ts';
import type { PollResult } from '../../../runtime/polling.ts';
import { clearBackOff, monitorStart, removeContainers } from './back-off.ts';
import { readContainers } from './containers.ts';
import type { StopPodsInput, StopProof } from './contract.ts';
import { firstUrl, type Host, pollHost } from './host.ts';
import { listens } from './listens.ts';
import { type FoundManifest, findManifest, findManifestProblem, manifestOf } from './manifests.ts';
import { findUnwritable, getMemberPaths } from './member-paths.ts';
import { runTool } from './run-tool.ts';
import { addressesOf, addressText, type StaticPodName } from './static-pod.ts';
import { respondsToPeers } from './tls-probes.ts';

/** A ready member responds within milliseconds. One that is not ready holds the request. */
const answerMs = 5_000;
/** The kubelet rereads its manifests at least every 20 s. */
const lateRestartMs = 25_000;

/** The pod's addresses if its manifest is parked and all ports are closed. Otherwise the reason as a string. */
async function closedPorts({ settings }: Host, name: StaticPodName, manifest: FoundManifest | null) {
  if (manifest === null) return `${settings.host}: no manifest of ${name}, so its ports are not known`;
  if (manifest.place === 'in-place')
    return `${settings.host}: the ${name} manifest is still in the kubelet's manifest directory`;
  const addresses = addressesOf(manifest.pod);
  if (addresses.length === 0) return `${settings.host}: the ${name} manifest specifies no port`;
  for (const address of addresses) {
    if (await listens(address)) return `${settings.host}: ${addressText(address)} of ${name} is open`;
  }
  return addresses.map(addressText);
}

/** Stop evidence for each pod, or why one is not stopped. The runtime is queried last because that is slower. */
async function collectStopProofs(
  host: Host,
  names: readonly StaticPodName[],
  pace: ActivityRuntime,
): Promise<StopProof[] | string> {
  const closed: [StaticPodName, readonly string[]][] = [];
  for (const name of names) {
    const doubt = findManifest(host, name) === null ? null : findManifestProblem(host, name);
    if (doubt !== null) return `${host.settings.host}: ${doubt}`;
    const ports = await closedPorts(host, name, findManifest(host, name));
    if (typeof ports === 'string') return ports;
    closed.push([name, ports]);
  }
  const containers = await readContainers(host);
  const provedAt = new Date(pace.now()).toISOString();
  const proofs: StopProof[] = [];
  for (const [pod, ports] of closed) {
    const { running, exited, doubtful } = containers(pod);
    const [alive] = [...running, ...doubtful];
    if (alive !== undefined) return `${host.settings.host}: ${pod} is running in container ${alive.slice(0, 12)}`;
    proofs.push({ pod, exitedContainers: exited, closedPorts: ports, provedAt });
  }
  return proofs;
}

/**
 * Throws `not-proved-stopped` unless every pod is verified as stopped. Waits for a kubelet that has not yet noticed
 * the parked manifest, which can restart a crash-looping container once more.
 */
export async function proveStopped(
  host: Host,
  names: readonly StaticPodName[],
  pace: ActivityRuntime,
): Promise<StopProof[]> {
  const isParked = names.every((name) => findManifest(host, name)?.place === 'parked');
  const deadline = pace.now() + (isParked ? lateRestartMs : 0);
  // Not `pollHost`: a runtime that does not answer must fail as `unavailable`, which is retried.
  for (;;) {
    const proofs = await collectStopProofs(host, names, pace);
    if (typeof proofs !== 'string') return proofs;
    if (pace.now() >= deadline) throw new RekindleError('not-proved-stopped', proofs);
    pace.report(proofs);
    await pace.sleep(1_000);
  }
}

/**
 * Parks the manifests and waits until the kubelet has stopped each pod. After `graceSeconds`, kills the remaining
 * containers.
 */
export async function stopPods(
  host: Host,
  { pods: names, limitSeconds, graceSeconds }: StopPodsInput,
  pace: ActivityRuntime,
): Promise<StopProof[]> {
  const { manifests, parked } = host.settings;
  // Validate all manifests and etcd's data layout before stopping anything.
  const found = names.map((name) => manifestOf(host, name));
  const places = findManifest(host, 'etcd') === null ? null : getMemberPaths(host);
  const unwritable = places === null ? null : findUnwritable(host, places);
  if (unwritable !== null) throw new RekindleError('host-not-ready', `${host.settings.host}: ${unwritable}`);
  mkdirSync(parked, { recursive: true, mode: 0o700 });
  for (const { file, place } of found) {
    if (place === 'in-place') renameSync(join(manifests, file), join(parked, file));
  }
  const began = pace.now();
  const look = async () => {
    const proofs = await collectStopProofs(host, names, pace);
    if (typeof proofs !== 'string') return { done: proofs };
    if (graceSeconds !== undefined && pace.now() - began >= graceSeconds * 1000) await killContainers(host, names);
    return { missing: proofs };
  };
  const proofs = await pollHost(pace, limitSeconds, 'static-pod-stop', look);
  // Now, so that the kubelet's cached pod status has dropped them by the time the manifests return.
  await removeContainers(
    host,
    proofs.flatMap(({ exitedContainers }) => exitedContainers),
  );
  return proofs;
}

/** Kills the containers. The caller verifies the result. */
async function killContainers(host: Host, names: readonly StaticPodName[]): Promise<void> {
  const { settings, environment } = host;
  const containers = await readContainers(host);
  const ids = names.flatMap((name) => containers(name).running).filter((id) => /^[0-9a-f]+$/.test(id));
  if (ids.length === 0) return;
  const args = ['stop', '--timeout=0', ...ids];
  await runTool({ program: settings.tools.crictl, args, env: environment, limitSeconds: 45 });
}

/**
 * Clears the kubelet's crash back-off and restores the manifests. With `untilListening`, waits until each pod serves.
 */
export async function startPods(
  host: Host,
  names: readonly StaticPodName[],
  limitSeconds: number,
  untilListening: boolean,
  pace: ActivityRuntime,
): Promise<string> {
  const { manifests, parked } = host.settings;
  const stopped = names.filter((name) => manifestOf(host, name).place === 'parked');
  if (stopped.length > 0) await clearBackOff(host, stopped, limitSeconds, pace);
  await confirmAttempt();
  for (const name of names) {
    const { file, place } = manifestOf(host, name);
    if (place === 'parked') renameSync(join(parked, file), join(manifests, file));
    else if (existsSync(join(parked, file))) renameSync(join(parked, file), join(parked, `${file}.superseded`));
  }
  if (!untilListening) return `manifests restored: ${names.join(', ')}`;
  await Promise.all(
    names.map((name) => {
      const containerState = monitorStart(host, name, limitSeconds, pace);
      return pollHost(pace, limitSeconds, 'static-pod-start', async () => {
        const seen = await checkStarted(host, name);
        return 'missing' in seen ? { missing: `${seen.missing}${await containerState()}` } : seen;
      });
    }),
  );
  return `running: ${names.join(', ')}`;
}

/** A pod has started when all its ports are open and, for etcd, the peer port responds. */
async function checkStarted(host: Host, name: StaticPodName): Promise<PollResult<true>> {
  const { pod } = manifestOf(host, name);
  for (const address of addressesOf(pod)) {
    if (await listens(address)) continue;
    return { missing: `${host.settings.host}: ${name} is not listening on ${addressText(address)} yet` };
  }
  const forPeers = firstUrl(pod.flags['listen-peer-urls']);
  if (await respondsToPeers(host, forPeers, answerMs)) return { done: true };
  return { missing: `${host.settings.host}: ${name} is not responding to its peers on ${forPeers} yet` };
}
