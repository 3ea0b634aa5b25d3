import type { VolumeFacts } from '../../../activities/ec2/contract.ts';
import { listOwnNames } from '../../../contracts/cluster-tags.ts';
import { marks } from '../../../contracts/marks.ts';
import type { Admitted } from '../../../contracts/recovery/input.ts';
import { standingOf } from '../claim-plan.ts';
import type { VolumeRebindInput } from '../contract.ts';
import type { RebindFacts } from '../facts.ts';
import { chooseVolume } from './choose-volume.ts';
import { exclusivity } from './exclusive-use.ts';
import { describeHealth, refuseImpaired } from './impaired.ts';
import { judgeLoss } from './loss.ts';
import { namesInTags } from './names-in-tags.ts';
import { cameBackEmpty } from './other-volumes.ts';
import { fromSnapshot } from './snapshot-source.ts';
import { refuse, type SourceChoice } from './source-choice.ts';
import { stillHeld } from './still-held.ts';

/**
 * A living volume before any snapshot: it has everything, a snapshot only what was there when it was taken. The operator's choice
 * (`force`) alone passes a living volume by, and then the plan names it. Pure.
 */
export function chooseSource(admitted: Admitted<VolumeRebindInput>, facts: RebindFacts): SourceChoice {
  const { input } = admitted;
  const { force = false, volumeId } = input;
  const { claim, volume, consumers } = facts.cluster;
  const current = judgeLoss(facts.ec2Volume, volume?.zone ?? null);
  // A claim that was created again by hand may name a PersistentVolume that still waits for the earlier one: it never binds.
  const reserved = volume?.claimUid ?? null;
  const inPlace = standingOf(claim) === 'bound' && volume !== null && (reserved === null || reserved === claim?.uid);
  if (inPlace && current.kind === 'alive' && (!force || volumeId === facts.ec2Volume?.volumeId)) {
    const impaired = facts.ec2Volume && refuseImpaired(facts.ec2Volume, input);
    if (impaired) return impaired;
    const health = facts.ec2Volume && describeHealth(facts.ec2Volume);
    const [emptied, held] = [cameBackEmpty(facts, namesInTags(admitted, facts)), stillHeld(consumers)];
    const message = `${current.basis}${health ? `, but ${health}` : ''}${emptied}${held}`;
    if (emptied !== '') return refuse('claim-perhaps-emptied', message);
    if (held !== '') return refuse('workload-still-held', message);
    if (facts.ec2Volume?.health?.status === 'unreadable') return refuse('volume-state-unknown', message);
    return { kind: 'stop', verdict: { kind: 'nothing-to-do', code: 'volume-not-lost', message } };
  }
  if (volumeId !== undefined) return namedVolume(volumeId, facts, admitted);
  // Runs that began before EC2 was asked for every volume go on with the one that they know.
  if (volume !== null || facts.volumes === undefined) {
    return current.kind === 'alive' && !force && facts.ec2Volume !== null
      ? bindAgain(facts.ec2Volume, 'its PersistentVolume names it', [], facts, admitted)
      : fromSnapshot(admitted, facts, facts.ec2Volume);
  }
  const choice = force ? null : chooseVolume(facts, listOwnNames(input.cluster, admitted.settings));
  if (choice?.kind === 'refused') return refuse(choice.code, choice.message);
  if (choice?.kind === 'chosen') return bindAgain(choice.volume, choice.reason, choice.doubts, facts, admitted);
  // A volume that is alive and was not chosen was another claim's, or is given up by the operator.
  return fromSnapshot(admitted, facts, current.kind === 'alive' && !force ? null : facts.ec2Volume);
}

function namedVolume(volumeId: string, facts: RebindFacts, admitted: Admitted<VolumeRebindInput>): SourceChoice {
  const volume = facts.volumes?.candidates.find((candidate) => candidate.volumeId === volumeId);
  if (volume === undefined) return refuse('volume-unknown', `EC2 does not know ${volumeId}${whereAsked(facts)}`);
  const { kind, basis } = judgeLoss(volume, null);
  if (kind !== 'alive') return refuse('volume-unknown', basis);
  const choice = bindAgain(volume, 'named by the operator', [], facts, admitted);
  if (choice.kind !== 'volume') return choice;
  const alone = volume.matches.every((match) => match === 'named');
  const word = `only the operator says that ${volumeId} is of this claim`;
  return { ...choice, warnings: alone ? [...choice.warnings, word] : choice.warnings };
}

/** Only a volume that nobody else uses. */
function bindAgain(
  own: VolumeFacts,
  reason: string,
  doubts: readonly string[],
  facts: RebindFacts,
  { input, settings }: Admitted<VolumeRebindInput>,
): SourceChoice {
  const { cluster, snapshotId } = input;
  const { volumeId, sourceSnapshotId, tags } = own;
  const impaired = facts.ec2Volume?.volumeId === volumeId && refuseImpaired(facts.ec2Volume, input);
  if (impaired) return impaired;
  const use = exclusivity(own, facts.volumeUsers, facts.cluster.volume?.name ?? null);
  if (use.kind === 'taken') return refuse('volume-shared', `${volumeId} has its data, but it is used by ${use.by}`);
  const { clusters = [] } = facts.volumes?.candidates.find((candidate) => candidate.volumeId === volumeId) ?? {};
  const foreign = clusters.length > 0 && !listOwnNames(cluster, settings).some((name) => clusters.includes(name));
  const loss = judgeLoss(own, null);
  return {
    kind: 'volume',
    own,
    snapshot: null,
    loss,
    reason: `${loss.basis}; ${reason}`,
    doubts: [
      ...doubts,
      ...use.doubts,
      ...(foreign ? [`${volumeId} carries the name of cluster ${clusters.join(' or ')}, which may use it too`] : []),
    ],
    warnings: [
      ...(tags[marks.recovery] !== undefined && sourceSnapshotId !== null
        ? [
            `an earlier recovery created ${volumeId} from ${sourceSnapshotId}: what was written between that and the loss is not on it`,
          ]
        : []),
      ...(snapshotId === undefined
        ? []
        : [
            `${snapshotId} is not used, because ${volumeId} exists; to restore it all the same, start again with force`,
          ]),
    ],
  };
}

function whereAsked({ volumes }: RebindFacts): string {
  return volumes === undefined ? '' : ` in account ${volumes.vantage.accountId}, ${volumes.vantage.region}`;
}
