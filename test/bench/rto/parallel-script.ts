/** What this machine allows: the API calls of a volume recovery, for all volumes at once, with no Temporal, record or rollback. */
import { setTimeout as sleep } from 'node:timers/promises';
import { CreateVolumeCommand, DescribeSnapshotsCommand, DescribeVolumesCommand, EC2Client } from '@aws-sdk/client-ec2';
import { homeRegion } from '../../../sandbox/aws/account.ts';
import { ObjectStore } from '../../../sandbox/controllers/kubernetes/object-store.ts';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { sandboxCredentials } from '../../../sandbox/environment-file.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import type { Outage, Stage } from './cases.ts';

const patience = { timeoutMs: 1_200_000, intervalMs: 100 };

/** Finds the snapshots, which is planning, and returns the part that is timed. */
export async function planParallelScript({ sandbox, access: { api } }: Stage, { lostVolumes }: Outage) {
  const ec2 = new EC2Client({
    endpoint: sandbox.awsEndpoint,
    region: homeRegion,
    credentials: sandboxCredentials,
    maxAttempts: 20,
    // Gets the same latency and throttling.
    customUserAgent: 'aws-cli',
  });
  const { Snapshots = [] } = await ec2.send(new DescribeSnapshotsCommand({ OwnerIds: ['self'] }));
  const pvs = (await api.list(resources.volumes)).items;
  const nodes = new Set((await api.list(resources.nodes)).items.map(({ metadata }) => metadata.name));
  const watch = new AbortController();
  const [pods, attachments] = [resources.pods, resources.attachments].map((resource) => {
    const store = new ObjectStore(api, resource, () => {});
    void store.run(watch.signal);
    return store;
  });
  const available = new Set<string>();
  const pollVolumes = async () => {
    for (; !watch.signal.aborted && available.size < lostVolumes.length; await sleep(500)) {
      const Filters = [{ Name: 'tag-key', Values: ['parallel-script'] }];
      const { Volumes = [] } = await ec2.send(new DescribeVolumesCommand({ Filters }));
      for (const { VolumeId, State } of Volumes) if (State === 'available') available.add(VolumeId);
    }
  };

  async function replace({ namespace, name, claim, volumeName }) {
    const { metadata, spec } = pvs.find((one) => one.metadata.name === volumeName);
    const ref = { name: volumeName };
    const terms = spec.nodeAffinity.required.nodeSelectorTerms.flatMap((term) => term.matchExpressions);
    const [{ VolumeId }] = await Promise.all([
      ec2.send(
        new CreateVolumeCommand({
          SnapshotId: Snapshots.find((one) => one.VolumeId === spec.csi.volumeHandle)?.SnapshotId,
          AvailabilityZone: terms.find(({ key }) => key.endsWith('/zone')).values[0],
          VolumeType: 'gp3',
          TagSpecifications: [{ ResourceType: 'volume', Tags: [{ Key: 'parallel-script', Value: name }] }],
        }),
      ),
      api.patch(resources.volumes, ref, { spec: { persistentVolumeReclaimPolicy: 'Retain' } }),
    ]);
    await api.patch(resources.deployments, { namespace, name }, { spec: { replicas: 0 } });
    const listPods = () =>
      pods.list().filter((pod) => pod.metadata.namespace === namespace && pod.metadata.labels.app === name);
    const listAttachments = () =>
      attachments.list().filter((one) => one.spec.source.persistentVolumeName === volumeName);
    const isOrphan = (one) => one.spec.nodeName !== undefined && !nodes.has(one.spec.nodeName);
    for (const pod of listPods().filter(isOrphan))
      await api.delete(resources.pods, { namespace, name: pod.metadata.name }, { gracePeriodSeconds: 0 });
    for (const one of listAttachments().filter(isOrphan))
      await api.delete(resources.attachments, { name: one.metadata.name });
    await waitFor(`the stop of ${name}`, () => listPods().length + listAttachments().length === 0, patience);
    await waitFor(`volume ${VolumeId}`, () => available.has(VolumeId), patience);
    await api.delete(resources.volumes, ref);
    await api.patch(resources.volumes, ref, { metadata: { finalizers: null } });
    const desired = { ...spec, persistentVolumeReclaimPolicy: 'Retain', csi: { ...spec.csi, volumeHandle: VolumeId } };
    await api.create(resources.volumes, {
      metadata: { name: volumeName, annotations: metadata.annotations },
      spec: desired,
    });
    // Otherwise the PVC stays Lost until the PV controller's next resync, up to 15 s later.
    const isSeen = async () => (await api.get(resources.volumes, ref)).status.phase !== 'Pending';
    await waitFor(`PV ${volumeName}`, isSeen, patience);
    await api.patch(resources.claims, { namespace, name: claim }, { metadata: { annotations: { rebound: 'true' } } });
    await api.patch(resources.deployments, { namespace, name }, { spec: { replicas: 1 } });
  }

  return async () => {
    try {
      await Promise.all([pollVolumes(), ...lostVolumes.map(replace)]);
    } finally {
      watch.abort();
      ec2.destroy();
    }
  };
}
