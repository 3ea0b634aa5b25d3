/** Checks whether a snapshot can be restored, suggests an alternative, and chooses the restored revision. */

import type { HostFacts } from '../../../../activities/etcd/agent/host/contract.ts';
import type { SnapshotRecord } from '../../../../activities/etcd/cluster/contract.ts';
import {
  etcdFolder,
  maxPlausibleRevision,
  revisionMargin,
  revisionsPerSecond,
} from '../../../../contracts/etcd-snapshots.ts';
import { type Code, entryOf } from '../../../../errors/codes.ts';
import { formatTime, plural } from '../../../../lib/text.ts';
import { refuse } from '../../../engine/scenario.ts';
import { etcdVersionOf, minorOf, minorsAhead } from '../../../shared/etcd/host-state.ts';
import type { Refusal } from '../../../shared/etcd/refusals.ts';
import type { CheckedSnapshot, RequestedSnapshot, RestoreFacts, RestoreRevisions } from '../model.ts';

/** The snapshot's bytes are unusable. Every other refusal can be fixed. */
export const damageCodes: readonly Code[] = ['snapshot-tampered', 'snapshot-broken', 'no-etcd-snapshot'];

/** The refusal if no snapshot was found. */
export function missingSnapshot({ controlPlane, snapshots, survivors }: RestoreFacts, isNamed: boolean): Refusal {
  const { bucket } = controlPlane;
  const unusable = snapshots?.unusable.length ?? 0;
  const message =
    bucket === null
      ? 'the inventory has no etcd bucket'
      : unusable > 0
        ? `${bucket} has ${plural(unusable, 'snapshot')}, but none with a valid record`
        : `no snapshot in ${bucket}`;
  return refuse('no-etcd-snapshot', message, adviseWithoutSnapshot(controlPlane, survivors, isNamed));
}

/** Advice if no listed snapshot is usable. */
function adviseWithoutSnapshot(
  { bucket }: RestoreFacts['controlPlane'],
  survivors: RestoreFacts['survivors'],
  isNamed: boolean,
): string {
  const whole = `The data on ${survivors.map(({ host }) => host).join(', ')} is readable`;
  if (survivors.length > 0 && bucket === null) {
    return `${whole}: set the cluster's \`buckets.etcd\` in the inventory, then start again to rebuild etcd from it.`;
  }
  if (survivors.length > 0 && isNamed) return `${whole}: start again without \`snapshot\` to rebuild etcd from it.`;
  return (
    "No failed member has data to rebuild etcd from either. Copy a snapshot and its record (`<key>.json`) into the cluster's etcd bucket, under the `key` in the " +
    'record, or create a new cluster and restore the namespaces from Velero (cross-cluster-restore).'
  );
}

/**
 * Refuses a snapshot outside the inventory's etcd buckets or the cluster's prefix. Permission to start a recovery must
 * not allow loading arbitrary content into a cluster.
 */
export function checkSnapshotLocation(
  { bucket, key }: RequestedSnapshot,
  cluster: string,
  { bucket: own, snapshotBuckets = own === null ? [] : [own] }: RestoreFacts['controlPlane'],
): Refusal | null {
  if (!snapshotBuckets.includes(bucket)) {
    return refuse('snapshot-elsewhere', `${bucket} is not an etcd bucket in the inventory`);
  }
  if (key.startsWith(etcdFolder(cluster))) return null;
  return refuse('snapshot-elsewhere', `${key} is not under ${etcdFolder(cluster)}, the etcd prefix of ${cluster}`);
}

/** `known` is the number of hosts in the inventory, fenced ones included. */
export function checkSnapshotCompatibility(
  { key: asked, record }: Extract<CheckedSnapshot, { kind: 'good' }>,
  cluster: string,
  hosts: readonly HostFacts[],
  known: number,
  force: boolean,
): Refusal | null {
  if (record.cluster !== cluster) {
    return refuse('no-etcd-snapshot', `${asked} is a snapshot of ${record.cluster}, not of ${cluster}`);
  }
  if (record.key !== asked) {
    return refuse('snapshot-tampered', `the record next to ${asked} belongs to ${record.key}`);
  }
  if (record.members.length > known && !force) {
    return refuse(
      'hosts-missing',
      `the snapshot has ${plural(record.members.length, 'member')}, but the inventory has ${plural(known, 'host')}`,
      'Add every control-plane host to the inventory and install its agent, then start again. If the cluster was scaled down after the snapshot, start ' +
        'again with `force`, or with a different `snapshot`.',
    );
  }
  for (const facts of hosts) {
    const { host, kubernetesVersion, encryptionKeys } = facts;
    const version = etcdVersionOf(facts);
    if (minorOf(version ?? '') !== minorOf(record.etcdVersion)) {
      return refuse(
        'snapshot-version-skew',
        `the snapshot is from etcd ${record.etcdVersion}, but ${host} runs ${version}`,
        `On every host, set etcd ${minorOf(record.etcdVersion)} in the manifest and install etcdutl ${minorOf(record.etcdVersion)}, then start again.`,
      );
    }
    if ((minorsAhead(record.kubernetesVersion, kubernetesVersion) ?? 0) > 0) {
      return refuse(
        'snapshot-version-skew',
        `the snapshot is from Kubernetes ${record.kubernetesVersion}, but ${host} runs ${kubernetesVersion}, which may not be able to read its objects`,
        `Set Kubernetes ${minorOf(record.kubernetesVersion ?? '')} in the manifests of every host, then start again.`,
      );
    }
    const absent = record.encryptionKeys.filter((key) => !encryptionKeys.includes(key));
    if (absent.length > 0) {
      return refuse(
        'encryption-key-missing',
        `${host} lacks the encryption key ${absent.join(', ')} of the snapshot`,
        `Add ${absent.join(', ')} to the EncryptionConfiguration of every host, then start again. Without it, the restored Secrets cannot be decrypted.`,
      );
    }
  }
  return null;
}

/** The newest other listed snapshot with no known problem, or null. */
export function findAlternativeSnapshot(
  key: string,
  facts: RestoreFacts,
  cluster: string,
  hosts: readonly HostFacts[],
  force: boolean,
): SnapshotRecord | null {
  const { bucket } = facts.controlPlane;
  if (bucket === null) return null;
  const fits = (record: SnapshotRecord) => {
    const as = { kind: 'good', bucket, key: record.key, record } as const;
    return record.key !== key && checkSnapshotCompatibility(as, cluster, hosts, facts.hosts.length, force) === null;
  };
  return facts.snapshots?.records.find(fits) ?? null;
}

/** Extends a refusal's advice with an alternative snapshot, or with the remaining options. */
export function addAlternativeAdvice(
  refusal: Refusal,
  other: SnapshotRecord | null,
  { controlPlane, survivors }: RestoreFacts,
  isNamed: boolean,
): Refusal {
  const { bucket } = controlPlane;
  if (other === null || bucket === null) {
    if (refusal.next !== undefined || !damageCodes.includes(refusal.code)) return refusal;
    return {
      ...refusal,
      next: `${entryOf(refusal.code).next} ${adviseWithoutSnapshot(controlPlane, survivors, isNamed)}`,
    };
  }
  const instead = `start again with \`snapshot\` s3://${bucket}/${other.key} (taken at ${formatTime(other.takenAt)}).`;
  const first = refusal.code === 'format-unsupported' ? entryOf(refusal.code).next : refusal.next;
  const next = first === undefined ? `S${instead.slice(1)}` : `${first} Or ${instead}`;
  return { ...refusal, next };
}

/**
 * Signs that the snapshot comes from an earlier cluster with the same name, one clause each. The cluster id alone is
 * no sign, because every restore changes it. A rebuilt cluster has different keys.
 */
export function listForeignClusterSigns(
  record: SnapshotRecord,
  hosts: readonly HostFacts[],
  etcd: RestoreFacts['etcd'],
): readonly string[] {
  const keys = hosts.map(({ serviceAccountKey }) => serviceAccountKey);
  const otherKey = hosts.filter(
    ({ serviceAccountKey }) =>
      serviceAccountKey !== null && record.serviceAccountKey !== null && serviceAccountKey !== record.serviceAccountKey,
  );
  const ids = new Set((etcd?.statuses ?? []).map(({ clusterId }) => clusterId));
  const isSameId = ids.has(record.clusterId);
  const now = new Set([...(etcd?.members ?? []), ...hosts.map((host) => host.etcd)].map(({ peerUrl }) => peerUrl));
  const others = record.members.filter(({ peerUrl }) => !now.has(peerUrl)).map(({ name }) => name);
  const isSameKey = keys.some((key) => key !== null && key === record.serviceAccountKey);
  return [
    ...(otherKey.length > 0
      ? [`its service account key differs from that of ${otherKey.map(({ host }) => host).join(', ')}`]
      : []),
    ...(ids.size > 0 && !isSameId && others.length > 0
      ? [
          `it has cluster ID ${record.clusterId} and includes ${others.join(', ')}, which the current cluster ${[...ids].join(' and ')} does not`,
        ]
      : []),
    ...(!isSameId && !isSameKey && otherKey.length === 0
      ? ['neither its service account key nor its etcd cluster ID can be matched to this cluster']
      : []),
  ];
}

/**
 * A client that has seen a higher revision than etcd's current one keeps its watch open and receives no events, so the target must exceed
 * every revision that was ever served. The clock guarantees that when no data can be read. The known revisions guarantee it when the
 * cluster is ahead of the clock, after a manual bump or a clock error. The margin is small on purpose: a large one would put the
 * cluster ahead of the clock, and a later restore without readable data would then lower the revision.
 */
export function chooseRevisions(known: readonly number[], nowMs: number): RestoreRevisions {
  const highestKnown = Math.max(0, ...known.filter((revision) => revision < maxPlausibleRevision));
  const clock = Math.floor((nowMs * revisionsPerSecond) / 1000);
  return { highestKnown, target: Math.max(highestKnown + revisionMargin, clock) };
}

/** The revisions that running members report, and those in the db files of the hosts. */
export function revisionsOnHosts(hosts: readonly HostFacts[]): number[] {
  return hosts.flatMap(({ etcd }) => [etcd.status?.revision ?? 0, etcd.storedRevision ?? 0]);
}
