import type {
  ConfigBackupSettings,
  ConfigRestorePlan,
  SavedConfig,
  SurveyedConfig,
} from '../../../activities/storage/config-archives/contract.ts';

/** Everything that `decide` looks at. */
export interface ConfigFacts {
  readonly settings: ConfigBackupSettings;
  readonly survey: SurveyedConfig;
  /** Of the archive that is asked for; null where none is, or none can be opened. */
  readonly restore: { readonly archive: string; readonly plan: ConfigRestorePlan } | null;
}

/** All that the steps need; JSON. */
export interface ConfigWork {
  readonly cluster: string;
  readonly region: string;
  readonly bucket: string;
  /** Null: a backup alone. */
  readonly restore: {
    readonly archive: string;
    readonly kinds: readonly string[] | null;
    /** Objects that are created or changed, and the digest over their names and paths. */
    readonly changes: number;
    readonly sha256: string;
    /** Digest of the archive as it was read for the plan. */
    readonly content: string;
    readonly refused: readonly string[];
  } | null;
}

/** What the steps learn. */
export interface ConfigMemory {
  saved: SavedConfig | null;
}
