/** Runs a history of one database, and checks each recovery against the rows written. It imports no product code. */
import fc from 'fast-check';
import { expect } from 'vitest';

/** DLM copies a volume's tags, and also snapshots the volumes that a recovery has replaced. */
export type Tool = 'dlm' | 'csi' | 'untagged' | 'velero';
export type Scenario = 'volume-rebind' | 'namespace-restore';

export type Event =
  | { readonly kind: 'write' }
  | { readonly kind: 'snapshot'; readonly tool: Tool }
  /** To the time after the `back`-th newest snapshot. `isUnrecorded`: as in release 0.2.0, which wrote no lineage. */
  | { readonly kind: 'rollback'; readonly by: Scenario; readonly back: number; readonly isUnrecorded?: boolean }
  /** To the time that `rekindle backups` prints for the `back`-th newest snapshot, or for its backup. */
  | {
      readonly kind: 'printed-rollback';
      readonly by: Scenario;
      readonly back: number;
      readonly of: 'snapshot' | 'backup';
    }
  /** To the time before the `back`-th last event, whichever data was in service then. */
  | { readonly kind: 'timed-rollback'; readonly by: Scenario; readonly back: number }
  /** `volumeId` names the `back`-th last volumes that left service and still exist. */
  | { readonly kind: 'name-volume'; readonly back: number }
  /** `undo`: of the recovery that bound the current volumes, if it offers one. */
  | { readonly kind: 'undo' | 'cleanup' }
  /** `isBinned`: a retention rule keeps the deleted volume. */
  | { readonly kind: 'lose-volume' | 'lose-namespace'; readonly isBinned?: boolean }
  | { readonly kind: 'evacuate' | 'restore-standby' }
  /** The reclaim policy decides whether the volume is deleted too. */
  | { readonly kind: 'delete-pvc' | 'delete-namespace' }
  /** `lose-pvc`: with its PV and volume. `lose-zone`: no fresh snapshot can be taken. */
  | { readonly kind: 'lose-pvc' | 'lose-zone' }
  /** A rebind moves the intact volume. */
  | { readonly kind: 'change-zone' }
  /** A rollback ends after it has saved the definitions. A terminated one leaves no report. */
  | { readonly kind: 'cancel-rollback' | 'terminate-rollback' }
  /** Terminated after it has created its volume, which stays behind. */
  | { readonly kind: 'terminate'; readonly during: Scenario | 'evacuate' | 'change-zone' }
  /** Retention deletes the `back`-th newest snapshot, with its backup. The first backup stays. */
  | { readonly kind: 'expire'; readonly back: number }
  /** A snapshot of only one PVC of the pod, which is therefore no restore point. */
  | { readonly kind: 'snapshot-wal' }
  /** Velero restores the last backup into another namespace, where it gets other writes. */
  | { readonly kind: 'clone' | 'delete-clones' }
  /** A rollback is cancelled after its PVCs have got their new volumes. */
  | { readonly kind: 'cancel-swap'; readonly by: Scenario }
  /** Another region restores the off-site copies, of which each Velero backup has one. */
  | { readonly kind: 'restore-offsite' }
  /** An empty reinstall is backed up before the loss is noticed. */
  | { readonly kind: 'notice-late' }
  /** A planned move to the standby, a write there, and a move back. */
  | { readonly kind: 'move' }
  /** The PVC and its volume are deleted, and a new, empty one takes the name. */
  | { readonly kind: 'reinstall' };

export interface Recovery {
  /** `recovered`, `nothing-to-do`, or the refusal. */
  readonly status: string;
  /** Why it asked for approval, or the message of a run that changed nothing. */
  readonly approval: string;
  /** The time of the data according to the plan; null if it states none. */
  readonly dataAt: number | null;
  /** Of a plan that was not run: what it would restore. */
  readonly rows?: readonly number[];
  /** Of a move: its final snapshot. */
  readonly snapshotId?: string;
}

export interface World {
  now(): number;
  write(row: number, cluster?: 'standby'): Promise<void>;
  read(cluster?: 'standby'): Promise<readonly number[]>;
  /** Returns the ID of the live volume's snapshot. */
  snapshot(tool: Tool): Promise<string>;
  rollBack(by: Scenario, asOf: number | string, isUnrecorded?: boolean): Promise<Recovery>;
  /** Each causes the event, and recovers as the product advises. */
  survive(
    event: Exclude<
      Event['kind'],
      | 'write'
      | `snapshot${string}`
      | 'expire'
      | 'clone'
      | 'delete-clones'
      | 'rollback'
      | 'move'
      | 'name-volume'
      | 'undo'
      | 'cleanup'
      | 'terminate'
      | `${string}-rollback`
    >,
    isBinned?: boolean,
  ): Promise<Recovery>;
  interruptRollback?(asOf: number, isTerminated: boolean): Promise<void>;
  terminate?(recover: () => Promise<unknown>): Promise<void>;
  expire?(snapshotId: string): Promise<void>;
  snapshotWal?(): Promise<unknown>;
  clone?(): Promise<void>;
  deleteClones?(): Promise<void>;
  listSnapshots?(volumeId: string): readonly string[];
  cancelSwap?(by: Scenario, asOf: number): Promise<void>;
  planFailover?(): Promise<Recovery>;
  noticeLate?(): Promise<Recovery>;
  isRetained?(): Promise<boolean>;
  findPrintedTime?(snapshotId: string, of: 'snapshot' | 'backup'): Promise<string | null>;
  /** One for each PVC. */
  listVolumeIds?(): Promise<readonly string[]>;
  hasVolume?(id: string): boolean;
  bindVolumes?(ids: readonly string[]): Promise<Recovery>;
  findUndoOffer?(): Promise<{ workflowId: string; run: string; volumeIds: readonly string[] } | undefined>;
  undo?(workflowId: string, options: object): Promise<Recovery>;
  cleanUp?(): Promise<Recovery>;
  getVolumeId(): Promise<string>;
  move(to?: 'standby'): Promise<Recovery>;
}

interface Copy {
  readonly id: string;
  readonly tool: Tool;
  readonly rows: readonly number[];
  readonly doneAt: number;
}

/** The application before an event. */
interface Moment {
  readonly at: number;
  readonly rows: readonly number[];
  readonly volumeIds: readonly string[];
  /** The copies that a rollback had passed by then. */
  readonly passed: ReadonlySet<Copy>;
}

const tools = fc.constantFrom<Tool>('dlm', 'csi', 'untagged', 'velero');
const scenarios = fc.constantFrom<Scenario>('volume-rebind', 'namespace-restore');
const losses = fc.constantFrom('lose-volume', 'lose-namespace', 'evacuate', 'restore-standby', 'reinstall', 'move');
const event: fc.Arbitrary<Event> = fc.oneof(
  { weight: 4, arbitrary: fc.constant({ kind: 'write' as const }) },
  { weight: 4, arbitrary: tools.map((tool) => ({ kind: 'snapshot' as const, tool })) },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('rollback' as const), by: scenarios, back: fc.nat(3) }) },
  { weight: 3, arbitrary: losses.map((kind) => ({ kind })) },
  { weight: 1, arbitrary: fc.constantFrom('lose-volume', 'lose-namespace').map((kind) => ({ kind, isBinned: true })) },
);

const onlyOnFakes = fc.constantFrom(
  'delete-pvc',
  'delete-namespace',
  'lose-pvc',
  'lose-zone',
  'change-zone',
  'cancel-rollback',
  'terminate-rollback',
  'snapshot-wal',
  'clone',
  'delete-clones',
);
const terminated = fc.constantFrom('volume-rebind', 'namespace-restore', 'evacuate', 'change-zone');
const printed = fc.constantFrom('snapshot', 'backup');
const anyEvent = fc.oneof(
  {
    weight: 2,
    arbitrary: fc.record({ kind: fc.constant('printed-rollback'), by: scenarios, back: fc.nat(3), of: printed }),
  },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('timed-rollback'), by: scenarios, back: fc.nat(6) }) },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('name-volume'), back: fc.nat(2) }) },
  { weight: 3, arbitrary: fc.constant({ kind: 'undo' }) },
  { weight: 1, arbitrary: fc.constant({ kind: 'cleanup' }) },
  { weight: 1, arbitrary: terminated.map((during) => ({ kind: 'terminate' as const, during })) },
  { weight: 12, arbitrary: event },
  { weight: 1, arbitrary: scenarios.map((by) => ({ kind: 'cancel-swap' as const, by })) },
  { weight: 2, arbitrary: fc.constantFrom('restore-offsite', 'notice-late').map((kind) => ({ kind })) },
  { weight: 1, arbitrary: fc.nat(3).map((back) => ({ kind: 'expire' as const, back })) },
  { weight: 3, arbitrary: onlyOnFakes.map((kind) => ({ kind })) },
);

export const histories = (maxLength: number, { isFake = false } = {}) =>
  fc.array(isFake ? anyEvent : event, { minLength: 4, maxLength, size: 'max' });

const pickFromEnd = <T>(list: readonly T[], back: number) => list.at(-1 - (back % list.length));
const isPrefix = (rows: readonly number[], of: readonly number[]) => rows.every((row, index) => of[index] === row);

/** Every history begins with one row and a backup. Returns the rows in the end. */
export async function runHistory(world: World, events: readonly Event[]): Promise<readonly number[]> {
  const writtenAt: number[] = [];
  const copies: Copy[] = [];
  /** The snapshots that recoveries took to move an intact volume. */
  const fresh: Copy[] = [];
  /** A volume stays bound while its application is on the standby, so its time is later than these writes. */
  const writtenOnStandby = new Set<number>();
  const moments: Moment[] = [];
  let rows: readonly number[] = [];
  let isRejected = false;
  let volumeId = '';
  /** Copies from after the target of a rollback. Their rows may equal the target's, but nothing can know that once it has expired. */
  const [passed, optional] = [new Set<Copy>(), new Set<Copy>()];

  /** `wanted`: the application's rows at the time to recover. `sources`: the copies that the scenario can know of. */
  async function check(recovery: Recovery, wanted: readonly number[], sources: readonly Copy[], cluster?: 'standby') {
    // The operator must say which of the volumes that terminated recoveries left behind is the right one, if any.
    isRejected =
      events.filter(({ kind }) => kind === 'terminate').length > 1 && /volume-ambiguous/.test(recovery.status);
    if (isRejected) return wanted;
    expect(recovery.status).toMatch(/^(recovered|nothing-to-do)$/);
    if (!events.some(({ kind }) => kind.startsWith('terminate')))
      expect(recovery.approval, 'it doubts a completed recovery').not.toMatch(
        /it was completed|still had its old volume/,
      );
    const found = recovery.rows ?? (await world.read(cluster));
    expect(wanted.slice(0, found.length), 'discarded writes returned').toEqual(found);
    const isNewer = (copy: Copy) => copy.rows.length > found.length && isPrefix(copy.rows, wanted);
    const newer = sources.filter((copy) => isNewer(copy) && !optional.has(copy));
    // It may name an untagged or a fresh snapshot instead, if that is at least as new.
    const others = [...copies.filter(({ tool }) => tool === 'untagged'), ...fresh].filter(
      (copy) => isNewer(copy) && newer.every((one) => one.rows.length <= copy.rows.length),
    );
    const isNamed = newer.length === 0 || [...newer, ...others].some(({ id }) => recovery.approval.includes(id));
    // An operator would not confirm that a terminated rollback was completed, so the history ends here.
    isRejected = events.some(({ kind }) => kind.startsWith('terminate')) && /it was completed/.test(recovery.approval);
    const isAsked = isNamed || (isRejected && recovery.approval.includes(volumeId));
    expect(isAsked, `has [${found}], and passed over ${JSON.stringify(newer)}`).toBe(true);
    const firstLost = wanted[found.length];
    if (firstLost !== undefined && recovery.dataAt !== null)
      expect(recovery.dataAt, 'the reported data loss is too low').toBeLessThanOrEqual(writtenAt[firstLost] ?? 0);
    return found;
  }

  async function move(to: 'standby' | undefined, tool: Tool) {
    const { status, snapshotId: id } = await world.move(to);
    expect(status).toBe('recovered');
    if (id !== undefined) copies.push({ id, tool, rows, doneAt: world.now() });
  }

  /** The copies since then are of another branch. */
  function returnTo(moment: Moment) {
    for (const copy of copies) if (copy.doneAt > moment.at) passed.add(copy);
  }

  async function rollBackToMoment(by: Scenario, moment: Moment, tagged: readonly Copy[]) {
    const sources = tagged.filter((copy) => copy.doneAt <= moment.at && !moment.passed.has(copy));
    const found = await check(await world.rollBack(by, moment.at), moment.rows, sources);
    returnTo(moment);
    return found;
  }

  /** The last moment of each set of volumes that has left service and still exists, oldest first. */
  function listFormer(): Moment[] {
    const last = new Map(moments.map((moment) => [moment.volumeIds[0], moment]));
    return [...last.values()]
      .filter(({ volumeIds }) => volumeIds[0] !== volumeId && volumeIds.every(world.hasVolume))
      .sort((one, other) => one.at - other.at);
  }

  async function checkReturn(recovery: Recovery, moment: Moment) {
    expect(recovery.status).toBe('recovered');
    expect(await world.read()).toEqual(moment.rows);
    const firstLost = rows.find((row) => writtenAt[row] > moment.at && !writtenOnStandby.has(row));
    if (firstLost !== undefined && recovery.dataAt !== null)
      expect(recovery.dataAt, 'the reported data loss is too low').toBeLessThanOrEqual(writtenAt[firstLost]);
    returnTo(moment);
    return moment.rows;
  }

  async function undo() {
    const offer = await world.findUndoOffer();
    // The empty volume of a reinstall was never in service between two events.
    const moment = moments.findLast(({ volumeIds }) => offer?.volumeIds.includes(volumeIds[0]));
    // The undo of one PVC's own rebind asks about the pod's other PVC, and an operator would reject it.
    if (moment === undefined || offer.volumeIds.length < moment.volumeIds.length) return rows;
    const recovery = await world.undo(offer.workflowId, { run: offer.run });
    const isWhole = moment.volumeIds.every(world.hasVolume);
    if (isWhole || recovery.status === 'recovered') return checkReturn(recovery, moment);
    expect(await world.read(), 'a refused undo has changed the data').toEqual(rows);
    return rows;
  }

  for (const one of [{ kind: 'write' }, { kind: 'snapshot', tool: 'velero' }, ...events] as const) {
    if (isRejected) break;
    volumeId = await world.getVolumeId();
    moments.push({ at: world.now(), rows, volumeIds: (await world.listVolumeIds?.()) ?? [], passed: new Set(passed) });
    // Nothing links an untagged snapshot to a PVC once its volume and PV are gone.
    const tagged = copies.filter(({ tool }) => tool !== 'untagged');
    if (one.kind === 'write') {
      rows = [...rows, writtenAt.length];
      await world.write(writtenAt.length);
      writtenAt.push(world.now());
    } else if (one.kind === 'snapshot') {
      copies.push({ id: await world.snapshot(one.tool), tool: one.tool, rows, doneAt: world.now() });
    } else if (one.kind === 'snapshot-wal') {
      await world.snapshotWal();
    } else if (one.kind === 'clone') {
      await world.clone();
    } else if (one.kind === 'delete-clones') {
      await world.deleteClones();
    } else if (one.kind === 'expire') {
      for (const { id } of copies.splice(Math.max(1, copies.length - 1 - one.back), 1)) await world.expire(id);
      for (const copy of passed) optional.add(copy);
    } else if (one.kind === 'rollback') {
      const known = one.by === 'volume-rebind' ? tagged : copies.filter(({ tool }) => tool === 'velero');
      const target = pickFromEnd(known, one.back);
      optional.delete(target);
      for (const copy of copies) if (copy.doneAt > target.doneAt) passed.add(copy);
      rows = await check(await world.rollBack(one.by, target.doneAt, one.isUnrecorded), target.rows, [target]);
    } else if (one.kind === 'printed-rollback') {
      const target = pickFromEnd(tagged, one.back);
      // No backup has ended by the time of the first snapshot.
      const asOf = await world.findPrintedTime(target.id, target === copies[0] ? 'backup' : one.of);
      if (asOf === null) continue;
      optional.delete(target);
      for (const copy of copies) if (copy.doneAt > target.doneAt) passed.add(copy);
      rows = await check(await world.rollBack(one.by, asOf), target.rows, [target]);
    } else if (one.kind === 'timed-rollback') {
      const sinceBackup = moments.filter(({ at }) => at >= copies[0].doneAt);
      rows = await rollBackToMoment(one.by, pickFromEnd(sinceBackup, one.back), tagged);
    } else if (one.kind === 'name-volume') {
      const former = pickFromEnd(listFormer(), one.back);
      if (former !== undefined) rows = await checkReturn(await world.bindVolumes(former.volumeIds), former);
    } else if (one.kind === 'undo') {
      rows = await undo();
    } else if (one.kind === 'cleanup') {
      expect((await world.cleanUp()).status).toMatch(/^(recovered|nothing-to-do)$/);
      expect((await world.listVolumeIds()).every(world.hasVolume), 'a volume in service was deleted').toBe(true);
    } else if (one.kind === 'cancel-rollback' || one.kind === 'terminate-rollback') {
      await world.interruptRollback(copies[0].doneAt, one.kind === 'terminate-rollback');
    } else if (one.kind === 'cancel-swap') {
      await world.cancelSwap(one.by, copies[0].doneAt);
    } else if (one.kind === 'restore-offsite') {
      // The target of a rollback may have no off-site copy, and nothing can know that a later copy has the same rows.
      const offsite = copies.filter((copy) => copy.tool === 'velero' && !passed.has(copy));
      await check(await world.planFailover(), rows, offsite);
    } else if (one.kind === 'notice-late') {
      rows = await check(await world.noticeLate(), rows, tagged);
    } else if (one.kind === 'terminate') {
      const { during } = one;
      const isMove = during === 'evacuate' || during === 'change-zone';
      const before = world.listSnapshots(volumeId);
      await world.terminate(() => (isMove ? world.survive(during) : world.rollBack(during, copies[0].doneAt)));
      for (const id of world.listSnapshots(volumeId))
        if (!before.includes(id)) fresh.push({ id, tool: 'dlm', rows, doneAt: 0 });
    } else if (one.kind === 'move') {
      await move('standby', 'velero');
      expect(await world.read('standby')).toEqual(rows);
      rows = [...rows, writtenAt.length];
      writtenOnStandby.add(writtenAt.length);
      await world.write(writtenAt.length, 'standby');
      writtenAt.push(world.now());
      // Its backup belongs to the standby, so only its snapshot is a restore point here.
      await move(undefined, 'csi');
      expect(await world.read()).toEqual(rows);
    } else if (one.kind === 'restore-standby') {
      await check(await world.survive(one.kind), rows, tagged, 'standby');
    } else {
      const live = { id: volumeId, tool: 'dlm', rows, doneAt: 0 } as const;
      const isBinned = 'isBinned' in one;
      const isIntact =
        /^(evacuate|change-zone)$/.test(one.kind) ||
        isBinned ||
        (/^delete-/.test(one.kind) && (await world.isRetained()));
      const before = world.listSnapshots?.(volumeId);
      rows = await check(await world.survive(one.kind, isBinned), rows, isIntact ? [live] : tagged);
      for (const id of world.listSnapshots?.(volumeId) ?? []) if (!before.includes(id)) fresh.push({ ...live, id });
    }
  }
  return rows;
}

const write: Event = { kind: 'write' };
const snapshot = (tool: Tool): Event => ({ kind: 'snapshot', tool });
const terminate = (during): Event => ({ kind: 'terminate', during });
const rollback = (by: Scenario, back: number): Event => ({ kind: 'rollback', by, back });

/** What happened before a loss, and the rows that must survive it. Row 0 is in the first backup. */
export const cases: readonly [string, readonly Event[], readonly number[]][] = [
  ['DLM has a snapshot that is newer than the backup', [write, snapshot('dlm')], [0, 1]],
  ['the CSI driver has one', [write, snapshot('dlm'), write, snapshot('csi')], [0, 1, 2]],
  ...(['volume-rebind', 'namespace-restore'] as const).flatMap((by): [string, Event[], number[]][] => [
    [`${by} discarded data that has a backup`, [write, snapshot('velero'), rollback(by, 1)], [0]],
    [`${by} was cancelled during its swap`, [write, snapshot('dlm'), { kind: 'cancel-swap', by }], [0, 1]],
    [`DLM still snapshots the volume that ${by} replaced`, [write, rollback(by, 0), write, snapshot('dlm')], [0, 2]],
  ]),
  [
    'DLM still snapshots the volume that release 0.2.0 replaced',
    [write, { ...rollback('namespace-restore', 0), isUnrecorded: true }, write, snapshot('dlm')],
    [0, 2],
  ],
  [
    'a rollback was itself rolled back',
    [write, snapshot('velero'), rollback('namespace-restore', 1), write, snapshot('dlm'), rollback('volume-rebind', 1)],
    [0, 1],
  ],
  [
    'two rollbacks went back and forth while DLM snapshotted the first volume',
    [
      write,
      snapshot('dlm'),
      rollback('namespace-restore', 0),
      snapshot('dlm'),
      rollback('volume-rebind', 1),
      rollback('volume-rebind', 0),
    ],
    [0],
  ],
  [
    'the standby has data that a rollback discarded',
    [write, snapshot('dlm'), { kind: 'restore-standby' }, rollback('volume-rebind', 1)],
    [0],
  ],
  [
    'a rollback was followed by the Recycle Bin and an evacuation',
    [
      rollback('volume-rebind', 0),
      write,
      snapshot('dlm'),
      { kind: 'lose-namespace', isBinned: true },
      { kind: 'evacuate' },
      rollback('volume-rebind', 0),
    ],
    [0, 1],
  ],
  ['it moved to the standby and back', [write, { kind: 'move' }], [0, 1, 2]],
  ['a move was undone', [{ kind: 'move' }, { kind: 'undo' }], [0]],
  ['a move was rolled back', [{ kind: 'move' }, rollback('namespace-restore', 0)], [0]],
  ['a rollback returned to the end of a move', [{ kind: 'move' }, write, rollback('volume-rebind', 0)], [0, 1]],
  [
    'the standby was restored after a move',
    [{ kind: 'move' }, rollback('volume-rebind', 0), { kind: 'restore-standby' }],
    [0, 1],
  ],
  [
    'a rollback returned to a move after the Recycle Bin',
    [{ kind: 'move' }, snapshot('dlm'), { kind: 'lose-namespace', isBinned: true }, rollback('volume-rebind', 1)],
    [0, 1],
  ],
  ['a rebind changed its zone', [write, { kind: 'change-zone' }], [0, 1]],
  ['an empty reinstall was backed up', [write, snapshot('dlm'), { kind: 'notice-late' }], [0, 1]],
  ['a rollback was cancelled', [write, snapshot('dlm'), { kind: 'cancel-rollback' }], [0, 1]],
  [
    'the zone was lost while DLM snapshotted the volume of a terminated rollback',
    [terminate('namespace-restore'), write, snapshot('dlm'), { kind: 'lose-zone' }],
    [0, 1],
  ],
  [
    'a rollback returned to the time after a terminated evacuation',
    [terminate('evacuate'), write, snapshot('dlm'), rollback('namespace-restore', 0), rollback('volume-rebind', 0)],
    [0, 1],
  ],
  [
    'a rollback bound the PV that a terminated one had reserved',
    [
      terminate('namespace-restore'),
      { kind: 'lose-zone' },
      rollback('namespace-restore', 0),
      write,
      snapshot('velero'),
    ],
    [0, 1],
  ],
  [
    'a rollback returned to the time between a terminated one and its re-run',
    [
      terminate('namespace-restore'),
      write,
      snapshot('dlm'),
      rollback('namespace-restore', 0),
      rollback('volume-rebind', 0),
    ],
    [0, 1],
  ],
  [
    'the volume came back from the Recycle Bin after a terminated evacuation',
    [terminate('evacuate'), write, { kind: 'lose-volume', isBinned: true }, snapshot('velero')],
    [0, 1],
  ],
  ['a reinstall left its empty volume in a Released PV', [{ kind: 'reinstall' }, write, snapshot('dlm')], [0, 1]],
  [
    'a dozen rollbacks followed the one that discarded a write',
    [write, snapshot('dlm'), ...Array(13).fill(rollback('volume-rebind', 1))],
    [0],
  ],
  [
    'a rollback discarded more than two days of hourly snapshots',
    [write, snapshot('dlm'), write, ...Array(60).fill(snapshot('dlm')), rollback('volume-rebind', 60)],
    [0, 1],
  ],
  ...(['dlm', 'velero'] as const).flatMap((tool): [string, Event[], number[]][] => [
    [`${tool} has a snapshot of a copy with the same tags`, [write, { kind: 'clone' }, snapshot(tool)], [0, 1]],
    [
      `${tool} has a snapshot of a deleted copy`,
      [write, { kind: 'clone' }, snapshot(tool), { kind: 'delete-clones' }],
      [0, 1],
    ],
  ]),
  [
    'two rollbacks passed the snapshot of a deleted copy',
    [
      { kind: 'clone' },
      snapshot('dlm'),
      { kind: 'delete-clones' },
      rollback('namespace-restore', 0),
      rollback('volume-rebind', 0),
    ],
    [0],
  ],
  ['an evacuation was rolled back', [write, { kind: 'evacuate' }, rollback('namespace-restore', 0)], [0]],
  [
    'DLM still snapshots a volume that was evacuated',
    [{ kind: 'evacuate' }, { kind: 'lose-namespace' }, write, snapshot('dlm')],
    [0, 1],
  ],
  ['the standby has an earlier restore', [{ kind: 'restore-standby' }, write, snapshot('velero')], [0, 1]],
];
