/**
 * Restores the EBS snapshots of a pod's PVCs into a scratch namespace, and starts only its database there. `testSubject` is the
 * allow-list: nothing else of production's pod reaches the copy.
 */
import { z } from 'zod';
import { createVolumeSchema } from '../aws/ec2/contract.ts';
import { locatedCheck } from '../databases/contract.ts';
import { databaseKinds } from '../kubernetes/workloads/contract.ts';
import type { Input } from '../runtime/checked-inputs.ts';
import { count, identity, labels, name, objectName, ofCluster, region, text, texts } from '../runtime/input-fields.ts';

const testedVolume = z.strictObject({
  pvc: objectName,
  zone: text,
  driver: text,
  fsType: text.nullable(),
  mountOptions: texts,
  /** Where the database's container mounts it. */
  mounts: z.array(z.strictObject({ mountPath: text, subPath: z.exactOptional(text) })),
});

const id = z.exactOptional(z.int().min(0));
const selectorTerms = z.array(z.looseObject({}));

/** One pod of production. */
const testSubject = z.strictObject({
  volumes: z.array(testedVolume).min(1),
  /** Null if it runs none, or if its container mounts no PVC. */
  database: z
    .strictObject({
      kind: z.enum(databaseKinds),
      image: text,
      /** Production's check, without its pod. */
      check: locatedCheck,
      /** Set if the pod's spec names it. */
      dataDirectory: text.nullable(),
      /** Those of the server's flags that describe its files. */
      flags: z.array(z.string().regex(/^[\w.:;=-]+$/)),
      memoryLimitBytes: count,
      memoryRequestBytes: count,
      pullSecrets: z.array(objectName),
    })
    .nullable(),
  user: z.strictObject({ runAsUser: id, runAsGroup: id, fsGroup: id }),
  nodeSelector: labels,
  nodeSelectorTerms: selectorTerms,
  tolerations: z.array(z.looseObject({})),
});

export type TestSubject = Input<typeof testSubject>;
export type TestedVolume = Input<typeof testedVolume>;

export interface UntestedPvc {
  readonly pvc: string;
  readonly why: string;
}

export interface TestSubjects {
  readonly subjects: readonly TestSubject[];
  readonly untested: readonly UntestedPvc[];
}

/** `failed`: the data is at fault. `untested`: something else is. */
export interface CopyStart {
  readonly outcome: 'started' | 'failed' | 'untested';
  readonly detail: string;
}

export interface ReadFiles {
  /** Null if they could not all be listed. */
  readonly files: number | null;
  readonly bytes: number;
  /** The time limit ended the reading. */
  readonly isPartial: boolean;
  /** The numbers of files with these errors. */
  readonly denied: number;
  readonly damaged: number;
}

type InputOf<Name extends keyof typeof restoreTestInputs> = Input<(typeof restoreTestInputs)[Name]>;

export interface RestoreTestActivities {
  findMissingTestPermissions(input: InputOf<'findMissingTestPermissions'>): Promise<readonly string[]>;
  listTestSubjects(input: InputOf<'listTestSubjects'>): Promise<TestSubjects>;
  /** Creates the scratch namespace, and in it the volumes and an idle pod for each subject. */
  createTestCopies(input: CreateCopiesInput): Promise<void>;
  /** Waits for the pod, and starts its database if it has one. */
  startTestCopy(input: StartCopyInput): Promise<CopyStart>;
  readTestFiles(input: ReadFilesInput): Promise<ReadFiles>;
  /** Returns once the namespace, its PVs and their EBS volumes are deleted. */
  deleteTestCopies(input: ScratchPlace): Promise<void>;
}

const place = z.strictObject({ ...ofCluster, ...identity, region });
const volumeRequest = createVolumeSchema.omit({ region: true, recoveryId: true, workflowId: true, attempt: true });

export const restoreTestInputs = {
  findMissingTestPermissions: z.strictObject(ofCluster),
  /** With `pvc`, only the pod that mounts it. */
  listTestSubjects: z.strictObject({ ...ofCluster, namespace: name, pvc: objectName.nullable() }),
  createTestCopies: place.extend({
    /** Production's. */
    namespace: name,
    /** Then the pods end, and the next test deletes the namespace if nothing else has. */
    lifetimeSeconds: count,
    /** One request for each volume of the subject. */
    copies: z.array(z.strictObject({ subject: testSubject, requests: z.array(volumeRequest) })).max(10),
  }),
  startTestCopy: place.extend({ index: count, subject: testSubject }),
  readTestFiles: place.extend({ index: count, pvc: objectName }),
  deleteTestCopies: place,
};

export type ScratchPlace = InputOf<'deleteTestCopies'>;
export type CreateCopiesInput = InputOf<'createTestCopies'>;
export type StartCopyInput = InputOf<'startTestCopy'>;
export type ReadFilesInput = InputOf<'readTestFiles'>;
