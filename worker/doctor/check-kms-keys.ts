/** EC2 checks a KMS key only after it has accepted a volume, so a disabled key would otherwise first show during a recovery. */
import type { Ec2Region } from '../../activities/aws/ec2/port.ts';
import type { KeyStateReader } from '../../activities/aws/kms/client.ts';
import type { S3Region } from '../../activities/aws/s3/port.ts';
import { kinds } from '../../activities/kubernetes/api/kinds.ts';
import type { PersistentVolume, StorageClass } from '../../activities/kubernetes/api/objects.ts';
import type { KubernetesPort } from '../../activities/kubernetes/api/port.ts';
import { readEbsVolumes } from '../../activities/kubernetes/lost-volumes/lost-claims.ts';
import type { Cluster } from '../../config/schema.ts';
import { autoModeDriver, ebsDriver, inTreeEbs } from '../../contracts/ebs-driver.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { quote } from '../../lib/shell-quote.ts';
import { type Finding, fail, ok, runCheck, warn } from './finding.ts';

export interface KeyUse {
  readonly key: string;
  readonly region: string;
  /** Such as `StorageClass gp3`. */
  readonly user: string;
}

/** The keys of the cluster's EBS volumes and StorageClasses. */
export async function listVolumeKeys(cluster: KubernetesPort, ec2: Ec2Region, signal: AbortSignal): Promise<KeyUse[]> {
  const [volumes, classes] = await Promise.all([
    cluster.list<PersistentVolume>(kinds.volume, {}, signal),
    cluster.list<StorageClass>(kinds.storageClass, {}, signal),
  ]);
  const { region } = ec2;
  const ofClasses = classes
    .filter(({ provisioner }) => [ebsDriver, autoModeDriver, inTreeEbs].includes(provisioner))
    .flatMap(({ metadata, parameters = {} }) =>
      // The driver ignores the case of parameter names.
      Object.entries(parameters)
        .filter(([name, key]) => name.toLowerCase() === 'kmskeyid' && key !== '')
        .map(([, key]) => ({ key, region, user: `StorageClass ${metadata.name}` })),
    );
  const ofVolumes = [...(await readEbsVolumes({ volumes }, ec2, signal)).values()].flatMap(({ volumeId, shape }) =>
    shape.kmsKeyId ? [{ key: shape.kmsKeyId, region, user: `EBS volume ${volumeId}` }] : [],
  );
  return [...ofClasses, ...ofVolumes];
}

/** The default keys of the buckets that Rekindle writes. The Velero bucket's key is tested by reading a backup. */
export async function listBucketKeys(
  name: string,
  { buckets }: Cluster,
  s3: S3Region,
  signal: AbortSignal,
): Promise<KeyUse[]> {
  const used = [
    [buckets.artefacts, `definitions/${name}/`],
    [buckets.etcd, `etcd/${name}/`],
  ] as const;
  const found = await Promise.all(
    used.map(async ([bucket, prefix]) => {
      const key = bucket === undefined ? null : await s3.findKmsKey(bucket, signal);
      if (bucket === undefined || key === null) return [];
      return [{ key, region: await s3.findRegion(bucket, prefix, signal), user: `bucket ${bucket}` }];
    }),
  );
  return found.flat();
}

/** Checks that each key exists and is enabled. KMS offers no way to test a key policy that only allows use through EC2. */
export function checkKmsKeys(
  check: string,
  listUses: (signal: AbortSignal) => Promise<readonly KeyUse[]>,
  getState: KeyStateReader,
): Promise<readonly Finding[]> {
  return runCheck(check, 'Check that this machine can reach KMS, and fix the other failures first.', async (signal) => {
    let uses: readonly KeyUse[];
    try {
      uses = await listUses(signal);
    } catch (error) {
      if (!(error instanceof RekindleError)) throw error;
      return [warn(check, `not checked: ${error.message}`, error.next)];
    }
    const distinct = [...new Map(uses.map((use) => [`${use.region} ${use.key}`, use])).values()];
    if (distinct.length === 0) return [ok(check, 'no customer key is in use')];
    const problems = (await Promise.all(distinct.map((use) => checkKey(check, use, getState, signal)))).flat();
    return problems.length > 0 ? problems : [ok(check, `${distinct.length} in use, all enabled`)];
  });
}

async function checkKey(
  check: string,
  { key, region, user }: KeyUse,
  getState: KeyStateReader,
  signal: AbortSignal,
): Promise<readonly Finding[]> {
  const subject = `key ${key} of ${user}`;
  try {
    const state = await getState(key, region, signal);
    // A multi-Region key stays usable while its primary region changes.
    if (state === 'Enabled' || state === 'Updating') return [];
    const target = `--region ${region} --key-id ${quote(key)}`;
    const fixes: Readonly<Record<string, string>> = {
      Disabled: `aws kms enable-key ${target}`,
      PendingDeletion: `aws kms cancel-key-deletion ${target}; aws kms enable-key ${target}`,
    };
    return [
      fail(check, `${subject} is ${state}`, fixes[state] ?? 'Import its key material or reconnect its key store.'),
    ];
  } catch (error) {
    if (!(error instanceof RekindleError)) throw error;
    if (error.code === 'not-found') {
      return [
        fail(
          check,
          `${subject} does not exist`,
          'Correct the key. Data that a deleted key encrypted cannot be restored.',
        ),
      ];
    }
    if (error.code !== 'forbidden') throw error;
    const fix =
      "Attach the current deploy/iam/orchestrator.json, and allow the role in the key's policy. A recovery that needs the key may fail.";
    return [warn(check, `${subject} was not checked: the role may not describe it`, fix)];
  }
}
