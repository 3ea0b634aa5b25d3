import { setTimeout as sleep } from 'node:timers/promises';
import { kinds } from '../../activities/kubernetes/api/kinds.ts';
import type { KubernetesObject, KubernetesPort } from '../../activities/kubernetes/api/port.ts';
import { webhookHoldAnnotation } from '../../activities/restore/plan/webhooks.ts';
import type { RecoveryResult, RecoveryStatus } from '../../contracts/recovery/result.ts';
import { workflowId, workflowType } from '../../workflows/scenarios/namespace-restore/contract.ts';
import { customGroup } from '../worlds/layered-namespace.ts';
import {
  configMapKind,
  deleteNamespace,
  openPort,
  restoresOf,
  takeBackup,
  veleroNamespace,
  webNamespace,
} from '../worlds/restores/restore-world.ts';
import { takeLaterBackup } from './backup-changes.ts';
import type { ScenarioMatrix, Situation } from './scenario-matrix.ts';
import { badRelease } from './situations/bad-release.ts';
import { restoredDirectly } from './situations/direct-restore.ts';
import { fileSituations } from './situations/file-restore.ts';
import { awaitedJob, revertedSecret, withHooks } from './situations/finished-restores.ts';
import { underGitOps } from './situations/gitops-restore.ts';
import { uninstalledRelease, upgradedRelease } from './situations/helm-releases.ts';
import { kastenEntries, kastenSituations } from './situations/kasten-restore.ts';
import { inRecycleBin } from './situations/recycle-bin.ts';
import { retainedVolume } from './situations/retained-volume.ts';
import { rotatedPassword } from './situations/rotated-password.ts';
import { stuckRelease } from './situations/stuck-release.ts';
import { atTransition, twoVolumes } from './situations/two-volumes.ts';

const cluster = 'prod';
const webhookKind = {
  apiVersion: 'admissionregistration.k8s.io/v1',
  kind: 'ValidatingWebhookConfiguration',
  plural: 'validatingwebhookconfigurations',
  namespaced: false,
} as const;

interface Variant {
  /** What happens to the namespace between its backup and the run. */
  readonly lose: (port: KubernetesPort, namespace: string) => Promise<void>;
  readonly input?: object;
  readonly end?: RecoveryStatus;
  readonly note?: RegExp;
  readonly cancelledIn?: string;
  readonly problems?: (port: KubernetesPort, namespace: string) => Promise<string[]>;
}

function situation({ lose, input = {}, end = 'recovered', note, cancelledIn, problems }: Variant): Situation {
  return {
    workflowId: (name) => workflowId({ cluster, namespaces: [name] }),
    ...(cancelledIn !== undefined && { cancelledIn }),
    async prepare({ sandbox }, namespace) {
      const port = openPort(sandbox);
      await webNamespace(port, namespace);
      await ownedMap(port, namespace);
      await takeBackup(port, namespace, [namespace]);
      await lose(port, namespace);
      return {
        input: { cluster, backup: namespace, namespaces: [namespace], approval: 'automatic', ...input },
        problems: async (result, recoveryId) => [
          ...wrongEnd(result, end),
          ...(note === undefined || note.test(String(result.notes)) ? [] : [`no note matches ${note}`]),
          ...(await traces(port, namespace, recoveryId)),
          ...((await problems?.(port, namespace)) ?? []),
        ],
        remove: async () => {
          await port.remove(webhookKind, { name: namespace });
          await port.remove(kinds.namespace, { name: namespace });
        },
      };
    },
  };
}

/** A ConfigMap that belongs to the settings of the front end. */
async function ownedMap(port: KubernetesPort, namespace: string): Promise<void> {
  const settings = await port.read(configMapKind, { namespace, name: 'web-settings' });
  const { name = '', uid = '' } = settings?.metadata ?? {};
  await port.create<KubernetesObject>(configMapKind, {
    metadata: { namespace, name: 'owned', ownerReferences: [{ apiVersion: 'v1', kind: 'ConfigMap', name, uid }] },
  });
}

function wrongEnd(result: RecoveryResult, wanted: RecoveryStatus): string[] {
  return result.status === wanted ? [] : [`the run ended ${JSON.stringify(result)} instead of ${wanted}`];
}

/** One Restore for the one attempt, no ConfigMap of ours, no webhook held. */
async function traces(port: KubernetesPort, namespace: string, recoveryId: string): Promise<string[]> {
  const restores = await restoresOf(port, recoveryId);
  const maps = await port.list(configMapKind, { namespace: veleroNamespace });
  const webhook = await port.read(webhookKind, { name: namespace });
  return [
    ...(restores.length > 1 ? [`${restores.length} Restores: ${restores.join(', ')}`] : []),
    ...(maps.some(({ metadata }) => metadata.name.includes(recoveryId)) ? ['the modifiers are left'] : []),
    ...(webhook?.metadata.annotations?.[webhookHoldAnnotation] === undefined ? [] : ['the webhook is still held']),
    ...(webhook !== null && (webhook.webhooks as { failurePolicy: string }[])[0]?.failurePolicy !== 'Fail'
      ? ['the webhook is not as it was']
      : []),
  ];
}

async function whole(port: KubernetesPort, namespace: string): Promise<string[]> {
  const web = await port.read<KubernetesObject>(kinds.deployment, { namespace, name: 'web' });
  const settings = await port.read(configMapKind, { namespace, name: 'web-settings' });
  const { matchLabels } = ((web?.spec ?? {}) as { selector?: { matchLabels?: object } }).selector ?? {};
  const owned = await port.read(configMapKind, { namespace, name: 'owned' });
  const owner = owned?.metadata.ownerReferences?.[0]?.uid;
  return [
    ...(owner === undefined || owner === settings?.metadata.uid ? [] : ['an object has an owner that is not there']),
    ...(JSON.stringify(matchLabels) === '{"app":"web"}' ? [] : ['the Deployment is not as it was saved']),
    ...(settings === null ? ['the ConfigMap is missing'] : []),
  ];
}

/** A webhook for the Deployments of the namespace, whose service is not there. */
function deadWebhook(port: KubernetesPort, namespace: string) {
  return port.create<KubernetesObject>(webhookKind, {
    metadata: { name: namespace },
    webhooks: [
      {
        name: `${namespace}.sandbox.rekindle.io`,
        admissionReviewVersions: ['v1'],
        sideEffects: 'None',
        failurePolicy: 'Fail',
        timeoutSeconds: 1,
        namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': namespace } },
        rules: [{ apiGroups: ['apps'], apiVersions: ['v1'], operations: ['CREATE'], resources: ['deployments'] }],
        clientConfig: { service: { namespace, name: 'gone', path: '/' } },
      },
    ],
  });
}

/** A Deployment of the same name whose selector, which cannot be changed, is another one. */
async function otherSelector(port: KubernetesPort, namespace: string): Promise<void> {
  const ref = { namespace, name: 'web' };
  const web = await port.read<KubernetesObject>(kinds.deployment, ref);
  await port.remove(kinds.deployment, ref);
  while ((await port.read(kinds.deployment, ref)) !== null) await sleep(100);
  const spec = web?.spec as { template: object };
  const labels = { app: 'web', other: 'yes' };
  await port.create<KubernetesObject>(kinds.deployment, {
    metadata: ref,
    spec: { ...spec, selector: { matchLabels: labels }, template: { ...spec.template, metadata: { labels } } },
  });
}

const modifiers = [
  {
    conditions: { groupResource: 'configmaps', resourceNameRegex: '^web-settings$' },
    patches: [{ operation: 'add', path: '/data/restored', value: 'done' }],
  },
];

const situations = {
  ...fileSituations,
  ...kastenSituations,
  'namespace-gone': situation({
    lose: async (port, namespace) => {
      await deleteNamespace(port, namespace);
      await deadWebhook(port, namespace);
    },
    input: { modifiers },
    problems: whole,
  }),
  // Velero drops the owner of the ConfigMap, and the judgement says so.
  'by-velero': situation({
    lose: (port, namespace) => deleteNamespace(port, namespace),
    input: { modifiers, engine: 'velero' },
    end: 'partial',
    problems: whole,
  }),
  'noticed-late': situation({
    lose: async (port, namespace) => {
      await port.remove(kinds.deployment, { namespace, name: 'web' });
      await takeLaterBackup(port, namespace);
    },
    input: { backup: 'latest', resources: ['deployments', 'configmaps'] },
    end: 'nothing-to-do',
    note: /Deleted between .*Deployment/,
  }),
  immutable: situation({ lose: otherSelector, input: { existing: 'recreate' }, problems: whole }),
  cancelled: situation({
    lose: (port, namespace) => deleteNamespace(port, namespace),
    input: { engine: 'velero' },
    end: 'cancelled',
    cancelledIn: 'watchRestore',
  }),
  'retained-volume': retainedVolume,
  'bad-release': badRelease(),
  'bad-release-by-velero': badRelease('velero'),
  'helm-uninstalled': uninstalledRelease,
  'helm-upgraded': upgradedRelease,
  'two-volumes': twoVolumes('namespace-restore'),
  'two-volumes-cancelled': twoVolumes('namespace-restore', { cancelledIn: 'applyObjects+' }),
  'two-volumes-by-velero': twoVolumes('namespace-restore', { engine: 'velero' }),
  'rotated-password': rotatedPassword('namespace-restore'),
  'stuck-release': stuckRelease(),
  hooks: withHooks,
  'awaited-job': awaitedJob,
  'reverted-secret': revertedSecret,
  'binned-volume': inRecycleBin('EBS_VOLUME'),
  'binned-snapshot': inRecycleBin('EBS_SNAPSHOT'),
  gitops: underGitOps(),
  'gitops-cancelled': underGitOps('applyObjects'),
  directly: restoredDirectly({ end: 'recovered' }),
  // Once everything is there, all of it is taken back.
  'cancelled-directly': restoredDirectly({ end: 'cancelled', cancelledIn: 'linkOwners' }),
  'cancelled-after-removal': situation({
    lose: otherSelector,
    input: { existing: 'recreate' },
    end: 'cancelled',
    cancelledIn: 'removeReplaced',
    problems: async (port, namespace) =>
      (await port.read(kinds.deployment, { namespace, name: 'web' })) === null
        ? ['the deleted object is not back']
        : [],
  }),
};

const gone = [{ situation: 'namespace-gone' }] as const;
const byVelero = [{ situation: 'by-velero' }] as const;
const immutable = [{ situation: 'immutable' }] as const;
const eachWave = [
  ...['customresourcedefinitions', 'namespaces', 'serviceaccounts', 'secrets', 'services', 'deployments'],
  ...[`${customGroup}/v1/namespaces/[^/]+/[^/?]+`, 'resourcequotas'],
].map((kind) => `POST .*/${kind}\\?`);

export const matrix: ScenarioMatrix<keyof typeof situations> = {
  slug: 'namespace-restore',
  workflowType,
  extras: ['velero'],
  situations,
  storeLostIn: ['namespace-gone', 'by-velero', 'immutable', 'two-volumes'],
  steeredIn: { situation: 'namespace-gone', activity: 'applyObjects' },
  entries: {
    readVeleroSettings: gone,
    readVeleroHealth: gone,
    findBackup: gone,
    findInEarlierBackups: [{ situation: 'noticed-late' }],
    surveyRestore: [...gone, { situation: 'tampered-repository', points: ['effect'] }],
    holdWebhooks: gone,
    putResourceModifiers: byVelero,
    createRestore: byVelero,
    watchRestore: [...byVelero, { situation: 'local-volume', points: ['effect'] }],
    judgeRestored: [...gone, { situation: 'tampered-files', points: ['effect'] }],
    watchStaging: [{ situation: 'tampered-verified-files', points: ['effect'] }],
    removeStaging: [{ situation: 'verified-files', points: ['effect'] }],
    releaseWebhooks: gone,
    removeResourceModifiers: byVelero,
    waitRestoredReady: gone,
    revertSecrets: [atTransition('rotated-password', ['PATCH .*/secrets/'])],
    findUnrevertedSecrets: [{ situation: 'rotated-password', points: ['effect'] }],
    replaceOutdatedPods: [{ situation: 'stuck-release', points: ['effect'], writes: ['POST .*/eviction'] }],
    restorePartition: [{ situation: 'stuck-release', points: ['effect'] }],
    findHookPod: [{ situation: 'hooks', points: ['effect'] }],
    runRestoreHook: [{ situation: 'hooks' }],
    restoreCompletedJobs: [{ situation: 'awaited-job', writes: ['POST .*/jobs', 'PATCH .*/jobs/.*/status'] }],
    findStalePods: [{ situation: 'reverted-secret', points: ['effect'] }],
    restartStalePod: [{ situation: 'reverted-secret', writes: ['POST .*/eviction'] }],
    applyObjects: [
      { situation: 'directly', writes: eachWave },
      { situation: 'bad-release' },
      atTransition('two-volumes'),
    ],
    reserveVolumes: [{ situation: 'retained-volume', writes: ['PATCH .*/persistentvolumes/'] }],
    createVolumeSets: [atTransition('two-volumes')],
    stopVolumeSets: [atTransition('two-volumes')],
    bindVolumeSets: [atTransition('two-volumes', ['DELETE .+/persistentvolumeclaims/'])],
    startVolumeSets: [atTransition('two-volumes')],
    revertUpdated: [{ situation: 'two-volumes-cancelled', writes: ['PATCH .*/statefulsets/'] }],
    revertVolumeSets: [{ situation: 'two-volumes-cancelled', writes: ['DELETE .+/persistentvolumeclaims/'] }],
    commitVolumeSets: [
      atTransition('two-volumes'),
      { situation: 'two-volumes-by-velero', points: ['cancelled'] },
      { situation: 'bad-release', points: ['effect'] },
      { situation: 'bad-release-by-velero', points: ['effect'] },
    ],
    restoreBinnedVolume: [{ situation: 'binned-volume' }],
    restoreBinnedSnapshot: [{ situation: 'binned-snapshot' }],
    linkOwners: [{ situation: 'directly', writes: ['PATCH .*/secrets/'] }],
    takeBackCreated: [{ situation: 'cancelled-directly', writes: ['DELETE .*/services/', 'DELETE .*/secrets/'] }],
    pauseReconcilers: [{ situation: 'gitops', writes: ['PATCH .*/applicationsets/'] }],
    findRevertedPauses: [{ situation: 'gitops', points: ['effect'] }],
    resumeReconcilers: [
      { situation: 'gitops', writes: ['PATCH .*/applicationsets/'] },
      { situation: 'gitops-cancelled', points: ['effect'] },
    ],
    saveReplaced: immutable,
    removeReplaced: [...immutable, { situation: 'helm-upgraded', points: ['effect'] }],
    waitForBackends: [{ situation: 'helm-uninstalled' }],
    recordHelmRollback: [{ situation: 'helm-upgraded', writes: ['POST .*/secrets'] }],
    restoreFieldManagers: [{ situation: 'helm-upgraded' }],
    settleRestores: [{ situation: 'cancelled' }],
    putBackReplaced: [{ situation: 'cancelled-after-removal' }],
    ...kastenEntries,
  },
};
