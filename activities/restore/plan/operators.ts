/** What a restore does differently for the objects of an operator in the table. */
import { buildFieldPatch, findOperator, getResourceName } from '../../../contracts/operators/match.ts';
import { cloudNativePg, type OperatorRow } from '../../../contracts/operators/table.ts';
import { findMemberName } from '../../../contracts/operators/wal-archive.ts';
import { fieldsOf, groupBy, ownValue } from '../../../lib/objects.ts';
import { quote } from '../../../lib/shell-quote.ts';
import type { PersistentVolumeClaim } from '../../kubernetes/api/objects.ts';
import { toOperatorAccess } from '../../kubernetes/workloads/operators.ts';
import { isReconciled, type PostgresCluster } from '../../operators/cloudnative-pg/cluster.ts';
import type { RestoredDatabase } from '../../operators/core/contract.ts';
import type { BackupMethod } from '../../velero/api/volume-infos.ts';
import type { Requirement, SurveyInput } from '../core/contract.ts';
import type { LiveKinds } from '../core/live-kinds.ts';
import type { SavedObject } from '../core/saved-objects.ts';
import type { PatchedObject } from '../transform/patches.ts';
import { isRegenerated, planDatabaseRestore, type SavedDatabase, type SinceBackup } from './cloudnative-pg.ts';

export const databaseResource = getResourceName(cloudNativePg);

export interface OperatorSources {
  readonly rows: readonly OperatorRow[];
  readonly saved: readonly SavedObject[];
  readonly selected: readonly SavedObject[];
  readonly live: LiveKinds;
  readonly methods: ReadonlyMap<string, BackupMethod>;
  readSinceBackup(database: SavedObject): Promise<SinceBackup>;
  /** For a namespace of the backup. */
  getPlace(namespace: string): SavedDatabase['place'];
  holdsBack(saved: SavedObject): boolean;
}

export interface OperatorPlan {
  readonly leftOut: Map<SavedObject, string>;
  readonly patches: PatchedObject[];
  readonly requirements: Requirement[];
  /** The resources whose status is restored. */
  readonly withStatus: Set<string>;
  readonly replayedPvcs: string[];
  readonly databases: RestoredDatabase[];
}

/** What keeps a workload from running. */
const stops: Readonly<Record<string, PatchedObject['patch']>> = {
  'deployments.apps': { spec: { replicas: 0 } },
  'statefulsets.apps': { spec: { replicas: 0 } },
  'cronjobs.batch': { spec: { suspend: true } },
};

export async function planOperators(input: SurveyInput, sources: OperatorSources): Promise<OperatorPlan> {
  const { rows, selected, getPlace, holdsBack } = sources;
  const plan: OperatorPlan = {
    leftOut: new Map(),
    patches: [],
    requirements: [],
    withStatus: new Set(),
    replayedPvcs: [],
    databases: [],
  };
  const byResource = new Map(rows.map((row) => [getResourceName(row), row]));
  const archivers = rows.filter((row) => row.writesArchive && getResourceName(row) !== databaseResource);
  for (const saved of selected) {
    const row = byResource.get(saved.resource);
    const stop = ownValue(stops, saved.resource);
    if (saved.resource === databaseResource) await addDatabase(plan, saved, input, sources);
    else if (row?.keepStatus?.length && !holdsBack(saved)) await addStatus(plan, saved, row, input, sources);
    // Such pods archive even without their operator. A restore into another cluster neutralises them itself.
    else if (
      stop &&
      !input.holdBack &&
      getPlace(saved.namespace ?? '') === 'copy' &&
      findOperator(archivers, [saved.object.metadata])
    )
      plan.patches.push({ saved, patch: stop });
  }
  return plan;
}

function getTarget({ namespaceMapping }: SurveyInput, { namespace }: SavedObject): string {
  return ownValue(namespaceMapping, namespace ?? '') ?? namespace ?? '';
}

/** The operator would write its own status first, so the object is restored paused. */
async function addStatus(
  plan: OperatorPlan,
  saved: SavedObject,
  { keepStatus = [], pause, name: operator }: OperatorRow,
  input: SurveyInput,
  { live }: OperatorSources,
): Promise<void> {
  const { resource, name, object } = saved;
  const namespace = getTarget(input, saved);
  const fields = keepStatus.filter((field) => fieldsOf(object.status)[field] !== undefined);
  if (fields.length === 0 || (await live.find(resource, namespace, name)) !== null) return;
  plan.withStatus.add(resource);
  if (pause === undefined) return;
  plan.patches.push({ saved, patch: buildFieldPatch(pause.field, pause.value) });
  const resume = quote(JSON.stringify(buildFieldPatch(pause.field, null)));
  plan.requirements.push({
    detail: `${object.kind} ${namespace}/${name} is restored paused, so that ${operator} keeps status.${fields.join(' and status.')}`,
    next: `Check that status, then resume it: kubectl -n ${namespace} patch ${resource} ${name} --type merge -p ${resume}`,
    isUnmet: true,
  });
}

async function addDatabase(
  plan: OperatorPlan,
  saved: SavedObject,
  input: SurveyInput,
  sources: OperatorSources,
): Promise<void> {
  const { live, methods } = sources;
  const namespace = getTarget(input, saved);
  const neighbours = sources.saved.filter((one) => one.namespace === saved.namespace);
  const members = groupBy(
    neighbours.filter(({ resource }) => resource === 'persistentvolumeclaims' || resource === 'pods'),
    ({ name }) => findMemberName(saved.name, name),
  );
  const listVolumes = (objects: readonly SavedObject[]): string[] =>
    objects.flatMap(({ object }) => (object as PersistentVolumeClaim).spec?.volumeName ?? []);
  const place = sources.getPlace(saved.namespace ?? '');
  const existing = (await live.find(saved.resource, namespace, saved.name)) as PostgresCluster | null;
  const database: SavedDatabase = {
    ...{ saved, neighbours, namespace, place, live: existing },
    ...(place === 'same' && existing === null && (await sources.readSinceBackup(saved))),
    hasData: (volume) => (methods.get(volume) ?? 'none') !== 'none',
  };
  const {
    leftOut,
    why,
    spec,
    requirements = [],
    isReplayed,
    hasNewArchive = false,
  } = planDatabaseRestore(database, input);
  const objects = leftOut.flatMap((member) => members.get(member) ?? []);
  const volumes = listVolumes(objects);
  const pvs = sources.saved.filter(({ resource, name }) => resource === 'persistentvolumes' && volumes.includes(name));
  for (const one of [...objects, ...pvs]) plan.leftOut.set(one, why);
  for (const one of neighbours.filter((one) => isRegenerated(one, database)))
    plan.leftOut.set(one, 'CloudNativePG recreates it');
  if (sources.holdsBack(saved)) return;
  if (spec !== undefined) plan.patches.push({ saved, patch: { spec } });
  if (isReplayed) plan.replayedPvcs.push(`${namespace}/${saved.name}-1`);
  plan.requirements.push(...requirements);
  const cluster = { spec: {}, ...saved.object } as PostgresCluster;
  if (existing !== null || !isReconciled(cluster)) return;
  const ref = { kind: cloudNativePg.kind, namespace, name: saved.name, operator: toOperatorAccess(cloudNativePg) };
  // A resource modifier may lower the number, and the Ready condition covers it.
  plan.databases.push({ database: ref, instances: 1, hasNewArchive });
}
