/**
 * Runs a single-node etcd on a copy of a member's data, so that a snapshot can be taken. The original data is not
 * changed. All other members must be verified as stopped first, because it runs with `--force-new-cluster`.
 */
import { cpSync, existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { RekindleError } from '../../../../errors/rekindle-error.ts';
import type { ActivityRuntime } from '../../../runtime/activity-runtime.ts';
import { confirmAttempt } from '../../../runtime/attempt-fence.ts';
import type { SurvivingData } from '../host/contract.ts';
import type { Host } from '../host/host.ts';
import { joinWithin } from '../host/host.ts';
import { backUpManifest, withFlags } from '../host/join-manifest.ts';
import { manifestOf } from '../host/manifests.ts';
import { getMemberPaths } from '../host/member-paths.ts';
import { proveStopped, startPods, stopPods } from '../host/pods.ts';
import { opensAsDatabase } from './bolt-keys.ts';
import { readRaftLog } from './raft-log.ts';

const limitSeconds = 120;

/** Null when the host has no data, or none that etcd could open. */
export async function readSurvivingData(host: Host): Promise<SurvivingData | null> {
  const { data, log: elsewhere } = getMemberPaths(host);
  const log = await readRaftLog(elsewhere ?? join(data, 'member', 'wal')).catch(() => null);
  if (log === null || !(await opensAsDatabase(join(data, 'member', 'snap', 'db')))) return null;
  return { ...log, member: manifestOf(host, 'etcd').pod.flags.name ?? '' };
}

interface Copy {
  /** Whether the manifest already points to the copy. */
  readonly inUse: boolean;
  readonly onHost: string;
  readonly inContainer: string;
}

/** The copy is inside the original data directory. */
function copyOf(host: Host, recoveryId: string): Copy {
  const names = [`rekindle-${recoveryId}`, 'survivor'];
  const mark = `/${names.join('/')}`;
  const inContainer = manifestOf(host, 'etcd').pod.flags['data-dir'] ?? '';
  const { data } = getMemberPaths(host);
  const inUse = inContainer.endsWith(mark);
  const original = inUse ? data.slice(0, -mark.length) : data;
  return {
    inUse,
    onHost: joinWithin(original, ...names),
    inContainer: inUse ? inContainer : join(inContainer, ...names),
  };
}

export async function startSurvivor(host: Host, recoveryId: string, pace: ActivityRuntime): Promise<string> {
  const { parked, host: name } = host.settings;
  const copy = copyOf(host, recoveryId);
  if (!copy.inUse) {
    const { file, place, pod } = manifestOf(host, 'etcd');
    await proveStopped(host, ['etcd'], pace);
    if (place !== 'parked')
      throw new RekindleError(
        'not-proved-stopped',
        `${name}: the etcd manifest is still in the kubelet's manifest directory`,
      );
    await confirmAttempt();
    copyData(host, copy);
    const kept = backUpManifest(host, file, recoveryId);
    const peer = pod.flags['initial-advertise-peer-urls'] ?? '';
    const flags = {
      'data-dir': copy.inContainer,
      // Never use the original WAL.
      ...(pod.flags['wal-dir'] && { 'wal-dir': join(copy.inContainer, 'member', 'wal') }),
      'force-new-cluster': 'true',
      'initial-cluster': `${pod.flags.name}=${peer}`,
    };
    writeFileSync(join(parked, `${file}.new`), withFlags(readFileSync(kept, 'utf8'), flags), { mode: 0o600 });
    renameSync(join(parked, `${file}.new`), join(parked, file));
  }
  await startPods(host, ['etcd'], limitSeconds, true, pace);
  return `${name}: single-node etcd is running on a copy of the data`;
}

function copyData(host: Host, { onHost }: Copy): void {
  const { data, log } = getMemberPaths(host);
  const copied = { recursive: true, preserveTimestamps: true };
  rmSync(onHost, { recursive: true, force: true });
  cpSync(join(data, 'member'), join(onHost, 'member'), copied);
  if (log !== null) cpSync(log, join(onHost, 'member', 'wal'), copied);
}

/** Stops the survivor, restores the parked manifest and deletes the copy. Safe if the survivor never ran. */
export async function endSurvivor(host: Host, recoveryId: string, pace: ActivityRuntime): Promise<string> {
  const { parked, host: name } = host.settings;
  const copy = copyOf(host, recoveryId);
  if (copy.inUse) {
    const { file } = manifestOf(host, 'etcd');
    await stopPods(host, { pods: ['etcd'], limitSeconds }, pace);
    await confirmAttempt();
    const kept = joinWithin(parked, `${file}.before-${recoveryId}`);
    if (!existsSync(kept)) throw new RekindleError('host-not-ready', `${name}: ${kept} no longer exists`);
    writeFileSync(join(parked, `${file}.new`), readFileSync(kept), { mode: 0o600 });
    renameSync(join(parked, `${file}.new`), join(parked, file));
  }
  rmSync(copy.onHost, { recursive: true, force: true });
  return `${name}: deleted the copy and restored the previous etcd manifest`;
}
