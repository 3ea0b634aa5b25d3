/**
 * Finds the EBS volumes and instances that a restore orphans, and the restored objects whose AWS resources no longer
 * exist. Read-only. If the Kubernetes API is down, volumes are found by their CSI tag, and instances are not reported.
 */

import { parseVolumeHandle } from '../../../contracts/ebs-driver.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import type { AutoScalingRegion } from '../../aws/autoscaling/port.ts';
import type { Ec2Region } from '../../aws/ec2/port.ts';
import { kinds } from '../../kubernetes/api/kinds.ts';
import type { KubernetesObject, KubernetesPort } from '../../kubernetes/api/port.ts';
import type { CloudRewindInput } from './contract.ts';

interface CloudClients {
  readonly kubernetes: KubernetesPort;
  readonly ec2: Ec2Region;
  readonly autoScaling: AutoScalingRegion;
  readonly groups: readonly string[];
  readonly signal: AbortSignal;
}

interface VolumeObject extends KubernetesObject {
  readonly spec?: {
    readonly csi?: { readonly volumeHandle?: string };
    readonly awsElasticBlockStore?: { readonly volumeID?: string };
  };
}

interface NodeObject extends KubernetesObject {
  readonly spec?: { readonly providerID?: string };
}

/** Returns one sentence per finding. */
export async function describeCloudImpact(around: CloudClients, input: CloudRewindInput): Promise<readonly string[]> {
  const nodes = await tryRead(() => around.kubernetes.list<NodeObject>(kinds.node, {}, around.signal));
  const volumes = nodes === null ? null : await listVolumes(around);
  const lines = await Promise.all([
    ...input.lostVolumes.map((name) => lostVolume(around, name, volumes)),
    ...input.returningVolumes.map((name) => returningVolume(around, name)),
    ...(nodes === null ? [] : [unknownInstances(around, input, nodes)]),
  ]);
  const returning = input.returningNodes.map(
    (name) => `Node ${name} is recreated; if its instance no longer exists, the cloud controller deletes it again`,
  );
  return [...lines.flat(), ...returning];
}

async function tryRead<T>(ask: () => Promise<T>): Promise<T | null> {
  try {
    return await ask();
  } catch (error) {
    if (error instanceof RekindleError) return null;
    throw error;
  }
}

async function listVolumes({ kubernetes, signal }: CloudClients): Promise<ReadonlyMap<string, VolumeObject>> {
  const listed = await kubernetes.list<VolumeObject>(kinds.volume, {}, signal);
  return new Map(listed.map((object) => [object.metadata.name, object]));
}

async function lostVolume(
  around: CloudClients,
  name: string,
  volumes: ReadonlyMap<string, VolumeObject> | null,
): Promise<readonly string[]> {
  const spec = volumes?.get(name)?.spec;
  const handle = parseVolumeHandle(spec?.csi?.volumeHandle ?? spec?.awsElasticBlockStore?.volumeID ?? '');
  const ids = handle === null ? await taggedVolumes(around, name) : [handle.volumeId];
  return ids.map((id) => `EBS volume ${id} is orphaned, because its PV ${name} is deleted`);
}

async function returningVolume(around: CloudClients, name: string): Promise<readonly string[]> {
  const [id] = await taggedVolumes(around, name);
  return id === undefined
    ? [`PV ${name} is recreated, but no EBS volume is tagged with its name`]
    : [`PV ${name} is recreated; its EBS volume ${id} still exists`];
}

async function taggedVolumes({ ec2, signal }: CloudClients, name: string): Promise<readonly string[]> {
  return (await ec2.volumesTagged({ CSIVolumeName: name }, signal)).map(({ volumeId }) => volumeId);
}

/** Auto Scaling instances that have no Node, or whose Node is not in the snapshot. */
async function unknownInstances(
  { autoScaling, groups, signal }: CloudClients,
  { lostNodes }: CloudRewindInput,
  nodes: readonly NodeObject[],
): Promise<readonly string[]> {
  const known = new Set(
    nodes
      .filter(({ metadata }) => !lostNodes.includes(metadata.name))
      .map(({ spec }) => spec?.providerID?.split('/').at(-1)),
  );
  const found = groups.length === 0 ? [] : await autoScaling.groups(groups, signal);
  return found.flatMap(({ name, members }) =>
    members
      .filter(({ instanceId }) => !known.has(instanceId))
      .map(({ instanceId }) => `Instance ${instanceId} of ${name} has no Node after the restore: restart its kubelet`),
  );
}
