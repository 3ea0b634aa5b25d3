import { randomUUID } from 'node:crypto';
import { Client, Connection } from '@temporalio/client';
import { bundleWorkflowCode, NativeConnection, Worker } from '@temporalio/worker';
import { afterAll, beforeAll, describe, expect, inject, it } from 'vitest';
import type { HostActivities, Rewind } from '../../../activities/etcd/agent/host/contract.ts';
import type { ApiFinding, EtcdActivities } from '../../../activities/etcd/cluster/contract.ts';
import type { Precondition } from '../../../contracts/recovery/plan.ts';
import type { Evidence } from '../../../contracts/recovery/result.ts';
import type { BackupPlanData, BackupStepState } from '../../../workflows/scenarios/etcd-backup/model.ts';
import type {
  ReplacePlanData,
  RestoreStepState,
  SnapshotPlanData,
  VeleroPlanData,
} from '../../../workflows/scenarios/etcd-restore/model.ts';
import { clientUrl, etcdOf, hostOf, names, record } from '../../unit/workflows/scenarios/etcd-restore/members-world.ts';
import { fail } from '../engine/ladder-run.ts';
import type { verifyBackup, verifyRestore } from './verify-alone.ts';

const cluster = `unanswered-${randomUUID()}`;

/** How everybody answers who is asked, and what the steps have left in memory. */
type Answers = 'all' | 'fails' | 'nothing' | 'a part';
let answers: Answers;

const by = <T>(whole: T, nothing: T, part: T = whole): T => {
  if (answers === 'fails') throw fail('invalid-input', 'the question fails');
  return answers === 'all' ? whole : answers === 'nothing' ? nothing : part;
};

const counted = { count: 0, kinds: {}, names: [] };
const rewind: Rewind = { basis: 'its db file', revision: 9, lost: counted, returning: counted, changed: counted };
const healthy = { ...etcdOf(), statuses: etcdOf().statuses.map((status) => ({ ...status, revision: 2_000_000_000 })) };
const silence = { members: [], statuses: [], silent: [], alarms: [], hashes: [], hashRevision: null };

function agentOf(name: (typeof names)[number]): Partial<HostActivities> {
  const first = name === 'one';
  const keyless = hostOf(name, { serviceAccountKey: null });
  return {
    waitEtcdHealthy: async () => by(healthy, silence, { ...healthy, hashes: healthy.hashes.slice(1) }),
    waitApiServerReady: async () => by(`${name}: ready`, '', first ? `${name}: ready` : ''),
    readHostFacts: async () => by(hostOf(name), keyless, first ? hostOf(name) : keyless),
    readEtcdRewind: async () => by(rewind, null, first ? rewind : null),
    checkEtcdSnapshot: async () => by(record, { ...record, key: '', sha256: '', revision: 0 }),
  };
}

const proved = (target: string): ApiFinding => ({ target, outcome: 'proved', detail: 'seen', source: 'GET' });
const findings = [
  'a canary',
  'every kind',
  'the Secrets of every namespace',
  'tokens from before',
  'watchers from before',
].map(proved);
const noNodes = { count: 0, names: [] };
const kubelets = { responded: 3, silent: noNodes, notReady: noNodes };
const ofWorker: Partial<EtcdActivities> = {
  checkClusterApi: async () => by(findings, [], findings.slice(0, 1)),
  probeKubelets: async () =>
    by(kubelets, { ...kubelets, responded: 0 }, { ...kubelets, silent: { count: 1, names: ['a'] } }),
  deleteKubeletProbes: async () => 0,
};

const hosts = names.map((name) => ({
  host: `host-${name}`,
  member: name,
  peerUrl: `https://${name}:2380`,
  clientUrl: clientUrl(name),
  hadData: true,
}));
const common = { cluster, region: 'us-east-1', artefactBucket: 'artefacts', hosts };
const { key, sha256, revision } = record;
const restoreAll: SnapshotPlanData = {
  ...common,
  remedy: 'restore-all',
  snapshot: { bucket: 'b', key, sha256, revision, serviceAccountKey: 'aa' },
  survivor: null,
  fenced: [],
  forced: false,
  bumpRevision: 1_000_000_000,
};
const broken = hosts.slice(1).map((host) => ({ ...host, memberId: '2' }));
const replace: ReplacePlanData = { ...common, remedy: 'replace-members', clusterId: '1', broken };
const wave = { id: 'rest', namespaces: ['production'], backup: 'b', resources: null };
const first = { ...wave, id: 'first', resources: ['secrets'] };
const velero: VeleroPlanData = { remedy: 'velero', cluster, waves: [first, wave], missing: [] };
const backup: BackupPlanData = {
  cluster,
  region: 'us-east-1',
  bucket: 'b',
  host: 'host-two',
  member: 'two',
  lockDays: 0,
  keepCount: 1,
  keepDays: 1,
  formerKeys: null,
};

function memoryOf(kind: Answers): RestoreStepState {
  const asideOn = kind === 'all' ? names : kind === 'a part' ? names.slice(0, 2) : [];
  const ended = { status: kind === 'all' ? 'recovered' : 'refused', detail: 'ended', nothing: kind !== 'all' } as const;
  return {
    tokenKey: null,
    tokenDigest: null,
    snapshot: null,
    before: Object.fromEntries(asideOn.map((name) => [`host-${name}`, '/aside'])),
    joined: {},
    waves: kind === 'fails' ? {} : { first: ended, rest: ended },
  };
}
const taken = (kind: Answers): BackupStepState =>
  kind === 'all' || kind === 'fails'
    ? { key, sha256, revision, totalKeys: kind === 'all' ? 80 : null }
    : { key: null, revision: null, totalKeys: null };

const fit = { blocking: false, detail: 'seen' };
const restorableOn = (kind: Answers): Precondition[] =>
  kind === 'nothing'
    ? []
    : names.map((name) => ({
        ...fit,
        name: `a restore could work on host-${name}`,
        met: kind === 'all' || name === 'one',
      }));

let client: Client;
let taskQueue: string;
let close: () => Promise<void>;

beforeAll(async () => {
  const address = inject('temporalAddress');
  const connection = await Connection.connect({ address });
  const native = await NativeConnection.connect({ address });
  client = new Client({ connection });
  taskQueue = cluster;
  const workflowsPath = new URL('./verify-alone.ts', import.meta.url).pathname;
  const workflowBundle = await bundleWorkflowCode({ workflowsPath });
  const workers = await Promise.all([
    Worker.create({ connection: native, taskQueue, workflowBundle, activities: ofWorker }),
    ...names.map((name) =>
      Worker.create({
        connection: native,
        taskQueue: `host/${cluster}/host-${name}`,
        activities: agentOf(name),
      }),
    ),
  ]);
  const running = workers.map((worker) => worker.run());
  close = async () => {
    for (const worker of workers) worker.shutdown();
    await Promise.all(running);
    await native.close();
    await connection.close();
  };
});

afterAll(() => close?.());

const subjects = {
  'a restore of all members': (kind: Answers) => restored(restoreAll, kind),
  'members that joined again': (kind: Answers) => restored(replace, kind),
  'namespaces from Velero': (kind: Answers) => restored(velero, kind),
  'a backup': (kind: Answers) =>
    client.workflow.execute<typeof verifyBackup>('verifyBackup', {
      taskQueue,
      workflowId: randomUUID(),
      args: [backup, taken(kind), restorableOn(kind)],
    }),
};

function restored(
  work: SnapshotPlanData | ReplacePlanData | VeleroPlanData,
  kind: Answers,
): Promise<readonly Evidence[]> {
  return client.workflow.execute<typeof verifyRestore>('verifyRestore', {
    taskQueue,
    workflowId: randomUUID(),
    args: [work, memoryOf(kind), ['3 objects gone']],
  });
}

/** What a part of the answers is enough for. */
const enough = ['a canary ConfigMap'];

describe.each(Object.entries(subjects))('%s', (_subject, verify) => {
  it.each(['fails', 'nothing', 'a part'] as const)('is not proved when every question gives %s', async (kind) => {
    answers = kind;
    const evidence = await verify(kind);
    expect(evidence.length).toBeGreaterThan(0);
    const good = evidence.filter(({ outcome }) => outcome === 'proved').map(({ target }) => target);
    expect(good.filter((target) => kind !== 'a part' || !enough.includes(target))).toEqual([]);
  });

  it('is proved by positive answers of all', async () => {
    answers = 'all';
    const evidence = await verify('all');
    expect(evidence.filter(({ outcome }) => outcome !== 'proved')).toEqual([]);
  });
});
