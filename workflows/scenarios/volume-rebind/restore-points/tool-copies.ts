/** A PVC's copies in Velero and Kasten K10 as restore points. Pure. */
import type { ClaimCopy } from '../../../../activities/volume-staging/contract.ts';
import { quantityBytes } from '../../../../contracts/quantity.ts';
import { epoch } from '../../../../contracts/restore-points/lineage.ts';
import { stagingSeconds } from '../../../shared/volumes/stage-copy.ts';
import { describeVolume } from '../ebs/choose-volume.ts';
import { listOtherVolumes } from '../ebs/other-volumes.ts';
import type { RebindFacts, RebindPoint, RebindRequest } from '../model.ts';
import { findEbsOption } from '../options.ts';
import { prepareCopy } from '../sources/plan.ts';

const labels = {
  files: 'Velero file-system backup',
  moved: 'moved snapshot of Velero backup',
  kasten: 'K10 restore point',
} as const;

export function listCopyPoints(request: RebindRequest, facts: RebindFacts): RebindPoint[] {
  const { copies = [], unusable = [] } = facts.tools ?? {};
  // Only the copies of a named backup were read.
  const common = { volume: null, backup: null, isNamed: request.input.backup !== undefined };
  const target = copies.length === 0 ? null : prepareCopy(request, facts);
  const refusal = target?.kind === 'refuse' ? target : null;
  const option = findEbsOption(request.input);
  const requestBytes = (target?.kind === 'prepared' && quantityBytes(target.volume.storage)) || 0;
  return [
    ...copies.map(
      (copy): RebindPoint => ({
        ...{ ...common, kind: 'tool-copy', copy, id: copy.name, time: copy.takenAt },
        label: `${labels[copy.from.kind]} ${copy.name}`,
        obstacle: refusal?.message ?? (option && `\`${option}\` excludes the backup tools`),
        code: option === undefined ? refusal?.code : undefined,
        doubt: listOwnershipDoubts(copy, facts, request.input.force === true).join('; ') || null,
        delaySeconds: stagingSeconds(estimateBytes(copy, facts) ?? requestBytes),
      }),
    ),
    ...unusable.map(
      ({ name, takenAt, why }): RebindPoint => ({
        ...{ ...common, kind: 'unusable-copy', id: name, obstacle: why },
        ...{ time: takenAt ?? epoch, isUndated: takenAt === null },
      }),
    ),
  ];
}

/** The largest of Velero's copies, so that an older one never wins by being a little smaller. K10 gives no size. */
function estimateBytes(copy: ClaimCopy, { tools }: RebindFacts): number | null {
  if (copy.from.kind === 'kasten') return null;
  return Math.max(0, ...(tools?.copies ?? []).map(({ from }) => (from.kind === 'kasten' ? 0 : from.sizeBytes)));
}

/** Velero also lists backups of other clusters that share its bucket, and PVC names are reused. */
function listOwnershipDoubts(
  { name, claimUid, takenAt, from }: ClaimCopy,
  facts: RebindFacts,
  force: boolean,
): string[] {
  const { claim, volume } = facts.cluster;
  const own =
    from.kind === 'kasten'
      ? Date.parse(takenAt) >= Date.parse(claim?.createdAt ?? takenAt)
      : claimUid !== null && claimUid === (claim?.uid ?? volume?.claimUid);
  const living = force ? [] : listOtherVolumes(facts, facts.ec2Volume?.volumeId ?? null);
  return [
    ...(own ? [] : [`${name} may contain an earlier PVC of this name, or one from another cluster`]),
    ...living.map((other) => `${describeVolume(other)} exists and may have newer data for the PVC`),
  ];
}
