/** Reads what a finished recovery has replaced, and restores the objects that it overwrote. */

import { z } from 'zod';
import type { NextAction } from '../../contracts/recovery/advice.ts';
import type { RecoveryIdentity } from '../../contracts/recovery/identity.ts';
import type { ReplacedVolume } from '../../contracts/recovery/report.ts';
import type { LaterRelease } from '../restore/core/volume-data-contract.ts';
import type { Input } from '../runtime/checked-inputs.ts';
import { count, identity, name, objectName, ofCluster, store, text } from '../runtime/input-fields.ts';

const place = { ...ofCluster, ...store };
/** The runs whose saved objects are read. */
const sources = z.array(z.strictObject(identity));

const returnedObject = z.strictObject({
  resource: text,
  kind: text,
  namespace: name.nullable(),
  name: objectName,
  /** `recreate`: an immutable Secret or ConfigMap. */
  action: z.enum(['create', 'update', 'recreate']),
});

const helmRelease = z.strictObject({
  resource: z.enum(['secrets', 'configmaps']),
  namespace: name,
  name: objectName,
  revision: count,
  lastRevision: count,
});

export const undoInputs = {
  findUndoRecord: z.strictObject({ ...place, recovery: identity.workflowId, run: identity.recoveryId.optional() }),
  findOverwrittenObjects: z.strictObject({ ...place, sources, namespaces: z.array(name), veleroNamespace: name }),
  returnObjects: z.strictObject({
    ...place,
    ...identity,
    sources,
    objects: z.array(returnedObject),
    releases: z.array(helmRelease),
  }),
};

export type RecordQuery = Input<typeof undoInputs.findUndoRecord>;
export type ObjectQuery = Input<typeof undoInputs.findOverwrittenObjects>;
export type ReturnInput = Input<typeof undoInputs.returnObjects>;
export type ReturnedObject = Input<typeof returnedObject>;
export type ReturnedRelease = Input<typeof helmRelease>;
export type ObjectName = Omit<ReturnedObject, 'action'>;

export interface RecordedVolume extends Omit<ReplacedVolume, 'snapshotIds'> {
  /** The result offered to undo it. Otherwise no data was lost, or its set was already incomplete. */
  readonly isOffered: boolean;
}

/** One run of a recovery, together with its child recoveries. */
export interface UndoRecord {
  readonly recoveryId: string;
  /** ISO 8601. */
  readonly startedAt: string;
  readonly volumes: readonly RecordedVolume[];
  readonly sources: readonly RecoveryIdentity[];
  /** What the result offered besides the volumes, such as the end of an evacuation. */
  readonly otherActions: readonly NextAction[];
}

/** An overwritten object that cannot get its previous content back. */
export interface LostObject extends ObjectName {
  readonly cause: string;
  /** For a Secret: the uids of the workloads that read it. */
  readonly readers: readonly string[];
}

export interface OverwrittenObjects {
  /** Only those that differ from their previous content. */
  readonly objects: readonly ReturnedObject[];
  readonly lost: readonly LostObject[];
  readonly releases: readonly ReturnedRelease[];
  /** The workloads whose pods these objects change. */
  readonly clients: LaterRelease;
}

export interface UndoActivities {
  /** Null if the recovery has no report. Safe to retry: only reads. */
  findUndoRecord(input: RecordQuery): Promise<UndoRecord | null>;
  /** Safe to retry: only reads and dry runs. */
  findOverwrittenObjects(input: ObjectQuery): Promise<OverwrittenObjects>;
  /** Safe to retry: saves the current objects once, and writes only what still differs. */
  returnObjects(input: ReturnInput): Promise<string>;
}
