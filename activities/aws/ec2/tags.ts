import { createHash } from 'node:crypto';
import { claimTags, clustersOf, getRequiredTags } from '../../../contracts/cluster-tags.ts';
import { parseVolumeHandle } from '../../../contracts/ebs-driver.ts';
import { marks } from '../../../contracts/marks.ts';
import type { VolumeMatch, VolumeSearch } from './contract.ts';
import type { Ec2Volume, VolumeQuery } from './port.ts';

/** Retries, rollbacks and audits find a recovery's resources by these tags. */
export const recoveryTags = {
  recovery: marks.recovery,
  workflowId: marks.workflow,
  attempt: 'rekindle.io/attempt',
  pv: marks.persistentVolume,
} as const;

/** Without it AmazonEBSCSIDriverPolicy does not let the driver manage the volume. */
const csiClusterTag = 'ebs.csi.aws.com/cluster';

/** EC2 limits: tags per resource, characters per value. */
const maxTags = 50;
const maxValueLength = 256;

/** Identifies the resources that a recovery created for one PV or attempt. Also used as a search filter. */
export function recoveryResourceTags(recoveryId: string, pvName: string, attempt?: number): Record<string, string> {
  return {
    [recoveryTags.recovery]: recoveryId,
    [recoveryTags.pv]: truncateTagValue(pvName),
    ...(attempt === undefined ? {} : { [recoveryTags.attempt]: String(attempt) }),
  };
}

/** Tags of a snapshot copy. The tag that permits deletion is never set on a volume, so no later backup inherits it. */
export function copyTags(recoveryId: string, pvName: string): Record<string, string> {
  return { ...recoveryResourceTags(recoveryId, pvName), 'rekindle.io/copy': 'true' };
}

/**
 * Old tags that a new volume may inherit. Drops reserved tags, tags of a specific recovery or backup, and the CSI
 * volume name, by which the driver would mistake the volume for one that it is provisioning.
 */
function keptTags(tags: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(Object.entries(tags).filter(([key]) => !isMisleadingTag(key)));
}

function isMisleadingTag(key: string): boolean {
  const prefixes = ['aws:', 'rekindle.io/', 'velero.io/', 'dlm:'];
  const names = ['Name', 'CSIVolumeName', 'CSIVolumeSnapshotName', csiClusterTag];
  return names.includes(key) || prefixes.some((prefix) => key.toLowerCase().startsWith(prefix));
}

/**
 * Rekindle's tags and those that IAM policies require come first, then as many inherited tags as EC2 allows, sorted by
 * key.
 */
export function volumeTags(input: {
  readonly recoveryId: string;
  readonly workflowId: string;
  readonly pvName: string;
  readonly attempt: number;
  readonly name: string;
  readonly tags?: Readonly<Record<string, string>>;
  readonly lineageTags?: Readonly<Record<string, string>>;
}): Record<string, string> {
  const ours = {
    ...getRequiredTags(input.tags ?? {}),
    ...input.lineageTags,
    ...recoveryResourceTags(input.recoveryId, input.pvName, input.attempt),
    [recoveryTags.workflowId]: truncateTagValue(input.workflowId),
    [csiClusterTag]: 'true',
    Name: truncateTagValue(input.name),
  };
  // A later recovery finds the volume by the tags that name its PVC.
  const rank = (key: string) => (key.startsWith('kubernetes.io/created-for/') ? 0 : 1);
  const kept = Object.entries(keptTags(input.tags ?? {}))
    .filter(([key]) => !Object.hasOwn(ours, key))
    .sort(([left], [right]) => rank(left) - rank(right) || (left < right ? -1 : 1));
  return { ...Object.fromEntries(kept.slice(0, maxTags - Object.keys(ours).length)), ...ours };
}

/** Truncates a value to EC2's limit. A digest suffix keeps long values distinct. */
function truncateTagValue(value: string): string {
  if (value.length <= maxValueLength) return value;
  const digest = createHash('sha256').update(value).digest('hex').slice(0, 16);
  return `${value.slice(0, maxValueLength - digest.length - 1)}-${digest}`;
}

/** EC2 takes at most 200 values in one filter. */
const valuesPerFilter = 200;

/** An operator must choose among this many anyway, and more would only enlarge the history. */
const maxCandidates = 50;

/** Tags whose value is the PV name, set by the EBS CSI driver, its provisioner, Velero and Rekindle. */
const pvTags = ['CSIVolumeName', 'kubernetes.io/created-for/pv/name', 'velero.io/pv', recoveryTags.pv] as const;

/** The in-tree plugin records the PV name only in the Name tag. */
const inTreeName = (pvName: string) => `kubernetes-dynamic-${pvName}`;

/** Queries that together find every volume linked to the PVC. */
export function volumeQueries(search: VolumeSearch): readonly VolumeQuery[] {
  const queries: VolumeQuery[] = [
    { [`tag:${claimTags.namespace}`]: [search.claim.namespace], [`tag:${claimTags.name}`]: [search.claim.name] },
  ];
  const ids = knownIds(search);
  if (ids.length > 0) queries.push({ 'volume-id': ids });
  const pvNames = search.pvNames.slice(0, valuesPerFilter);
  if (pvNames.length > 0) {
    for (const tag of pvTags) queries.push({ [`tag:${tag}`]: pvNames });
    queries.push({ 'tag:Name': pvNames.map(inTreeName) });
  }
  return queries;
}

function volumeMatches(volume: Pick<Ec2Volume, 'volumeId' | 'tags'>, search: VolumeSearch) {
  const { tags, volumeId } = volume;
  const matches = new Set<VolumeMatch>();
  if (volumeId === search.volumeId) matches.add('named');
  if (knownIds(search).includes(volumeId) && volumeId !== search.volumeId) matches.add('known-id');
  const names = pvTags.map((tag) => tags[tag]);
  const byPv = search.pvNames.some((name) => names.includes(name) || tags.Name === inTreeName(name));
  if (byPv) matches.add('created-for-pv');
  if (tags[claimTags.namespace] === search.claim.namespace && tags[claimTags.name] === search.claim.name) {
    matches.add('created-for-claim');
  }
  return [...matches];
}

/** Without duplicates, newest first. */
export function volumeCandidates(found: readonly Ec2Volume[], search: VolumeSearch) {
  const byId = new Map(found.map((volume) => [volume.volumeId, volume]));
  return [...byId.values()]
    .map((volume) => ({ ...volume, clusters: clustersOf(volume.tags), matches: volumeMatches(volume, search) }))
    .filter(({ matches }) => matches.length > 0)
    .sort((left, right) => keyOf(right).localeCompare(keyOf(left)))
    .slice(0, maxCandidates);
}

function keyOf({ createdAt, volumeId }: Ec2Volume): string {
  return `${createdAt ?? ''} ${volumeId}`;
}

function knownIds({ volumeId, volumeIds }: VolumeSearch): readonly string[] {
  const ids = [volumeId ?? '', ...volumeIds].flatMap((handle) => parseVolumeHandle(handle)?.volumeId ?? []);
  return [...new Set(ids)].slice(0, valuesPerFilter);
}
