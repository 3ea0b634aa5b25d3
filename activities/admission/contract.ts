/**
 * Validates the input of a recovery and reads settings from the inventory. These activities change nothing but the
 * record of matched namespaces, which every write replaces, so all are safe to retry.
 */

import { z } from 'zod';
import type { OffsiteAccess } from '../../contracts/backup-source.ts';
import { slugs } from '../../contracts/catalogue.ts';
import type { CriticalNamespaces } from '../../contracts/critical-namespaces.ts';
import type { Admitted, RecoveryInput } from '../../contracts/recovery/input.ts';
import type { Input } from '../runtime/checked-inputs.ts';
import { name, ofCluster } from '../runtime/input-fields.ts';

export interface InventoryActivities {
  /** Validates a recovery's input and applies the inventory's defaults. Throws `invalid-input`, `unknown-cluster`. */
  admitRecovery(request: Input<typeof inventoryInputs.admitRecovery>): Promise<Admitted<RecoveryInput>>;
  /** A cluster's Velero namespace and critical namespaces. Throws `unknown-cluster`. */
  readVeleroSettings(request: Input<typeof inventoryInputs.readVeleroSettings>): Promise<VeleroSettings>;
  /** The policy `default` always exists. Throws `unknown-cluster`, `policy-unknown`. */
  readBackupPolicy(request: Input<typeof inventoryInputs.readBackupPolicy>): Promise<BackupPolicyFacts>;
  /** Where a cluster's Velero stores its backups. Throws `unknown-cluster`. */
  readBackupStore(request: Input<typeof inventoryInputs.readBackupStore>): Promise<BackupStoreFacts>;
}

export interface BackupPolicyFacts {
  readonly name: string;
  readonly veleroNamespace: string;
  /** Cron expression; null for none. */
  readonly schedule: string | null;
  readonly ttlHours: number;
  /** Null: all. */
  readonly namespaces: readonly string[] | null;
  /** Excluded values of the label app.kubernetes.io/component. */
  readonly excludedComponents: readonly string[];
  readonly fileSystemVolumes: boolean;
  /** These four fields are absent in runs of earlier releases. */
  readonly moveSnapshotData?: boolean;
  readonly keepLastGood?: boolean;
  readonly restoreTest?: boolean | { readonly gibPerDay: number };
  readonly require?: readonly ('other-region' | 'object-lock')[];
  /** The cluster-scoped kinds to save besides those that the namespaces use. Absent: all, including every PV. */
  readonly clusterResources?: readonly string[];
  /** Set if the policy has off-site destinations. */
  readonly hasCopies?: true;
  /** K10 policies to run instead of a Velero backup: first the cluster's own, then that of the importing cluster. */
  readonly kasten?: {
    readonly policy: string;
    readonly importInto: { readonly cluster: string; readonly policy: string } | null;
  };
}

export interface BackupStoreFacts {
  readonly region: string;
  /** Null if the inventory sets none. */
  readonly bucket: string | null;
  readonly prefix?: string;
  /** The Secret with which another cluster's Velero reads the bucket. Null: that Velero's own credentials. */
  readonly readCredential: { readonly secret: string; readonly key: string } | null;
  /** Holds the database baselines, among other artefacts. */
  readonly artefactBucket: string;
  /** Clusters that may be in another AWS account, judging by `roleArn`. Absent: none. */
  readonly foreignClusters?: readonly string[];
  /** The clusters that have `standbyFor` for it, or off-site copies of it. Absent: none. */
  readonly standbys?: readonly string[];
  /** By the clusters in whose region and account a backup policy keeps copies. Absent: none. */
  readonly offsite?: Readonly<Record<string, OffsiteAccess>>;
}

export interface VeleroSettings extends CriticalNamespaces {
  readonly veleroNamespace: string;
}

const cluster = z.strictObject(ofCluster);

export const inventoryInputs = {
  // The scenario's own schema validates `input` and explains what is wrong.
  admitRecovery: z.strictObject({ slug: z.enum(slugs), input: z.record(z.string(), z.unknown()) }),
  readVeleroSettings: cluster,
  readBackupPolicy: z.strictObject({ ...ofCluster, policy: name }),
  readBackupStore: cluster,
};
