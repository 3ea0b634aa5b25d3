/** Compares Velero backups with each other, to find the state before an incident. */

import { z } from 'zod';
import type { BackupChanges, DatedBackup } from '../../../contracts/restore-points/changes.ts';
import { searchBounds } from '../../../contracts/restore-points/changes.ts';
import type { Input } from '../../runtime/checked-inputs.ts';
import {
  anyNamespace,
  backupStore,
  identity,
  labels,
  sha256,
  text,
  texts,
  veleroPlace,
} from '../../runtime/input-fields.ts';
import { backupGaps } from '../core/contract.ts';

const datedBackup = z.object({ name: text, startedAt: text });

export const changeInputs = {
  listBackupChanges: z.strictObject({ ...veleroPlace, ...identity, namespace: anyNamespace, fromBucket: z.boolean() }),
  findInEarlierBackups: z.strictObject({
    ...veleroPlace,
    ...identity,
    store: z.exactOptional(z.object(backupStore)),
    latest: datedBackup,
    content: sha256.optional(),
    /** Newest first. */
    earlier: z.array(datedBackup).max(searchBounds.backups),
    namespaces: texts.nullable(),
    resources: texts.nullable(),
    selector: text.nullable(),
    namespaceMapping: labels,
    gaps: backupGaps,
    /** Searches for any deleted object, because the latest backup has nothing to restore. */
    wantsAny: z.boolean(),
  }),
};

export type ListChangesInput = Input<typeof changeInputs.listBackupChanges>;
export type SearchEarlierInput = Input<typeof changeInputs.findInEarlierBackups>;

/** What `backup` was the last to have. */
export interface Disappearance {
  readonly backup: DatedBackup;
  /** The start of the next backup that could be read. */
  readonly missingAt: string;
  /** `Secret shop/api-keys`, with the needed ones first. */
  readonly objects: readonly { readonly name: string; readonly neededBy?: string }[];
  readonly objectCount: number;
  /** Their resource types, and those of the workloads that need them. */
  readonly resources: readonly string[];
  /** The PVCs that it has with an earlier volume, as `namespace/name` in the cluster. */
  readonly pvcs: readonly {
    readonly claim: string;
    readonly createdAt: string;
    readonly isEbsSnapshot: boolean;
    /** Another replica has kept its volume, as when one was rebuilt or scaled down and up. */
    readonly hasIntactPeer: boolean;
  }[];
}

export interface EarlierState {
  /** Newest first. */
  readonly disappearances: readonly Disappearance[];
  /** The backups that could not be read, each with the reason. */
  readonly unread: readonly string[];
  /** The oldest backup that was tried, if something was still being searched for. */
  readonly gaveUpAt?: DatedBackup;
}

export interface ChangeActivities {
  listBackupChanges(input: ListChangesInput): Promise<BackupChanges>;
  findInEarlierBackups(input: SearchEarlierInput): Promise<EarlierState>;
}
