/** The sandbox's zone outage and ARC, through the real SDK and the worker's zonal shift activities. */
import { randomUUID } from 'node:crypto';
import { ARCZonalShift } from '@aws-sdk/client-arc-zonal-shift';
import { EC2 } from '@aws-sdk/client-ec2';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { connectEks } from '../../../activities/aws/eks/client.ts';
import { createZonalShiftActivities } from '../../../activities/aws/zonal-shift/activities.ts';
import { connectZonalShift } from '../../../activities/aws/zonal-shift/client.ts';
import { instanceIdOf } from '../../../sandbox/controllers/nodes/node-objects.ts';
import { sandboxCredentials } from '../../../sandbox/environment-file.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { type ClusterAccess, openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { readOrders } from '../../../sandbox/seed/orders-table.ts';
import { podDatabase, podServer } from '../../../sandbox/seed/pod-database.ts';
import { removeNamespace } from '../../../sandbox/seed/remove-namespace.ts';
import { deployDatabase } from '../../../sandbox/seed/workloads.ts';
import { TestPace } from '../../adapters/test-pace.ts';
import { deployInZone, listZoneNodes, waitForZoneNodes } from '../../worlds/nodes/zone-workloads.ts';
import { ownSandbox } from '../own-sandbox.ts';

const { sandbox, dispose } = ownSandbox();
const [cluster, zone, region] = ['prod', 'us-east-1c', 'us-east-1'];
const patience = { timeoutMs: 90_000, intervalMs: 500 };
const getOptions = () => ({ endpoint: sandbox.awsEndpoint, region, credentials: sandboxCredentials, maxAttempts: 1 });
let access: ClusterAccess;

beforeAll(async () => {
  await sandbox.up();
  access = await openCluster(sandbox.context);
  vi.stubEnv('AWS_ENDPOINT_URL', sandbox.awsEndpoint);
  vi.stubEnv('AWS_ACCESS_KEY_ID', sandboxCredentials.accessKeyId);
  vi.stubEnv('AWS_SECRET_ACCESS_KEY', sandboxCredentials.secretAccessKey);
});

afterAll(async () => {
  vi.unstubAllEnvs();
  await dispose();
});

it('starts one zonal shift despite a lost reply, and cancels only its own', async () => {
  const aws = { region, role: null };
  const clients = { arc: connectZonalShift(aws), eks: connectEks(aws, access.awsName) };
  const activities = createZonalShiftActivities({ clusters: new Map([[cluster, clients]]), runtime: new TestPace() });
  const request = { cluster, zone, recoveryId: randomUUID(), expiresInMinutes: 30 };
  await access.front.setEksCluster(access.awsName, { zonalShift: false });
  expect(await activities.startZonalShift(request)).toEqual({ outcome: 'not-enabled' });
  const { name, accountId } = await access.front.setEksCluster(access.awsName, { zonalShift: true });

  await access.front.loseReply({ action: 'StartZonalShift', remaining: 1 });
  await expect(activities.startZonalShift(request)).rejects.toMatchObject({ code: 'reply-lost' });
  expect(await activities.startZonalShift(request)).toMatchObject({ outcome: 'started', shift: { zone } });
  const other = { ...request, recoveryId: randomUUID() };
  expect(await activities.startZonalShift(other)).toMatchObject({ outcome: 'already-shifted' });
  expect(await activities.startZonalShift({ ...other, zone: 'us-east-1b' })).toMatchObject({
    outcome: 'other-zone-shifted',
  });
  const areCordoned = (wanted: boolean) => async () =>
    (await listZoneNodes(access, zone)).every(({ spec }) => (spec?.unschedulable ?? false) === wanted);
  await waitFor('cordons', areCordoned(true), patience);
  expect(await activities.cancelZonalShift(other)).toMatchObject({ cancelled: [], remaining: [{ zone }] });
  const { cancelled } = await activities.cancelZonalShift(request);
  expect(cancelled).toHaveLength(1);
  await clients.arc.cancelShift(cancelled[0] ?? '');
  await waitFor('the end of the cordons', areCordoned(false), patience);

  const arc = new ARCZonalShift(getOptions());
  const { zones } = await activities.readZoneStatus({ cluster });
  const resourceIdentifier = `arn:aws:eks:${region}:${accountId}:cluster/${name}`;
  const manual = { resourceIdentifier, awayFrom: zones.find((one) => one.name === zone)?.id, comment: 'manual' };
  await expect(arc.startZonalShift({ ...manual, expiresIn: '73h' })).rejects.toMatchObject({
    reason: 'InvalidExpiresIn',
  });
  const { zonalShiftId, expiryTime } = await arc.startZonalShift({ ...manual, expiresIn: '1m' });
  const extended = await arc.updateZonalShift({ zonalShiftId, expiresIn: '2h' });
  expect(Number(extended.expiryTime)).toBeGreaterThan(Number(expiryTime));
  expect(await activities.cancelZonalShift({ cluster, zone, recoveryId: null })).toMatchObject({ cancelled: [] });
  expect(await arc.cancelZonalShift({ zonalShiftId })).toMatchObject({ status: 'CANCELED' });
  await waitFor('the end of the cordons', areCordoned(false), patience);
});

it('hides a zone without deleting anything, and brings its database back', async () => {
  const namespace = `zone-${randomUUID().slice(0, 6)}`;
  const { claims, table } = await deployInZone(access, zone, () => deployDatabase(access, { namespace }));
  const [{ handle: VolumeId }] = claims;
  const pod = { cluster, namespace, name: 'db-0' };
  const listIds = async () => (await listZoneNodes(access, zone)).map((node) => instanceIdOf(node) ?? '');
  const InstanceIds = await listIds();
  const ec2 = new EC2(getOptions());

  await sandbox.break('zone-down', { zone });
  const { Reservations = [] } = await ec2.describeInstances({});
  const zones = Reservations.flatMap(({ Instances = [] }) => Instances.map((one) => one.Placement?.AvailabilityZone));
  expect(new Set(zones)).toEqual(new Set(['us-east-1a', 'us-east-1b']));
  expect((await ec2.describeVolumes({ Filters: [{ Name: 'volume-id', Values: [VolumeId] }] })).Volumes).toEqual([]);
  for (const call of [
    () => ec2.describeInstances({ InstanceIds }),
    () => ec2.terminateInstances({ InstanceIds }),
    () => ec2.describeVolumes({ VolumeIds: [VolumeId] }),
    () => ec2.detachVolume({ VolumeId }),
    () => ec2.createSnapshot({ VolumeId }),
    () => ec2.createVolume({ AvailabilityZone: zone, Size: 1 }),
  ])
    await expect(call()).rejects.toMatchObject({ name: 'Unavailable' });
  expect(await ec2.describeAvailabilityZones({ ZoneNames: [zone] })).toMatchObject({
    AvailabilityZones: [{ State: 'impaired' }],
  });

  await sandbox.break('zone-down', { zone, snapshots: 'hang' });
  const { SnapshotId = '' } = await ec2.createSnapshot({ VolumeId });
  const getState = async () => (await ec2.describeSnapshots({ SnapshotIds: [SnapshotId] })).Snapshots?.[0]?.State;
  await waitForZoneNodes(access, zone, false);
  expect(podServer(sandbox.context, pod)).toBeUndefined();
  expect(await getState()).toBe('pending');

  await sandbox.heal('zone-down');
  await waitForZoneNodes(access, zone, true);
  expect(await listIds()).toEqual(InstanceIds);
  expect(await waitFor('the rows', async () => readOrders(podDatabase(sandbox.context, pod)), patience)).toEqual(table);
  await waitFor('the snapshot', async () => (await getState()) === 'completed', patience);
  await removeNamespace(access, namespace);
});
