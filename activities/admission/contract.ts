import { z } from 'zod';
import type { Slug } from '../../contracts/catalogue.ts';
import { slugs } from '../../contracts/catalogue.ts';
import type { Admitted, RecoveryInput } from '../../contracts/recovery/input.ts';
import { inputsOf } from '../runtime/checked-inputs.ts';
import { name, ofCluster } from '../runtime/input-fields.ts';

export interface InventoryActivities {
  /**
   * Checks a recovery's input and fills in the defaults of the inventory. Refuses with `invalid-input` or `unknown-cluster`.
   *
   * Safe to retry: reads only what the worker holds in memory.
   */
  admitRecovery(request: { slug: Slug; input: Record<string, unknown> }): Promise<Admitted<RecoveryInput>>;
  /**
   * What the inventory says of a cluster's Velero and of what comes back first. Throws `unknown-cluster`.
   *
   * Safe to retry: reads only what the worker holds in memory.
   */
  readVeleroSettings(request: { cluster: string }): Promise<VeleroSettings>;
  /**
   * A backup policy of a cluster. `default` is there also where the inventory has none. Throws `unknown-cluster`, `policy-unknown`.
   *
   * Safe to retry: reads only what the worker holds in memory.
   */
  readBackupPolicy(request: { cluster: string; policy: string }): Promise<BackupPolicyFacts>;
  /**
   * Where the Velero of a cluster keeps its backups, by the inventory. Throws `unknown-cluster`.
   *
   * Safe to retry: reads only what the worker holds in memory.
   */
  readBackupStore(request: { cluster: string }): Promise<BackupStoreFacts>;
}

export interface BackupPolicyFacts {
  readonly name: string;
  readonly veleroNamespace: string;
  /** Cron expression; null for none. */
  readonly schedule: string | null;
  readonly ttlHours: number;
  /** Null: all. */
  readonly namespaces: readonly string[] | null;
  /** Values of the label app.kubernetes.io/component that are left out. */
  readonly excludedComponents: readonly string[];
  readonly fileSystemVolumes: boolean;
  /** These four are absent in runs that began before policies had them. */
  readonly moveSnapshotData?: boolean;
  readonly keepLastGood?: boolean;
  readonly restoreTest?: boolean;
  readonly require?: readonly ('other-region' | 'object-lock')[];
  /** Policies of K10 that are run instead of a Velero backup: that of the cluster, then that of the one which imports. */
  readonly kasten?: {
    readonly policy: string;
    readonly importInto: { readonly cluster: string; readonly policy: string } | null;
  };
}

export interface BackupStoreFacts {
  readonly region: string;
  /** Null where the inventory names none. */
  readonly bucket: string | null;
  /** Folder of the bucket; absent: none. */
  readonly prefix?: string;
  /** Secret by which another cluster's Velero reads the bucket; null: that Velero's own rights. */
  readonly readCredential: { readonly secret: string; readonly key: string } | null;
  /** Where the counts of its databases lie, among others. */
  readonly artefactBucket: string;
  /** Clusters that may be in another AWS account, judging by `roleArn`. Absent: none. */
  readonly foreignClusters?: readonly string[];
}

export interface VeleroSettings {
  readonly veleroNamespace: string;
  /** Lower numbers first; a namespace that is not named comes after all of them. */
  readonly criticalNamespaces: readonly { readonly name: string; readonly priority: number }[];
}

const cluster = z.strictObject(ofCluster);

export const inventoryInputs = inputsOf<InventoryActivities>()({
  // The scenario's own schema judges the input, and says to people what is wrong with it.
  admitRecovery: z.strictObject({ slug: z.enum(slugs), input: z.record(z.string(), z.unknown()) }),
  readVeleroSettings: cluster,
  readBackupPolicy: z.strictObject({ ...ofCluster, policy: name }),
  readBackupStore: cluster,
});
