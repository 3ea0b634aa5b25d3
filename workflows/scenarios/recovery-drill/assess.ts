import { isCancellation } from '@temporalio/workflow';
import type { BackupStoreFacts } from '../../../activities/admission/contract.ts';
import type { NamesInDrill } from '../../../activities/drills/contract.ts';
import { usesOffsiteCopies } from '../../../contracts/backup-source.ts';
import { restoreTarget } from '../../../contracts/recovery/earlier-releases.ts';
import type { Admitted } from '../../../contracts/recovery/input.ts';
import type { Verdict } from '../../../contracts/recovery/plan.ts';
import { groupBy, ownValue } from '../../../lib/objects.ts';
import { failure, failureFacts } from '../../engine/failure.ts';
import { admitRecovery } from '../../engine/retries.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import { readControlPlane } from '../../shared/etcd/proxies.ts';
import { isUsable } from '../../shared/velero/find-backup.ts';
import { assessRestore } from '../cross-cluster-restore/assess.ts';
import type { CrossClusterRestoreInput } from '../cross-cluster-restore/contract.ts';
import { type CrossFacts, type CrossPlanData, getStore } from '../cross-cluster-restore/model.ts';
import { assessCopies, restrictToCopies } from '../cross-cluster-restore/offsite.ts';
import { scenario as crossClusterRestore } from '../cross-cluster-restore/workflow.ts';
import type { RecoveryDrillInput } from './contract.ts';

import { checkClusterIsolation, listSkippedWorkloads } from './isolation.ts';
import type { DrillFacts } from './model.ts';
import { newRecord } from './model.ts';
import {
  findEarlierDrills,
  findStoredBackup,
  readBackupStore,
  readVeleroSettings,
  surveyDrillGround,
} from './proxies.ts';

const longest = 63;

/**
 * The candidate names of a namespace in the drill cluster, best first. Applications address each other by namespace,
 * so the original name is preferred. The last name is for when an earlier drill left its namespace behind.
 */
export function drillNames(namespace: string): readonly string[] {
  const second = namespace.slice(0, longest - 'drill-'.length - '-2'.length).replace(/-+$/, '');
  return [namespace, `drill-${second}`, `drill-${second}-2`];
}

/** Chooses the first free name for each namespace, or the last candidate if all are taken. */
export function namesInDrill(namespaces: readonly string[], taken: readonly string[]): NamesInDrill {
  return Object.fromEntries(
    namespaces.map((name) => {
      const names = drillNames(name);
      return [name, names.find((one) => !taken.includes(one)) ?? names.at(-1) ?? name];
    }),
  );
}

/**
 * A drill is unattended and has created nothing yet, so an unreachable cluster ends it instead of waiting for an
 * operator.
 */
export async function assess(admitted: Admitted<RecoveryDrillInput>, context: ScenarioContext): Promise<DrillFacts> {
  try {
    return await collectFacts(admitted, context);
  } catch (error) {
    const { ends, code, message, next } = failureFacts(error);
    if (isCancellation(error) || ends) throw error;
    const store = { region: '', bucket: null, readCredential: null, artefactBucket: '' };
    const nothing = {
      namespaces: [],
      store,
      earlier: { drills: [], skipped: [] },
      ground: null,
      etcdHosts: [],
      names: {},
      restore: null,
    };
    return { ...nothing, silence: { message: `${code}: ${message}`, next } };
  }
}

/** Checks first that the two clusters are distinct, and plans the restore only then. */
async function collectFacts(
  { input, settings }: Admitted<RecoveryDrillInput>,
  context: ScenarioContext,
): Promise<DrillFacts> {
  const { cluster: source, drillCluster: cluster } = input;
  const { criticalNamespaces, listProblem } = await readVeleroSettings({ cluster: source });
  if (listProblem !== undefined && input.namespaces === undefined)
    throw failure('precondition-unmet', listProblem, 'Pass `namespaces`.');
  const store = await readBackupStore({ cluster: source });
  const namespaces = input.namespaces ?? criticalNamespaces.map(({ name }) => name);
  const usesCopies = usesOffsiteCopies(input.backupSource, ownValue(store.offsite ?? {}, cluster));
  const earlier = await findEarlierDrills({
    ...{ source, cluster, ...(usesCopies && { isOwnBucket: true }) },
    ...{ region: settings.region, bucket: settings.artefactBucket },
  });
  const nothing = { ground: null, etcdHosts: [], names: {}, restore: null, silence: null };
  const none = { ...nothing, namespaces, store, earlier, ...(usesCopies && { usesCopies }) };
  const begun = { source, cluster, backup: input.backup ?? 'latest', isolation: [], previous: earlier.drills };
  context.record(newRecord(begun));
  if (namespaces.length === 0) return none;
  const { workflowId } = context;
  const ground = await surveyDrillGround({
    source,
    cluster,
    workflowId,
    namespaces: namespaces.flatMap(drillNames),
    ...(usesCopies && { isSourceOptional: true }),
  });
  const isolation = checkClusterIsolation(input, ground);
  context.record(newRecord({ ...begun, isolation }));
  const names = namesInDrill(namespaces, ground.taken);
  const apart = isolation.every(({ outcome }) => outcome === 'proved');
  const free = Object.values(names).every((name) => !ground.taken.includes(name));
  const allowed = input.kind === undefined || ground.mayBreak;
  const etcdHosts = input.kind === 'etcd' ? (await readControlPlane({ cluster })).hosts : [];
  if (!apart || !free || !allowed || (store.bucket === null && !usesCopies))
    return { ...none, ground, etcdHosts, names };
  const skipWorkloads = listSkippedWorkloads(input, ground, namespaces);
  const { restore, restoreFacts } = await planRestore(
    { ...input, skipWorkloads },
    { names, store, recoveryId: context.recoveryId },
    context,
  );
  if (restore.kind === 'proceed' && restore.work.kind === 'restore') {
    const { backup } = restore.work.restore;
    const target = `${restoreTarget({ namespaces }, `${backup} of ${source}`)}, in ${cluster}`;
    context.record(newRecord({ ...begun, isolation, backup }), target);
  }
  return { ...none, ground, etcdHosts, names, restore, restoreFacts };
}

interface Wanted extends Pick<DrillFacts, 'names' | 'store'> {
  readonly recoveryId: string;
}

/** Plans with cross-cluster-restore itself, exactly as in a real recovery. */
async function planRestore(
  input: RecoveryDrillInput,
  { names, store, recoveryId }: Wanted,
  context: ScenarioContext,
  empty: readonly string[] = [],
): Promise<{ restore: Verdict<CrossPlanData>; restoreFacts: CrossFacts }> {
  const { cluster: fromCluster, drillCluster: toCluster } = input;
  const namespaces = Object.keys(names);
  const renamed = Object.fromEntries(Object.entries(names).filter(([from, to]) => from !== to));
  const drawn = input.backup === 'random' ? await randomBackup(input, store, namespaces, recoveryId, empty) : null;
  const wanted: CrossClusterRestoreInput = {
    ...{ cluster: toCluster, fromCluster, toCluster, namespaces },
    backup: drawn ?? input.backup ?? 'latest',
    // A drill tests the backup, not the snapshots that other tools have taken since.
    volumeSource: 'backup',
    ...(Object.keys(renamed).length > 0 && { namespaceMapping: renamed }),
    ...(input.backupSource !== undefined && { backupSource: input.backupSource }),
    ...(input.initializationRateMiBps && { initializationRateMiBps: input.initializationRateMiBps }),
    modifiers: [...isolationModifiers, ...listSkipRules(input.skipWorkloads ?? [])],
  };
  const request = { slug: crossClusterRestore.slug, input: wanted as unknown as Record<string, unknown> };
  const admitted = (await admitRecovery(request)) as Admitted<CrossClusterRestoreInput>;
  const facts = await assessRestore(admitted, { ...context, settings: admitted.settings }, 'drill');
  const verdict = crossClusterRestore.decide(admitted, facts, Date.now());
  // An all-namespaces backup may predate these namespaces, which only its content reveals.
  const holdsNothing = verdict.kind !== 'proceed' && verdict.code === 'nothing-selected';
  if (!holdsNothing || drawn === null || drawn === 'latest') {
    return { restore: verdict, restoreFacts: facts };
  }
  context.report(`${drawn} contains no objects of ${namespaces.join(', ')}: choosing another backup`);
  return planRestore(input, { names, store, recoveryId }, context, [...empty, drawn]);
}

/** A name that no backup has. Searching for it returns the newest backups as alternatives. */
const unknownBackup = 'rekindle.any.backup';

/**
 * Chooses by the random end of the recovery id, so that a second assessment chooses the same backup. Falls back to
 * `latest`.
 */
async function randomBackup(
  { cluster: fromCluster, drillCluster: toCluster, backupSource }: RecoveryDrillInput,
  source: BackupStoreFacts,
  namespaces: readonly string[],
  recoveryId: string,
  empty: readonly string[],
): Promise<string> {
  const offsite = usesOffsiteCopies(backupSource, ownValue(source.offsite ?? {}, toCluster))
    ? await assessCopies({ fromCluster, toCluster, namespaces, backup: 'latest' }, source)
    : undefined;
  const store = getStore({ source, ...(offsite && { offsite }) });
  if (store === null) return 'latest';
  const from = { store, namespaces, ...(offsite && restrictToCopies(offsite)) };
  const { others } = await findStoredBackup({ ...from, backup: unknownBackup });
  const start = others.length === 0 ? 0 : Number.parseInt(recoveryId.slice(-8), 16) % others.length;
  for (const name of [...others.slice(start), ...others.slice(0, start)]) {
    if (empty.includes(name)) continue;
    const found = await findStoredBackup({ ...from, backup: name });
    if (isUsable(found) && !found.lacks) return name;
  }
  return 'latest';
}

type Rule = NonNullable<CrossClusterRestoreInput['modifiers']>[number];

function rule(groupResource: string, patch: object): Rule {
  return { conditions: { groupResource }, mergePatches: [{ patchData: JSON.stringify(patch) }] };
}

function listSkipRules(workloads: readonly string[]): Rule[] {
  return [
    ...groupBy(
      workloads.map((path) => path.split('/')),
      ([namespace = '']) => namespace,
    ),
  ].flatMap(([namespace, own]) => {
    const resourceNameRegex = `^(${own.map(([, name = '']) => name.replaceAll('.', '\\.')).join('|')})$`;
    return ['deployments.apps', 'statefulsets.apps'].map((groupResource) => ({
      ...rule(groupResource, { spec: { replicas: 0 } }),
      conditions: { groupResource, resourceNameRegex, namespaces: [namespace] },
    }));
  });
}

/**
 * Changes in addition to those of every cross-cluster restore (CronJobs, load balancers, Ingresses, DNS records).
 * NetworkPolicies are additive, so restored ones must select no pod, or they could reopen egress.
 */
export const isolationModifiers: readonly Rule[] = [
  rule('serviceaccounts', { metadata: { annotations: { 'eks.amazonaws.com/role-arn': null } } }),
  rule('networkpolicies.networking.k8s.io', {
    spec: { podSelector: { matchLabels: { 'rekindle.io/drill': 'none' } } },
  }),
  // The drill creates the namespaces itself, already isolated.
  rule('namespaces', { metadata: { labels: null, annotations: null } }),
];
