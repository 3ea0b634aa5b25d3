import { readFileSync } from 'node:fs';
import { runningContainer } from '../../../sandbox/hosts/containers.ts';
import type { BenchGround } from '../bench-ground.ts';

export interface ProcessorTime {
  readonly worker: number;
  /** API server, etcd and the controller manager, which watches every object. */
  readonly controlPlane: number;
}

/** Milliseconds of a processor that each has used until now. Unlike the clock, they hardly depend on what else the machine does. */
export function processorTime({ sandbox, worker }: BenchGround): ProcessorTime {
  const pids = sandbox
    .hosts('prod')
    .flatMap((host) =>
      ['kube-apiserver', 'etcd', 'kube-controller-manager'].flatMap((name) => runningContainer(host, name)?.pid ?? []),
    );
  return { worker: usedBy(worker().pid), controlPlane: pids.reduce((sum, pid) => sum + usedBy(pid), 0) };
}

/** `utime` and `stime` of proc(5), in ticks of 10 ms. */
function usedBy(pid: number): number {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8')
    .replace(/^.*\) /, '')
    .split(' ');
  return (Number(fields[11]) + Number(fields[12])) * 10;
}
