/** Kasten K10 as its API shows it. It serves its kinds itself, and only lists, reads, creates and deletes them: nothing here is watched or changed. */

import { z } from 'zod';
import { kastenTransforms } from '../../contracts/kasten-schemas.ts';
import type { RecoveryIdentity } from '../../contracts/recovery/identity.ts';
import type { KastenTransform } from '../../contracts/restore-selection.ts';
import type { RefusalCode } from '../../errors/codes.ts';
import type { ListedObjectsInput, ListPlace, RestoreSurvey } from '../restore/core/contract.ts';
import type { MismatchedClaim } from '../restore/core/volume-data-contract.ts';
import { storedList } from '../restore/input-schema.ts';
import { inputsOf } from '../runtime/checked-inputs.ts';
import {
  count,
  identity,
  labels,
  name,
  objectName,
  ofCluster,
  seconds,
  sha256,
  store,
  text,
  texts,
} from '../runtime/input-fields.ts';

export interface KastenPoint {
  /** That was saved, and that the restore point lies in. */
  readonly namespace: string;
  /** Of the RestorePoint; of its content where the RestorePoint went with its namespace. */
  readonly name: string;
  /** Whether the RestorePoint is there: without it K10 restores nothing before one is made for the content. */
  readonly listed: boolean;
  /** Null: nobody says that what it refers to is still there. */
  readonly content: string | null;
  /** Whether the data left the storage of the cluster; K10 keeps a second point for that. */
  readonly exported: boolean;
  readonly takenAt: string | null;
  readonly sizeBytes: number | null;
  /** `namespace/name` of the policy that made it; absent for none. */
  readonly policy?: string;
  /** Whether it came from another cluster. */
  readonly imported?: true;
  /** Why the profile of an export cannot be used; absent where it can, and for a snapshot. */
  readonly obstacle?: string;
  /** Names of the claims that it holds; absent where they were not read. */
  readonly claims?: readonly string[];
}

/** Never its spec, which holds the key to its exports. */
export interface KastenPolicyFacts {
  /** `namespace/name` */
  readonly name: string;
  /** SHA-256 of its uid and spec. */
  readonly digest: string;
  /** `backup`, `export`, `import`, `restore` */
  readonly actions: readonly string[];
  readonly valid: boolean;
  /** Between two runs; null where it is paused, or runs only on demand. */
  readonly intervalSeconds: number | null;
  /** Since when it owes a restore point; null where it is on time, or takes no backups by itself. */
  readonly overdueSince: string | null;
}

export interface KastenRunInput extends RecoveryIdentity, Omit<ActionInput, 'limitSeconds'> {
  /** Name of the policy, which lies in the namespace of the action. */
  readonly policy: string;
  readonly digest: string;
  readonly ttlHours: number;
}

export interface KastenPoints {
  /** The newest of each namespace, exported and not; newest first. None where K10 is not installed. */
  readonly points: readonly KastenPoint[];
  readonly omitted: number;
  /** Absent from older workers. */
  readonly policies?: readonly KastenPolicyFacts[];
  /** Objects that could not be read, each with its reason. */
  readonly skipped: readonly string[];
}

export interface KastenActivities {
  listKastenPoints(input: { readonly cluster: string; readonly withClaims?: boolean }): Promise<KastenPoints>;
  /** Returns when the RunAction was created, by the clock of the cluster. */
  startKastenRun(input: KastenRunInput): Promise<string>;
  watchKastenRun(input: ActionInput): Promise<ActionState>;
}

export interface KastenSurveyInput extends RecoveryIdentity {
  readonly cluster: string;
  /** `latest`, or the name of a RestorePoint or of its content. */
  readonly backup: string;
  readonly namespaces: readonly string[];
  readonly resources: readonly string[] | null;
  readonly selector: string | null;
  readonly namespaceMapping: Readonly<Record<string, string>>;
  /** `name` or `namespace/name`; null: the one that the export names. */
  readonly profile: string | null;
  readonly lists: ListPlace;
}

/** The restore point of one namespace, pinned by its content. */
export interface ChosenPoint {
  readonly from: string;
  readonly target: string;
  readonly name: string;
  readonly content: string;
  /** SHA-256 over the identity of the content and the names of what it holds. */
  readonly digest: string;
  readonly takenAt: string;
  /** Where the export is read from; null for a snapshot in the cluster's own storage. */
  readonly profile: { readonly namespace: string; readonly name: string } | null;
}

export interface PassedPoint {
  readonly name: string;
  readonly takenAt: string | null;
  readonly code: RefusalCode;
  readonly why: string;
}

export interface KastenPlan
  extends Pick<RestoreSurvey, 'counts' | 'samples' | 'list' | 'actionsSha256' | 'namespaces' | 'expected'> {
  readonly kind: 'planned';
  /** Missing PVCs whose Released PV is retained, at most 50; absent: none. */
  readonly retained?: readonly { readonly claim: string; readonly volumeName: string }[];
  /** PVCs that exist without the saved data, at most 50; absent: none. */
  readonly mismatched?: readonly MismatchedClaim[];
  readonly points: readonly ChosenPoint[];
  /** Newer points that cannot be used. */
  readonly passedOver: readonly PassedPoint[];
}

export type KastenSurvey =
  | KastenPlan
  | {
      readonly kind: 'refused';
      readonly code: RefusalCode;
      readonly message: string;
      readonly passedOver: readonly PassedPoint[];
    };

export interface ActionInput {
  readonly cluster: string;
  readonly namespace: string;
  readonly name: string;
  readonly limitSeconds: number;
}

export interface StartKastenInput extends ListedObjectsInput {
  /** Of the RestoreAction. */
  readonly name: string;
  readonly point: ChosenPoint;
  readonly transforms: readonly KastenTransform[];
}

export interface ActionState {
  /** K10's word for it; `Gone` where there is no such action. */
  readonly state: string;
  readonly ended: boolean;
  readonly percent: number | null;
  /** Failed phases, causes from the outermost in, and exceptions that K10 went on after. */
  readonly problems: readonly string[];
}

/** Of the objects that were to be created, how many exist and how many do not, with up to ten of each. */
export type Presence = Readonly<
  Record<'present' | 'missing', { readonly count: number; readonly samples: readonly string[] }>
>;

export interface KastenRestoreActivities {
  surveyKastenRestore(input: KastenSurveyInput): Promise<KastenSurvey>;
  startKastenRestore(input: StartKastenInput): Promise<void>;
  watchKastenRestore(input: ActionInput): Promise<ActionState>;
  cancelKastenRestore(input: ActionInput & RecoveryIdentity): Promise<ActionState>;
  findKastenRestored(input: ListedObjectsInput & { readonly namespace: string }): Promise<Presence>;
}

const action = { ...ofCluster, namespace: name, name: objectName, limitSeconds: seconds } as const;

export const kastenInputs = inputsOf<KastenActivities>()({
  listKastenPoints: z.strictObject({ ...ofCluster, withClaims: z.boolean().exactOptional() }),
  startKastenRun: z.strictObject({
    ...ofCluster,
    ...identity,
    namespace: name,
    name: objectName,
    policy: objectName,
    digest: sha256,
    ttlHours: count.max(876_000),
  }),
  watchKastenRun: z.strictObject(action),
});

const listed = { ...ofCluster, ...identity, lists: z.object(store), list: storedList } as const;
const point = z.object({
  ...{ from: name, target: name, name: objectName, content: objectName, digest: sha256, takenAt: text },
  profile: z.object({ namespace: name, name: objectName }).nullable(),
});

export const kastenRestoreInputs = inputsOf<KastenRestoreActivities>()({
  surveyKastenRestore: z.strictObject({
    ...{ ...ofCluster, ...identity, backup: text, namespaces: z.array(name), namespaceMapping: labels },
    ...{ resources: texts.nullable(), selector: text.nullable(), profile: text.nullable(), lists: z.object(store) },
  }),
  startKastenRestore: z.strictObject({ ...listed, name: objectName, point, transforms: kastenTransforms }),
  watchKastenRestore: z.strictObject(action),
  cancelKastenRestore: z.strictObject({ ...action, ...identity }),
  findKastenRestored: z.strictObject({ ...listed, namespace: name }),
});
