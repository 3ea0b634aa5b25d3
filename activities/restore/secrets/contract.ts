/** The Secrets that belong to restored data. Only their names and the names of their keys leave an activity. */
import { z } from 'zod';
import type { Input } from '../../runtime/checked-inputs.ts';
import {
  backupStore,
  identity,
  name,
  objectName,
  sha256,
  store,
  text,
  texts,
  veleroPlace,
} from '../../runtime/input-fields.ts';
import type { ConfigReader, SecretPlan } from '../core/contract.ts';

/** The pods of a workload that started with the replaced values. */
export interface StaleReader {
  readonly reader: ConfigReader;
  readonly uids: readonly string[];
  readonly minHealthy: number;
}

export interface SecretActivities {
  /** Null if none has changed. Safe to retry: only reads, and stores a content-addressed list. */
  findChangedSecrets(input: FindChangedSecretsInput): Promise<SecretPlan | null>;
  /** Safe to retry: skips the Secrets that have the saved values. @throws RekindleError `drifted` */
  revertSecrets(input: SavedSecretsInput): Promise<readonly StaleReader[]>;
  /** Those that lack the saved values, as `namespace/name`. Safe to retry: only reads. */
  findUnrevertedSecrets(input: SavedSecretsInput): Promise<readonly string[]>;
}

const savedSecrets = z.strictObject({
  ...veleroPlace,
  ...identity,
  backup: text,
  store: z.exactOptional(z.object(backupStore)),
  content: sha256,
  secrets: z.array(z.object({ namespace: name, from: name, name: objectName, keys: texts })),
});

export const secretInputs = {
  findChangedSecrets: z.strictObject({
    ...veleroPlace,
    ...identity,
    lists: z.object(store),
    namespace: name,
    pvcs: z.array(objectName),
    /** Those that the users of the PVCs read, if the caller knows them. */
    secrets: z.exactOptional(texts),
    /** Those that the caller reverts itself. */
    exempt: texts,
    /** The time of the data that the PVCs get, in epoch milliseconds. */
    dataAt: z.number(),
    changedSecrets: z.exactOptional(z.enum(['revert', 'keep'])),
  }),
  revertSecrets: savedSecrets,
  findUnrevertedSecrets: savedSecrets,
};

export type FindChangedSecretsInput = Input<typeof secretInputs.findChangedSecrets>;
export type SavedSecretsInput = Input<typeof savedSecrets>;
