import type { DirectInput, PlannedObject } from '../contract.ts';
import type { RestoreDependencies } from '../dependencies.ts';
import { type SavedOf, savedByPlan } from '../objects/saved-objects.ts';
import { type RestoredVolumes, restoredVolumes } from '../prepared/volumes.ts';
import { openSaved } from '../saved/open-saved.ts';
import { readList } from '../stored-list.ts';
import { parseVolumeInfos } from '../velero/volume-infos.ts';
import { type Wave, wavesOf } from './order.ts';

export interface OpenedPlan {
  readonly waves: readonly Wave[];
  readonly savedOf: SavedOf;
  readonly volumes: RestoredVolumes;
}

/** Between two chunks of one restore pass milliseconds; after that the next one opens the backup again. */
const keptMs = 30_000;

let kept: {
  readonly key: string;
  readonly recoveryId: string;
  readonly plan: Promise<OpenedPlan>;
  readonly drop: NodeJS.Timeout;
} | null = null;

/** The plan and the backup of a restore, opened once for all of its chunks that come to this worker. */
export function openedPlan(deps: RestoreDependencies, input: DirectInput): Promise<OpenedPlan> {
  const key = JSON.stringify([input.cluster, input.list.sha256, input.content, input.priorities, input.recoveryId]);
  const plan = kept?.key === key ? kept.plan : open(deps, input);
  if (kept !== null) clearTimeout(kept.drop);
  const drop = setTimeout(forget, keptMs, key);
  drop.unref();
  kept = { key, recoveryId: input.recoveryId, plan, drop };
  plan.catch(() => forget(key));
  return plan;
}

/** Frees the plan of a recovery that has applied it, before its judgement needs the memory. */
export function closePlan(recoveryId: string): void {
  if (kept?.recoveryId === recoveryId) kept = null;
}

function forget(key: string): void {
  if (kept?.key === key) kept = null;
}

async function open(deps: RestoreDependencies, input: DirectInput): Promise<OpenedPlan> {
  const { regions, pace } = deps;
  const ours = await readList<PlannedObject>(regions, input.lists.region, input.list, pace.signal(), isDirect);
  const { objects: saved, infos } = await openSaved(deps, input);
  const data = parseVolumeInfos(infos, `BackupVolumeInfos of ${input.backup}`);
  return {
    waves: wavesOf(ours, input.priorities),
    savedOf: savedByPlan(saved, input.namespaceMapping),
    volumes: restoredVolumes(saved, data),
  };
}

function isDirect({ engine }: PlannedObject): boolean {
  return engine === 'direct';
}
