import { median } from '../../../lib/median.ts';
import type { BenchGround } from '../bench-ground.ts';
import { peakResidentBytes } from '../etcd-restore/memory.ts';
import { openRestoreBench } from './ground.ts';
import { openedBytesAnObject } from './opened-backup.ts';
import { type Measured, renderRestores } from './render.ts';

export interface RestoreBenchOptions {
  readonly rounds: number;
  /** Objects of each backup. */
  readonly sizes: readonly number[];
  /** Objects of the mixed backup; 0 for none. */
  readonly mixed: number;
  /** Velero restores no more than that: its rate hardly depends on the size, and 100,000 objects take it most of an hour. */
  readonly mostByVelero: number;
  /** Where the sandbox is thrown away afterwards: deleting a namespace takes longer than restoring it. */
  readonly leaveObjects: boolean;
}

/** Velero is run without its client limits only up to this size: they make little difference. */
const mostWithoutLimits = 4_000;

/**
 * The same backups restored by a bare Velero Restore, with its defaults and without its client limits, and by a run, in turns. Velero says no more
 * than `Completed`; the run also plans, judges every object, and proves workloads ready. Gives the section for docs/benchmarks.md, and what it
 * has of it after each size, so that a large one that fails takes nothing of the others with it.
 */
export async function benchNamespaceRestore(
  ground: BenchGround,
  { rounds, sizes, mixed, mostByVelero, leaveObjects }: RestoreBenchOptions,
  publish: (section: string) => void,
): Promise<string> {
  const began = performance.now();
  const told = (line: string) => console.log(`[${((performance.now() - began) / 1000).toFixed(0)} s] ${line}`);
  const measured: Measured[] = [];
  let section = '';
  for (const [index, objects] of [...sizes, ...(mixed > 0 ? [mixed] : [])].entries()) {
    const isMixed = index === sizes.length;
    const bench = await openRestoreBench(ground, objects, isMixed ? objects : mostByVelero, isMixed);
    // The first run of a worker also compiles its code and opens its connections.
    if (index === 0) await bench.byRekindle();
    told(`${objects} objects: the API server creates ${bench.createRate.toFixed(0)} a second; the backup is taken`);
    const velero: Record<'default' | 'raised', number[]> = { default: [], raised: [] };
    const runs: Awaited<ReturnType<typeof bench.byRekindle>>[] = [];
    for (let round = 1; round <= rounds; round += 1) {
      for (const limits of objects > mostByVelero ? [] : (['default', 'raised'] as const)) {
        if (limits === 'raised' && objects > mostWithoutLimits) continue;
        const seconds = await bench.byVelero(limits);
        velero[limits].push(seconds);
        told(`round ${round} of ${rounds}: Velero with ${limits} limits took ${seconds.toFixed(1)} s`);
      }
      const run = await bench.byRekindle();
      runs.push(run);
      told(
        `round ${round} of ${rounds}: Rekindle took ${run.whole.toFixed(1)} s, ${run.applying.toFixed(1)} s of them to create`,
      );
    }
    if (!leaveObjects) await bench.remove();
    const rate = (seconds: readonly number[]) => (seconds.length === 0 ? null : objects / median(seconds));
    measured.push({
      objects,
      isMixed,
      createRate: bench.createRate,
      veleroRate: rate(velero.default),
      raisedRate: rate(velero.raised),
      rate: objects / median(runs.map(({ whole }) => whole)),
      applyRate: objects / median(runs.map(({ applying }) => applying)),
      callsAnObject: median(runs.map(({ calls }) => calls)) / objects,
      planSeconds: median(runs.map(({ planning }) => planning)),
      proofSeconds: median(runs.map(({ whole, planning, applying }) => whole - planning - applying)),
      phaseSeconds: (runs[0]?.phases ?? []).map((_, index) => median(runs.map(({ phases }) => phases[index] ?? 0))),
      workerMs: median(runs.map(({ used }) => used.worker)) / objects,
      controlPlaneMs: median(runs.map(({ used }) => used.controlPlane)) / objects,
      workerMib: peakResidentBytes(ground.worker().pid) / 1024 ** 2,
      openedBytes: await openedBytesAnObject(objects),
    });
    console.log(JSON.stringify(measured.at(-1)));
    section = renderRestores(measured, rounds);
    publish(section);
  }
  return section;
}
