import { fault as apiServerDown } from './api-server-down.ts';
import { fault as awsCapacityOut } from './aws/aws-capacity-out.ts';
import { fault as awsDeletedVolumesDenied } from './aws/aws-deleted-volumes-denied.ts';
import { fault as awsError } from './aws/aws-error.ts';
import { fault as awsLatency } from './aws/aws-latency.ts';
import { fault as awsReplyLost } from './aws/aws-reply-lost.ts';
import { fault as awsSizes } from './aws/aws-sizes.ts';
import { fault as awsSlowSnapshots } from './aws/aws-slow-snapshots.ts';
import { fault as awsThrottled } from './aws/aws-throttled.ts';
import { fault as awsVolumeError } from './aws/aws-volume-error.ts';
import { fault as backupPartial } from './backup-tools/backup-partial.ts';
import { fault as bslStale } from './backup-tools/bsl-stale.ts';
import { fault as bslUnavailable } from './backup-tools/bsl-unavailable.ts';
import { fault as kastenDown } from './backup-tools/kasten-down.ts';
import { fault as pluginMissing } from './backup-tools/plugin-missing.ts';
import { fault as veleroDown } from './backup-tools/velero-down.ts';
import { fault as veleroRestartedMidway } from './backup-tools/velero-restarted-midway.ts';
import { fault as claimDeleted } from './claim-deleted.ts';
import { fault as crdMissingOnTarget } from './crd-missing-on-target.ts';
import { fault as dbCorruptPage } from './databases/db-corrupt-page.ts';
import { fault as dbMissingRows } from './databases/db-missing-rows.ts';
import { fault as dbNotReady } from './databases/db-not-ready.ts';
import { fault as execDrops } from './databases/exec-drops.ts';
import { fault as http500 } from './databases/http-500.ts';
import { fault as redisEmptyMaster } from './databases/redis-empty-master.ts';
import { fault as disaster } from './disaster.ts';
import { fault as badWrite } from './etcd/bad-write.ts';
import { fault as crashBackOff } from './etcd/crash-back-off.ts';
import { fault as etcdCertificatesExpired } from './etcd/etcd-certificates-expired.ts';
import { fault as etcdCorruptAll } from './etcd/etcd-corrupt-all.ts';
import { fault as etcdCorruptMember } from './etcd/etcd-corrupt-member.ts';
import { fault as etcdDataDeleted } from './etcd/etcd-data-deleted.ts';
import { fault as etcdDivergedMember } from './etcd/etcd-diverged-member.ts';
import { fault as etcdNoSpace } from './etcd/etcd-no-space.ts';
import { fault as etcdPeersCut } from './etcd/etcd-peers-cut.ts';
import { fault as etcdPeersRefused } from './etcd/etcd-peers-refused.ts';
import { fault as etcdQuorumLost } from './etcd/etcd-quorum-lost.ts';
import { fault as etcdSlowDisk } from './etcd/etcd-slow-disk.ts';
import { fault as etcdSnapshotTampered } from './etcd/etcd-snapshot-tampered.ts';
import { fault as etcdutlOld } from './etcd/etcdutl-old.ts';
import { fault as hostUnreachable } from './etcd/host-unreachable.ts';
import { fault as kubeletDown } from './etcd/kubelet-down.ts';
import type { Fault, FaultParameters } from './fault.ts';
import { fault as namespaceDeleted } from './namespace-deleted.ts';
import { fault as namespaceTerminating } from './namespace-terminating.ts';
import { fault as networkPoliciesIgnored } from './network-policies-ignored.ts';
import { fault as allNodesNotReady } from './nodes/all-nodes-not-ready.ts';
import { fault as kubeletBlind } from './nodes/kubelet-blind.ts';
import { fault as launchSuspended } from './nodes/launch-suspended.ts';
import { fault as launchTemplateBroken } from './nodes/launch-template-broken.ts';
import { fault as lifecycleHookStuck } from './nodes/lifecycle-hook-stuck.ts';
import { fault as nodesDead } from './nodes/nodes-dead.ts';
import { fault as nodesPartitioned } from './nodes/nodes-partitioned.ts';
import { fault as zoneDown } from './nodes/zone-down.ts';
import { fault as zoneStopped } from './nodes/zone-stopped.ts';
import { fault as regionDown } from './region-down.ts';
import { fault as temporalDown } from './temporal-down.ts';
import { fault as volumeDeleted } from './volume-deleted.ts';
import { fault as webhookBackendMissing } from './webhook-backend-missing.ts';

/** Every fault that `break` and `heal` know, in the order that the help prints. */
export const faults: readonly Fault[] = [
  disaster,
  volumeDeleted,
  claimDeleted,
  nodesDead,
  zoneDown,
  zoneStopped,
  regionDown,
  nodesPartitioned,
  allNodesNotReady,
  apiServerDown,
  temporalDown,
  awsThrottled,
  awsReplyLost,
  awsError,
  awsLatency,
  awsSizes,
  awsSlowSnapshots,
  awsVolumeError,
  awsDeletedVolumesDenied,
  awsCapacityOut,
  launchSuspended,
  launchTemplateBroken,
  lifecycleHookStuck,
  etcdCertificatesExpired,
  etcdCorruptAll,
  etcdCorruptMember,
  etcdDataDeleted,
  etcdDivergedMember,
  etcdNoSpace,
  etcdPeersCut,
  etcdPeersRefused,
  etcdQuorumLost,
  etcdSlowDisk,
  etcdSnapshotTampered,
  etcdutlOld,
  crashBackOff,
  hostUnreachable,
  kubeletDown,
  kubeletBlind,
  badWrite,
  kastenDown,
  veleroDown,
  veleroRestartedMidway,
  bslUnavailable,
  bslStale,
  pluginMissing,
  backupPartial,
  webhookBackendMissing,
  namespaceTerminating,
  namespaceDeleted,
  crdMissingOnTarget,
  dbCorruptPage,
  dbMissingRows,
  dbNotReady,
  execDrops,
  networkPoliciesIgnored,
  redisEmptyMaster,
  http500,
];

export function findFault(name: string): Fault {
  const found = faults.find((fault) => fault.name === name);
  if (!found) throw new Error(`unknown fault ${name}; known: ${faults.map((fault) => fault.name).join(', ')}`);
  return found;
}

/** Fills in defaults; throws on a parameter that the fault does not know or that is missing. */
export function completeParameters(fault: Fault, given: FaultParameters, action: 'break' | 'heal'): FaultParameters {
  const known = new Set(fault.parameters.map((parameter) => parameter.name));
  for (const name of Object.keys(given)) {
    if (!known.has(name)) {
      const list = [...known].map((entry) => `--${entry}`).join(', ') || 'none';
      throw new Error(`${fault.name} has no parameter --${name}; it takes: ${list}`);
    }
  }
  const complete: Record<string, string> = { ...given };
  for (const parameter of fault.parameters) {
    if (complete[parameter.name] !== undefined) continue;
    if (parameter.default !== undefined) complete[parameter.name] = parameter.default;
    else if (action === 'break') throw new Error(`${fault.name} needs --${parameter.name}: ${parameter.summary}`);
  }
  return complete;
}
