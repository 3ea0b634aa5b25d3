import { lstatSync, realpathSync } from 'node:fs';
import { basename, dirname, join, sep } from 'node:path';
import type { AgentSettings } from '../../../../config/agent.ts';
import type { KeyRing } from '../../../../config/keys/key-ring.ts';
import type { WaitName } from '../../../../contracts/waits.ts';
import { RekindleError } from '../../../../errors/rekindle-error.ts';
import type { ActivityRuntime } from '../../../runtime/activity-runtime.ts';
import { type PollIntervals, type PollResult, poll } from '../../../runtime/polling.ts';
import { runTool, type ToolResult } from './run-tool.ts';

/** The host on which the agent runs. */
export interface Host {
  readonly settings: AgentSettings;
  /** PATH and HOME for child processes. */
  readonly environment: Readonly<Record<string, string>>;
  /** Codec keys, if the agent has any. */
  readonly keys?: KeyRing | null;
}

export function firstUrl(text: string | undefined): string {
  return (text ?? '').split(',')[0]?.trim() ?? '';
}

/** Runs etcdctl with kubeadm's health-check client certificate. */
export function etcdctl(
  host: Host,
  endpoints: readonly string[],
  args: readonly string[],
  limitSeconds: number,
  signal?: AbortSignal,
): Promise<ToolResult> {
  const { pki, tools } = host.settings;
  return runTool({
    program: tools.etcdctl,
    args: ['--dial-timeout=2s', `--command-timeout=${limitSeconds}s`, ...args],
    env: {
      ...host.environment,
      ETCDCTL_ENDPOINTS: endpoints.join(','),
      ETCDCTL_CACERT: join(pki, 'etcd', 'ca.crt'),
      ETCDCTL_CERT: join(pki, 'etcd', 'healthcheck-client.crt'),
      ETCDCTL_KEY: join(pki, 'etcd', 'healthcheck-client.key'),
    },
    limitSeconds: limitSeconds + 5,
    ...(signal && { signal }),
  });
}

export function etcdutl(
  host: Host,
  args: readonly string[],
  limitSeconds: number,
  signal?: AbortSignal,
): Promise<ToolResult> {
  const { tools } = host.settings;
  return runTool({ program: tools.etcdutl, args, env: host.environment, limitSeconds, ...(signal && { signal }) });
}

/** Short intervals: local changes take a second or two, and local checks are cheap. */
const localPollIntervals: PollIntervals = { firstMs: 100, longestMs: 400, perLook: 1 };

/** Polls for `limitSeconds` from now. The error reports the time since the activity's first attempt, not since the last retry. */
export function pollHost<T>(
  pace: ActivityRuntime,
  limitSeconds: number,
  wait: WaitName,
  look: () => Promise<PollResult<T>>,
): Promise<T> {
  const began = pace.began();
  return poll(pace, limitSeconds + (pace.now() - began) / 1000, wait, look, began, localPollIntervals);
}

/**
 * Joins `names` to `folder`. Throws `host-not-ready` if the result, with symbolic links resolved, is outside `folder`.
 */
export function joinWithin(folder: string, ...names: readonly string[]): string {
  const path = join(folder, ...names);
  const plain = names.every((name) => name !== '' && name !== '.' && name !== '..' && !/[/\0]/.test(name));
  if (plain && resolveLinks(path).startsWith(`${resolveLinks(folder)}${sep}`)) return path;
  throw new RekindleError('host-not-ready', `${path.slice(0, 200)} resolves outside ${folder}`);
}

/** Like `realpath`, but allows trailing components that do not exist yet. */
function resolveLinks(path: string): string {
  if (lstatSync(path, { throwIfNoEntry: false }) !== undefined) {
    try {
      return realpathSync(path);
    } catch (cause) {
      throw new RekindleError('host-not-ready', `${path} is a broken symbolic link`, { cause });
    }
  }
  const parent = dirname(path);
  return parent === path ? path : join(resolveLinks(parent), basename(path));
}
