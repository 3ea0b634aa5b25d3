import type { EngineShare, NamespaceState } from '../../../activities/restore/core/contract.ts';
import type { VolumeToMake } from '../../shared/volumes/snapshot-volume.ts';
import type { DirectWork, RestoreWave, RestoreWork } from './model.ts';
import { definitionKind, volumeKinds } from './restore-object.ts';

interface Priorities {
  readonly criticalNamespaces: readonly { readonly name: string; readonly priority: number }[];
}

/**
 * One wave a priority, lowest number first; what has no priority comes last, together. A namespace that is mapped has the priority of
 * the name that it gets, or else of the one that it had. Cluster-scoped objects, which are meant only where no namespaces are named,
 * come with the first wave, so that everything finds them. Pure.
 */
export function planWaves(
  states: readonly NamespaceState[],
  { criticalNamespaces }: Priorities,
  { wholeBackup, changes }: { readonly wholeBackup: boolean; readonly changes: number },
): readonly RestoreWave[] {
  const priorityOf = ({ from, name }: NamespaceState) =>
    (criticalNamespaces.find((one) => one.name === name) ?? criticalNamespaces.find((one) => one.name === from))
      ?.priority ?? null;
  const groups = new Map<number | null, NamespaceState[]>();
  for (const state of states) {
    if (state.changes === 0) continue;
    const priority = priorityOf(state);
    groups.set(priority, [...(groups.get(priority) ?? []), state]);
  }
  const waves = [...groups]
    .sort(([left], [right]) => (left ?? Number.POSITIVE_INFINITY) - (right ?? Number.POSITIVE_INFINITY))
    .map(
      ([priority, members]): RestoreWave => ({
        priority,
        namespaces: members.map(({ from }) => from).sort(),
        changes: members.reduce((sum, one) => sum + one.changes, 0),
      }),
    );
  if (!wholeBackup) return waves;
  // The last Restore takes the whole backup: what came before is there already, and cluster-scoped objects come with it.
  const named = waves.filter(({ priority }) => priority !== null);
  const before = named.reduce((sum, one) => sum + one.changes, 0);
  return [...named, { priority: null, namespaces: null, changes: changes - before }];
}

/**
 * Each wave in two parts where Velero is to change what exists: changing a PersistentVolume that is there, Velero writes the claim's old uid
 * into it, and the claim loses its volume. Pure.
 */
export function apartFromVolumes(
  waves: readonly RestoreWave[],
  { existing, newClaims, includedResources }: VolumeOptions,
): readonly RestoreWave[] {
  if (existing === 'keep') return waves;
  // To Velero an empty list of kinds means all of them.
  const others = includedResources === null || includedResources.some((resource) => !volumeKinds.includes(resource));
  return waves.flatMap((wave) => [
    ...(newClaims ? [{ ...wave, part: 'volumes' as const }] : []),
    ...(others ? [{ ...wave, part: 'rest' as const }] : []),
  ]);
}

/** Moves the `createOnly` kinds out of each Restore that updates objects, into one before it that only creates. Pure. */
export function separateClusterScoped(
  waves: readonly RestoreWave[],
  createOnly: readonly string[],
  includedResources: readonly string[] | null,
): readonly RestoreWave[] {
  if (createOnly.length === 0) return waves;
  return waves.flatMap((wave) => {
    if (wave.part !== 'rest') return [wave];
    const kinds = wave.resources ?? includedResources;
    const shared = wave.namespaces === null ? createOnly.filter((kind) => kinds?.includes(kind) ?? true) : [];
    const others = kinds?.filter((kind) => !createOnly.includes(kind) && !volumeKinds.includes(kind));
    return [
      ...(shared.length === 0 ? [] : [{ ...wave, part: 'cluster-scoped' as const, resources: shared }]),
      // To Velero an empty list of kinds means all of them.
      ...(others?.length === 0 ? [] : [{ ...wave, ...(others !== undefined && { resources: others }) }]),
    ];
  });
}

/** Definitions of kinds that were lost come before everything that needs them. Pure. */
export function definitionsFirst(waves: readonly RestoreWave[], definitions: number): readonly RestoreWave[] {
  if (definitions === 0) return waves;
  return [{ priority: null, namespaces: null, changes: definitions, part: 'definitions' }, ...waves];
}

interface VolumeOptions {
  readonly existing: 'keep' | 'update' | 'recreate';
  readonly newClaims: boolean;
  readonly includedResources: readonly string[] | null;
}

export interface SharedPlan {
  readonly engines: EngineShare | undefined;
  /** As Velero alone would restore. */
  readonly waves: readonly RestoreWave[];
  /** Namespaces of the backup that anything is changed in; null: the whole backup. */
  readonly namespaces: readonly string[] | null;
  readonly existing: RestoreWork['existing'];
  readonly onCancel: DirectWork['onCancel'];
  /** Volumes that we make. */
  readonly volumes: readonly VolumeToMake[];
}

/**
 * Who restores what, and when: Velero what others need (volumes with their data, permissions that we may not give), then we, then Velero the
 * rest of what only it can. Each Restore costs seconds, so there are no more of them than that. Pure.
 */
export function shareWaves(plan: SharedPlan): Pick<RestoreWork, 'waves' | 'direct'> {
  const { engines, waves, onCancel, volumes: made } = plan;
  if (engines === undefined || engines.direct === 0) return { waves };
  const priorities = waves.flatMap(({ priority, namespaces, part }) =>
    priority === null || namespaces === null || part === 'volumes' ? [] : [namespaces],
  );
  const first = engines.kinds.filter((kind) => kind.first).map(({ resource }) => resource);
  const later = engines.kinds.filter((kind) => !kind.first).map(({ resource }) => resource);
  return {
    waves: wavesFor(plan, first),
    direct: {
      ...{ objects: engines.direct, priorities, owned: engines.owned, onCancel, later: wavesFor(plan, later) },
      ...(made.length > 0 && { volumes: made }),
    },
  };
}

/**
 * Definitions of kinds belong to no namespace: a Restore of namespaces passes over them, so they have one of their own, before all others. What is
 * there is changed by Velero, but never a volume: it would write the old uid of the claim into it.
 */
function wavesFor({ namespaces, existing, engines }: SharedPlan, resources: readonly string[]): readonly RestoreWave[] {
  const changes = engines?.velero ?? 0;
  const wave = (kinds: readonly string[], part?: RestoreWave['part']): readonly RestoreWave[] =>
    kinds.length === 0 ? [] : [{ priority: null, namespaces, changes, resources: kinds, ...(part && { part }) }];
  const others = resources.filter((kind) => kind !== definitionKind);
  const isVolume = (kind: string) => volumeKinds.includes(kind);
  const waves =
    existing === 'keep'
      ? wave(others)
      : [
          ...wave(others.filter(isVolume), 'volumes'),
          ...wave(
            others.filter((kind) => !isVolume(kind)),
            'rest',
          ),
        ];
  return definitionsFirst(waves, others.length < resources.length ? changes : 0);
}
