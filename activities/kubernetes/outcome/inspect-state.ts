import { marks } from '../../../contracts/marks.ts';
import { type Advice, adviseRecovery } from '../../../contracts/recovery/advice.ts';
import { groupBy } from '../../../lib/objects.ts';
import { quote } from '../../../lib/shell-quote.ts';
import type { Group } from '../../aws/autoscaling/port.ts';
import { groupOf } from '../api/discovery.ts';
import { describeRef, type Kind, kinds } from '../api/kinds.ts';
import { parseSelector, selects } from '../api/label-selector.ts';
import { isUsableWorker, type NodePool, zoneOf } from '../api/node-objects.ts';
import type { KubernetesObject, PersistentVolume, PersistentVolumeClaim, Service, Workload } from '../api/objects.ts';
import { listPvcNames } from '../api/objects.ts';
import { excuseFailure, isOptedOut } from '../health/failing-before.ts';
import type { LiveState } from '../health/live-state.ts';
import { createPodContext } from '../health/live-state.ts';
import {
  type Diagnosis,
  describeCommand,
  diagnoseDeletion,
  isAwaitingConsumer,
  isCrashing,
  isPodReady,
  type PodContext,
  parseTime,
} from '../health/pods.ts';
import { diagnoseWorkload, groupWorkloads, type LiveWorkload, type WorkloadDiagnosis } from '../health/workloads.ts';
import type { LostClaim } from '../lost-volumes/contract.ts';
import { getEbsVolumeId, zoneOfVolume } from '../volumes/volume-state.ts';
import { templateOf, workloadUsesClaim } from '../workloads/workload-reference.ts';
import type { Outcome, OutcomeCheckInput, OutcomeProblem, OutcomeScope } from './contract.ts';
import { explainUnrelatedPvc, findUnrelatedFailures } from './unrelated-failures.ts';
import { adviseScheduling } from './unscheduled-pods.ts';

export type Symptom = Diagnosis & OutcomeProblem;

export interface StateInspection extends Pick<Outcome, 'ignored' | 'checked'> {
  readonly symptoms: readonly Symptom[];
}

export interface AwsState {
  readonly losses: readonly LostClaim[];
  readonly groups: readonly Group[];
  readonly nodePools?: readonly NodePool[] | undefined;
  readonly deadInstances: ReadonlyMap<string, string>;
  /** Why it is unknown whether the instances of Ready nodes still run. */
  readonly instancesUnread?: 'forbidden' | 'unavailable';
}

interface Diagnosed {
  readonly kind: Kind;
  readonly object: KubernetesObject;
  readonly diagnosis: WorkloadDiagnosis | null;
}

/** Without one of these, other objects would look broken. */
const essentialKinds: readonly Kind[] = [kinds.namespace, kinds.node, kinds.pod, kinds.claim];

const instancesForbidden: Symptom = {
  target: 'EC2 instances',
  type: 'not-checked',
  progress: 'blocked',
  since: null,
  cause: 'the worker is not permitted to describe them, so a Ready node may be dead',
  next: 'Attach deploy/iam/orchestrator.json to the role of the cluster. Then start the recovery again to repeat the check.',
};

/** Finds every object in scope whose live state differs from its spec. Pure. */
export function inspectState(
  state: LiveState,
  { losses, groups, nodePools, deadInstances, instancesUnread }: AwsState,
  input: OutcomeCheckInput,
  now: number,
): StateInspection {
  const { cluster, scope, startedAt } = input;
  const unchecked = state.forbidden.map(describeForbidden);
  if (state.forbidden.some((kind) => essentialKinds.includes(kind))) {
    return { symptoms: unchecked, ignored: [], checked: { workloads: 0, pods: 0, pvcs: 0, services: 0 } };
  }
  const all = groupWorkloads(state);
  const { workloads, cronJobs, services, ...inScope } = selectInScope(state, all, scope);
  const isLost = (pvc: KubernetesObject) => losses.some(({ namespace, name }) => `${namespace}/${name}` === keyOf(pvc));
  const pvcs = scope.infrastructureOnly ? state.pvcs.filter(isLost) : inScope.pvcs;
  const volumeZones = new Map(state.pvs.map((pv) => [pv.metadata.name, zoneOfVolume(pv)]));
  const known = { ...createPodContext(state, { cluster, now, startedAt }), deadInstances };
  const context: PodContext = {
    ...known,
    adviseScheduling: (pod, message) => adviseScheduling(pod, message, { ...known, volumeZones, nodePools }),
  };
  const [diagnoseCronJob, diagnosePvc, diagnoseService] = [
    createCronJobCheck(state, input),
    createPvcCheck(state, losses, cluster),
    createServiceCheck(state, all, input),
  ];
  const unrelated = findUnrelatedFailures(input, state.nodes, groups);
  const diagnosed: readonly Diagnosed[] = [
    ...listNamespaces(state, input),
    ...pvcs.map((object) => {
      const diagnosis = diagnosePvc(object);
      return {
        kind: kinds.claim,
        object,
        diagnosis: diagnosis && { ...diagnosis, unrelated: explainUnrelatedPvc(object, state.pods, unrelated) },
      };
    }),
    ...workloads.map((workload) => ({
      ...workload,
      diagnosis: withDataAdvice(diagnoseWorkload(workload, context, unrelated), workload, input, now),
    })),
    ...cronJobs.map((object) => ({ kind: kinds.cronJob, object, diagnosis: diagnoseCronJob(object) })),
    ...services.map((object) => ({ kind: kinds.service, object, diagnosis: diagnoseService(object) })),
  ];
  const optedOut = new Set(state.namespaces?.filter(isOptedOut).map(({ metadata }) => metadata.name));
  const [symptoms, ignored]: [Symptom[], string[]] = [unchecked, []];
  if (instancesUnread === 'forbidden') symptoms.push(instancesForbidden);
  if (instancesUnread === 'unavailable') ignored.push('EC2 instances: not checked, because EC2 is unavailable');
  for (const { kind, object, diagnosis } of diagnosed) {
    if (diagnosis === null) continue;
    const target = describeRef(kind, object.metadata);
    const excuse = diagnosis.unrelated || excuseFailure(scope.failingBefore ?? [], target, diagnosis.healthy ?? 0);
    if (isOptedOut(object) || optedOut.has(object.metadata.namespace ?? '')) {
      ignored.push(`${target} (annotated ${marks.outcomeCheck}=ignore): ${diagnosis.cause}`);
    } else if (excuse) {
      ignored.push(`${target} (${excuse}): ${diagnosis.cause}`);
    } else {
      symptoms.push({ ...diagnosis, target, type: kind === kinds.claim ? 'not-bound' : 'not-ready' });
    }
  }
  const pods = new Set(workloads.flatMap((workload) => workload.pods)).size;
  const controllers = workloads.filter(({ kind }) => kind !== kinds.pod).length;
  return { symptoms, ignored, checked: { workloads: controllers, pods, pvcs: pvcs.length, services: services.length } };
}

/**
 * The operator suspects a PVC whose volume is intact, and its pod crashes. Only the log shows whether the data is the cause, so the
 * command is no next action for tools.
 */
function withDataAdvice(
  diagnosis: WorkloadDiagnosis | null,
  { pods }: LiveWorkload,
  { cluster, scope: { pvc }, wait }: OutcomeCheckInput,
  now: number,
): WorkloadDiagnosis | null {
  if (diagnosis === null || pvc === undefined || wait !== 'unchanged') return diagnosis;
  const pod = pods.find((one) => listPvcNames(one).includes(pvc) && isCrashing(one, now));
  if (pod === undefined) return diagnosis;
  const command = `rekindle recover pvc ${pvc} -n ${pod.metadata.namespace} -c ${quote(cluster)} --force`;
  const next = `${diagnosis.next} The volume is intact. If its data is damaged, replace it with \`${command}\`. That plan shows the source and the data loss.`;
  return { ...diagnosis, next };
}

function keyOf({ metadata }: KubernetesObject): string {
  return `${metadata.namespace}/${metadata.name}`;
}

function describeForbidden({ plural, apiVersion }: Kind): Symptom {
  const resource = [plural, groupOf(apiVersion)].filter(Boolean).join('.');
  return {
    ...{ target: resource, type: 'not-checked', progress: 'blocked', since: null },
    cause: `the worker is not permitted to list ${resource}`,
    next: `Apply the manifests in deploy/rbac of this release, or grant the worker \`list\` on ${resource}. Then start the recovery again to repeat the check.`,
  };
}

function listNamespaces(state: LiveState, { cluster, scope }: OutcomeCheckInput): readonly Diagnosed[] {
  const { namespaces, controllers, pods, cronJobs } = state;
  if (namespaces === null) return [];
  const existing = new Map(namespaces.map((object) => [object.metadata.name, object]));
  const workloads = [...controllers.map(({ object }) => object), ...pods, ...cronJobs];
  const inUse = new Set(workloads.map(({ metadata }) => metadata.namespace));
  const diagnose = (name: string, object: KubernetesObject | undefined): Diagnosis | null => {
    const lost = {
      ...adviseRestore(cluster, name, (command) => `If it was deleted by mistake, restore it with \`${command}\`.`),
      progress: 'blocked',
      since: 0,
    } as const;
    if (object === undefined) return { ...lost, cause: 'it does not exist' };
    // The namespaces of Kubernetes itself need no workloads.
    const isEmptied = scope.criticalNamespaces?.includes(name) && !inUse.has(name) && !name.startsWith('kube-');
    return (
      diagnoseDeletion('Namespace', object) ??
      (isEmptied ? { ...lost, cause: 'it is critical and has no workload' } : null)
    );
  };
  return [...new Set([...(scope.namespaces ?? existing.keys()), ...(scope.criticalNamespaces ?? [])])].map((name) => {
    const object = existing.get(name);
    return { kind: kinds.namespace, object: object ?? { metadata: { name } }, diagnosis: diagnose(name, object) };
  });
}

function adviseRestore(cluster: string, namespace: string, describe: (command: string) => string): Advice {
  return adviseRecovery('namespace-restore', { cluster, backup: 'latest', namespaces: [namespace] }, describe);
}

function createPvcCheck(
  state: LiveState,
  losses: readonly LostClaim[],
  cluster: string,
): (pvc: PersistentVolumeClaim) => Diagnosis | null {
  const lost = new Map(losses.map((loss) => [`${loss.namespace}/${loss.name}`, loss]));
  const pvs = new Map(state.pvs.map((pv) => [pv.metadata.name, pv]));
  return (pvc) => {
    const { namespace, name, creationTimestamp } = pvc.metadata;
    const loss = lost.get(keyOf(pvc));
    if (loss !== undefined) {
      const { because, formerVolumeId: volumeId } = loss;
      const advice = adviseRecovery(
        'volume-rebind',
        { cluster, namespace, pvc: name, ...(volumeId && { force: true, volumeId, approval: 'required' }) },
        (command) => `Recover the volume with \`${command}\`.`,
      );
      return { cause: because, ...advice, progress: 'blocked', since: 0 };
    }
    const pv = pvs.get(pvc.spec.volumeName ?? '');
    const deletion = diagnoseDeletion('PVC', pvc) ?? (pv === undefined ? null : diagnoseDeletion('PV', pv));
    if (deletion !== null) return pv === undefined ? deletion : { ...deletion, ...adviseKeeping(cluster, pvc, pv) };
    if (pvc.status?.phase === 'Bound') return null;
    if (isAwaitingConsumer(pvc)) return null;
    const next = `Run \`${describeCommand('pvc', pvc)}\`.`;
    return { cause: 'it is Pending', next, progress: 'retrying', since: parseTime(creationTimestamp) };
  };
}

/** Once the deletion has finished, the reclaim policy Delete has destroyed the volume. */
function adviseKeeping(cluster: string, { metadata }: PersistentVolumeClaim, pv: PersistentVolume): Advice {
  const isPvOnly = metadata.deletionTimestamp === undefined;
  if (isPvOnly && getEbsVolumeId(pv) === null) {
    const retain = `kubectl patch pv ${pv.metadata.name} -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'`;
    return { next: `The PV stays until its PVC is deleted. To keep the volume after that, run \`${retain}\`.` };
  }
  return adviseRecovery('volume-rebind', { cluster, namespace: metadata.namespace, pvc: metadata.name }, (command) =>
    isPvOnly
      ? `The PV stays until its PVC is deleted. Replace it with \`${command}\`, which keeps the volume and restarts its pods.`
      : `If the data is needed, do not stop or restart its pods, because that completes the deletion. Keep the volume with \`${command}\`.`,
  );
}

/** Between its runs, no Pending pod shows that a CronJob cannot be scheduled. */
function createCronJobCheck(
  state: LiveState,
  { cluster, startedAt }: OutcomeCheckInput,
): (cronJob: Workload) => WorkloadDiagnosis | null {
  const byName = new Map(state.pvs.map((pv) => [pv.metadata.name, pv]));
  const pvs = new Map(state.pvcs.map((pvc) => [keyOf(pvc), byName.get(pvc.spec.volumeName ?? '')]));
  const usable = new Set(state.nodes.filter(isUsableWorker).map(zoneOf));
  return (cronJob) => {
    const { namespace } = cronJob.metadata;
    const volumes = listPvcNames(templateOf(cronJob) ?? { spec: {} })
      .flatMap((pvc) => {
        const pv = pvs.get(`${namespace}/${pvc}`);
        const zone = pv && getEbsVolumeId(pv) && zoneOfVolume(pv);
        return zone ? { pvc, zone, createdAt: parseTime(pv.metadata.creationTimestamp) ?? 0 } : [];
      })
      .sort((one, other) => other.createdAt - one.createdAt);
    const newest = volumes.find(({ zone }) => usable.has(zone)) ?? volumes[0];
    const apart = volumes.find(({ zone }) => zone !== newest?.zone);
    if (newest === undefined || apart === undefined) return null;
    const isOld = volumes.every(({ createdAt }) => createdAt < startedAt - 1000);
    const excuse = isOld ? 'this recovery did not move its PVCs' : null;
    return {
      cause: `its pods cannot be scheduled: PVC ${newest.pvc} is in ${newest.zone}, and PVC ${apart.pvc} in ${apart.zone}`,
      ...adviseRecovery(
        'volume-rebind',
        { cluster, namespace, pvc: apart.pvc, zone: newest.zone, force: true },
        (command) => `Move them to one zone, for example with \`${command}\`.`,
      ),
      progress: 'blocked',
      since: 0,
      unrelated: cronJob.spec.suspend ? 'it is suspended' : excuse,
    };
  };
}

function createServiceCheck(
  state: LiveState,
  workloads: readonly LiveWorkload[],
  { cluster, scope }: OutcomeCheckInput,
): (service: Service) => Diagnosis | null {
  const served = new Set(
    state.endpointSlices
      .filter(({ endpoints }) => endpoints?.some(({ conditions }) => conditions?.ready !== false))
      .map(({ metadata }) => `${metadata.namespace}/${metadata.labels?.['kubernetes.io/service-name']}`),
  );
  const byNamespace = groupBy(workloads, ({ object }) => object.metadata.namespace);
  return (service) => {
    const { metadata, spec } = service;
    const { namespace = '', ownerReferences = [] } = metadata;
    const deletion = diagnoseDeletion('Service', service);
    const hasSelector = spec.type !== 'ExternalName' && Object.keys(spec.selector ?? {}).length > 0;
    if (deletion !== null || !hasSelector || served.has(keyOf(service)) || state.forbidden.length > 0) return deletion;
    const backends = (byNamespace.get(namespace) ?? []).filter((workload) => isBackend(workload, service));
    const hasReadyPod = backends
      .flatMap(({ pods }) => pods)
      .some((pod) => isPodReady(pod) && selects({ matchLabels: spec.selector ?? {} }, pod.metadata.labels));
    if (hasReadyPod) {
      const next = `Check kube-controller-manager, and run \`${describeCommand('service', service)}\`.`;
      return { cause: 'it has Ready pods but no endpoints', next, progress: 'blocked', since: null };
    }
    // A backend is reported as a workload, or is scaled to zero. An operator's Service may be empty by design, such as one for read replicas.
    if (backends.length > 0 || ownerReferences.length > 0 || !scope.criticalNamespaces?.includes(namespace))
      return null;
    const advice = adviseRestore(
      cluster,
      namespace,
      (command) =>
        `If its workload was deleted, restore it with \`${command}\`. If the Service is unused, delete it or annotate it with ${marks.outcomeCheck}=ignore.`,
    );
    return {
      cause: 'it has no endpoints, and no workload matches its selector',
      ...advice,
      progress: 'blocked',
      since: 0,
    };
  };
}

export interface ObjectsInScope {
  readonly workloads: readonly LiveWorkload[];
  readonly cronJobs: readonly Workload[];
  readonly pvcs: readonly PersistentVolumeClaim[];
  readonly services: readonly Service[];
}

/** Undefined if the scope is not limited to some PVCs. */
export function listNamedPvcs({ pvc, pvcs }: OutcomeScope): readonly string[] | undefined {
  return pvc === undefined ? pvcs : [pvc];
}

/** Narrows the objects of the listed namespaces to those in scope. Pure. */
export function selectInScope(state: LiveState, all: readonly LiveWorkload[], scope: OutcomeScope): ObjectsInScope {
  const { resources, selector } = scope;
  if (scope.infrastructureOnly) return { workloads: all, cronJobs: state.cronJobs, pvcs: [], services: [] };
  const named = listNamedPvcs(scope);
  if (named !== undefined) {
    const users = all.filter((workload) => named.some((pvc) => usesPvc(workload, pvc)));
    // The pods of an operator such as CloudNativePG have no listed controller, and are replicas of one another all the same.
    const owners = new Set(users.flatMap((one) => (one.kind === kinds.pod ? listOwnerUids(one.object) : [])));
    const workloads = all.filter(
      (one) =>
        users.includes(one) || (one.kind === kinds.pod && listOwnerUids(one.object).some((id) => owners.has(id))),
    );
    const names = new Set([...named, ...workloads.flatMap(({ pods }) => pods.flatMap(listPvcNames))]);
    return {
      workloads,
      cronJobs: state.cronJobs.filter((one) => [...names].some((name) => workloadUsesClaim(one, name))),
      pvcs: state.pvcs.filter(({ metadata }) => names.has(metadata.name)),
      services: state.services.filter((service) => workloads.some((workload) => isBackend(workload, service))),
    };
  }
  const labels = (selector === undefined ? null : parseSelector(selector)) ?? {};
  const isSelected = ({ plural, kind }: Kind, { metadata }: KubernetesObject) =>
    selects(labels, metadata.labels) &&
    (resources?.some((name) => ['*', plural, kind.toLowerCase()].includes(name.split('.')[0] ?? '')) ?? true);
  return {
    workloads: all.filter(({ kind, object }) => isSelected(kind, object)),
    cronJobs: state.cronJobs.filter((object) => isSelected(kinds.cronJob, object)),
    pvcs: state.pvcs.filter((object) => isSelected(kinds.claim, object)),
    services: state.services.filter((object) => isSelected(kinds.service, object)),
  };
}

function listOwnerUids({ metadata }: KubernetesObject): readonly string[] {
  return (metadata.ownerReferences ?? []).map(({ uid }) => uid);
}

function usesPvc({ object: { metadata, spec }, pods }: LiveWorkload, pvc: string): boolean {
  const ofMember = (spec.volumeClaimTemplates ?? []).some(
    (template) => pvc.replace(/-\d+$/, '') === `${template.metadata.name}-${metadata.name}`,
  );
  return ofMember || [...pods, ...(spec.template ? [spec.template] : [])].flatMap(listPvcNames).includes(pvc);
}

function isBackend({ object, pods }: LiveWorkload, { spec: { selector = {} } }: Service): boolean {
  const labelSets = [object.spec?.template?.metadata?.labels, ...pods.map(({ metadata }) => metadata.labels)];
  return Object.keys(selector).length > 0 && labelSets.some((labels) => selects({ matchLabels: selector }, labels));
}
