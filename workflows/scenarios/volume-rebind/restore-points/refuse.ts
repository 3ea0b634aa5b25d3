/** The refusal for a PVC without a usable restore point. Pure. */

import { listPassedOver, sortNewestFirst } from '../../../../contracts/restore-points/select.ts';
import { quoteAll } from '../../../../lib/shell-quote.ts';
import { formatList } from '../../../../lib/text.ts';
import { refuse } from '../../../engine/scenario.ts';
import type { VolumeRebindInput } from '../contract.ts';
import { listOtherVolumes, suggestOtherVolumes } from '../ebs/other-volumes.ts';
import { classifyLoss } from '../ebs/source-choice.ts';
import type { RebindFacts, RebindRequest, Refusal } from '../model.ts';
import { findEbsOption } from '../options.ts';
import { storageRoute } from '../storage.ts';
import type { PointChoice } from './choose.ts';
import { refuseWithoutCsiSnapshot } from './csi-snapshots.ts';
import { refuseUnclearOwner } from './ebs-snapshots.ts';
import { describePoint, listUnavailableSources, suggestOtherSnapshots } from './explain.ts';
import { refuseTooEarly } from './explain-as-of.ts';
import { listIds } from './list.ts';

/** Names every source that might help. */
export function refuseWithoutPoint(
  { input }: RebindRequest,
  facts: RebindFacts,
  choice: PointChoice,
  now: number,
): Refusal {
  const { namespace, pvc, backup, asOf } = input;
  const target = `PVC ${namespace}/${pvc}`;
  const copy = choice.eligible.find((one) => one.kind === 'tool-copy');
  if (copy?.code !== undefined) return refuse(copy.code, `${target} is in ${copy.label}, but ${copy.obstacle}`);
  const missing = `backup: ${backup} has no usable file-system backup, moved snapshot or K10 copy of ${target}; pass a snapshot as snapshotId`;
  const { code, message, alternatives } =
    backup === undefined ? refuseWithoutSnapshot(input, facts, choice) : refuse('no-backup', missing);
  const givenUp = listPassedOver({ ...choice, candidates: choice.points }, null, { asOf }).flatMap(
    ({ point, cause }) => (cause === 'abandoned' && code === 'no-snapshot' ? point : []),
  );
  const lines = [
    message,
    ...(copy === undefined ? [] : [`without ${findEbsOption(input)}: ${describePoint(copy, now)}`]),
    ...listUnavailableSources(facts, choice),
    ...(facts.unread?.length ? [`could not be read: ${formatList(facts.unread, 10)}`] : []),
    ...(givenUp.length === 0
      ? []
      : [
          `an earlier rollback abandoned the data in ${listIds(givenUp)}; to restore it regardless, pass one as snapshotId or backup`,
        ]),
  ];
  const hasNoCopy = code === 'no-snapshot' && lines.length === 1 && !alternatives && choice.points.length === 0;
  const next = hasNoCopy ? adviseEmptyVolume(input, facts) : undefined;
  return (
    refuseTooEarly(input, choice, code) ?? {
      ...refuse(code, lines.join('; '), next),
      ...(alternatives && { alternatives }),
    }
  );
}

/** Only for a volume that EC2 confirms as lost. Deleting any other PVC could destroy its data. */
function adviseEmptyVolume(
  { namespace, pvc }: VolumeRebindInput,
  { cluster, ec2Volume }: RebindFacts,
): string | undefined {
  if (cluster.claim === null || classifyLoss(ec2Volume, cluster.volume?.zone ?? null).kind !== 'lost') return undefined;
  const pods = cluster.consumers.flatMap((consumer) => consumer.pods.map(({ name }) => `pod/${name}`));
  const command = `kubectl ${quoteAll(['-n', namespace, 'delete', `pvc/${pvc}`, ...pods])}`;
  const isRecreated = cluster.consumers.some(({ claimTemplate }) => claimTemplate !== null);
  const recreation = isRecreated
    ? 'Its StatefulSet recreates the PVC.'
    : 'Then create the PVC again from its manifest or chart.';
  return `No copy was found. If you know of a snapshot, pass it with --snapshot-id. To start on an empty volume instead, run \`${command}\`. ${recreation}`;
}

function refuseWithoutSnapshot(input: VolumeRebindInput, facts: RebindFacts, { eligible, best }: PointChoice): Refusal {
  const { namespace, pvc, snapshotId } = input;
  const target = `PVC ${namespace}/${pvc}`;
  const route = storageRoute(facts.cluster, facts.saved);
  if (route.kind === 'unsupported')
    return refuse('driver-unsupported', `${target} uses ${route.what}, which does not support snapshots`);
  if (route.kind === 'csi') {
    const unsupported = `${target} uses driver ${route.driver}, and the cluster does not support VolumeSnapshots`;
    if (!facts.clusterSnapshots.supported) return refuse('driver-unsupported', unsupported);
    const { code, message } = refuseWithoutCsiSnapshot(input, route, eligible);
    return refuse(code, `${target}: ${message}`);
  }
  const { accountId, region } = facts.ec2Snapshots?.vantage ?? {};
  const snapshots = eligible.filter((one) => one.kind === 'ebs-snapshot' && one.isNamed === (snapshotId !== undefined));
  const [newest] = sortNewestFirst(snapshots).sort((one, other) => Number(one.isForeign) - Number(other.isForeign));
  const notFound =
    snapshotId === undefined
      ? refuse('no-snapshot', `no snapshot of ${target} was found in account ${accountId}, ${region}`)
      : refuse('snapshot-unknown', `snapshot ${snapshotId} was not found in account ${accountId}, ${region}`);
  const {
    code,
    message,
    alternatives: ofSnapshots = [],
  } = (best?.kind === 'ebs-snapshot' && refuseUnclearOwner(best, eligible)) ||
  (newest?.code === undefined ? notFound : refuse(newest.code, newest.obstacle ?? ''));
  const volumes = suggestOtherVolumes(facts, facts.ec2Volume?.volumeId ?? null);
  const ofVolumes = listOtherVolumes(facts, facts.ec2Volume?.volumeId ?? null).map(({ volumeId }) => ({ volumeId }));
  const alternatives = [...ofSnapshots, ...(snapshotId === undefined ? ofVolumes : [])];
  const refusal = refuse(
    code,
    `${target}: ${message}${volumes}${suggestOtherSnapshots(message, snapshotId, facts, eligible)}`,
  );
  return { ...refusal, ...(alternatives.length > 0 && { alternatives }) };
}
