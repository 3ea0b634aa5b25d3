import { readFileSync } from 'node:fs';
import { runningContainer } from '../../sandbox/hosts/containers.ts';
import { runningProcess } from '../../sandbox/processes/detached-process.ts';
import type { BenchGround } from './bench-ground.ts';

export interface ProcessorTime {
  readonly worker: number;
  /** API server, etcd and the controller manager, which watches every object. */
  readonly controlPlane: number;
  readonly temporal: number;
  /** What stands in for AWS and for the nodes. */
  readonly standIns: number;
}

/** Milliseconds of a processor that each has used until now. Unlike the clock, they hardly depend on what else the machine does. */
function processorTime({ sandbox, worker }: BenchGround): ProcessorTime {
  const pids = sandbox
    .hosts('prod')
    .flatMap((host) =>
      ['kube-apiserver', 'etcd', 'kube-controller-manager'].flatMap((name) => runningContainer(host, name)?.pid ?? []),
    );
  const parts = (...names: string[]) => names.flatMap((name) => runningProcess(sandbox.context, name)?.pid ?? []);
  return {
    worker: usedByAll([worker().pid]),
    controlPlane: usedByAll(pids),
    temporal: usedByAll(parts('temporal')),
    standIns: usedByAll(parts('moto', 'aws-front', 'prod-controllers', 'prod-kwok')),
  };
}

/** Returns what says how much each has used since. */
export function watchProcessorTime(ground: BenchGround): () => ProcessorTime {
  const before = processorTime(ground);
  return () => {
    const now = processorTime(ground);
    const used = (party: keyof ProcessorTime) => now[party] - before[party];
    return {
      worker: used('worker'),
      controlPlane: used('controlPlane'),
      temporal: used('temporal'),
      standIns: used('standIns'),
    };
  };
}

export function renderProcessorTime({ worker, temporal, controlPlane, standIns }: ProcessorTime): string {
  const parties = { worker, Temporal: temporal, 'control plane': controlPlane, emulators: standIns };
  return Object.entries(parties)
    .map(([party, ms]) => `${party} ${(ms / 1000).toFixed(1)} s`)
    .join(', ');
}

export function usedByAll(pids: readonly number[]): number {
  return pids.reduce((sum, pid) => sum + usedBy(pid), 0);
}

/** `utime` and `stime` of proc(5), in ticks of 10 ms. */
function usedBy(pid: number): number {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8')
    .replace(/^.*\) /, '')
    .split(' ');
  return (Number(fields[11]) + Number(fields[12])) * 10;
}
