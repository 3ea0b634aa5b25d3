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
      ? 'the inventory names no bucket for etcd'
      : unusable > 0
        ? `none of the ${unusable} snapshots in ${bucket} has a record that fits it`
        : `no snapshot in ${bucket}`;
  return refuse('no-etcd-snapshot', message, adviseWithoutSnapshot(controlPlane, survivors, isNamed));
}

/** Advice if no listed snapshot is usable. */
function adviseWithoutSnapshot(
  { bucket }: RestoreFacts['controlPlane'],
  survivors: RestoreFacts['survivors'],
  isNamed: boolean,
): string {
  const whole = `The data on ${survivors.map(({ host }) => host).join(', ')} can be opened`;
  if (survivors.length > 0 && bucket === null) {
    return `${whole}: name a bucket (\`buckets.etcd\` of the cluster in the inventory), then start again to rebuild etcd from it.`;
  }
  if (survivors.length > 0 && isNamed) return `${whole}: start again without \`snapshot\` to rebuild etcd from it.`;
  return (
    'There is no data of a lost member to rebuild etcd from either. Copy a snapshot and its record (`<key>.json`) into the bucket of the cluster, under the `key` that the ' +
    'record names, or build a new cluster and restore its namespaces from Velero (cross-cluster-restore).'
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
    return refuse('snapshot-elsewhere', `the inventory names no etcd bucket ${bucket}`);
  }
  if (key.startsWith(etcdFolder(cluster))) return null;
  return refuse(
    'snapshot-elsewhere',
    `${key} is not below ${etcdFolder(cluster)}, where everything of etcd of ${cluster} is kept`,
  );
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
    return refuse('snapshot-tampered', `the record beside ${asked} is that of ${record.key}`);
  }
  if (record.members.length > known && !force) {
    return refuse(
      'hosts-missing',
      `the snapshot is of ${record.members.length} members, the inventory has ${known} hosts`,
      'Name every control-plane host in the inventory, each with its agent, then start again. Where the cluster has become smaller since, start ' +
        'again with `force`, or with an earlier or later `snapshot`.',
    );
  }
  for (const facts of hosts) {
    const { host, kubernetesVersion, encryptionKeys } = facts;
    const version = etcdVersionOf(facts);
    if (minorOf(version ?? '') !== minorOf(record.etcdVersion)) {
      return refuse(
        'snapshot-version-skew',
        `the snapshot is of etcd ${record.etcdVersion}, ${host} runs ${version}`,
        `Put etcd ${minorOf(record.etcdVersion)} into the manifest of every host, and etcdutl ${minorOf(record.etcdVersion)} beside its agent, then start again.`,
      );
    }
    if ((minorsAhead(record.kubernetesVersion, kubernetesVersion) ?? 0) > 0) {
      return refuse(
        'snapshot-version-skew',
        `the snapshot is of Kubernetes ${record.kubernetesVersion}, ${host} runs ${kubernetesVersion}, which may not know what it holds`,
        `Put Kubernetes ${minorOf(record.kubernetesVersion ?? '')} into the manifests of every host, then start again.`,
      );
    }
    const absent = record.encryptionKeys.filter((key) => !encryptionKeys.includes(key));
    if (absent.length > 0) {
      return refuse(
        'encryption-key-missing',
        `${host} lacks the encryption key ${absent.join(', ')} of the snapshot`,
        `Put ${absent.join(', ')} back into the EncryptionConfiguration of every host, then start again; without it no Secret can be read.`,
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
  const instead = `start again with \`snapshot\` s3://${bucket}/${other.key} (of ${other.takenAt}).`;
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
      ? [`its service-account key is not that of ${otherKey.map(({ host }) => host).join(', ')}`]
      : []),
    ...(ids.size > 0 && !isSameId && others.length > 0
      ? [
          `it is of cluster ${record.clusterId} with ${others.join(', ')}, and now there is ${[...ids].join(' and ')} without`,
        ]
      : []),
    ...(!isSameId && !isSameKey && otherKey.length === 0
      ? ['neither a service-account key nor an id of etcd shows that it is of this one']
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
