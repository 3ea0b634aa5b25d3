import { z } from 'zod';
import { inputsOf } from '../runtime/checked-inputs.ts';
import {
  backupStore,
  count,
  identity,
  labels,
  objectKey,
  objectName,
  ofCluster,
  seconds,
  sha256,
  store,
  text,
  texts,
  veleroPlace,
} from '../runtime/input-fields.ts';
import type { ModifierRule, RestoreActivities } from './core/contract.ts';
import { maxInlineLength } from './core/stored-list.ts';

const names = texts.nullable();
/** The bucket of another cluster. */
const from = z.exactOptional(z.object(backupStore));
export const storedList = z.object({
  bucket: store.bucket,
  key: objectKey,
  sha256,
  objects: count,
  inline: z.exactOptional(z.object({ gzipBase64: z.string().max(maxInlineLength), reason: text })),
});
/** Velero judges the rest of a rule. */
const modifiers = z.array(
  z.looseObject({ conditions: z.looseObject({ groupResource: text }) }) as unknown as z.ZodType<ModifierRule>,
);

/** What of a backup is restored, and how. */
export const selection = {
  backup: text,
  namespaces: names,
  resources: names,
  selector: text.nullable(),
  namespaceMapping: labels,
  existing: z.enum(['keep', 'update', 'recreate']),
  modifiers,
  restoreStatus: z.exactOptional(texts),
  includeFinished: z.exactOptional(texts),
  validate: z.exactOptional(z.literal('server')),
  volumeSource: z.exactOptional(z.enum(['newest', 'backup'])),
  replaceVolumes: z.exactOptional(texts),
  zones: z.exactOptional(labels),
  lists: z.object(store),
  engine: z.exactOptional(z.enum(['auto', 'direct', 'velero'])),
  onlyVelero: z.exactOptional(text),
  ownVolumes: z.exactOptional(z.boolean()),
  listFiles: z.exactOptional(z.boolean()),
  veleroVersion: z.exactOptional(text),
  holdBack: z.exactOptional(z.boolean()),
  isOtherAccount: z.exactOptional(z.boolean()),
} as const;

/** Which backup is looked for. */
export const wanted = {
  backup: text,
  namespaces: names,
  resources: z.exactOptional(names),
  unreadable: z.exactOptional(labels),
  empty: z.exactOptional(texts),
} as const;

const webhooks = z.strictObject({
  ...ofCluster,
  ...identity,
  webhooks: z.array(
    z.object({
      kind: z.enum(['ValidatingWebhookConfiguration', 'MutatingWebhookConfiguration']),
      configuration: objectName,
      webhook: text,
      why: text,
      blocksControllers: z.exactOptional(z.literal(true)),
    }),
  ),
});
const listed = { ...ofCluster, ...identity, lists: z.object(store), list: storedList } as const;
/** The steps of the direct engine. */
const direct = {
  ...veleroPlace,
  ...listed,
  backup: text,
  store: from,
  content: sha256,
  namespaceMapping: labels,
  priorities: z.array(texts),
} as const;
const rules = z.strictObject({ ...veleroPlace, ...identity, name: objectName, rules: modifiers });

export const restoreInputs = inputsOf<RestoreActivities>()({
  findBackup: z.strictObject({ ...veleroPlace, ...wanted, fromBucket: z.exactOptional(z.boolean()) }),
  surveyRestore: z.strictObject({ ...veleroPlace, ...identity, ...selection }),
  holdWebhooks: webhooks,
  releaseWebhooks: webhooks,
  saveReplaced: z.strictObject(listed),
  removeReplaced: z.strictObject({ ...listed, saved: storedList }),
  putBackReplaced: z.strictObject({ ...listed, saved: storedList.nullable() }),
  putResourceModifiers: rules,
  removeResourceModifiers: rules,
  watchRestore: z.strictObject({ ...veleroPlace, name: objectName, seen: count.nullable(), limitSeconds: seconds }),
  settleRestores: z.strictObject({
    ...veleroPlace,
    ...identity,
    names: z.array(objectName),
    lists: z.object(store),
    limitSeconds: seconds,
  }),
  judgeRestored: z.strictObject({
    ...veleroPlace,
    ...listed,
    restores: z.array(objectName),
    backup: text,
    store: from,
    content: z.exactOptional(sha256),
    modifiers,
    nodePorts: z.exactOptional(z.boolean()),
    applied: z.exactOptional(z.array(storedList)),
  }),
  waitRestoredReady: z.strictObject({
    ...ofCluster,
    lists: z.object(store),
    list: storedList,
    withoutData: z.exactOptional(texts),
    expectations: z.exactOptional(storedList),
    limitSeconds: seconds,
  }),
  reserveVolumes: z.strictObject({ ...direct, restoreName: objectName, modifiers }),
  applyObjects: z.strictObject({
    ...direct,
    restoreName: objectName,
    modifiers,
    existing: selection.existing,
    keepNodePorts: z.boolean(),
    restoreStatus: z.exactOptional(texts),
    made: z.exactOptional(labels),
    from: count,
    count,
  }),
  linkOwners: z.strictObject(direct),
  takeBackCreated: z.strictObject({
    ...listed,
    restoreName: objectName,
    applied: z.array(storedList),
    way: z.enum(['take-back', 'leave']),
  }),
});
