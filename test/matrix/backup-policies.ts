/** cluster-backup by a policy for one namespace, named after it: restore tests, the last good copy, and K10 across clusters. */
import { marks } from '../../contracts/marks.ts';
import { attachClusterPolicy } from '../../sandbox/aws/parts.ts';
import { resources } from '../../sandbox/controllers/kubernetes/resource.ts';
import { configured, kastenNamespace, served } from '../../sandbox/kasten/catalogue.ts';
import { openCluster } from '../../sandbox/seed/cluster-access.ts';
import { type LightWorkload, readMark } from '../../sandbox/seed/light-workloads.ts';
import { whenBound } from '../../sandbox/seed/wait-for-workload.ts';
import { workflowId, workflowType } from '../../workflows/scenarios/cluster-backup/contract.ts';
import type { ClusterReadiness } from '../../workflows/services/readiness/contract.ts';
import { stagingProblems } from '../worlds/claim-problems.ts';
import { changedWorkload, markedSnapshot } from '../worlds/claim-sources.ts';
import { kastenPolicy } from '../worlds/restores/kasten-world.ts';
import { backupsOf, plainBackup, veleroNamespace, veleroResources } from '../worlds/restores/velero-world.ts';
import { afterwards, type Run } from './afterwards.ts';
import { reportOf, unlike } from './expectations.ts';
import type { Ground, ScenarioMatrix, Situation } from './scenario-matrix.ts';
import { damagedBackup } from './situations/damaged-backup.ts';

const cluster = 'prod';

interface Shape extends Pick<Situation, 'inventory' | 'extras'> {
  before?(ground: Ground, app: LightWorkload): Promise<void>;
  readonly end?: RegExp;
  after(ground: Ground, app: LightWorkload, recoveryId: string): Promise<string[]>;
}

function situation({ before, end = /"status":"recovered"/, after, ...rest }: Shape): Situation {
  return {
    ...rest,
    workflowId: (policy) => workflowId({ cluster, policy }),
    async prepare(ground, name) {
      const app = await changedWorkload(ground.access, name);
      await before?.(ground, app);
      return {
        input: { cluster, policy: name, approval: 'automatic' },
        problems: async (result, recoveryId) => [
          ...unlike('the result', result, end),
          ...(await after(ground, app, recoveryId)),
        ],
        remove: async () => {},
      };
    },
  };
}

async function readinessOf(run: Run, target: string) {
  const { targets } = await run<ClusterReadiness>('clusterReadiness', { cluster, proofs: [] });
  return targets.find(({ name }) => name === target);
}

const tested: Shape = {
  inventory: (name) => ({ policies: { backups: { [name]: { namespaces: [name], restoreTest: true } } } }),
  async after({ access }, { namespace, name, volumeId }, recoveryId) {
    const record = await access.api.get(resources.configMaps, {
      namespace: veleroNamespace,
      name: 'rekindle-restore-tests',
    });
    const left = await stagingProblems(access, recoveryId);
    const [backup] = await backupsOf(access, recoveryId);
    const snapshots = await access.cloud.snapshots({
      'volume-id': volumeId,
      'tag:velero.io/backup': backup?.metadata?.name ?? '',
    });
    return [
      ...left,
      ...unlike('the record', record, new RegExp(`${namespace}/${name}[^}]*"proved`)),
      ...(snapshots.length === 1 ? [] : ['the tested snapshot is gone']),
    ];
  },
};

const exported: Shape = {
  extras: ['kasten', 'dr'],
  inventory(name) {
    const policy = `${kastenNamespace}/${name}`;
    return { policies: { kasten: { [name]: { policy, namespaces: [name], importInto: { cluster: 'dr', policy } } } } };
  },
  async before({ sandbox, access }, { namespace }) {
    await kastenPolicy(access, namespace, 'export');
    await kastenPolicy(await openCluster(sandbox.context, 'dr'), namespace, 'import');
  },
  async after({ access }, { namespace }) {
    const { items } = await access.api.list(served.exports, { namespace });
    return items.length === 1 ? [] : [`there are ${items.length} ExportActions`];
  },
};

/** The data comes up in the other cluster, readiness counts it, and without its profile the export is no longer listed as usable. */
function usedElsewhere(
  ground: Ground,
  { namespace, name, mark }: LightWorkload,
  recoveryId: string,
): Promise<string[]> {
  const { sandbox, access } = ground;
  return afterwards(ground, namespace, async (run) => {
    const { api } = await openCluster(sandbox.context, 'dr');
    const restored = await run('namespaceRestore', {
      cluster: 'dr',
      backup: `${namespace}-rekindle-${recoveryId}-1`,
      namespaces: [namespace],
    });
    const wrong = unlike('the restore in dr', restored, /"status":"recovered"/);
    if (wrong.length > 0) return wrong;
    const found = readMark(sandbox.context, (await whenBound(api, namespace, name)).handle);
    await api.delete(resources.namespaces, { name: namespace });
    const ready = await readinessOf(run, namespace);
    await access.api.delete(configured.profiles, { namespace: kastenNamespace, name: namespace });
    const listed = await run('clusterBackups', { cluster, namespace, claim: null, proofs: [] });
    return [
      ...(found === mark ? [] : [`the volume in dr holds ${found}`]),
      ...unlike('readiness', ready, /"source":"[^"]*-export"/, /"recoverable":"yes","fresh":"yes"/),
      ...unlike('the list', listed, /"usable":false,"because":"profile \S+ does not exist/),
      ...unlike('the exposed claims', listed, new RegExp(`"exposed":\\[\\{"claim":"${namespace}/${name}","domain":"`)),
      ...unlike('the copies of the claim', listed, new RegExp(`k10-restore-point[^}]*"claim":"${namespace}/${name}"`)),
    ];
  });
}

const situations = {
  'restore-test': situation(tested),
  'restore-test-read': situation({
    ...tested,
    after: (ground, { namespace, name }) =>
      afterwards(ground, namespace, async (run) =>
        unlike('readiness', await readinessOf(run, `${namespace}/${name}`), /"provedAt":"2/),
      ),
  }),
  'restore-test-fails': damagedBackup,
  'last-good-copy': situation({
    inventory: (name) => ({
      policies: { backups: { [name]: { namespaces: [name], require: ['other-region', 'object-lock'] } } },
    }),
    async before({ access }, app) {
      const { namespace: name } = app;
      await plainBackup(access, name, { includedNamespaces: [name] });
      await access.api.patch(
        veleroResources.backups,
        { namespace: veleroNamespace, name },
        { metadata: { labels: { [marks.backupPolicy]: name } } },
      );
      const labels = { 'velero.io/exclude-from-backup': 'true' };
      await access.api.patch(resources.volumes, { name: app.volumeName }, { metadata: { labels } });
    },
    end: /"status":"partial".*unprotected.*0 of 1 PVC copied.*Object Lock.*not enabled/,
    async after({ access }, { namespace: name }) {
      const { status } = await access.api.get<{ kind: string; status: { expiration: string } }>(
        veleroResources.backups,
        { namespace: veleroNamespace, name },
      );
      return Date.parse(status.expiration) > Date.now() + 167 * 3_600_000
        ? []
        : [`the last good backup expires at ${status.expiration}`];
    },
  }),
  'copied-elsewhere': situation({
    inventory: (name) => ({
      policies: { backups: { [name]: { namespaces: [name], require: ['other-region'] } } },
      snapshotCopies: { regions: ['eu-west-1'], accounts: [] },
    }),
    async before({ access }, app) {
      await attachClusterPolicy(access.context, cluster, 'snapshot-fetch');
      await markedSnapshot(access, app, { region: 'eu-west-1', volumeId: 'vol-ffffffff' });
    },
    async after(ground, { namespace: policy }) {
      const { evidence } = await reportOf(ground, workflowId({ cluster, policy }));
      return unlike('the evidence', evidence, /copies in another region[^}]*"proved"[^}]*1 of 1 PVC/);
    },
  }),
  'kasten-export': situation(exported),
  'kasten-import': situation({ ...exported, after: usedElsewhere }),
};

const once = (situation: keyof typeof situations) => ({ situation, points: ['effect'] }) as const;

export const matrix: ScenarioMatrix<keyof typeof situations> = {
  slug: 'cluster-backup',
  workflowType,
  // Each backup takes every PersistentVolume of the cluster, and fails on one that is just going.
  apart: true,
  hosts: 1,
  extras: ['velero'],
  situations,
  entries: {
    readRestoreTests: [once('restore-test-read')],
    readClaimShape: [once('restore-test')],
    startStaging: [once('restore-test')],
    watchStaging: [once('restore-test-fails')],
    recordRestoreTest: [once('restore-test')],
    keepLastCopies: [once('last-good-copy')],
    surveySnapshots: [{ ...once('copied-elsewhere'), call: 2 }],
    readBucketProtection: [once('last-good-copy')],
    startKastenRun: [once('kasten-export'), { ...once('kasten-import'), call: 2 }],
    watchKastenRun: [once('kasten-export')],
  },
};
