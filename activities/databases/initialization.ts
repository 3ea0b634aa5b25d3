import { catchFailure, RekindleError } from '../../errors/rekindle-error.ts';
import type { Ec2Region } from '../aws/ec2/port.ts';
import { kinds } from '../kubernetes/api/kinds.ts';
import type { PersistentVolume, PersistentVolumeClaim } from '../kubernetes/api/objects.ts';
import type { KubernetesPort } from '../kubernetes/api/port.ts';
import { getEbsVolumeId } from '../kubernetes/volumes/volume-state.ts';
import type { ActivityRuntime } from '../runtime/activity-runtime.ts';
import type { InitializationInput } from './contract.ts';

/** One percent of 2 TiB takes over an hour at 5 MiB/s. */
const stalledMs = 2 * 3_600_000;
const outageMs = 300_000;
const pauses = { firstMs: 2_000, longestMs: 60_000 } as const;

/** The wait only spares the application the scan's reads, so it ends when EC2 shows no progress or cannot be read. */
export async function waitForInitialization(
  cluster: KubernetesPort,
  ec2: Ec2Region,
  input: InitializationInput,
  pace: ActivityRuntime,
): Promise<string> {
  let last = { status: '', changedAt: pace.now(), readAt: pace.now() };
  for (let pause: number = pauses.firstMs; ; pause = Math.min(pauses.longestMs, pause * 1.2)) {
    const found = await catchFailure(listInitializing(cluster, ec2, input, pace.signal()));
    const now = pace.now();
    if (found instanceof RekindleError) {
      if (!found.retryable || now - last.readAt >= outageMs)
        return `the state of the volumes is unknown: ${found.message}`;
    } else {
      if (found.length === 0) return 'EC2 reports no volume as initializing';
      const status = found.join(', ');
      last = { status, changedAt: status === last.status ? last.changedAt : now, readAt: now };
      if (now - last.changedAt >= stalledMs) return `no further progress: ${status}`;
      pace.report(status);
    }
    await pace.sleep(pause);
  }
}

async function listInitializing(
  cluster: KubernetesPort,
  ec2: Ec2Region,
  { namespace, claims }: InitializationInput,
  signal: AbortSignal,
): Promise<string[]> {
  const lines: string[] = [];
  for (const name of claims) {
    const pvName = (await cluster.read<PersistentVolumeClaim>(kinds.claim, { namespace, name }, signal))?.spec
      .volumeName;
    const pv = pvName ? await cluster.read<PersistentVolume>(kinds.volume, { name: pvName }, signal) : null;
    const volumeId = pv && getEbsVolumeId(pv);
    if (volumeId === null) continue;
    const { state, progressPercent } = (await ec2.volumeStatus(volumeId, signal)).initialization;
    if (state === 'initializing') lines.push(`${volumeId} is ${progressPercent ?? 0}% initialized`);
  }
  return lines;
}
