/** Each case writes new rows, causes a loss, recovers through the CLI, and compares every row. */
import type { Cluster } from '../config/schema.ts';
import type { Settings } from '../config/settings.ts';
import { isTemporalAbsent } from '../temporal/absence.ts';
import type { Finding } from '../worker/doctor/finding.ts';
import type { Administrator } from './administrator.ts';
import { type Database, ownerKey, pvcName } from './database.ts';
import type { Options } from './options.ts';
import { waitUntil } from './processes.ts';
import { type Rekindle, refuseRunningRecoveries } from './rekindle.ts';

export interface Run {
  readonly options: Options;
  readonly settings: Settings;
  /** The name in the inventory. */
  readonly name: string;
  /** With the run's own backup policies. */
  readonly cluster: Cluster;
  readonly admin: Administrator;
  readonly database: Database;
  readonly rekindle: Rekindle;
  readonly storageClass: string;
  readonly hasVelero: boolean;
  /** Set while an evacuation may have fenced it. */
  fencedZone?: string | undefined;
}

export interface Case {
  readonly title: string;
  /** Returns what it has shown. */
  perform(run: Run, signal: AbortSignal): Promise<string | { readonly skipped: string }>;
}

/** The names of the run's backup policies. */
export function getPolicies(namespace: string): { readonly local: string; readonly offsite: string } {
  const local = namespace.replace('rekindle-', '');
  return { local, offsite: `${local}-copy` };
}

export function listCases({ nodes, zones, offsite }: Options): readonly Case[] {
  return [
    { title: 'installation', perform: checkInstallation },
    { title: 'database', perform: createDatabase },
    { title: 'lost volume', perform: loseVolume },
    { title: 'deleted namespace', perform: deleteNamespace },
    { title: 'rollback', perform: rollBack },
    ...(offsite ? [{ title: 'off-site copy', perform: copyOffsite }] : []),
    ...(nodes ? [{ title: 'node replacement', perform: replaceNode }] : []),
    ...(zones ? [{ title: 'zone evacuation', perform: evacuateZone }] : []),
  ];
}

const withoutVelero = { skipped: 'it needs Velero, and the features namespace-restore-existing and cluster-backup' };

async function recover({ name, rekindle, database }: Run, signal: AbortSignal, ...args: string[]): Promise<void> {
  await rekindle.recover([...args, '-c', name], signal, { check: () => database.checkDriver() });
  await database.listPvs();
}

/** Returns the digest of the table, which no earlier snapshot has. */
async function writeRows({ database }: Run, signal: AbortSignal): Promise<string> {
  await database.insert(100, signal);
  await database.query('checkpoint', signal);
  return database.getDigest(signal);
}

async function compareRows({ database }: Run, expected: string, signal: AbortSignal): Promise<string> {
  const found = await database.getDigest(signal);
  if (found !== expected)
    throw new Error(`the result was recovered, but the table has ${found} instead of ${expected}`);
  return `recovered: ${found}`;
}

async function takeSnapshot({ admin, database }: Run, signal: AbortSignal): Promise<void> {
  const { SnapshotId = '' } = await admin.ec2.createSnapshot({
    VolumeId: await database.getVolumeId(),
    TagSpecifications: [{ ResourceType: 'snapshot', Tags: [{ Key: ownerKey, Value: database.namespace }] }],
  });
  await waitUntil('the snapshot to complete', signal, async () => {
    const [snapshot] = await admin.listSnapshots('snapshot-id', [SnapshotId]);
    if (snapshot?.State === 'error') throw new Error(`the snapshot failed: ${snapshot.StateMessage}`);
    return snapshot?.State === 'completed';
  });
}

function backUp(run: Run, signal: AbortSignal, policy = getPolicies(run.database.namespace).local): Promise<void> {
  return recover(run, signal, 'start', 'cluster-backup', '--policy', policy, '--wait');
}

async function checkInstallation(run: Run, signal: AbortSignal): Promise<string> {
  const { name, cluster, settings, options, rekindle, hasVelero } = run;
  await rekindle.start(settings, { [name]: cluster }, signal);
  const commands = [
    'recover pvc',
    ...(hasVelero ? ['recover namespace --as-of', 'start cluster-backup, backups'] : []),
    ...(options.nodes ? ['recover nodes'] : []),
    ...(options.zones ? ['recover zone'] : []),
  ];
  const findings = await rekindle.call<Finding[]>('doctor');
  for (const command of commands) {
    const answer = findings.find(({ recovery }) => recovery?.command === command);
    if (answer?.recovery?.works === 'yes') continue;
    const cause = findings.find(({ mend }) => mend === answer?.recovery?.fix);
    throw new Error(
      `\`${command}\`: ${answer?.found}${cause ? ` (${cause.found})` : ''}. \`rekindle doctor\` prints the fix.`,
    );
  }
  return 'doctor finds no obstacle';
}

async function createDatabase({ database, options, storageClass }: Run, signal: AbortSignal): Promise<string> {
  await database.create({ ...options, storageClass }, signal);
  return database.query("select pg_size_pretty(pg_total_relation_size('orders'))", signal);
}

async function loseVolume(run: Run, signal: AbortSignal): Promise<string> {
  const { admin, database } = run;
  const expected = await writeRows(run, signal);
  await takeSnapshot(run, signal);
  const VolumeId = await database.getVolumeId();
  const getState = async (): Promise<string | undefined> =>
    (await admin.listVolumes('volume-id', [VolumeId]))[0]?.State;
  await database.scale(0);
  await waitUntil('the CSI driver to detach the volume', signal, async () => (await getState()) === 'available');
  await admin.ec2.deleteVolume({ VolumeId });
  database.deletedVolumeIds.add(VolumeId);
  await waitUntil('the deletion of the volume', signal, async () => (await getState()) === undefined);
  await database.scale(1);
  await recover(run, signal, 'recover', 'pvc', pvcName, '-n', database.namespace);
  return compareRows(run, expected, signal);
}

/** The previous recovery has set the PV to Retain, so this restore finds it Released. */
async function deleteNamespace(run: Run, signal: AbortSignal): ReturnType<Case['perform']> {
  if (!run.hasVelero) return withoutVelero;
  const { namespace } = run.database;
  const expected = await writeRows(run, signal);
  await backUp(run, signal);
  await run.admin.kubectl(['delete', 'namespace', namespace], { signal });
  await recover(run, signal, 'recover', 'namespace', namespace);
  return compareRows(run, expected, signal);
}

async function rollBack(run: Run, signal: AbortSignal): Promise<string> {
  const { database, hasVelero } = run;
  const expected = await writeRows(run, signal);
  await (hasVelero ? backUp : takeSnapshot)(run, signal);
  // The cluster's clock, because this machine's may be behind it.
  const seconds = await database.query('select extract(epoch from now())', signal);
  await database.query('delete from orders where id <= 500', signal);
  const target = hasVelero ? ['namespace', database.namespace] : ['pvc', pvcName, '-n', database.namespace];
  await recover(run, signal, 'recover', ...target, '--as-of', new Date(Number(seconds) * 1000).toISOString());
  return compareRows(run, expected, signal);
}

async function copyOffsite(run: Run, signal: AbortSignal): ReturnType<Case['perform']> {
  if (!run.hasVelero) return withoutVelero;
  await backUp(run, signal, getPolicies(run.database.namespace).offsite);
  return 'the copy is complete; it was not restored';
}

async function getNode({ admin, database }: Run): Promise<{ name: string; labels: Record<string, string> }> {
  const name = (await database.findPod())?.spec?.nodeName;
  if (name === undefined) throw new Error('the database has no node');
  return { name, labels: (await admin.find('node', name))?.metadata?.labels ?? {} };
}

async function refuseOverlap({ settings, name }: Run): Promise<void> {
  if (!(await isTemporalAbsent(settings))) await refuseRunningRecoveries(settings.environment.inventoryPath, name);
}

/** A drain, because Auto Scaling may replace a stopped instance first, which would test no permission. */
async function replaceNode(run: Run, signal: AbortSignal): ReturnType<Case['perform']> {
  const { name, labels } = await getNode(run);
  if ('karpenter.sh/nodepool' in labels) return { skipped: 'the database runs on a Karpenter or Auto Mode node' };
  const expected = await writeRows(run, signal);
  await refuseOverlap(run);
  await recover(run, signal, 'recover', 'nodes', '--drain-nodes', name);
  if ((await getNode(run)).name === name) throw new Error(`the database is still on ${name}`);
  return compareRows(run, expected, signal);
}

async function evacuateZone(run: Run, signal: AbortSignal): Promise<string> {
  const getZone = async (): Promise<string> => (await getNode(run)).labels['topology.kubernetes.io/zone'] ?? '';
  const zone = await getZone();
  const expected = await writeRows(run, signal);
  await refuseOverlap(run);
  run.fencedZone = zone;
  await recover(run, signal, 'recover', 'zone', zone);
  if ((await getZone()) === zone) throw new Error(`the database is still in ${zone}`);
  await endEvacuation(run, signal);
  return compareRows(run, expected, signal);
}

export async function endEvacuation(run: Run, signal: AbortSignal): Promise<void> {
  if (run.fencedZone === undefined) return;
  await run.rekindle.recover(['recover', 'zone', run.fencedZone, '--end', '-c', run.name], signal, {
    mayDoNothing: true,
  });
  run.fencedZone = undefined;
}
