/**
 * What an agent lets in. Region, buckets and the cluster's name are those of the agent's own inventory: a caller may repeat them, not
 * choose them. Nothing that passes here can be a flag, leave a folder, or name an object of another recovery.
 */
import { z } from 'zod';
import type { OwnPlaces } from '../../../config/agent.ts';
import { httpsEndpoint, memberId, memberName, objectKey, sha256, uuid } from '../../../contracts/name-schemas.ts';
import type { InputSchemas } from '../../runtime/checked-inputs.ts';
import { noInput } from '../../runtime/checked-inputs.ts';
import type { HostActivities } from './host/contract.ts';
import { staticPods } from './host/static-pod.ts';

/** Whoever starts a recovery by hand names it as they like. An agent has no use for the name, so nothing of it comes in. */
const workflowId = z
  .string()
  .max(1_000)
  .transform(() => '');
const seconds = z.number().positive().max(86_400);
const count = z.int().min(0);
/** More members than etcd can have. */
const manyMembers = 50;
const endpoints = z.array(httpsEndpoint).max(manyMembers);
const someEndpoints = endpoints.min(1, 'must name a member');
const pods = z.array(z.enum(staticPods)).min(1).max(staticPods.length);
const cluster = (name: z.ZodType<string>) =>
  z
    .array(z.strictObject({ name, peerUrl: httpsEndpoint }))
    .min(1)
    .max(manyMembers);

export function hostInputSchemas(clusterName: string, own: OwnPlaces): InputSchemas<HostActivities> {
  const region = z.literal(own.region, `the inventory of this host says ${own.region}`);
  const oneOf = (buckets: readonly string[]) =>
    z
      .string()
      .refine(
        (bucket) => buckets.includes(bucket),
        `the inventory of this host knows ${buckets.join(', ') || 'no bucket'}`,
      );
  const snapshotBucket = oneOf(own.snapshotBuckets);
  const ownSnapshotBucket = oneOf(own.ownSnapshotBucket === null ? [] : [own.ownSnapshotBucket]);
  const address = { region, bucket: snapshotBucket, key: objectKey.regex(/\.db$/, 'must end with .db') };
  const identity = { recoveryId: uuid, workflowId };
  const ofRecovery = z.strictObject({ recoveryId: uuid });
  return {
    readHostFacts: noInput,
    readEtcdCluster: z.strictObject({ endpoints }),
    measureEtcdDisk: z.strictObject({ enoughSyncs: count, limitSeconds: seconds }),
    checkEtcdSnapshot: z.strictObject({
      ...address,
      keep: z.exactOptional(z.boolean()),
      findAgent: z.exactOptional(z.boolean()),
    }),
    takeEtcdSnapshot: z.strictObject({ ...identity, region, bucket: ownSnapshotBucket, lockDays: count.max(36_500) }),
    saveHostFiles: z.strictObject({
      ...identity,
      region,
      bucket: oneOf([own.artefactBucket]),
      onHost: z.exactOptional(z.boolean()),
    }),
    readSurvivingData: noInput,
    startSurvivor: ofRecovery,
    endSurvivor: ofRecovery,
    readEtcdRewind: z.strictObject({
      snapshot: z.strictObject(address),
      sha256,
      endpoints,
      movedAsideBy: z.exactOptional(uuid),
    }),
    prepareEtcdData: z
      .strictObject({
        ...identity,
        snapshot: z.strictObject(address),
        sha256,
        initialCluster: cluster(memberName),
        tokenKey: objectKey,
        bumpRevision: count,
      })
      .refine((input) => isTokenOf(clusterName, input.recoveryId, input.tokenKey), {
        path: ['tokenKey'],
        message: 'must be the token of this recovery',
      }),
    dropPreparedData: ofRecovery,
    stopStaticPods: z.strictObject({ pods, limitSeconds: seconds, graceSeconds: z.exactOptional(seconds) }),
    proveStopped: z.strictObject({ pods }),
    swapEtcdData: ofRecovery,
    putBackEtcdData: ofRecovery,
    setAsideEtcdData: ofRecovery,
    removeEtcdMember: z.strictObject({ endpoints: someEndpoints, memberId, onlyLearner: z.boolean() }),
    addEtcdLearner: z.strictObject({ endpoints: someEndpoints, name: memberName, peerUrl: httpsEndpoint }),
    // A member that was added and never started has no name yet.
    joinEtcdCluster: z.strictObject({ recoveryId: uuid, initialCluster: cluster(memberName.or(z.literal(''))) }),
    promoteEtcdLearner: z.strictObject({ endpoints: someEndpoints, memberId, limitSeconds: seconds }),
    disarmCorruptAlarm: z.strictObject({ endpoints: someEndpoints, memberIds: z.array(memberId).max(manyMembers) }),
    startStaticPods: z.strictObject({ pods, limitSeconds: seconds, untilListening: z.boolean() }),
    waitEtcdHealthy: z.strictObject({
      endpoints: someEndpoints,
      members: z.array(memberName).min(1).max(manyMembers),
      minimumRevision: count,
      limitSeconds: seconds,
      clearLeftAlarms: z.exactOptional(z.boolean()),
    }),
    waitApiServerReady: z.strictObject({ limitSeconds: seconds }),
    releaseAgent: noInput,
  };
}

/** `etcd/<cluster>/restores/<recovery>/token-<attempt>`: the one object whose content becomes an argument. */
function isTokenOf(cluster: string, recovery: string, key: string): boolean {
  const beginning = `etcd/${cluster}/restores/${recovery}/token-`;
  return key.startsWith(beginning) && /^\d{1,4}$/.test(key.slice(beginning.length));
}
