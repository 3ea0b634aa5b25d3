/** Volumes that exist but fail their EC2 status check. Pure. */

import type { VolumeFacts } from '../../../../activities/aws/ec2/contract.ts';
import type { VolumeRebindInput } from '../contract.ts';
import { formatCommand } from '../options.ts';
import type { SourceChoice } from './source-choice.ts';

/** Null if the status check found nothing. */
export function describeHealth({ volumeId, health }: VolumeFacts): string | null {
  if (health === undefined) return null;
  if (health.status === 'unreadable') return `the status check of ${volumeId} could not be read (${health.detail})`;
  if (health.status === 'warning') return `the performance of ${volumeId} is degraded (${health.detail})`;
  const disabled = health.isIoDisabled ? ': EC2 has disabled its I/O, because the data may be inconsistent' : '';
  return `${volumeId} is impaired${disabled} (${health.detail})`;
}

/** Only an operator can choose between the data on an impaired volume and the older data of a snapshot. Null for any other volume. */
export function refuseImpaired(volume: VolumeFacts, input: VolumeRebindInput): SourceChoice | null {
  const { volumeId, vantage, health } = volume;
  if (health?.status !== 'impaired') return null;
  const { cluster, namespace, pvc, snapshotId, backup, zone } = input;
  const options = { ...(snapshotId && { snapshotId }), ...(backup && { backup }), ...(zone && { zone }) };
  const restore = formatCommand({ cluster, namespace, pvc, ...options, force: true });
  // Not a next action: tooling that followed it would give up data that enabling I/O keeps.
  const keep = health.isIoDisabled
    ? `To keep the current data, stop the workload, run \`aws ec2 enable-volume-io --region ${vantage.region} --volume-id ${volumeId}\`, and check the file system and the data.`
    : `To keep the current data, wait until \`aws ec2 describe-volume-status --region ${vantage.region} --volume-ids ${volumeId}\` reports ok.`;
  return {
    kind: 'stop',
    verdict: {
      kind: 'refuse',
      code: 'volume-impaired',
      message: describeHealth(volume) ?? '',
      next: `${keep}\nTo restore a snapshot to a new volume instead, and keep ${volumeId} unchanged, run: ${restore}`,
    },
  };
}
