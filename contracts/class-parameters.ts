import { parameterOf } from './ebs-driver.ts';

/**
 * How a StorageClass parameter applies to a volume that is restored from a snapshot.
 *
 * - `volume`     a property of the EBS volume
 * - `tag`        a tag of the EBS volume
 * - `attribute`  an entry in the PV's volumeAttributes, for the driver's node plugin
 * - `object`     a property of the PV
 * - `none`       no effect
 * - `warning`    kept as an attribute, with a warning in the plan
 */
type Treatment =
  | { readonly as: 'volume' | 'tag' | 'attribute' | 'object' | 'none' }
  | { readonly as: 'warning'; readonly warning: string };

/**
 * Every parameter of EBS CSI driver 1.64, in lower case; the driver rejects any other. Formatting options do not
 * affect a restored file system, but are kept on the PV.
 */
export const classParameters: Readonly<Record<string, Treatment>> = {
  type: { as: 'volume' },
  iops: { as: 'volume' },
  iopspergb: { as: 'volume' },
  // A recovery always raises IOPS to the minimum that EC2 accepts, rather than fail.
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

/** The prefix of parameters that each hold one `key=value` tag. */
const tagPrefix = 'tagspecification';

/** The driver reads these tags to keep the IOPS ratio when the volume is resized. */
const ratioTag = 'ebs.csi.aws.com/IOPSPerGb';
const keepRatioTag = 'ebs.csi.aws.com/AllowAutoIOPSIncreaseOnModify';

interface WithParameters {
  readonly parameters: Readonly<Record<string, string>>;
}

/** `ext4` is the driver's default. */
export function fileSystemOf(storageClass: WithParameters | null): string {
  return parameterOf(storageClass, 'csi.storage.k8s.io/fstype') ?? parameterOf(storageClass, 'fstype') ?? 'ext4';
}

/** The parameters that the driver passes to its node plugin through the PV. */
export function volumeAttributesOf(storageClass: WithParameters | null): Readonly<Record<string, string>> {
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

/** The tags that the class specifies. A tag whose template uses more than plain names is omitted. */
export function classTags(storageClass: WithParameters | null, made: CreatedFor): Readonly<Record<string, string>> {
  const tags: Record<string, string> = {};
  const perGiB = parameterOf(storageClass, 'iopsPerGB');
  if (perGiB !== null) tags[ratioTag] = perGiB;
  const keepsRatio = parameterOf(storageClass, 'allowAutoIOPSIncreaseOnModify');
  if (keepsRatio !== null) tags[keepRatioTag] = String(keepsRatio === 'true');
  for (const [key, value] of tagSpecifications(storageClass, made)) if (value !== null) tags[key] = value;
  return tags;
}

/** Warnings about class parameters that are unsupported or have side effects. */
export function classWarnings(storageClass: (WithParameters & { readonly name: string }) | null): readonly string[] {
  if (storageClass === null) return [];
  const of = `StorageClass ${storageClass.name}`;
  const dropped = tagSpecifications(storageClass, { namespace: '', claim: '', volumeName: '' }).flatMap(
    ([key, value]) => (value === null ? [key] : []),
  );
  return [
    ...Object.keys(storageClass.parameters).flatMap((key) => {
      const treatment = treatmentOf(key.toLowerCase());
      if (treatment === null)
        return [`${of}: Rekindle does not support parameter ${key}, so it has no effect on the new volume`];
      return treatment.as === 'warning' && isOn(storageClass, key) ? [`${of}, ${key}: ${treatment.warning}`] : [];
    }),
    ...dropped.map(
      (key) => `${of}: the template of tag ${key} is not supported; add the tag to the new volume manually`,
    ),
  ];
}

function isOn({ parameters }: WithParameters, key: string): boolean {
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
