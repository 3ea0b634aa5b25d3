/**
 * K10 replaces the claims and workloads that a RestoreAction covers, data included. So:
 * 1. The action names, one by one, the objects that the plan creates and that are still missing.
 * 2. It is never made with an empty list, which to K10 means everything.
 * 3. Every claim that exists is excluded by name as well, so that none comes along with its workload.
 */
import { fieldsOf } from '../../contracts/plain-objects.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { ensureNamespace } from '../backup-stores/ensure-namespace.ts';
import { kinds } from '../kubernetes/kinds.ts';
import { recoveryMarks } from '../kubernetes/marks.ts';
import type { KubernetesObject, KubernetesPort } from '../kubernetes/port.ts';
import type { ListedObjectsInput, PlannedObject } from '../restores/contract.ts';
import type { PlanDependencies } from '../restores/dependencies.ts';
import { LiveKinds } from '../restores/objects/live-kinds.ts';
import { nameOf } from '../restores/objects/summarize.ts';
import { readList } from '../restores/stored-list.ts';
import { claims, readHoldings } from './artifacts.ts';
import type { Presence, StartKastenInput } from './contract.ts';
import { actionKinds, kastenKinds } from './kinds.ts';

export async function startRestore(deps: PlanDependencies, input: StartKastenInput): Promise<void> {
  const { name, point, transforms } = input;
  const { target: namespace, profile } = point;
  const cluster = deps.clusters.cluster(input.cluster);
  const signal = deps.pace.signal();
  const existing = await cluster.read(actionKinds.restore, { namespace, name }, signal);
  if (existing !== null) {
    const subject = fieldsOf(fieldsOf(existing.spec).subject);
    if (
      (await contentOf(cluster, { namespace: String(subject.namespace), name: String(subject.name) })) === point.content
    )
      return;
    throw new RekindleError(
      'drifted',
      `RestoreAction ${namespace}/${name} exists, and does not restore ${point.content}`,
    );
  }
  if ((await readHoldings(cluster, point.content, signal)).digest !== point.digest) {
    throw new RekindleError(
      'drifted',
      `RestorePointContent ${point.content} is not the one that the plan was made from`,
    );
  }
  const filters = await filtersOf(deps, input);
  await ensureNamespace(cluster, { name: namespace, labels: {}, annotations: {} }, input);
  const { apiVersion, kind } = kastenKinds.restorePoint;
  await cluster.create<KubernetesObject>(actionKinds.restore, {
    metadata: { namespace, name, annotations: recoveryMarks(input) },
    spec: {
      subject: { apiVersion, kind, ...(await ensurePoint(cluster, input)) },
      ...{ targetNamespace: namespace, filters },
      ...(profile !== null && { profile }),
      ...(transforms.length > 0 && { transforms }),
    },
  });
}

async function filtersOf(deps: PlanDependencies, input: StartKastenInput) {
  const { target: namespace } = input.point;
  const { present, missing } = await lookFor(deps, input, namespace);
  const existing = await deps.clusters.cluster(input.cluster).list(kinds.claim, { namespace }, deps.pace.signal());
  const kept = existing.map(({ metadata }) => metadata.name);
  const inTheWay = [...present, ...missing].find(({ resource, name }) => resource === claims && kept.includes(name));
  if (inTheWay !== undefined) {
    throw new RekindleError(
      'kasten-claim-exists',
      `${nameOf(inTheWay)} was to be restored and exists by now: K10 would replace its data`,
    );
  }
  if (missing.length === 0)
    throw new RekindleError('drifted', `everything that was to be restored in ${namespace} exists by now`);
  return {
    includeResources: missing.map(({ resource: full, name }) => {
      const [resource, ...group] = full.split('.');
      return { ...(group.length > 0 && { group: group.join('.') }), resource, name };
    }),
    ...(kept.length > 0 && { excludeResources: kept.map((name) => ({ resource: claims, name })) }),
  };
}

interface PointRef {
  readonly namespace: string;
  readonly name: string;
}

/** Null where there is no such RestorePoint. */
async function contentOf(cluster: KubernetesPort, ref: PointRef): Promise<unknown> {
  const found = await cluster.read(kastenKinds.restorePoint, ref);
  return found === null ? null : fieldsOf(fieldsOf(found.spec).restorePointContentRef).name;
}

/** A RestorePoint of the approved content: K10's own, or a new one where that went with its namespace. */
async function ensurePoint(cluster: KubernetesPort, input: StartKastenInput): Promise<PointRef> {
  const { from, target, name, content } = input.point;
  const original = { namespace: from, name };
  if ((await contentOf(cluster, original)) === content) return original;
  const own = { namespace: target, name: `rekindle-${input.recoveryId}` };
  const found = await contentOf(cluster, own);
  if (found === content) return own;
  if (found !== null)
    throw new RekindleError('drifted', `RestorePoint ${target}/${own.name} does not refer to ${content}`);
  await cluster.create<KubernetesObject>(kastenKinds.restorePoint, {
    metadata: { ...own, annotations: recoveryMarks(input) },
    spec: { restorePointContentRef: { name: content } },
  });
  return own;
}

/** The objects that the plan creates in a namespace. A kind that does not answer is an error: its objects are not known to be missing. */
async function lookFor({ clusters, regions, pace }: PlanDependencies, input: ListedObjectsInput, namespace: string) {
  const planned = await readList<PlannedObject>(regions, input.lists.region, input.list, pace.signal());
  const live = await LiveKinds.of(clusters.cluster(input.cluster), pace.signal());
  const present: PlannedObject[] = [];
  const missing: PlannedObject[] = [];
  for (const object of planned.filter((one) => one.action === 'create' && one.namespace === namespace)) {
    const found = await live.find(object.resource, namespace, object.name);
    const silence = live.silence(object.resource);
    if (silence !== null) throw new RekindleError('unavailable', silence);
    (found === null ? missing : present).push(object);
  }
  return { present, missing };
}

export async function findRestored(
  deps: PlanDependencies,
  input: ListedObjectsInput & { readonly namespace: string },
): Promise<Presence> {
  const { present, missing } = await lookFor(deps, input, input.namespace);
  const counted = (objects: readonly PlannedObject[]) => ({
    count: objects.length,
    samples: objects.slice(0, 10).map(nameOf),
  });
  return { present: counted(present), missing: counted(missing) };
}
