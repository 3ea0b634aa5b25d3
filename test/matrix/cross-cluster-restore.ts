import { kind, kinds } from '../../activities/kubernetes/api/kinds.ts';
import type { PersistentVolume, PersistentVolumeClaim } from '../../activities/kubernetes/api/objects.ts';
import type { KubernetesObject, KubernetesPort } from '../../activities/kubernetes/api/port.ts';
import { ingressKind } from '../../activities/restore/cross-cluster/ingress-class.ts';
import type { RecoveryStatus } from '../../contracts/recovery/result.ts';
import type { ClusterAccess } from '../../sandbox/seed/cluster-access.ts';
import { deployLightWorkloads, type LightWorkload, readMark } from '../../sandbox/seed/light-workloads.ts';
import { workflowId, workflowType } from '../../workflows/scenarios/cross-cluster-restore/contract.ts';
import { openPort, restoresOf, takeBackup, webNamespace } from '../worlds/restores/restore-world.ts';
import type { ScenarioMatrix, Situation } from './scenario-matrix.ts';
import { atTransition, twoVolumes } from './situations/two-volumes.ts';

const clusters = { cluster: 'dr', fromCluster: 'prod', toCluster: 'dr' };
const schedule = kind('velero.io/v1', 'Schedule', 'schedules');
const mark = 'rekindle.io/neutralised';
/** Each to the next: wherever a volume lies, it moves. */
const zoneMapping: Readonly<Record<string, string>> = {
  'us-east-1a': 'us-east-1b',
  'us-east-1b': 'us-east-1c',
  'us-east-1c': 'us-east-1a',
};

interface Variant {
  readonly end?: RecoveryStatus;
  readonly cancelledIn?: string;
  /** A claim whose volume is made in another zone by the recovery itself. */
  readonly moved?: boolean;
  /** With an Ingress, and a custom resource that is held back. */
  readonly heldBack?: boolean;
}

/** A front end of prod with a CronJob that must not act in dr. */
function restoring({ end = 'recovered', cancelledIn, moved = false, heldBack = false }: Variant = {}): Situation {
  return {
    // An id of its own for each case: the worker that is armed for the next one must leave this one alone.
    workflowId: (name) => `${workflowId(clusters)}/${name}`,
    ...(cancelledIn !== undefined && { cancelledIn }),
    async prepare({ sandbox, access }, namespace) {
      const [prod, dr] = [openPort(sandbox), openPort(sandbox, 'dr')];
      const [light] = moved ? await deployLightWorkloads(access, namespace, 1) : [];
      if (light === undefined) await webNamespace(prod, namespace);
      await cronJob(prod, namespace, {}, false);
      if (heldBack) {
        const defaultBackend = { service: { name: 'web', port: { number: 80 } } };
        await prod.create<KubernetesObject>(ingressKind, {
          metadata: { namespace, name: 'front' },
          spec: { defaultBackend },
        });
        await prod.create<KubernetesObject>(schedule, {
          metadata: { namespace, name: 'yearly' },
          spec: { schedule: '0 4 1 1 *', template: {} },
        });
      }
      await takeBackup(prod, namespace, [namespace]);
      return {
        input: {
          ...clusters,
          ...{ backup: namespace, namespaces: [namespace], approval: 'automatic' },
          ...(moved && { zoneMapping }),
          // The steps of the BackupStorageLocation run only if Velero restores.
          ...(!moved && !heldBack && { engine: 'velero' }),
        },
        async problems(result, recoveryId) {
          const restores = await restoresOf(dr, recoveryId);
          const job = await dr.read<KubernetesObject>(kinds.cronJob, { namespace, name: 'mail' });
          const acts = job !== null && (job.spec as { suspend?: boolean }).suspend !== true;
          return [
            ...(result.status === end ? [] : [`the run ended ${JSON.stringify(result)} instead of ${end}`]),
            ...(restores.length > 1 ? [`${restores.length} Restores: ${restores.join(', ')}`] : []),
            ...((await dr.list(schedule, { namespace })).length > 0 ? ['the Schedule was not held back'] : []),
            ...(acts ? ['the CronJob acts in dr'] : []),
            ...(end !== 'cancelled' && job === null ? ['the CronJob is missing'] : []),
            ...(light === undefined
              ? []
              : end === 'cancelled'
                ? await leftovers(access, dr, light, recoveryId)
                : await volumeProblems(access, dr, light, recoveryId)),
          ];
        },
        remove: () => removeEverywhere([prod, dr], namespace),
      };
    },
  };
}

/** One volume of the run, in the other zone, with the data; its object bound to the claim. */
async function volumeProblems(
  { context, cloud }: ClusterAccess,
  dr: KubernetesPort,
  { namespace, name, volumeName, volumeId, mark }: LightWorkload,
  recoveryId: string,
): Promise<string[]> {
  const made = await cloud.volumes({ 'tag:rekindle.io/recovery': recoveryId });
  const [volume] = made;
  const id = volume?.VolumeId ?? '';
  const former = await cloud.volume(volumeId);
  const object = await dr.read<PersistentVolume>(kinds.volume, { name: volumeName });
  const claim = await dr.read<PersistentVolumeClaim>(kinds.claim, { namespace, name });
  return [
    ...(made.length === 1 ? [] : [`the run made ${made.length} volumes`]),
    ...(volume?.AvailabilityZone === zoneMapping[former?.AvailabilityZone ?? '']
      ? []
      : ['the volume is in the wrong zone']),
    ...(readMark(context, id) === mark ? [] : ['the volume has other data']),
    ...(object?.spec.csi?.volumeHandle === id ? [] : ['the PersistentVolume stands for another volume']),
    ...(claim?.status?.phase === 'Bound' && claim.spec.volumeName === volumeName
      ? []
      : ['the claim is not bound to it']),
  ];
}

/** Of a run that was cancelled before Velero began. */
async function leftovers(
  { cloud }: ClusterAccess,
  dr: KubernetesPort,
  { namespace, name, volumeName }: LightWorkload,
  recoveryId: string,
): Promise<string[]> {
  const made = await cloud.volumes({ 'tag:rekindle.io/recovery': recoveryId });
  const left = made.filter(({ State }) => State !== 'deleting' && State !== 'deleted');
  return [
    ...left.map(({ VolumeId }) => `volume ${VolumeId} is left`),
    ...((await dr.read(kinds.claim, { namespace, name })) === null ? [] : ['the claim is left']),
    ...((await dr.read(kinds.volume, { name: volumeName })) === null ? [] : ['the PersistentVolume is left']),
  ];
}

/** What an earlier restore neutralised. */
const promoting: Situation = {
  workflowId: (name) => `${workflowId(clusters)}/${name}`,
  async prepare({ sandbox }, namespace) {
    const dr = openPort(sandbox, 'dr');
    await dr.create<KubernetesObject>(kinds.namespace, { metadata: { name: namespace } });
    await cronJob(dr, namespace, { [mark]: '{"spec":{"suspend":false}}' }, true);
    return {
      input: { ...clusters, backup: 'latest', namespaces: [namespace], promote: true, approval: 'automatic' },
      async problems(result) {
        const job = await dr.read<KubernetesObject>(kinds.cronJob, { namespace, name: 'mail' });
        const { suspend } = (job?.spec ?? {}) as { suspend?: boolean };
        return [
          ...(result.status === 'recovered' ? [] : [`the run ended ${JSON.stringify(result)}`]),
          ...(suspend === false ? [] : ['the CronJob does not act']),
        ];
      },
      remove: () => removeEverywhere([dr], namespace),
    };
  },
};

async function cronJob(port: KubernetesPort, namespace: string, annotations: object, suspend: boolean): Promise<void> {
  const template = { spec: { restartPolicy: 'Never', containers: [{ name: 'job', image: 'busybox' }] } };
  await port.create<KubernetesObject>(kinds.cronJob, {
    metadata: { namespace, name: 'mail', annotations: { ...annotations } },
    spec: { schedule: '0 4 1 1 *', suspend, jobTemplate: { spec: { template } } },
  });
}

async function removeEverywhere(ports: readonly KubernetesPort[], namespace: string): Promise<void> {
  await Promise.all(ports.map((port) => port.remove(kinds.namespace, { name: namespace })));
}

const situations = {
  lost: restoring(),
  moved: restoring({ moved: true }),
  'moved-cancelled': restoring({ moved: true, end: 'cancelled', cancelledIn: 'createVolumeSets+' }),
  cancelled: restoring({ end: 'cancelled', cancelledIn: 'waitBackupSynced' }),
  'held-back': restoring({ heldBack: true }),
  'two-volumes': twoVolumes('cross-cluster-restore'),
  promoted: promoting,
};
const lost = [{ situation: 'lost' }] as const;
const moved = [{ situation: 'moved' }] as const;
const takenBack = [{ situation: 'moved-cancelled' }] as const;
const promoted = [{ situation: 'promoted' }] as const;

export const matrix: ScenarioMatrix<keyof typeof situations> = {
  slug: 'cross-cluster-restore',
  workflowType,
  extras: ['dr'],
  situations,
  storeLostIn: ['lost'],
  steeredIn: { situation: 'lost', activity: 'ensureReadOnlyLocation' },
  entries: {
    readBackupStore: lost,
    findStoredBackup: lost,
    surveyStoredBackup: lost,
    readTarget: lost,
    ensureReadOnlyLocation: lost,
    waitBackupSynced: lost,
    createVolumeSets: [...moved, atTransition('two-volumes')],
    reserveVolumes: moved,
    stopVolumeSets: [atTransition('two-volumes')],
    bindVolumeSets: [atTransition('two-volumes', ['DELETE .+/persistentvolumeclaims/'])],
    startVolumeSets: [atTransition('two-volumes')],
    commitVolumeSets: [atTransition('two-volumes')],
    revertVolumeSets: takenBack,
    removeReadOnlyLocation: [{ situation: 'cancelled' }],
    ensureIngressClass: [{ situation: 'held-back' }],
    recordHeldBack: [{ situation: 'held-back' }],
    listHeldBack: promoted,
    listNeutralised: promoted,
    promoteNeutralised: promoted,
  },
};
