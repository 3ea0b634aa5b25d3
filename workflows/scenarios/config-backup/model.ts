import type {
  ConfigBackupSettings,
  ConfigRestorePlan,
  SavedConfig,
  SurveyedConfig,
} from '../../../activities/storage/config-archives/contract.ts';

/** The input of `decide`. */
export interface ConfigFacts {
  readonly settings: ConfigBackupSettings;
  readonly survey: SurveyedConfig;
  /** Null for a backup, and if no archive can be decrypted. */
  readonly restore: { readonly archive: string; readonly plan: ConfigRestorePlan } | null;
}

/** The plan data that the steps need. JSON. */
export interface ConfigPlanData {
  readonly cluster: string;
  readonly region: string;
  readonly bucket: string;
  /** Null for a backup. */
  readonly restore: {
    readonly archive: string;
    readonly kinds: readonly string[] | null;
    /** The number of objects to create or change. `sha256` is the digest of their names and field paths. */
    readonly changes: number;
    readonly sha256: string;
    /** The digest of the archive at planning time. */
    readonly content: string;
    readonly refused: readonly string[];
  } | null;
}

/** State that the steps update. */
export interface ConfigStepState {
  saved: SavedConfig | null;
}

/** Histories record a rejected object as `<object>: <reason>`. A name may have colons, as in `system:reader`, but no space. */
export function getRejectedObject(record: string): string {
  return record.split(': ')[0] ?? record;
}
