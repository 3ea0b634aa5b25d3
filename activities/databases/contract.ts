import { z } from 'zod';
import type { DatabaseKind } from '../kubernetes/workloads/contract.ts';
import { databaseKinds } from '../kubernetes/workloads/contract.ts';
import { inputsOf } from '../runtime/checked-inputs.ts';
import {
  count,
  name,
  objectName,
  ofCluster,
  recoveryId,
  seconds,
  store,
  text,
  texts,
} from '../runtime/input-fields.ts';

export type CheckKind = DatabaseKind | 'http' | 'tcp' | 'command';

/** One question and its answer. `unknown`: no answer came; never taken as success. */
export interface CheckFinding {
  readonly question: string;
  readonly outcome: 'proved' | 'disproved' | 'unknown' | 'not-available';
  /** Names of tables, counts, versions, sizes; never contents of rows. */
  readonly detail: string;
  /** Without a positive answer to it nothing is proved. */
  readonly decides?: boolean;
  /** Time may change the answer, as while a server starts. */
  readonly passing?: boolean;
  /** Advice for this finding if it does not pass. */
  readonly next?: string;
  /** The database is empty: only a baseline that was empty too shows that this is expected. */
  readonly empty?: boolean;
  /** Figures of data that a crash-consistent snapshot cannot contain. After a restore, only a baseline shows that nothing was lost. */
  readonly volatile?: readonly string[];
}

export interface CheckAnswer {
  /** What answered: `PostgreSQL 16.2`. */
  readonly server: string;
  readonly findings: readonly CheckFinding[];
  /** What a baseline holds, by name: `rows shop.orders`, `database shop` in bytes, `keys db0`, `figure newest-order`. */
  readonly figures: Readonly<Record<string, number>>;
  /** Prefixes of figures that this run could not count. Their absence is inconclusive, not a loss. */
  readonly uncounted?: readonly string[];
}

/** A check and the place where it runs, as the plan shows it. */
export interface LocatedCheck {
  /** Of the inventory's entry; for a database that was merely recognised its kind and claim: `postgresql data-db-0`. */
  readonly name: string;
  /** Whether the inventory names it: then its options are taken from there as it runs. */
  readonly declared: boolean;
  readonly kind: CheckKind;
  readonly namespace: string;
  /** Null: there is none, and `because` says why. */
  readonly pod: string | null;
  readonly container: string | null;
  /** Of a probe: the container's port. */
  readonly port: number | null;
  /** PVCs that the check vouches for: those with a database's files, or all of the pod's for other kinds. */
  readonly claims: readonly string[];
  readonly because: string | null;
  /** How much smaller than in the baseline a figure may be. */
  readonly tolerancePercent: number;
}

export interface LocateChecksInput {
  readonly cluster: string;
  /** Null: every namespace. */
  readonly namespaces: readonly string[] | null;
  /** Names of checks of the inventory; null: all of them, and the databases that are recognised. */
  readonly checks: readonly string[] | null;
}

export interface LocatedChecks {
  readonly checks: readonly LocatedCheck[];
  /** Claims whose pods run nothing that can be asked, with the reason; at most 50. */
  readonly unchecked: readonly { readonly claim: string; readonly why: string }[];
}

export interface RunCheckInput {
  readonly cluster: string;
  /** With it a check that a dead worker began is found again. */
  readonly recoveryId: string;
  readonly check: LocatedCheck;
  /** Seconds for the server to come up and for the check itself; then what is known by then is the answer. */
  readonly limitSeconds: number;
}

/** The figures of one check. */
export interface CheckFigures {
  readonly namespace: string;
  /** The check's name. */
  readonly name: string;
  readonly figures: Readonly<Record<string, number>>;
  /** ISO 8601; absent: when the baseline was recorded. */
  readonly recordedAt?: string;
}

interface BaselinePlace {
  readonly cluster: string;
  readonly region: string;
  readonly bucket: string;
}

export interface SaveBaselineInput extends BaselinePlace {
  readonly recoveryId: string;
  readonly checks: readonly CheckFigures[];
}

export interface FindBaselineInput extends BaselinePlace {
  /** Whose figures are wanted: each is taken from the newest baseline that has it, since one may be of a single namespace. */
  readonly checks: readonly Pick<CheckFigures, 'namespace' | 'name'>[];
  /** ISO 8601: the newest one that was recorded before; null: the newest. */
  readonly before: string | null;
}

/** What was counted, check by check. */
export interface Baseline {
  /** Of the newest that it was taken from. */
  readonly uri: string;
  /** ISO 8601: of the same. */
  readonly recordedAt: string;
  readonly checks: readonly CheckFigures[];
}

export interface FoundBaseline {
  readonly baseline: Baseline | null;
  /** Newer ones that cannot be trusted or read, with the reason. */
  readonly skipped: readonly string[];
}

/** Names here are Temporal activity types. */
export interface DatabaseActivities {
  locateChecks(input: LocateChecksInput): Promise<LocatedChecks>;
  runCheck(input: RunCheckInput): Promise<CheckAnswer>;
  saveBaseline(input: SaveBaselineInput): Promise<{ readonly uri: string }>;
  findBaseline(input: FindBaselineInput): Promise<FoundBaseline>;
}

const check = z.strictObject({
  name: text,
  declared: z.boolean(),
  kind: z.enum([...databaseKinds, 'http', 'tcp', 'command']),
  namespace: name,
  pod: objectName.nullable(),
  container: objectName.nullable(),
  port: count.max(65_535).nullable(),
  claims: z.array(objectName),
  because: text.nullable(),
  tolerancePercent: z.number().min(0).max(100),
});

const named = z.strictObject({ namespace: name, name: text });
const figures = named.extend({ figures: z.record(text, z.number()) });

export const databaseInputs = inputsOf<DatabaseActivities>()({
  locateChecks: z.strictObject({ ...ofCluster, namespaces: z.array(name).nullable(), checks: texts.nullable() }),
  runCheck: z.strictObject({ ...ofCluster, recoveryId, check, limitSeconds: seconds }),
  saveBaseline: z.strictObject({ ...ofCluster, ...store, recoveryId, checks: z.array(figures) }),
  findBaseline: z.strictObject({ ...ofCluster, ...store, before: text.nullable(), checks: z.array(named) }),
});
