/**
 * The kubelet delays the restart of a crashed container by up to 5 minutes. The delay belongs to the pod's UID, which an unchanged manifest
 * keeps, and it applies only while an exited container of the pod exists. Removing the exited containers therefore ends it.
 */

import { readFileSync } from 'node:fs';
import { Agent, get } from 'node:https';
import { join } from 'node:path';
import { RekindleError } from '../../../../errors/rekindle-error.ts';
import type { ActivityRuntime } from '../../../runtime/activity-runtime.ts';
import { readContainers } from './containers.ts';
import type { Host } from './host.ts';
import { pollHost } from './host.ts';
import { manifestOf } from './manifests.ts';
import { runTool, type ToolResult } from './run-tool.ts';
import type { StaticPodName } from './static-pod.ts';
import { addressesOf } from './static-pod.ts';

/** A healthy static pod starts within this time; the runtime is not queried more often. */
const checkIntervalMs = 5_000;
/** A pod that crashes more often than this has a fault of its own. */
const maxRemovals = 3;
/** The default termination grace period of 30 s, and time for the kill. */
const stopGraceMs = 35_000;

function crictl({ settings, environment }: Host, args: readonly string[]): Promise<ToolResult> {
  return runTool({ program: settings.tools.crictl, args, env: environment, limitSeconds: 45 });
}

/** IDs become arguments. */
function validIds(ids: readonly string[]): string[] {
  return ids.filter((id) => /^[0-9a-f]+$/.test(id));
}

/** An unresponsive runtime must not prevent a manifest from being restored. */
async function unlessRuntimeFails<T>(work: () => Promise<T>): Promise<T | null> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof RekindleError) return null;
    throw error;
  }
}

/** Best effort: the kubelet may have removed them already. Without `--force`, crictl refuses to remove a running container. */
export async function removeContainers(host: Host, exited: readonly string[]): Promise<void> {
  const ids = validIds(exited);
  if (ids.length > 0) await unlessRuntimeFails(() => crictl(host, ['rm', ...ids]));
}

/**
 * For pods whose manifests are parked. After a cancel, the kubelet may still be stopping a container, which starts the back-off when it
 * exits. So this waits for the exit first, but no longer than the grace period, because the kubelet may be down.
 */
export async function clearBackOff(
  host: Host,
  names: readonly StaticPodName[],
  limitSeconds: number,
  pace: ActivityRuntime,
): Promise<void> {
  const deadline = pace.now() + Math.min(limitSeconds * 1000, stopGraceMs);
  for (;;) {
    const containers = await unlessRuntimeFails(() => readContainers(host));
    if (containers === null) return;
    const stopping = names.filter((name) => containers(name).running.length > 0);
    if (stopping.length === 0 || pace.now() >= deadline) {
      const exited = names.flatMap((name) => containers(name).exited);
      return removeContainers(host, exited);
    }
    pace.report(`${host.settings.host}: waiting for ${stopping.join(', ')} to exit before the restart`);
    await pace.sleep(1_000);
  }
}

/**
 * Returns a function to call while a static pod is not up yet; it reports the state of the pod's container. It also clears the back-off
 * again, because a kubelet that noticed the parked manifest late may have left another exited container. It does so only in the first
 * half of the wait, so that the logs of a pod that keeps crashing are available when an operator is called.
 */
export function monitorStart(
  host: Host,
  name: StaticPodName,
  limitSeconds: number,
  pace: ActivityRuntime,
): () => Promise<string> {
  let checkedAt = pace.began();
  let removals = 0;
  let state = '';
  let lastExit = '';

  async function check(): Promise<string> {
    const { running, exited } = (await readContainers(host))(name);
    const [alive] = validIds(running);
    if (alive !== undefined)
      return `container ${alive.slice(0, 12)} is running (see \`crictl logs ${alive.slice(0, 12)}\`)`;
    // crictl lists the newest container first.
    const [newest] = validIds(exited);
    if (newest === undefined) {
      return `the kubelet has started no container${lastExit && ` since ${lastExit}`} (see \`journalctl -u kubelet\`)`;
    }
    lastExit = `container ${newest.slice(0, 12)} exited${await describeExit(host, newest)}`;
    if (removals < maxRemovals && pace.now() - pace.began() < (limitSeconds * 1000) / 2) {
      removals += 1;
      await removeContainers(host, exited);
      return `${lastExit} and was removed to end the kubelet's crash back-off`;
    }
    return `${lastExit}, and the kubelet's crash back-off delays the restart by up to 5 min (see \`crictl logs ${newest.slice(0, 12)}\`)`;
  }

  return async () => {
    if (pace.now() - checkedAt >= checkIntervalMs) {
      state = `; ${(await unlessRuntimeFails(check)) ?? 'the container runtime does not respond'}`;
      checkedAt = pace.now();
    }
    return state;
  };
}

/** ` with code 137 (OOMKilled)`, or empty. Nothing else of the output is used: it holds the container's environment. */
async function describeExit(host: Host, id: string): Promise<string> {
  const { stdout } = await crictl(host, ['inspect', '-o', 'json', id]);
  try {
    const { exitCode, reason } = (JSON.parse(stdout) as { status: { exitCode?: unknown; reason?: unknown } }).status;
    if (!Number.isInteger(exitCode)) return '';
    return ` with code ${exitCode}${typeof reason === 'string' && /^\w{1,40}$/.test(reason) ? ` (${reason})` : ''}`;
  } catch {
    return '';
  }
}

/** Queries this host's API server, not the load balancer. Its certificate is always valid for `kubernetes`. */
function readyz(host: Host): Promise<{ status: number; text: string }> {
  const [address] = addressesOf(manifestOf(host, 'kube-apiserver').pod);
  return new Promise((resolve) => {
    const request = get(
      {
        host: address?.host ?? '127.0.0.1',
        port: address?.port ?? 6443,
        servername: 'kubernetes',
        path: '/readyz?verbose',
        ca: readFileSync(join(host.settings.pki, 'ca.crt')),
        timeout: 5_000,
        agent: new Agent({ keepAlive: false }),
      },
      (answer) => {
        let text = '';
        answer.setEncoding('utf8');
        answer.on('data', (part: string) => {
          text += part;
        });
        // A server that dies or stalls mid-response never emits `end`.
        answer.on('error', () => resolve({ status: 0, text: '' }));
        answer.on('end', () => resolve({ status: answer.statusCode ?? 0, text }));
      },
    );
    request.on('timeout', () => request.destroy());
    request.on('error', () => resolve({ status: 0, text: '' }));
  });
}

export async function waitApiServerReady(host: Host, limitSeconds: number, pace: ActivityRuntime): Promise<string> {
  const containerState = monitorStart(host, 'kube-apiserver', limitSeconds, pace);
  return pollHost(pace, limitSeconds, 'static-pod-start', async () => {
    const { status, text } = await readyz(host);
    const bad = text.split('\n').filter((line) => line.startsWith('[-]'));
    if (status === 200) {
      const good = text.split('\n').filter((line) => line.startsWith('[+]')).length;
      return { done: `${host.settings.host}: /readyz is ok, ${good} checks` };
    }
    const answer =
      `${host.settings.host}: /readyz returned ${status || 'no response'} ${bad[0]?.slice(3, 80) ?? ''}`.trim();
    return { missing: status === 0 ? `${answer}${await containerState()}` : answer };
  });
}
