/**
 * Lists Kasten K10 restore points, runs policies and restores through RestoreActions. K10's aggregated API supports
 * only get, list, create and delete, so nothing here watches or patches.
 */
import { z } from 'zod';
import { kastenTransforms } from '../../contracts/kasten-schemas.ts';
import type { RefusalCode } from '../../errors/codes.ts';
import type { RestoreSurvey } from '../restore/core/contract.ts';
import { storedList } from '../restore/core/contract.ts';
import type { MismatchedClaim } from '../restore/core/volume-data-contract.ts';
import type { Input } from '../runtime/checked-inputs.ts';
import {
  count,
  identity,
  labels,
  listingDepth,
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
  /** The namespace that was backed up, which also contains the RestorePoint. */
  readonly namespace: string;
  /** The RestorePoint's name, or the content's name if the RestorePoint was deleted with its namespace. */
  readonly name: string;
  /** Whether the RestorePoint exists. K10 cannot restore a content without one. */
  readonly listed: boolean;
  /** Null if the RestorePointContent was not found. */
  readonly content: string | null;
  /** Whether the data was exported from the cluster's storage. K10 keeps a separate point for the export. */
  readonly exported: boolean;
  readonly takenAt: string | null;
  readonly sizeBytes: number | null;
  /** `namespace/name` of the policy that created it, if any. */
  readonly policy?: string;
  /** Whether it came from another cluster. */
  readonly imported?: true;
  /** Why the export's profile is unusable. Absent for a usable profile and for a snapshot. */
  readonly obstacle?: string;
  /** The names of its PVCs. Absent if they were not read. */
  readonly claims?: readonly string[];
}

/** Omits the policy's spec, which contains the key to its exports. */
export interface KastenPolicyFacts {
  /** `namespace/name` */
  readonly name: string;
  /** SHA-256 of its uid and spec. */
  readonly digest: string;
  /** `backup`, `export`, `import`, `restore` */
  readonly actions: readonly string[];
  readonly valid: boolean;
  /** Null if the policy is paused or runs only on demand. */
  readonly intervalSeconds: number | null;
  /** Null if the policy is on time or takes no scheduled backups. */
  readonly overdueSince: string | null;
}

export interface KastenPoints {
  /** The newest snapshots and exports of each namespace, newest first. Empty if K10 is not installed. */
  readonly points: readonly KastenPoint[];
  readonly omitted: number;
  /** Absent in results of older workers. */
  readonly policies?: readonly KastenPolicyFacts[];
  /** Objects that could not be read, each with its reason. */
  readonly skipped: readonly string[];
}

export interface KastenActivities {
  listKastenPoints(input: Input<typeof kastenInputs.listKastenPoints>): Promise<KastenPoints>;
  /** Returns the RunAction's creation time, by the cluster's clock. */
  startKastenRun(input: KastenRunInput): Promise<string>;
  watchKastenRun(input: ActionInput): Promise<ActionState>;
}

/** The restore point of one namespace, pinned by its content. */
export interface ChosenPoint {
  readonly from: string;
  readonly target: string;
  readonly name: string;
  readonly content: string;
  /** SHA-256 of the content's uid and the names of its artifacts. */
  readonly digest: string;
  readonly takenAt: string;
  /** The location profile of an export. Null for a snapshot in the cluster's storage. */
  readonly profile: { readonly namespace: string; readonly name: string } | null;
}

export interface SkippedPoint {
  readonly name: string;
  readonly takenAt: string | null;
  readonly code: RefusalCode;
  readonly why: string;
}

export interface NeighbourPoint {
  readonly name: string;
  readonly takenAt: string | null;
}

export interface KastenPlan
  extends Pick<RestoreSurvey, 'counts' | 'samples' | 'list' | 'actionsSha256' | 'namespaces' | 'expected'> {
  readonly kind: 'planned';
  /** With `asOf`: the restore points on either side of the chosen ones. */
  readonly neighbours?: readonly NeighbourPoint[];
  /** With `asOf`: at most 50 selected PVCs that exist, and so would keep newer data. */
  readonly existingClaims?: readonly string[];
  /** Missing PVCs whose Released PV is retained, at most 50; absent: none. */
  readonly retained?: readonly { readonly claim: string; readonly volumeName: string }[];
  /** PVCs that exist without the saved data, at most 50; absent: none. */
  readonly mismatched?: readonly MismatchedClaim[];
  readonly points: readonly ChosenPoint[];
  /** Newer points that cannot be used. */
  readonly passedOver: readonly SkippedPoint[];
}

export type KastenSurvey =
  | KastenPlan
  | {
      readonly kind: 'refused';
      readonly code: RefusalCode;
      readonly message: string;
      readonly passedOver: readonly SkippedPoint[];
      readonly neighbours?: readonly NeighbourPoint[];
    };

export interface ActionState {
  /** K10's state, or `Gone` if the action does not exist. */
  readonly state: string;
  readonly ended: boolean;
  readonly percent: number | null;
  /** Failed phases, error causes from the outermost inwards, and non-fatal exceptions. */
  readonly problems: readonly string[];
}

/** How many of the objects to create exist and how many are missing, with up to ten of each. */
export type Presence = Readonly<
  Record<'present' | 'missing', { readonly count: number; readonly samples: readonly string[] }>
>;

export interface KastenRestoreActivities {
  surveyKastenRestore(input: KastenSurveyInput): Promise<KastenSurvey>;
  startKastenRestore(input: StartKastenInput): Promise<void>;
  watchKastenRestore(input: ActionInput): Promise<ActionState>;
  cancelKastenRestore(input: Input<typeof kastenRestoreInputs.cancelKastenRestore>): Promise<ActionState>;
  findKastenRestored(input: Input<typeof kastenRestoreInputs.findKastenRestored>): Promise<Presence>;
}

const action = { ...ofCluster, namespace: name, name: objectName, limitSeconds: seconds } as const;

export const kastenInputs = {
  listKastenPoints: z.strictObject({ ...ofCluster, ...listingDepth, withClaims: z.boolean().exactOptional() }),
  startKastenRun: z.strictObject({
    ...ofCluster,
    ...identity,
    namespace: name,
    name: objectName,
    /** A policy in the action's namespace. */
    policy: objectName,
    digest: sha256,
    ttlHours: count.max(876_000),
  }),
  watchKastenRun: z.strictObject(action),
};

const listed = { ...ofCluster, ...identity, lists: z.object(store), list: storedList } as const;
const point = z.object({
  ...{ from: name, target: name, name: objectName, content: objectName, digest: sha256, takenAt: text },
  profile: z.object({ namespace: name, name: objectName }).nullable(),
});

export const kastenRestoreInputs = {
  surveyKastenRestore: z.strictObject({
    ...ofCluster,
    ...identity,
    /** `latest`, or the name of a RestorePoint or of its content. */
    backup: text,
    namespaces: z.array(name),
    namespaceMapping: labels,
    resources: texts.nullable(),
    selector: text.nullable(),
    /** `latest` skips the restore points after this time. */
    asOf: z.exactOptional(z.iso.datetime()),
    /** `name` or `namespace/name`. Null uses the export's own profile. */
    profile: text.nullable(),
    lists: z.object(store),
  }),
  startKastenRestore: z.strictObject({ ...listed, name: objectName, point, transforms: kastenTransforms }),
  watchKastenRestore: z.strictObject(action),
  cancelKastenRestore: z.strictObject({ ...action, ...identity }),
  findKastenRestored: z.strictObject({ ...listed, namespace: name }),
};

export type KastenRunInput = Input<typeof kastenInputs.startKastenRun>;
export type ActionInput = Input<typeof kastenInputs.watchKastenRun>;

export type KastenSurveyInput = Input<typeof kastenRestoreInputs.surveyKastenRestore>;
export type StartKastenInput = Input<typeof kastenRestoreInputs.startKastenRestore>;
