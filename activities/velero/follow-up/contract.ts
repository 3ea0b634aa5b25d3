/** What the follow-up of a backup policy reads and stores in the cluster. */

import { z } from 'zod';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import type { Input } from '../../runtime/checked-inputs.ts';
import { identity, name, objectName, recoveryId, text, texts, veleroPlace } from '../../runtime/input-fields.ts';
import type { BackupSummary } from '../api/contract.ts';

const time = z.iso.datetime();
const requirement = z.enum(['other-region', 'object-lock']);

const problem = z.object({
  kind: z.enum(['copy-failed', 'copy-incomplete', ...requirement.options]),
  /** The off-site destination; empty for a requirement. */
  destination: text,
  /** False if the check was inconclusive. */
  isCertain: z.boolean(),
  detail: text,
  next: text,
  since: time,
  checkedAt: time,
});

/** What one pass leaves for the next. */
export const followUpState = z.object({
  /** The uid of the newest backup that was checked. */
  newest: text.nullable(),
  /** The requirements that were checked since that backup. */
  required: z.array(requirement).readonly(),
  /** Copies that are still running. `run` tags their snapshots. */
  copying: z.array(z.object({ destination: text, backup: objectName, run: recoveryId, since: time })).readonly(),
  /** The PVCs that are yet to be tested with that backup. */
  retests: texts.readonly(),
  problems: z.array(problem).readonly(),
});

export type FollowUpState = Input<typeof followUpState>;
export type StoredProblem = Input<typeof problem>;
export type Requirement = Input<typeof requirement>;

export interface PolicyBackup
  extends Pick<BackupSummary, 'name' | 'uid' | 'phase' | 'standing' | 'startedAt' | 'completedAt' | 'expiresAt'> {
  readonly isChecked: boolean;
  /** A follow-up keeps it from expiring. */
  readonly isKept: boolean;
}

export interface FollowUpRecord {
  /** Changes with each write; null before the first. */
  readonly revision: string | null;
  /** The pass that has begun and not finished. */
  readonly holder: RecoveryIdentity | null;
  readonly state: FollowUpState;
  /** Newest first, without those of other clusters. */
  readonly backups: readonly PolicyBackup[];
  /** Of the newest backup. `region` is null if its storage location names none. */
  readonly store: { readonly bucket: string; readonly region: string | null } | null;
}

type InputOf<Name extends keyof typeof followUpInputs> = Input<(typeof followUpInputs)[Name]>;

export interface FollowUpActivities {
  readFollowUp(input: InputOf<'readFollowUp'>): Promise<FollowUpRecord>;
  /** False if another pass has changed the record since `revision`. */
  beginFollowUp(input: InputOf<'beginFollowUp'>): Promise<boolean>;
  finishFollowUp(input: InputOf<'finishFollowUp'>): Promise<void>;
  /** Keeps these backups from expiring, and returns the policy's others to their own TTL. */
  keepPolicyBackups(input: InputOf<'keepPolicyBackups'>): Promise<void>;
}

const ofPolicy = { ...veleroPlace, policy: name } as const;

export const followUpInputs = {
  readFollowUp: z.strictObject(ofPolicy),
  beginFollowUp: z.strictObject({ ...ofPolicy, ...identity, revision: text.nullable() }),
  finishFollowUp: z.strictObject({
    ...ofPolicy,
    ...identity,
    /** The uids of the backups that this pass has checked. */
    checked: texts.readonly(),
    /** Null deletes the record. */
    state: followUpState.nullable(),
  }),
  keepPolicyBackups: z.strictObject({ ...ofPolicy, backups: z.array(objectName).readonly() }),
};
