/**
 * A volume whose PV was replaced while its node was unreachable stays attached there, without a VolumeAttachment. No
 * other node can then attach it. Creating and deleting a VolumeAttachment makes the CSI driver detach it, which needs no
 * EC2 permission of the worker.
 */

import { ebsDriver } from '../../../contracts/ebs-driver.ts';
import { marks } from '../../../contracts/marks.ts';
import { forEachLimited } from '../../../lib/concurrency.ts';
import { fieldsOf } from '../../../lib/objects.ts';
import { plural } from '../../../lib/text.ts';
import type { Ec2Region } from '../../aws/ec2/port.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
import { poll } from '../../runtime/polling.ts';
import { getRecoveryId, recoveryAnnotations } from '../api/annotations.ts';
import { kinds } from '../api/kinds.ts';
import type { Node, PersistentVolume } from '../api/objects.ts';
import type { KubernetesPort } from '../api/port.ts';
import { describeDetachError, getAttachmentName, releaseStuckAttachments } from '../nodes/stuck-attachments.ts';
import { isUnmounted, listAttachments } from './attachments.ts';
import type { DetachStrayVolumesInput } from './contract.ts';
import { getEbsVolumeId } from './volume-state.ts';

const concurrency = 10;

/** The caller must keep pods from starting on these PVs on those nodes. Returns a summary. */
export async function detachStrayVolumes(
  port: KubernetesPort,
  { volumes, limitSeconds, recoveryId, workflowId }: DetachStrayVolumesInput,
  pace: ActivityRuntime,
  ec2?: Ec2Region,
): Promise<string> {
  const detach = async ({ pvName, node: nodeName }: DetachStrayVolumesInput['volumes'][number]): Promise<void> => {
    const volume = await port.read<PersistentVolume>(kinds.volume, { name: pvName }, pace.signal());
    const volumeId = volume && getEbsVolumeId(volume);
    if (volume === null || volumeId === null) return;
    const attacher = volume.spec.csi?.driver ?? ebsDriver;
    const name = getAttachmentName(volumeId, attacher, nodeName);
    let isCreated = false;
    await poll(pace, limitSeconds, 'detach', async () => {
      const own = await listAttachments(port, pvName, pace.signal());
      const attachment = own.find(({ spec }) => spec.nodeName === nodeName);
      const node = await port.read<Node>(kinds.node, { name: nodeName }, pace.signal());
      // It may be from an earlier run that was interrupted.
      if (attachment !== undefined && getRecoveryId(attachment)) {
        isCreated = true;
        const { awaited } = await releaseStuckAttachments({ port, ec2, pace }, [attachment]);
        if (awaited.length === 0) return { done: true };
        const { attached, attachError } = fieldsOf(attachment.status);
        if (attached || attachError)
          await port.remove(kinds.attachment, attachment.metadata, { uid: attachment.metadata.uid ?? '' });
        return { missing: `${volumeId} is being detached from ${nodeName}${describeDetachError(awaited)}` };
      }
      // Kubernetes detaches a volume that has a VolumeAttachment.
      if (isCreated || attachment !== undefined || node === null || own.some(({ status }) => status?.attached))
        return { done: true };
      if (!isUnmounted(node, volumeId))
        return { missing: `the kubelet of ${nodeName} has not confirmed that ${volumeId} is unmounted` };
      const metadata = { name, annotations: recoveryAnnotations({ recoveryId, workflowId }) };
      await port.create(kinds.attachment, {
        metadata,
        spec: { attacher, nodeName, source: { persistentVolumeName: pvName } },
      });
      return { missing: `${volumeId} is being detached from ${nodeName}` };
    });
    await port.patch(kinds.volume, { name: pvName }, { metadata: { annotations: { [marks.lastNode]: null } } });
  };
  await forEachLimited(volumes, concurrency, detach);
  return `${plural(volumes.length, 'volume')} detached`;
}
