import type { KeyRing } from '../../../config/keys/key-ring.ts';
import type { S3Regions } from '../../aws/s3/port.ts';
import type { KubernetesClusters } from '../../kubernetes/api/port.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
/** Encryption that is compatible with the standard `age` tool. */
export interface AgeFiles {
  /** Returns ASCII armor. */
  encrypt(text: string, recipients: readonly string[]): Promise<string>;
  /** Rejects if no identity matches. */
  decrypt(armored: string, identities: readonly string[]): Promise<string>;
}

export interface ConfigDependencies {
  readonly clusters: Pick<KubernetesClusters, 'cluster'>;
  readonly stores: S3Regions;
  readonly age: AgeFiles;
  /** Recipients by cluster; empty: none is configured. */
  readonly recipients: (cluster: string) => readonly string[];
  /** Identities that open the cluster's archives; null: the worker has none. */
  readonly identities: (cluster: string) => readonly string[] | null;
  readonly keepCount: (cluster: string) => number;
  /** Codec keys, from which the keys for records and digests are derived. Null if none are configured. */
  readonly keys: () => KeyRing | null;
  readonly pace: ActivityRuntime;
}
