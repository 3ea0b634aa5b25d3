/**
 * Checks that databases and services work after a recovery, by read-only scripts in their pods or by HTTP and TCP
 * probes. Also stores the baselines (row counts and sizes) with which later checks are compared.
 */
import { z } from 'zod';
import type { DatabaseKind } from '../kubernetes/workloads/contract.ts';
import { databaseKinds } from '../kubernetes/workloads/contract.ts';
import type { Input } from '../runtime/checked-inputs.ts';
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

export const connectionSettings = [
  'port',
  'socket',
  'passwordVariable',
  'configFile',
  'tlsPort',
  'tlsCertificate',
  'tlsKey',
  'tlsAuthority',
] as const;
/** See `connection.ts`. */
export type Connection = Readonly<Partial<Record<(typeof connectionSettings)[number], string>>>;

/** What a running replica reports of its data. */
export interface ReplicaState {
  /** ISO 8601: it has the primary's writes at least up to this time, apart from the replication lag. Null if unknown. */
  readonly dataAt: string | null;
  /** Its offset in the replication stream. Null while it is connected, and so still advances. */
  readonly position: number | null;
  /** Why its files cannot replace those of the primary, or null. */
  readonly obstacle: string | null;
}

/** The result of one test within a check. `unknown` never counts as success. */
export interface CheckFinding {
  readonly question: string;
  readonly outcome: 'proved' | 'disproved' | 'unknown' | 'not-available';
  /** Table names, counts, versions and sizes. Never row contents. */
  readonly detail: string;
  /** The check passes only if this finding does. */
  readonly decides?: boolean;
  /** The outcome is transient, for example while a server starts. */
  readonly passing?: boolean;
  /** Advice for this finding if it does not pass. */
  readonly next?: string;
  /** The database is empty: only a baseline that was empty too shows that this is expected. */
  readonly empty?: boolean;
  /** With `empty`: it may be a cache or a queue, so a recovery needs evidence of earlier data to doubt it. */
  readonly mayBeCache?: boolean;
  /** Figures of data that a crash-consistent snapshot cannot contain. After a restore, only a baseline shows that nothing was lost. */
  readonly volatile?: readonly string[];
  /** The result of a check that passes shows it as a note. */
  readonly isNote?: boolean;
  /** Identifies a fault that is no damage to the data. A baseline records it, and a recovery of that data then only notes it. */
  readonly conditions?: readonly string[];
  /** The user may not read part of the data, which is then unchecked like a PVC without a check. */
  readonly isDenied?: boolean;
  /** Set if the finding is about a password that is not known to work. Only a recovery lets it decide. */
  readonly password?: PasswordFacts;
}

/** Where a password comes from: a Secret, or the workload whose pod template spells it out. */
export interface PasswordOrigin {
  readonly kind: string;
  readonly name: string;
  /** The Secret's key, or the variable. */
  readonly key: string;
  /** Epoch milliseconds: its last write, at the latest. Absent if that is unknown. */
  readonly writtenAt?: number;
  /** It was written again after its creation. */
  readonly isRewritten?: boolean;
}

/** A Secret or workload that a restore has written, and from which a database pod may get a password. */
export interface WrittenConfig extends Pick<PasswordOrigin, 'kind' | 'name'> {
  /** The pod's PVCs, as `namespace/name`. */
  readonly claims: readonly string[];
  /** The keys whose values have changed. Null: any. */
  readonly keys: readonly string[] | null;
  /** The restore has given the pod its data from a snapshot or a copy. */
  readonly hasRestoredData: boolean;
}

export interface PasswordFacts {
  /** Absent if it is unknown, as for a file that an agent writes. */
  readonly origin?: PasswordOrigin;
  /** Other pods of the namespace that read this key. */
  readonly clients: readonly string[];
}

export interface CheckAnswer {
  /** For example `PostgreSQL 16.2`. */
  readonly server: string;
  readonly findings: readonly CheckFinding[];
  /** Baseline values by name: `rows shop.orders`, `database shop` (bytes), `keys db0`, `figure newest-order`. */
  readonly figures: Readonly<Record<string, number>>;
  /** Prefixes of figures that this run could not count. Their absence is inconclusive, not a loss. */
  readonly uncounted?: readonly string[];
  /** Figures of collections from which the server itself deletes expired documents. */
  readonly expiring?: readonly string[];
  /** Figures of tables whose count includes their partitions. */
  readonly partitioned?: readonly string[];
  /** What a bounded check has read, if it has left the rest to a full scan. */
  readonly coverage?: string;
}

/** A check and the pod in which it runs, as shown in the plan. */
export interface LocatedCheck {
  /** Absent if the server's command line sets nothing. */
  readonly connection?: Connection;
  /** The name in the inventory, or the kind and PVC of a detected database: `postgresql data-db-0`. */
  readonly name: string;
  /** Whether the inventory declares the check. Its options are then read from the inventory at run time. */
  readonly declared: boolean;
  readonly kind: CheckKind;
  readonly namespace: string;
  /** Null if no pod was found; `because` has the reason. */
  readonly pod: string | null;
  readonly container: string | null;
  /** The container port, for a probe. */
  readonly port: number | null;
  /** PVCs that the check vouches for: those with a database's files, or all of the pod's for other kinds. */
  readonly claims: readonly string[];
  readonly because: string | null;
  /** How far a figure may fall below its baseline. Null: as far as a live application moves it. */
  readonly tolerancePercent: number | null;
}

export interface LocatedChecks {
  /** More databases were detected than one run checks. */
  readonly isTruncated?: true;
  readonly checks: readonly LocatedCheck[];
  /** PVCs that no check covers, with the reason. At most 50. */
  readonly unchecked: readonly { readonly claim: string; readonly why: string }[];
}

export interface CheckFigures {
  readonly namespace: string;
  /** The check's name. */
  readonly name: string;
  readonly figures: Readonly<Record<string, number>>;
  /** ISO 8601; absent: when the baseline was recorded. */
  readonly recordedAt?: string;
  /** Set if a restore test counted them: whether it restored the very data that they are compared with. */
  readonly tested?: { readonly isSamePoint: boolean };
}

export interface FailedTest {
  /** `namespace/name` */
  readonly pvc: string;
  /** ISO 8601. */
  readonly testedAt: string;
  readonly detail: string;
}

export interface Baseline {
  /** The newest baseline that contributed figures. */
  readonly uri: string;
  /** ISO 8601: when that baseline was recorded. */
  readonly recordedAt: string;
  readonly checks: readonly CheckFigures[];
}

export interface FoundBaseline {
  readonly baseline: Baseline | null;
  /** Newer ones that cannot be trusted or read, with the reason. */
  readonly skipped: readonly string[];
}

/** The method names are Temporal activity types. */
export interface DatabaseActivities {
  locateChecks(input: LocateChecksInput): Promise<LocatedChecks>;
  runCheck(input: RunCheckInput): Promise<CheckAnswer>;
  /** Waits while the PVCs' EBS volumes load from their snapshots. Safe to retry: only reads. */
  waitForInitialization(input: InitializationInput): Promise<string>;
  /** Null unless the PVC's pod answers as a replica. Safe to retry: only reads. */
  readReplica(input: ServerInput): Promise<ReplicaState | null>;
  /** Has a replica write its data to its volume. Safe to retry: writes the same data again. @throws RekindleError `drifted`, `not-yet` */
  flushReplica(input: ServerInput): Promise<string>;
  /** Promotes a PostgreSQL server that has started as a standby. Safe to retry: leaves a primary as it is. @throws RekindleError `not-yet` */
  promoteStandby(input: ServerInput): Promise<string>;
  saveBaseline(input: SaveBaselineInput): Promise<{ readonly uri: string }>;
  /** Records what a restore test found in one restore point. */
  saveTestedPoint(input: SaveTestedPointInput): Promise<void>;
  /** The PVCs whose last restore test of the data of that time failed. */
  findFailedTests(input: FindFailedTestsInput): Promise<readonly FailedTest[]>;
  findBaseline(input: FindBaselineInput): Promise<FoundBaseline>;
}

/** `bounded` samples a large database, and `full` extends the time limit by its size. Absent: read until the time limit. */
export const checkDepth = z.enum(['bounded', 'full']);
export type CheckDepth = z.infer<typeof checkDepth>;

export const locatedCheck = z.strictObject({
  name: text,
  declared: z.boolean(),
  kind: z.enum([...databaseKinds, 'http', 'tcp', 'command']),
  namespace: name,
  pod: objectName.nullable(),
  container: objectName.nullable(),
  port: count.max(65_535).nullable(),
  claims: z.array(objectName),
  because: text.nullable(),
  tolerancePercent: z.number().min(0).max(100).nullable(),
  connection: z.exactOptional(z.partialRecord(z.enum(connectionSettings), z.string().regex(/^[\w./-]{1,256}$/))),
});

const named = z.strictObject({ namespace: name, name: text });
const figures = named.extend({ figures: z.record(text, z.number()) });

/** The restore point of one pod. A recovery from it dates its data between these two times. */
export const testedPoint = z.object({
  /** The start of its Velero backup, or else of its first snapshot. */
  recordedAt: z.iso.datetime(),
  /** The start of its last snapshot. */
  until: z.iso.datetime(),
  pvcs: z.array(objectName),
  /** Why the test failed; null if it passed. */
  failure: text.nullable(),
  /** Empty after a failure, so that later tests still compare with the last good counts. */
  checks: z.array(figures),
});

/** The database server that uses a PVC. */
const server = z.strictObject({ ...ofCluster, namespace: name, claim: objectName, limitSeconds: seconds });

export const databaseInputs = {
  readReplica: server,
  flushReplica: server,
  promoteStandby: server,
  locateChecks: z.strictObject({
    ...ofCluster,
    /** Null: all namespaces. */
    namespaces: z.array(name).nullable(),
    /** Names of inventory checks. Null: all of them, plus the detected databases. */
    checks: texts.nullable(),
  }),
  runCheck: z.strictObject({
    ...ofCluster,
    /** Lets a retry find a check that a crashed worker started. */
    recoveryId,
    check: locatedCheck,
    /** Covers server startup and the check. At the limit, the partial result is returned. */
    limitSeconds: seconds,
    depth: z.exactOptional(checkDepth),
    /** For a database that has kept its data. */
    onlyPasswords: z.exactOptional(z.literal(true)),
    /** The server is a restore test's: it has no passwords, no options file and no primary. */
    isCopy: z.exactOptional(z.literal(true)),
    /** Counts an operator's retries, each of which runs the check again. */
    retry: z.exactOptional(count),
  }),
  waitForInitialization: z.strictObject({
    ...ofCluster,
    region: store.region,
    namespace: name,
    claims: z.array(objectName),
  }),
  saveBaseline: z.strictObject({ ...ofCluster, ...store, recoveryId, checks: z.array(figures) }),
  findBaseline: z.strictObject({
    ...ofCluster,
    ...store,
    /** ISO 8601: only baselines recorded up to this time. Null: no limit. */
    before: text.nullable(),
    /** Each check comes from the newest baseline that has it, because a baseline may cover one namespace only. */
    checks: z.array(named),
    /** `before` is the time of restored data, so the counts of restore tests apply too. */
    withTests: z.exactOptional(z.literal(true)),
  }),
  saveTestedPoint: z.strictObject({ ...ofCluster, ...store, recoveryId, namespace: name, ...testedPoint.shape }),
  findFailedTests: z.strictObject({
    ...ofCluster,
    ...store,
    /** Null: all. */
    namespaces: z.array(name).readonly().nullable(),
    /** The time of all their restore points, or of only some PVCs, by `namespace/name`. */
    dataFrom: z.union([text, z.record(text, text)]),
  }),
};

export type LocateChecksInput = Input<typeof databaseInputs.locateChecks>;
export type RunCheckInput = Input<typeof databaseInputs.runCheck>;
export type SaveBaselineInput = Input<typeof databaseInputs.saveBaseline>;
export type SaveTestedPointInput = Input<typeof databaseInputs.saveTestedPoint>;
export type FindFailedTestsInput = Input<typeof databaseInputs.findFailedTests>;
export type FindBaselineInput = Input<typeof databaseInputs.findBaseline>;
export type ServerInput = Input<typeof server>;
export type InitializationInput = Input<typeof databaseInputs.waitForInitialization>;
