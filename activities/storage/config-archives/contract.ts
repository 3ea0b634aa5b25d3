/**
 * Backs up and restores cluster configuration: RBAC, network policies, and the ConfigMaps and Secrets of kube-system.
 * Archives are age-encrypted YAML in S3, each with a signed record.
 */
import { z } from 'zod';
import type { UnreadableBackup } from '../../../contracts/etcd-snapshots.ts';
import type { Input } from '../../runtime/checked-inputs.ts';
import { identity, objectKey, ofCluster, store, text, texts } from '../../runtime/input-fields.ts';

/** A cluster's `configBackup` settings in the inventory. */
export interface ConfigBackupSettings {
  /** age recipients; empty: none is configured. */
  readonly recipients: readonly string[];
  /** Whether the worker has an identity file to decrypt archives. */
  readonly canOpen: boolean;
  readonly keepCount: number;
}

/** Ids of the objects that differ between two backups. Includes the changed keys of a Secret, never its values. */
export interface ConfigDiff {
  readonly added: readonly string[];
  readonly removed: readonly string[];
  readonly changed: readonly string[];
}

export interface DiffSummary {
  readonly added: number;
  readonly removed: number;
  readonly changed: number;
  /** At most 20, such as `~ Role production/reader`. */
  readonly samples: readonly string[];
}

/** One archive, as histories and reports show it. */
export interface ArchiveSummary {
  readonly key: string;
  readonly takenAt: string;
  /** Hex HMAC-SHA256 of the plaintext with the codec key `keyId`. Detects changes without revealing the content. */
  readonly digest: string;
  readonly keyId: string;
  readonly bytes: number;
  /** Objects by kind. */
  readonly counts: Readonly<Record<string, number>>;
  /** Kinds that the cluster does not serve. */
  readonly skipped: readonly string[];
  /** `unsigned`: nothing proves that Rekindle wrote it. */
  readonly authenticity: 'authentic' | 'unsigned';
}

export interface SurveyedConfig {
  readonly counts: Readonly<Record<string, number>>;
  readonly skipped: readonly string[];
  /** Newest first, at most 20. */
  readonly archives: readonly ArchiveSummary[];
  /** Keys of archives that were modified or moved. They are not used. */
  readonly distrusted: readonly string[];
  /** Archives whose record a newer release wrote, newest first. Absent when there are none. */
  readonly unsupported?: readonly UnreadableBackup[];
}

export interface SavedConfig extends ArchiveSummary {
  /** Compared with the previous archive. Null for the first. */
  readonly diff: DiffSummary | null;
}

export interface CheckedArchive {
  /** Whether the stored bytes match the record. */
  readonly stored: boolean;
  /** Whether the plaintext matches the record. Null if the worker cannot decrypt it. */
  readonly content: boolean | null;
  readonly detail: string;
}

export interface ConfigRestorePlan {
  readonly counts: {
    readonly create: number;
    readonly change: number;
    readonly same: number;
    readonly refused: number;
  };
  /** Requested kinds of which the archive has no object; absent if there are none. */
  readonly absentKinds?: readonly string[];
  /** At most 50 lines such as `ClusterRole reader (rules)`. */
  readonly samples: readonly string[];
  /** At most 20, with the reason. */
  readonly refused: readonly string[];
  /** Digest of all planned changes. */
  readonly sha256: string;
  /** Hex SHA-256 of the archive as it is stored: part of the plan, and compared when the archive is applied. */
  readonly content: string;
  /** `unsigned`: nothing proves that Rekindle wrote the archive. */
  readonly authenticity: 'authentic' | 'unsigned';
}

export interface ConfigurationActivities {
  readConfigSettings(input: Input<typeof configurationInputs.readConfigSettings>): Promise<ConfigBackupSettings>;
  surveyConfig(input: ConfigPlace): Promise<SurveyedConfig>;
  saveConfig(input: SaveConfigInput): Promise<SavedConfig>;
  checkConfigArchive(input: Input<typeof configurationInputs.checkConfigArchive>): Promise<CheckedArchive>;
  pruneConfigArchives(input: ConfigPlace): Promise<string>;
  planConfigRestore(input: ConfigRestoreInput): Promise<ConfigRestorePlan>;
  applyConfig(input: ConfigRestoreInput): Promise<ConfigRestorePlan>;
}

const place = { ...ofCluster, ...store, ...identity } as const;
const restore = z.strictObject({
  ...place,
  archive: objectKey,
  /** Such as `ClusterRoleBinding`. Null: all kinds in the archive. */
  kinds: texts.nullable(),
  /** `content` of the approved plan. Null during planning. */
  approved: text.nullable(),
});

export const configurationInputs = {
  readConfigSettings: z.strictObject(ofCluster),
  surveyConfig: z.strictObject(place),
  saveConfig: z.strictObject({
    ...place,
    /** Distinguishes the archives of one run. */
    part: z.enum(['backup', 'before-restore']),
  }),
  checkConfigArchive: z.strictObject({ ...place, archive: objectKey }),
  pruneConfigArchives: z.strictObject(place),
  planConfigRestore: restore,
  applyConfig: restore,
};

export type ConfigPlace = Input<typeof configurationInputs.surveyConfig>;
export type SaveConfigInput = Input<typeof configurationInputs.saveConfig>;
export type ConfigRestoreInput = Input<typeof configurationInputs.applyConfig>;
