/** Finds the operator behind a PVC and its pods, and tells how its custom resource is paused. */

import type { OperatorMatch } from '../../../contracts/operators/match.ts';
import { describeProcedure, findOperator, isAutomated, isCloudNativePg } from '../../../contracts/operators/match.ts';
import type { OperatorAccess } from '../../../contracts/operators/schema.ts';
import { cloudNativePg, type OperatorRow } from '../../../contracts/operators/table.ts';
import { findMemberName } from '../../../contracts/operators/wal-archive.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { fieldsOf } from '../../../lib/objects.ts';
import { type Kind, kind, kinds } from '../api/kinds.ts';
import { controllerOf, type PersistentVolumeClaim, type Pod, type Workload } from '../api/objects.ts';
import type { KubernetesObject, KubernetesPort } from '../api/port.ts';
import type { ClaimOperator, Reconciler } from './contract.ts';
import { podUsesClaim, templateUseOf, workloadUsesClaim } from './workload-reference.ts';

export interface FoundOperator extends OperatorMatch {
  /** Its custom resource, if Rekindle can pause it. */
  readonly resource?: { readonly object: KubernetesObject; readonly reconciler: Required<Reconciler> };
  readonly isForbidden?: true;
  readonly procedure: string | undefined;
}

interface Namespace {
  readonly pods: readonly Pod[];
  readonly workloads: readonly Workload[];
  readonly claim: PersistentVolumeClaim | null;
}

export function toOperatorKind(resource: Pick<OperatorRow, 'apiVersion' | 'kind' | 'plural'>): Kind {
  return kind(resource.apiVersion, resource.kind, resource.plural);
}

export function toOperatorAccess(row: OperatorRow & Pick<OperatorAccess, 'pause'>): OperatorAccess {
  const { apiVersion, plural, pause, nameLabel, healthyCondition } = row;
  return {
    ...{ apiVersion, plural, pause },
    ...(nameLabel !== undefined && { nameLabel }),
    ...(healthyCondition !== undefined && { healthyCondition }),
  };
}

export async function readOperator(
  port: KubernetesPort,
  rows: readonly OperatorRow[],
  { namespace, pvc }: { readonly namespace: string; readonly pvc: string },
  contents: Namespace,
  signal: AbortSignal,
): Promise<FoundOperator | null> {
  const pods = contents.pods.filter(({ spec }) => podUsesClaim(spec, pvc));
  const workloads = contents.workloads.filter((one) => workloadUsesClaim(one, pvc));
  const objects = [...pods, ...workloads, ...(contents.claim === null ? [] : [contents.claim])];
  const match =
    findOperator(
      rows,
      objects.map(({ metadata }) => metadata),
    ) ?? (objects.length === 0 ? await findByPvcName(port, rows, namespace, pvc, signal) : null);
  if (match === null) return null;
  const ordinal = workloads[0] && templateUseOf(workloads[0], pvc)?.ordinal;
  const pod = pods[0]?.metadata.name ?? (ordinal === undefined ? 'POD' : `${workloads[0]?.metadata.name}-${ordinal}`);
  const found = { ...match, procedure: describeProcedure(match, { namespace, pod, pvc }) };
  const { row, name } = match;
  if (!isAutomated(row) || row.pause === undefined) return found;
  const object = await port.read(toOperatorKind(row), { namespace, name }, signal).catch(markForbidden);
  if (object === 'forbidden') return { ...found, isForbidden: true };
  if (object === null) return found;
  const operator = toOperatorAccess({ ...row, pause: row.pause });
  return { ...found, resource: { object, reconciler: { kind: row.kind, namespace, name, operator } } };
}

/** CloudNativePG does not recreate the pods of deleted PVCs, so only the name is left. */
async function findByPvcName(
  port: KubernetesPort,
  rows: readonly OperatorRow[],
  namespace: string,
  pvc: string,
  signal: AbortSignal,
): Promise<OperatorMatch | null> {
  const row = rows.find(isCloudNativePg);
  if (row === undefined || !/-\d/.test(pvc)) return null;
  const clusters = await port.list(toOperatorKind(row), { namespace }, signal).catch(markForbidden);
  const names = clusters === 'forbidden' ? [] : clusters.map(({ metadata }) => metadata.name);
  const name = names.find((one) => findMemberName(one, pvc) !== null);
  return name === undefined ? null : { row, name };
}

function markForbidden(error: unknown): 'forbidden' {
  if (error instanceof RekindleError && error.code === 'forbidden') return 'forbidden';
  throw error;
}

export function summarizeOperator({ row, resource, procedure }: FoundOperator): ClaimOperator {
  return {
    name: row.name,
    ...(procedure !== undefined && { procedure }),
    ...(resource && { resource: resource.reconciler }),
    ...(row.rebuildsMembers && { rebuildsMembers: true }),
  };
}

/** When `initdb` created the data of a CloudNativePG Cluster, in milliseconds: the upper half of its system identifier. */
export function getInitTime(cluster: KubernetesObject): number | null {
  const { systemID } = fieldsOf(cluster.status);
  return typeof systemID === 'string' && /^\d+$/.test(systemID) ? Number(BigInt(systemID) >> 32n) * 1000 : null;
}

/** The PVC of a cloned member is new, but its data is as old as the database, or else as its peers. Null for any other PVC. */
export async function readInitTime(
  port: KubernetesPort,
  rows: readonly OperatorRow[],
  { metadata: { namespace = '', name: pvc, labels } }: PersistentVolumeClaim,
  signal: AbortSignal,
): Promise<number | null> {
  const name = labels?.[cloudNativePg.nameLabel];
  if (name !== undefined) {
    const cluster = await port.read(toOperatorKind(cloudNativePg), { namespace, name }, signal).catch(markForbidden);
    return cluster === null || cluster === 'forbidden' ? null : getInitTime(cluster);
  }
  const rebuilding = rows.filter((row) => row.rebuildsMembers && !isCloudNativePg(row));
  if (rebuilding.length === 0) return null;
  const pods = await port.list<Pod>(kinds.pod, { namespace }, signal);
  const own = pods.filter(({ spec }) => podUsesClaim(spec, pvc));
  const match = findOperator(
    rebuilding,
    own.map(({ metadata }) => metadata),
  );
  if (match === null) return null;
  // A shared PVC, or that of a backup Job, says nothing about the members' data.
  const peers = pods.filter(
    (pod) =>
      !own.includes(pod) &&
      controllerOf(pod)?.kind !== 'Job' &&
      findOperator([match.row], [pod.metadata])?.name === match.name,
  );
  const isOf = (users: readonly Pod[], name: string): boolean => users.some(({ spec }) => podUsesClaim(spec, name));
  const times = (await port.list(kinds.claim, { namespace }, signal))
    .filter(({ metadata }) => isOf(peers, metadata.name) && !isOf(own, metadata.name))
    .map(({ metadata }) => Date.parse(metadata.creationTimestamp ?? ''));
  return times.length === 0 ? null : Math.min(...times);
}
