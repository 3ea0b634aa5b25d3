import type { StorageClassState } from '../../../activities/kubernetes/volumes/contract.ts';

/**
 * What becomes of a parameter of a StorageClass when a volume comes back from a snapshot.
 *
 * - `volume`     a property of the new volume: `wantedShape` reads it
 * - `tag`        a tag of the new volume
 * - `attribute`  travels in the PersistentVolume's volumeAttributes, where the driver puts it for its own node part
 * - `object`     a property of the PersistentVolume
 * - `none`       has no effect on a volume from a snapshot
 * - `warning`    is kept, and the plan says what follows from it
 */
type Treatment =
  | { readonly as: 'volume' | 'tag' | 'attribute' | 'object' | 'none' }
  | { readonly as: 'warning'; readonly warning: string };

/**
 * Every parameter that the EBS CSI driver (1.64) takes, in lower case as it compares them. The driver refuses a class with any other.
 * What formats a file system has no effect on one that the snapshot brings along, but stays with the PersistentVolume.
 */
export const classParameters: Readonly<Record<string, Treatment>> = {
  type: { as: 'volume' },
  iops: { as: 'volume' },
  iopspergb: { as: 'volume' },
  // A recovery always raises IOPS to what EC2 accepts: a volume with more of them is better than none.
  allowautoiopspergbincrease: { as: 'none' },
  allowautoiopsincreaseonmodify: { as: 'tag' },
  throughput: { as: 'volume' },
  encrypted: { as: 'volume' },
  kmskeyid: { as: 'volume' },
  volumeinitializationrate: { as: 'volume' },
  blockexpress: { as: 'none' },
  fstype: { as: 'object' },
  'csi.storage.k8s.io/fstype': { as: 'object' },
  blocksize: { as: 'attribute' },
  inodesize: { as: 'attribute' },
  bytesperinode: { as: 'attribute' },
  numberofinodes: { as: 'attribute' },
  ext4bigalloc: { as: 'attribute' },
  ext4clustersize: { as: 'attribute' },
  ext4encryptionsupport: { as: 'attribute' },
  blockattachuntilinitialized: {
    as: 'warning',
    warning:
      'the driver attaches the volume only once all of its blocks are fetched from the snapshot, which may take hours',
  },
};

/** Begins the name of each parameter that holds one tag, `key=value`. */
const tagPrefix = 'tagspecification';

/** Tags by which the driver finds the wanted ratio when the volume grows. */
const ratioTag = 'ebs.csi.aws.com/IOPSPerGb';
const keepRatioTag = 'ebs.csi.aws.com/AllowAutoIOPSIncreaseOnModify';

type WithParameters = Pick<StorageClassState, 'parameters'>;

/** The driver takes the names of its parameters in any case. */
export function parameterOf(storageClass: WithParameters | null, name: string): string | null {
  const wanted = name.toLowerCase();
  const found = Object.entries(storageClass?.parameters ?? {}).find(([key]) => key.toLowerCase() === wanted);
  return found === undefined || found[1] === '' ? null : found[1];
}

/** The file system that volumes of the class have; `ext4` is the driver's default. */
export function fileSystemOf(storageClass: StorageClassState | null): string {
  return parameterOf(storageClass, 'csi.storage.k8s.io/fstype') ?? parameterOf(storageClass, 'fstype') ?? 'ext4';
}

/** What the driver hands to its node part through the PersistentVolume. */
export function volumeAttributesOf(storageClass: StorageClassState | null): Readonly<Record<string, string>> {
  const entries = Object.entries(storageClass?.parameters ?? {}).map(
    ([key, value]) => [key.toLowerCase(), value] as const,
  );
  return Object.fromEntries(
    entries.filter(([key, value]) => {
      const treatment = treatmentOf(key)?.as;
      return value !== '' && value !== 'false' && (treatment === 'attribute' || treatment === 'warning');
    }),
  );
}

interface CreatedFor {
  readonly namespace: string;
  readonly claim: string;
  readonly volumeName: string;
}

/** The tags that the class asks for. Of the templates in their values the plain names are known; any other leaves its tag out. */
export function classTags(storageClass: WithParameters | null, made: CreatedFor): Readonly<Record<string, string>> {
  const tags: Record<string, string> = {};
  const perGiB = parameterOf(storageClass, 'iopsPerGB');
  if (perGiB !== null) tags[ratioTag] = perGiB;
  const keepsRatio = parameterOf(storageClass, 'allowAutoIOPSIncreaseOnModify');
  if (keepsRatio !== null) tags[keepRatioTag] = String(keepsRatio === 'true');
  for (const [key, value] of tagSpecifications(storageClass, made)) if (value !== null) tags[key] = value;
  return tags;
}

/** What a person must know about the class before the volume is made in its likeness. */
export function classWarnings(storageClass: StorageClassState | null, made: CreatedFor): readonly string[] {
  if (storageClass === null) return [];
  const of = `StorageClass ${storageClass.name}`;
  const dropped = tagSpecifications(storageClass, made).flatMap(([key, value]) => (value === null ? [key] : []));
  return [
    ...Object.keys(storageClass.parameters).flatMap((key) => {
      const treatment = treatmentOf(key.toLowerCase());
      if (treatment === null) return [`${of}: parameter ${key} is not known here and has no effect on the new volume`];
      return treatment.as === 'warning' && isOn(storageClass, key) ? [`${of}, ${key}: ${treatment.warning}`] : [];
    }),
    ...dropped.map(
      (key) => `${of}: the template of tag ${key} is not understood; add the tag to the new volume by hand`,
    ),
  ];
}

function isOn({ parameters }: StorageClassState, key: string): boolean {
  return parameters[key] === 'true';
}

function treatmentOf(key: string): Treatment | null {
  if (key.startsWith(tagPrefix)) return { as: 'tag' };
  return Object.hasOwn(classParameters, key) ? (classParameters[key] ?? null) : null;
}

/** Null for a value whose template is more than a plain name. */
function tagSpecifications(storageClass: WithParameters | null, made: CreatedFor): [string, string | null][] {
  const names: Readonly<Record<string, string>> = {
    PVCNamespace: made.namespace,
    PVCName: made.claim,
    PVName: made.volumeName,
  };
  return Object.entries(storageClass?.parameters ?? {}).flatMap(([parameter, specification]) => {
    const end = specification.indexOf('=');
    if (!parameter.toLowerCase().startsWith(tagPrefix) || end < 1) return [];
    const template = specification.slice(end + 1);
    const value = template.replace(/\{\{ {0,4}\.(\w{1,20}) {0,4}\}\}/g, (whole, name: string) =>
      Object.hasOwn(names, name) ? (names[name] ?? whole) : whole,
    );
    return [[specification.slice(0, end), value.includes('{{') ? null : value]];
  });
}
