import { z } from 'zod';
import { inputsOf } from '../checked-inputs.ts';
import {
  awsId,
  count,
  identity,
  objectName,
  ofCluster,
  recoveryId,
  region,
  seconds,
  store,
  texts,
} from '../input-fields.ts';
import type { EtcdActivities } from './contract.ts';

const snapshots = { ...ofCluster, ...store } as const;
const machines = z.array(z.object({ host: objectName, instanceId: awsId }));
const fence = z.strictObject({
  region,
  ...identity,
  machines,
  offBefore: z.exactOptional(z.array(awsId)),
  limitSeconds: seconds,
});

export const etcdInputs = inputsOf<EtcdActivities>()({
  readControlPlane: z.strictObject(ofCluster),
  listEtcdSnapshots: z.strictObject(snapshots),
  makeRestoreToken: z.strictObject({ ...snapshots, recoveryId, attempt: count.max(9_999) }),
  pruneEtcdSnapshots: z.strictObject({ ...snapshots, keepCount: count, keepDays: count }),
  readHostMachines: z.strictObject({ region, instanceIds: z.array(awsId) }),
  fenceHosts: fence,
  proveFenced: z.strictObject({ region, machines }),
  unfenceHosts: fence,
  readCloudRewind: z.strictObject({
    ...ofCluster,
    region,
    lostVolumes: texts,
    returningVolumes: texts,
    lostNodes: texts,
    returningNodes: texts,
  }),
  checkClusterApi: z.strictObject({ ...ofCluster, ...identity, staleRevision: count.nullable() }),
  probeKubelets: z.strictObject({ ...ofCluster, ...identity, limitSeconds: seconds }),
  deleteKubeletProbes: z.strictObject(ofCluster),
});
