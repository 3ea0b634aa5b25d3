import type { BulkWrites, KubernetesPort } from '../../kubernetes/api/port.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
import { parseVolumeInfos } from '../../velero/api/volume-infos.ts';
import type { RestoreDependencies } from '../archive/dependencies.ts';
import { openSaved } from '../archive/open-saved.ts';
import type { AppliedObject, DirectInput, PlannedObject } from '../core/contract.ts';
import type { SavedObject } from '../core/saved-objects.ts';
import { indexSavedObjects, type SavedOf } from '../core/saved-objects.ts';
import { readList } from '../core/stored-list.ts';
import type { Prepared } from '../transform/prepare-object.ts';
import { classifyVolumes, type RestoredVolumes } from '../transform/volumes.ts';
import { buildWaves, type Wave } from './order.ts';
import type { ServedKinds } from './served-kinds.ts';
import type { AdaptiveWritePool } from './write-pool.ts';

export interface OpenedPlan {
  readonly waves: readonly Wave[];
  readonly savedOf: SavedOf;
  readonly volumes: RestoredVolumes;
}

/** Chunks of one restore are milliseconds apart. After this time the backup is opened again. */
const cacheMs = 30_000;

let kept: {
  readonly key: string;
  readonly recoveryId: string;
  readonly plan: Promise<OpenedPlan>;
  readonly drop: NodeJS.Timeout;
} | null = null;

/** Opens the plan and the backup once for all chunks that run on this worker. */
export function openPlan(deps: RestoreDependencies, input: DirectInput): Promise<OpenedPlan> {
  const key = JSON.stringify([input.cluster, input.list.sha256, input.content, input.priorities, input.recoveryId]);
  const plan = kept?.key === key ? kept.plan : open(deps, input);
  if (kept !== null) clearTimeout(kept.drop);
  const drop = setTimeout(forget, cacheMs, key);
  drop.unref();
  kept = { key, recoveryId: input.recoveryId, plan, drop };
  plan.catch(() => forget(key));
  return plan;
}

/** Frees an applied plan before verification needs the memory. */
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
    waves: buildWaves(ours, input.priorities),
    savedOf: indexSavedObjects(saved, input.namespaceMapping),
    volumes: classifyVolumes(saved, data),
  };
}

function isDirect({ engine }: PlannedObject): boolean {
  return engine === 'direct';
}

/** The result of applying an object, without its identity. */
export type ApplyResult = Omit<AppliedObject, 'resource' | 'kind' | 'namespace' | 'name'>;

export interface ApplySources {
  readonly port: KubernetesPort;
  readonly bulk: BulkWrites;
  readonly kinds: ServedKinds;
  readonly lanes: AdaptiveWritePool;
  readonly pace: ActivityRuntime;
  readonly recoveryId: string;
  readonly existing: 'keep' | 'update' | 'recreate';
  /** Default: no namespace is renamed. */
  readonly mapping?: Readonly<Record<string, string>>;
  readonly prepare: (saved: SavedObject) => Prepared;
}
