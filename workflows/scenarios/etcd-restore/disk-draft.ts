import type { Precondition } from '../../../contracts/recovery/plan.ts';
import { type DiskReading, describeDisks, slowDisks } from '../../shared/etcd/slow-disks.ts';

/**
 * A non-blocking precondition on disk latency, or none if nothing was measured. It is not a warning and not part of
 * the plan hash, because a borderline result varies between measurements.
 */
export function diskPreconditions(seen: readonly DiskReading[]): Precondition[] {
  const detail = describeDisks(seen);
  if (detail === null) return [];
  const slow = slowDisks(seen).map(({ host }) => host);
  const advice = `the disk is slow on ${slow.join(', ')}, which slows this recovery and is not fixed by it`;
  return [
    {
      name: 'etcd disks are fast enough',
      problem: 'etcd disks are too slow',
      blocking: false,
      fix: 'After the recovery, give the etcd volume more IOPS, or replace the volume or the host.',
      met: slow.length === 0,
      detail: slow.length === 0 ? detail : `${advice} (${detail})`,
    },
  ];
}
