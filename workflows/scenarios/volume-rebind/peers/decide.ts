/** Whether a replica is the source of a lost primary, and what protects the peers if an older restore point is. Pure. */

import { timeOf } from '../../../../contracts/restore-points/lineage.ts';
import { formatList, formatTime } from '../../../../lib/text.ts';
import { type Amendment, checkRpo } from '../draft.ts';
import { describeFreshSnapshot } from '../ebs/move-zone.ts';
import { classifyLoss, type SourceChoice, stopWithRefusal } from '../ebs/source-choice.ts';
import type { RebindFacts, RebindPlanData, RebindPoint, RebindRequest, SurvivingPeer } from '../model.ts';
import { formatCommand } from '../options.ts';

/** Why the peer's volume cannot become the primary's, or null. */
function findObstacle(peer: SurvivingPeer): string | null {
  if (peer.obstacle !== null) return peer.obstacle;
  if (!peer.ec2Volume?.shape) return 'it has no readable EBS volume';
  return peer.state === null ? "it does not answer as a replica of this PVC's pod" : peer.state.obstacle;
}

/** The replica that the input names, or else one that shows newer data than `best`. Null if a restore point is the source. */
export function chooseReplica(
  { input, settings }: RebindRequest,
  facts: RebindFacts,
  best: RebindPoint | null,
): SourceChoice | null {
  const { fromReplica, snapshotId, backup, force, prefer } = input;
  const { peers = [], ec2Volume: own } = facts;
  const loss = classifyLoss(own, facts.cluster.volume?.zone ?? null);
  // `force` and `asOf` give up the current data, which the replicas have too.
  const wantsNewest = (snapshotId ?? backup) === undefined && !force && prefer !== 'fastest' && loss.kind === 'lost';
  const isNewer = ({ state }: SurvivingPeer): boolean =>
    Date.parse(state?.dataAt ?? '') > (best === null ? 0 : timeOf(best));
  const peer = peers.find((one) =>
    fromReplica === undefined
      ? wantsNewest && findObstacle(one) === null && isNewer(one)
      : one.claims.includes(fromReplica),
  );
  const obstacle = peer === undefined ? 'it is not a peer with an intact volume' : findObstacle(peer);
  const [replica] = peer?.volumes ?? [];
  if (obstacle !== null || replica === undefined || !peer?.ec2Volume?.shape)
    return fromReplica === undefined
      ? null
      : stopWithRefusal('invalid-input', `fromReplica: PVC ${fromReplica} cannot be the source, because ${obstacle}`);
  if (loss.kind === 'unknown' && !force) return stopWithRefusal('volume-state-unknown', loss.basis);
  return {
    kind: 'snapshot',
    own,
    loss,
    snapshot: describeFreshSnapshot(peer.ec2Volume, peer.ec2Volume.shape),
    fresh: { volumeId: replica.volumeId, clusterName: settings.awsClusterName ?? input.cluster, replica },
    reason: loss.basis,
    doubts: [
      `the primary gets the data of its replica on PVC ${replica.name}${isNewer(peer) ? ', which has newer data than any restore point' : ''}`,
    ],
    warnings: [
      'the primary stays stopped until the snapshot of the replica completes',
      ...(best === null
        ? []
        : [
            `to restore ${best.id} of ${formatTime(best.time)} instead, name it as ${best.kind === 'tool-copy' ? 'backup' : 'snapshotId'}`,
          ]),
    ],
  };
}

/** What a plan says and does about the other pods that hold the same data. */
export function explainPeers(
  request: RebindRequest,
  facts: RebindFacts,
  plan: { readonly work: RebindPlanData; readonly chosen: RebindPoint | null; readonly now: number },
): Amendment[] {
  const { source, dataFrom } = plan.work;
  const { peers = [], cluster } = facts;
  const fresh = source.kind === 'ebs-snapshot' ? source.fresh : undefined;
  if (dataFrom === 'now' && fresh?.replica === undefined) return [];
  // The operator may also name an existing snapshot of a replica.
  const sourceVolume = fresh?.volumeId ?? plan.chosen?.volume;
  const origin = peers.find(
    ({ role, volumes }) => role === 'replica' && volumes.some(({ volumeId }) => volumeId === sourceVolume),
  );
  const promotes =
    origin !== undefined && cluster.replication?.database === 'postgresql' && cluster.replication.role !== 'replica';
  const replicaClaims = peers.flatMap(({ state, claims }) => (state === null ? [] : claims)).sort();
  return [
    { work: { ...(promotes && { promotes }), ...(replicaClaims.length > 0 && { replicaClaims }) } },
    fresh === undefined
      ? protectPeers(request, facts)
      : describeReplicaLoss(request, origin?.state?.dataAt ?? null, plan.now),
  ];
}

function describeReplicaLoss({ settings }: RebindRequest, dataAt: string | null, now: number): Amendment {
  const recoveryPoint =
    dataAt === null
      ? { seconds: null, basis: 'the replica does not report when it last reached the primary' }
      : {
          seconds: Math.max(0, Math.round((now - Date.parse(dataAt)) / 1000)),
          basis: `the replica followed the primary at least until ${formatTime(dataAt)}; only writes that had not reached it are lost`,
        };
  return { recoveryPoint, conditions: [checkRpo(recoveryPoint, settings.targets.recoveryPointSeconds)] };
}

/** A member that starts from old data can disturb its quorum, and a primary makes its replicas discard theirs. */
function protectPeers(request: RebindRequest, facts: RebindFacts): Amendment {
  const { returnsWith = [] } = request;
  const peers = (facts.peers ?? []).filter(({ claims }) => !claims.every((claim) => returnsWith.includes(claim)));
  const { selfReplicating, replication, operator, siblings = [] } = facts.cluster;
  const hasOtherPods = returnsWith.length > siblings.length + 1;
  if (peers.length === 0 && hasOtherPods) return {};
  const warnings = operator?.procedure ? [operator.procedure] : advisePeers(request, facts);
  if (peers.length === 0 && selfReplicating === undefined) return { warnings };
  const names = peers.length === 0 ? '' : ` in PVC ${formatList(peers.flatMap(({ claims }) => claims))}`;
  const evidence = selfReplicating ?? `several workloads run ${replication?.system}`;
  const doubt = `the application replicates its own data (${evidence}), so PVC ${request.input.pvc} gets older data than its peers have${names}`;
  // Other systems elect a leader among the members with the newest data.
  const mayLead = replication?.database && replication.role !== 'replica' && peers.length > 0;
  if (!mayLead) return { warnings, doubts: [`${doubt}; rebuilding the member from them loses nothing`] };
  const peerVolumes = peers.find(({ volumes }) => volumes.length > 0)?.volumes;
  const protection = peerVolumes
    ? `PVC ${formatList(peerVolumes.map(({ name }) => name))} is snapshotted first`
    : 'take a snapshot of one yourself: they are not on EBS';
  return {
    warnings,
    doubts: [`${doubt}; replication may overwrite their newer data, so ${protection}`],
    work: { ...(peerVolumes && { peerVolumes }) },
  };
}

/** The way that keeps the peers' data, if there is one. */
function advisePeers({ input, returnsWith }: RebindRequest, facts: RebindFacts): string[] {
  const { cluster, namespace, pvc, asOf, force } = input;
  const { peers = [] } = facts;
  if (returnsWith !== undefined) return [];
  const [fromReplica] = peers.find((one) => findObstacle(one) === null)?.claims ?? [];
  if (asOf !== undefined) {
    if (fromReplica === undefined || facts.cluster.replication?.role === 'replica') return [];
    const command = formatCommand({ cluster, namespace, pvc, fromReplica, force: true });
    return [`if only this volume is damaged, restore the replica's newer data instead: ${command}`];
  }
  if (facts.cluster.replication?.role === 'replica') {
    const pod = facts.cluster.consumers.find(({ claimTemplate }) => claimTemplate !== null)?.pods[0]?.name;
    if (pod === undefined || !peers.some(({ role }) => role === 'primary')) return [];
    return [
      `to rebuild the replica on an empty volume instead, run: kubectl -n ${namespace} delete pvc/${pvc} pod/${pod}`,
    ];
  }
  if (fromReplica !== undefined)
    return [
      `to restore the replica's data instead, run: ${formatCommand({ cluster, namespace, pvc, fromReplica, ...(force && { force }) })}`,
    ];
  const replica = peers.find(({ role }) => role === 'replica');
  return replica
    ? [
        `PVC ${formatList(replica.claims)} cannot be the source, because ${findObstacle(replica)}; to keep its data in service, promote that replica yourself`,
      ]
    : [];
}
