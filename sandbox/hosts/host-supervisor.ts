/**
 * Runs a host's static pods as a kubelet does. Invariants:
 * 1. What runs follows the manifests folder: a file that appears is started, one that goes is stopped, one that changes is
 *    stopped and started. Nothing else decides.
 * 2. One pod never has two processes: a start waits for the end of the one before.
 * 3. `containers.json` is replaced in one step after every change, and tells the truth about what ran last.
 * 4. A manifest that cannot be read stops nothing that runs: half-written files are looked at again.
 * 5. Every file counts whose name does not begin with a dot, `etcd.yaml.bak` too. Of two that define one pod, the other waits until the
 *    one that runs is gone.
 * 6. The crash back-off belongs to the pod's UID, so it survives when the same manifest leaves and returns. It delays a start only while
 *    an exited container of that UID exists, and such a container outlives its manifest until garbage collection or `crictl rm`.
 */
import {
  existsSync,
  type FSWatcher,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  watch,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { isRunning } from '../processes/process-identity.ts';
import { endContainer, startContainer } from './container-process.ts';
import { type ContainerRecord, isRemoved, readContainers } from './containers.ts';
import type { HostDirectory } from './host-directory.ts';
import { DiskBrake } from './slow-disk.ts';
import { maxRestartDelayMs, parseStaticPod, restartDelay, type StaticPod } from './static-pod.ts';

interface Slot {
  pod: StaticPod;
  record: ContainerRecord | undefined;
  crashes: number;
  /** Milliseconds since 1970; a start that failed without a container is not repeated before. */
  notBefore: number;
  /** When the manifest was last seen, milliseconds since 1970. */
  wantedAt?: number;
  busy: boolean;
}

const lookMs = 250;
/** A process that lived this long was healthy: its next crash starts the back-off again. */
const healthyMs = 20_000;
/** The period of the kubelet's container garbage collection. */
const garbageCollectionMs = 60_000;

export class HostSupervisor {
  private readonly slots = new Map<string, Slot>();
  /** What each file said when it could last be read. It is looked at four times a second, and parsed when its text is another. */
  private files = new Map<string, { readonly text: string; readonly pod: StaticPod }>();
  private stopping = false;
  private readonly host: HostDirectory;
  private readonly binaries: string;
  private readonly log: (line: string) => void;
  private readonly disk: DiskBrake;

  constructor(host: HostDirectory, binaries: string, log: (line: string) => void) {
    this.host = host;
    this.binaries = binaries;
    this.log = log;
    this.disk = new DiskBrake(host, log);
  }

  /** Runs until `stop` is called. */
  async run(): Promise<void> {
    mkdirSync(this.host.manifests, { recursive: true });
    for (const record of readContainers(this.host)) this.adopt(record);
    let wake = (): void => {};
    const watcher = watchFolder(this.host.manifests, () => wake());
    while (!this.stopping) {
      this.look();
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, lookMs);
        wake = () => {
          clearTimeout(timer);
          resolve();
        };
      });
    }
    watcher?.close();
  }

  /** Ends every static pod: the API server and its clients before etcd, so that nothing waits for a dead store. */
  async stop(): Promise<void> {
    this.stopping = true;
    const last = [...this.slots.values()].filter((slot) => slot.pod.name === 'etcd');
    const first = [...this.slots.values()].filter((slot) => slot.pod.name !== 'etcd');
    for (const group of [first, last]) {
      await Promise.all(group.map((slot) => slot.record && endContainer(slot.record, 5)));
      for (const slot of group) this.markExited(slot, undefined);
    }
    this.save();
  }

  private adopt(record: ContainerRecord): void {
    if (record.state !== 'running' || !isRunning(record)) return;
    // The hash is unknown, so the pod counts as unchanged until its manifest is read for the first time.
    const { name, image, namespace } = record;
    const pod: StaticPod = { name, image, namespace, command: [], env: {}, graceSeconds: 30, hash: '' };
    this.slots.set(record.name, { pod, record, crashes: 0, notBefore: 0, busy: false });
    this.log(`adopted ${record.name}, pid ${record.pid}`);
  }

  private readManifests(): Map<string, StaticPod> {
    const files: typeof this.files = new Map();
    for (const file of readdirSync(this.host.manifests).sort()) {
      if (file.startsWith('.')) continue;
      const known = this.files.get(file);
      const read = this.readManifest(file, known) ?? known;
      if (read !== undefined) files.set(file, read);
    }
    this.files = files;
    const pods = new Map<string, StaticPod>();
    for (const { pod } of files.values()) {
      const runs = this.slots.get(pod.name)?.pod.hash === pod.hash;
      if (runs || !pods.has(pod.name)) pods.set(pod.name, pod);
    }
    return pods;
  }

  private readManifest(file: string, known: { readonly text: string; readonly pod: StaticPod } | undefined) {
    try {
      const text = readFileSync(join(this.host.manifests, file), 'utf8');
      return text === known?.text ? known : { text, pod: parseStaticPod(text) };
    } catch (error) {
      this.log(`${file} cannot be read: ${error instanceof Error ? error.message : String(error)}`);
      return undefined;
    }
  }

  private look(): void {
    const wanted = this.readManifests();
    for (const [name, slot] of this.slots) {
      if (slot.busy) continue;
      this.noticeCrash(slot);
      const pod = wanted.get(name);
      if (pod) slot.wantedAt = Date.now();
      this.collectGarbage(slot);
      if (!pod) {
        if (slot.record?.state === 'running') this.act(slot, () => this.end(slot));
      } else if (slot.pod.hash === '') slot.pod = pod;
      else if (slot.pod.hash !== pod.hash) {
        this.act(slot, async () => {
          await this.end(slot);
          slot.pod = pod;
          slot.crashes = 0;
          slot.notBefore = 0;
        });
      }
    }
    for (const [name, pod] of wanted) {
      const slot = this.slots.get(name) ?? { pod, record: undefined, crashes: 0, notBefore: 0, busy: false };
      this.slots.set(name, slot);
      if (!slot.busy && slot.record?.state !== 'running' && !this.isInBackOff(slot)) {
        this.act(slot, () => this.begin(slot));
      }
    }
    const etcd = this.slots.get('etcd')?.record;
    this.disk.look(etcd?.state === 'running' ? etcd.pid : undefined);
  }

  private isInBackOff({ pod, record, crashes, notBefore }: Slot): boolean {
    if (Date.now() < notBefore) return true;
    if (record?.finishedAt === undefined || !pod.hash.startsWith(record.uid)) return false;
    const delay = existsSync(this.host.maxBackOffFile) ? maxRestartDelayMs : restartDelay(crashes);
    return Date.now() < Date.parse(record.finishedAt) + delay;
  }

  private collectGarbage(slot: Slot): void {
    if (slot.record?.state !== 'exited') return;
    const isOrphan = Date.now() - (slot.wantedAt ?? 0) > garbageCollectionMs;
    if (!isOrphan && !isRemoved(this.host, slot.record)) return;
    slot.record = undefined;
    this.save();
  }

  private act(slot: Slot, change: () => Promise<void>): void {
    slot.busy = true;
    change()
      .catch((error: unknown) =>
        this.log(`${slot.pod.name}: ${error instanceof Error ? error.message : String(error)}`),
      )
      .finally(() => {
        slot.busy = false;
        this.save();
      });
  }

  private async begin(slot: Slot): Promise<void> {
    const attempt = (slot.record?.attempt ?? -1) + 1;
    slot.notBefore = Date.now() + restartDelay(1);
    const { record, child } = await startContainer(this.host, slot.pod, attempt, this.binaries);
    slot.record = record;
    if (this.stopping) await endContainer(record, 5);
    child?.once('exit', (code, signal) => {
      if (slot.record?.id !== record.id) return;
      this.countCrash(slot, `ended with ${signal ?? `code ${code}`}`);
      this.markExited(slot, code ?? 137);
      this.save();
    });
    this.log(`started ${record.name}, pid ${record.pid}, attempt ${attempt}`);
  }

  private async end(slot: Slot): Promise<void> {
    const { record } = slot;
    if (record?.state === 'running') {
      await endContainer(record, slot.pod.graceSeconds);
      this.markExited(slot, 0);
      this.log(`stopped ${record.name}, pid ${record.pid}`);
      if (Date.now() - Date.parse(record.startedAt) >= healthyMs) slot.crashes = 0;
    }
  }

  /** For adopted processes, whose exit raises no event. */
  private noticeCrash(slot: Slot): void {
    if (slot.record?.state !== 'running' || isRunning(slot.record)) return;
    this.countCrash(slot, 'is gone');
    this.markExited(slot, 137);
    this.save();
  }

  private countCrash(slot: Slot, what: string): void {
    if (!slot.record || slot.busy || this.stopping) return;
    const lived = Date.now() - Date.parse(slot.record.startedAt);
    slot.crashes = lived >= healthyMs ? 1 : slot.crashes + 1;
    this.log(`${slot.pod.name} ${what} after ${lived} ms`);
  }

  private markExited(slot: Slot, exitCode: number | undefined): void {
    if (slot.record?.state !== 'running') return;
    slot.record = {
      ...slot.record,
      state: 'exited',
      finishedAt: new Date().toISOString(),
      ...(exitCode === undefined ? {} : { exitCode }),
    };
  }

  private save(): void {
    const records = [...this.slots.values()].flatMap((slot) => slot.record ?? []);
    const scratch = `${this.host.containersFile}.${process.pid}.tmp`;
    try {
      writeFileSync(scratch, `${JSON.stringify(records, null, 2)}\n`);
      renameSync(scratch, this.host.containersFile);
    } catch (error) {
      // The last container of a host may end after its folder was removed: nobody is left to read of it.
      if (!this.stopping || (error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    }
  }
}

/** Only makes the next look come sooner: where the machine has no watch left, the looks at intervals must do. */
function watchFolder(folder: string, changed: () => void): FSWatcher | undefined {
  try {
    return watch(folder, changed).on('error', () => {});
  } catch {
    return undefined;
  }
}
