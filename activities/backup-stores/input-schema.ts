import { z } from 'zod';
import { inputsOf } from '../checked-inputs.ts';
import {
  anyNamespace,
  backupStore,
  identity,
  labels,
  name,
  objectName,
  ofCluster,
  seconds,
  text,
  texts,
  veleroPlace,
} from '../input-fields.ts';
import { selection, storedList, wanted } from '../restores/input-schema.ts';
import type { BackupStoreActivities } from './contract.ts';

const store = z.object(backupStore);
const location = z.strictObject({
  ...veleroPlace,
  ...identity,
  name: objectName,
  store,
  credential: z.object({ secret: objectName, key: text }).nullable(),
});
const neutralising = z.object({
  outward: z.boolean(),
  replicas: z.enum(['keep', 'zero']),
  storageClasses: labels,
  zones: labels,
});

export const backupStoreInputs = inputsOf<BackupStoreActivities>()({
  ensureIngressClass: z.strictObject({ ...ofCluster, ...identity }),
  recordHeldBack: z.strictObject({
    ...veleroPlace,
    ...identity,
    fromCluster: name,
    lists: selection.lists,
    list: storedList,
    restoreInput: z.record(z.string(), z.unknown()),
  }),
  listHeldBack: z.strictObject({ ...veleroPlace, fromCluster: name, namespaces: texts.nullable() }),
  findStoredBackup: z.strictObject({ store, ...wanted }),
  surveyStoredBackup: z.strictObject({
    ...veleroPlace,
    ...identity,
    ...selection,
    store,
    neutralising,
    listSnapshots: z.exactOptional(z.literal(true)),
  }),
  readTarget: z.strictObject({ ...veleroPlace, backup: text }),
  ensureReadOnlyLocation: location,
  ensureNamespace: z.strictObject({
    ...ofCluster,
    ...identity,
    namespace: z.object({ name, labels, annotations: labels }),
  }),
  removeReadOnlyLocation: location,
  waitBackupSynced: z.strictObject({ ...veleroPlace, name: objectName, backup: objectName, limitSeconds: seconds }),
  listNeutralised: z.strictObject({ ...ofCluster, namespaces: texts.nullable() }),
  promoteNeutralised: z.strictObject({
    ...ofCluster,
    ...identity,
    objects: z.array(z.object({ kind: objectName, namespace: anyNamespace, name: objectName })),
  }),
});
