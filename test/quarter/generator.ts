/** Generates the changes, faults, outages and repairs of a run. Nothing happens while a check runs. */
import { backupKinds } from '../../activities/velero/backup/objects.ts';
import { changes } from './changes.ts';
import { day, hour, minute, sleepUntil, startedAt } from './clock.ts';
import type { Cluster } from './cluster/cluster.ts';
import { type FaultKind, faultKinds } from './faults.ts';
import type { Fault } from './oracle/model.ts';
import { applySchedules } from './product.ts';
import { Random } from './random.ts';
import type { TemporalService } from './temporal/service.ts';
import type { Trace } from './trace.ts';

/** A run ends with this much time after its last repair, in which every notification must be resolved. */
const calmMs = 2.5 * day;

/** Checks start on the hour, and are judged 30 min later. */
function sleepAbout(milliseconds: number) {
  const time = Date.now() + milliseconds;
  return sleepUntil(Math.ceil((time - 37 * minute) / hour) * hour + 37 * minute);
}

export class Generator {
  /** By cluster. Rekindle's own outages are in each list. */
  readonly faults: ReadonlyMap<Cluster, Fault[]>;
  readonly #seed: string;
  readonly #lastRepairAt: number;
  readonly #temporal: TemporalService;
  readonly #trace: Trace;
  readonly #kinds: readonly FaultKind[];
  /** The kinds that have not occurred yet come first. */
  readonly #counts = new Map<FaultKind, number>();

  constructor({ seed, days, only }, clusters: readonly Cluster[], temporal: TemporalService, trace: Trace) {
    this.faults = new Map(clusters.map((cluster) => [cluster, []]));
    this.#seed = seed;
    this.#lastRepairAt = startedAt + days * day - calmMs;
    this.#temporal = temporal;
    this.#trace = trace;
    this.#kinds = faultKinds.filter(({ name }) => only?.includes(name) ?? true);
  }

  start(): void {
    void this.#generateOutages(new Random(`${this.#seed}/outages`));
    for (const cluster of this.faults.keys()) {
      void this.#generateChanges(cluster, new Random(`${this.#seed}/changes/${cluster.name}`));
      void this.#generateFaults(cluster, new Random(`${this.#seed}/faults/${cluster.name}`));
    }
  }

  async #generateChanges(cluster: Cluster, random: Random): Promise<never> {
    for (;;) {
      await sleepAbout(random.between(2 * hour, 3 * day));
      const isCalm = this.faults.get(cluster).every(({ repairedAt }) => repairedAt !== undefined);
      const done = await random.pick(changes)(cluster, random, isCalm);
      if (done !== null) this.#trace.add(cluster.name, done);
    }
  }

  /** Half of the faults follow the previous one so soon that they overlap. */
  async #generateFaults(cluster: Cluster, random: Random): Promise<void> {
    const busy = new Set<string>();
    await sleepAbout(random.between(day, 3 * day));
    while (Date.now() < this.#lastRepairAt - day) {
      const possible = this.#kinds.filter(
        ({ resource, canOccur }) => !busy.has(resource) && (canOccur?.(cluster) ?? true),
      );
      const fewest = Math.min(...possible.map((kind) => this.#counts.get(kind) ?? 0));
      const kind = random.pick(possible.filter((one) => (this.#counts.get(one) ?? 0) === fewest));
      if (kind !== undefined) {
        this.#counts.set(kind, fewest + 1);
        busy.add(kind.resource);
        void this.#runFault(cluster, kind, new Random(String(random.between(0, 1)))).then(() =>
          busy.delete(kind.resource),
        );
      }
      await sleepAbout(random.chance(0.5) ? random.between(hour, 2 * day) : random.between(5 * day, 14 * day));
    }
  }

  /** Some faults outlast the retention of the last good backup. */
  async #runFault(cluster: Cluster, kind: FaultKind, random: Random): Promise<void> {
    const context = { cluster, random, applySchedules: () => this.#applySchedules(cluster) };
    const { repair, ...injected } = await kind.inject(context);
    const fault = { layer: kind.layer, startedAt: Date.now(), affects: () => true, isEvident: () => true, ...injected };
    this.faults.get(cluster).push(fault);
    this.#trace.add(cluster.name, `FAULT: ${fault.description}`);
    await this.#waitForRepair(
      random.chance(0.25) ? random.between(4 * day, 9 * day) : random.between(3 * hour, 4 * day),
    );
    await repair();
    Object.assign(fault, { repairedAt: Date.now() });
    const backsUp = random.chance(0.5);
    this.#trace.add(cluster.name, `repaired${backsUp ? ', with a backup by hand' : ''}: ${fault.description}`);
    if (!backsUp) return;
    for (const schedule of await cluster.api.list(backupKinds.schedule)) cluster.velero.submitBackup(schedule as never);
  }

  async #applySchedules(cluster: Cluster): Promise<void> {
    while ((await applySchedules(this.#temporal, cluster)) !== undefined) await sleepAbout(minute);
  }

  #waitForRepair(milliseconds: number) {
    return sleepAbout(Math.min(milliseconds, this.#lastRepairAt - Date.now()));
  }

  async #generateOutages(random: Random): Promise<void> {
    await sleepAbout(random.between(2 * day, 6 * day));
    while (Date.now() < this.#lastRepairAt - day) {
      const [field, description] = random.pick([
        ['hasWorker', 'no worker runs'],
        ['isUp', 'Temporal is down'],
      ]);
      const outage: Fault = {
        description,
        layer: 'rekindle',
        cause: /^/,
        startedAt: Date.now(),
        affects: () => true,
        isEvident: () => false,
      };
      for (const faults of this.faults.values()) faults.push(outage);
      this.#trace.add(null, `OUTAGE: ${description}`);
      this.#temporal.setState({ [field]: false });
      await this.#waitForRepair(random.between(2 * hour, 3 * day));
      this.#temporal.setState({ [field]: true });
      outage.repairedAt = Date.now();
      this.#trace.add(null, `repaired: ${description}`);
      await sleepAbout(random.between(8 * day, 30 * day));
    }
  }
}
