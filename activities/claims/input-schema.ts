import { z } from 'zod';
import { inputsOf } from '../checked-inputs.ts';
import {
  anyNamespace,
  awsId,
  claimName,
  count,
  definition,
  identity,
  name,
  objectName,
  ofCluster,
  recoveryId,
  seconds,
  text,
} from '../input-fields.ts';
import type { PersistentVolume, PersistentVolumeClaim } from '../kubernetes/objects.ts';
import { importSnapshot } from '../snapshots/input-schema.ts';
import { reconcilerKinds } from '../workloads/contract.ts';
import type { ClaimActivities } from './contract.ts';

const ofClaim = { ...ofCluster, namespace: name, claim: objectName } as const;
const workload = { kind: objectName, namespace: anyNamespace, name: objectName, uid: text } as const;
const awaited = z.array(z.object({ ...workload, minimumReady: count }));
const reconcilers = z.array(z.object({ kind: z.enum(reconcilerKinds), namespace: name, name: objectName }));
const volume = definition<PersistentVolume>();
const claim = definition<PersistentVolumeClaim>();

const pod = z.exactOptional(z.strictObject({ name: objectName, overridesBudget: z.boolean() }));
const heldPod = z.exactOptional(objectName);
const held = { workload: z.object(workload), reconcilers, pod } as const;
const holdWorkload = z.strictObject({ ...ofCluster, ...identity, ...held });
const pause = z.strictObject({ ...ofCluster, ...identity, reconcilers });
const retainVolume = z.strictObject({ ...ofCluster, ...identity, name: objectName, uid: text });
const swapVolume = z.strictObject({
  ...ofCluster,
  ...identity,
  oldUid: text.nullable(),
  claim: claimName.extend({ uid: text }).nullable(),
  desired: volume,
  formerPolicy: text.nullable(),
});
const restoreVolume = z.strictObject({
  ...ofCluster,
  ...identity,
  name: objectName,
  original: volume.nullable(),
  claim: claimName,
});
const recreateClaim = z.strictObject({
  ...ofCluster,
  ...identity,
  desired: claim,
  replaceUid: text.nullable(),
  heldPod,
});
const restoreClaim = z.strictObject({
  ...ofCluster,
  ...identity,
  namespace: name,
  name: objectName,
  original: claim.nullable(),
  heldPod,
});

export const claimInputs = inputsOf<ClaimActivities>()({
  readClaimFacts: z.strictObject(ofClaim),
  readVolumeUsers: z.strictObject({ ...ofCluster, volumeIds: z.array(awsId), instanceIds: z.array(awsId) }),
  readClaimUse: z.strictObject({ ...ofClaim, recoveryId, workloads: awaited }),
  dryRunChanges: z.strictObject({
    ...ofCluster,
    ...identity,
    retain: retainVolume.nullable(),
    holds: z.array(z.object(held)),
    importSnapshot: importSnapshot.nullable(),
    recreateClaim: recreateClaim.nullable(),
    restoreClaim: restoreClaim.nullable(),
    swap: swapVolume.nullable(),
    restoreVolume: restoreVolume.nullable(),
  }),
  holdWorkload,
  releaseWorkload: holdWorkload.extend({ unlessReverted: z.exactOptional(z.literal(true)) }),
  pauseReconcilers: pause,
  findRevertedPauses: pause,
  resumeReconcilers: pause,
  waitWorkloadQuiet: z.strictObject({
    ...ofClaim,
    volumeName: objectName.nullable(),
    completedPodsCount: z.boolean(),
    limitSeconds: seconds,
    workloads: z.exactOptional(z.array(z.object({ ...workload, reconcilers: z.exactOptional(reconcilers) }))),
    heldPod: z.exactOptional(z.strictObject({ name: objectName, recoveryId })),
  }),
  retainVolume,
  restoreReclaimPolicy: z.strictObject({ ...ofCluster, recoveryId, name: objectName }),
  swapPersistentVolume: swapVolume,
  restorePersistentVolume: restoreVolume,
  recreateClaim,
  restoreClaim,
  waitClaimBound: z.strictObject({ ...ofClaim, volumeName: objectName.nullable(), limitSeconds: seconds }),
  waitWorkloadReady: z.strictObject({
    ...ofClaim,
    recoveryId,
    workloads: awaited,
    limitSeconds: seconds,
    heldLimitSeconds: seconds.nullable(),
    lostSiblings: z.exactOptional(z.array(z.strictObject({ claim: objectName, volume: text.nullable() }))),
  }),
});
