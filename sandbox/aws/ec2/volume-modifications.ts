/** ModifyVolume for a larger size, as the EBS CSI driver calls it to expand a PVC. Other modifications are refused. */
import type { Action, Actions } from '../front/action.ts';
import { AwsFailure } from '../wire/failure.ts';
import type { XmlValue } from '../wire/xml.ts';
import { requestedIds, stopDryRun } from './request.ts';
import { type Volume, VolumeState, volumeState } from './volume.ts';
import { requiredVolume } from './volume-actions.ts';

/** As on AWS, the new size is usable from `optimizing` on. The volume stays in that state. */
function modificationXml({ id, size, type, modification }: Volume): XmlValue {
  if (modification === undefined)
    throw new AwsFailure('InvalidVolumeModification.NotFound', `Modification for volume '${id}' does not exist.`);
  return {
    volumeId: id,
    modificationState: 'optimizing',
    progress: 0,
    originalSize: modification.originalSize,
    targetSize: size,
    originalVolumeType: type,
    targetVolumeType: type,
    startTime: new Date(modification.startTime),
  };
}

const modifyVolume: Action = (world, parameters) => {
  const volume = requiredVolume(world, parameters.required('VolumeId'));
  const size = parameters.integer('Size');
  const others = ['VolumeType', 'Iops', 'Throughput', 'MultiAttachEnabled'];
  if (size === undefined || others.some((name) => parameters.get(name) !== undefined))
    throw new AwsFailure('UnsupportedOperation', 'The sandbox modifies only the size of a volume.');
  const state = volumeState(volume, world.now());
  if (state !== VolumeState.available && state !== VolumeState.inUse)
    throw new AwsFailure('IncorrectState', `Volume '${volume.id}' is in the '${state}' state.`);
  if (volume.modification !== undefined)
    throw new AwsFailure('IncorrectModificationState', `Volume ${volume.id} is still being modified.`);
  if (size < volume.size)
    throw new AwsFailure('InvalidParameterValue', 'New size cannot be smaller than existing size');
  stopDryRun(parameters);
  const modification = { originalSize: volume.size, startTime: world.now() };
  return { volumeModification: modificationXml(world.volumes.put(volume.id, { ...volume, size, modification })) };
};

const describeVolumesModifications: Action = (world, parameters) => {
  const ids = requestedIds(parameters, 'VolumeId', 'vol', 'volumes');
  stopDryRun(parameters);
  const volumes =
    ids.length > 0
      ? ids.map((id) => requiredVolume(world, id))
      : [...world.volumes.values()].filter(({ modification }) => modification !== undefined);
  return { volumeModificationSet: volumes.map(modificationXml) };
};

export const volumeModificationActions: Actions = {
  ModifyVolume: modifyVolume,
  DescribeVolumesModifications: describeVolumesModifications,
};
