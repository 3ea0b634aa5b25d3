/** The objects of a scratch namespace. Pure. */
import { zoneLabels } from '../../contracts/ebs-driver.ts';
import { excludeFromBackupLabel, marks } from '../../contracts/marks.ts';
import { copyContainer, getVolumePath, restoreTestLabel, workDirectory } from '../../contracts/restore-test.ts';
import type { KubernetesObject } from '../kubernetes/api/port.ts';
import type { TestedVolume, TestSubject } from './contract.ts';

/** Below every ordinary pod. Cluster Autoscaler adds no node for a lower one. */
export const testPriority = -10;

const notBackedUp = { labels: { [excludeFromBackupLabel]: 'true' }, annotations: { [marks.backup]: 'not-needed' } };
const filesMemoryBytes = 128 * 1024 ** 2;

export function isNonRoot({ user }: TestSubject): boolean {
  return (user.runAsUser ?? 0) > 0;
}

function getMemoryLimit({ database }: TestSubject): number {
  return database?.memoryLimitBytes ?? filesMemoryBytes;
}

/** Exactly what the test creates. Without a Service, nothing can send traffic to a copy. */
export function buildQuota(namespace: string, subjects: readonly TestSubject[]): KubernetesObject {
  const hard = {
    pods: `${subjects.length}`,
    persistentvolumeclaims: `${subjects.flatMap(({ volumes }) => volumes).length}`,
    services: '0',
    'limits.cpu': `${subjects.length}`,
    'limits.memory': `${subjects.reduce((sum, subject) => sum + getMemoryLimit(subject), 0)}`,
  };
  return { metadata: { namespace, name: 'restore-test' }, spec: { hard } };
}

/** An addition: many clusters enforce no NetworkPolicy. */
export function buildNetworkPolicy(namespace: string): KubernetesObject {
  return { metadata: { namespace, name: 'deny-all' }, spec: { podSelector: {}, policyTypes: ['Ingress', 'Egress'] } };
}

export interface RestoredVolume {
  readonly volume: TestedVolume;
  readonly pvName: string;
  readonly volumeId: string;
  readonly sizeGiB: number;
}

/** With the policy Delete, deleting the namespace is enough to delete the EBS volume. */
export function buildPv(namespace: string, { volume, pvName, volumeId, sizeGiB }: RestoredVolume): KubernetesObject {
  const { pvc, zone, driver, fsType, mountOptions } = volume;
  const inZone = { matchExpressions: [{ key: zoneLabels[0], operator: 'In', values: [zone] }] };
  return {
    metadata: { name: pvName, labels: notBackedUp.labels, annotations: { 'pv.kubernetes.io/provisioned-by': driver } },
    spec: {
      capacity: { storage: `${sizeGiB}Gi` },
      accessModes: ['ReadWriteOnce'],
      storageClassName: '',
      persistentVolumeReclaimPolicy: 'Delete',
      mountOptions,
      claimRef: { apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace, name: pvc },
      csi: { driver, volumeHandle: volumeId, ...(fsType && { fsType }) },
      nodeAffinity: { required: { nodeSelectorTerms: [inZone] } },
    },
  };
}

export function buildPvc(namespace: string, { volume, pvName, sizeGiB }: RestoredVolume): KubernetesObject {
  return {
    metadata: { namespace, name: volume.pvc, ...notBackedUp },
    spec: {
      accessModes: ['ReadWriteOnce'],
      storageClassName: '',
      volumeName: pvName,
      resources: { requests: { storage: `${sizeGiB}Gi` } },
    },
  };
}

/** Where the clients of each engine find the copy. */
const environment = {
  HOME: workDirectory,
  TMPDIR: workDirectory,
  PGHOST: workDirectory,
  PGPORT: '5432',
  PGUSER: 'postgres',
  PGDATABASE: 'template1',
  MONGODB_PORT_NUMBER: '27017',
};

/** Root needs these to become the owner of the data, and to read any file. The `baseline` standard allows them. */
const rootCapabilities = ['CHOWN', 'DAC_OVERRIDE', 'FOWNER', 'SETGID', 'SETUID'];

export interface PodSettings {
  readonly namespace: string;
  readonly name: string;
  /** For a subject without a database. */
  readonly defaultImage: string;
  readonly lifetimeSeconds: number;
}

/**
 * The pod only sleeps, so the image's entrypoint never runs. It has none of production's labels, variables, Secrets, ConfigMaps, sidecars
 * or service account, and no DNS.
 */
export function buildPod(subject: TestSubject, settings: PodSettings): KubernetesObject {
  const { database, volumes, user, nodeSelector, nodeSelectorTerms, tolerations } = subject;
  const { namespace, name, defaultImage, lifetimeSeconds } = settings;
  const container = {
    name: copyContainer,
    image: database?.image ?? defaultImage,
    command: ['sh', '-c', `trap exit TERM; sleep ${lifetimeSeconds} & wait`],
    env: Object.entries(environment).map(([key, value]) => ({ name: key, value })),
    resources: {
      requests: { cpu: '50m', memory: `${database?.memoryRequestBytes ?? filesMemoryBytes}` },
      limits: { cpu: '1', memory: `${getMemoryLimit(subject)}` },
    },
    securityContext: {
      allowPrivilegeEscalation: false,
      readOnlyRootFilesystem: true,
      capabilities: { drop: ['ALL'], add: isNonRoot(subject) ? [] : rootCapabilities },
    },
    volumeMounts: [
      { name: 'work', mountPath: workDirectory },
      ...volumes.flatMap(({ pvc, mounts }, index) =>
        [...mounts, { mountPath: getVolumePath(pvc), readOnly: true }].map((one) => ({
          name: `data-${index}`,
          ...one,
        })),
      ),
    ],
  };
  return {
    metadata: {
      namespace,
      name,
      labels: { ...notBackedUp.labels, [restoreTestLabel]: 'true', 'sidecar.istio.io/inject': 'false' },
      annotations: { 'linkerd.io/inject': 'disabled' },
    },
    spec: {
      containers: [container],
      volumes: [
        { name: 'work', emptyDir: {} },
        ...volumes.map(({ pvc }, index) => ({ name: `data-${index}`, persistentVolumeClaim: { claimName: pvc } })),
      ],
      securityContext: {
        ...user,
        ...(isNonRoot(subject) && { runAsNonRoot: true }),
        ...(user.fsGroup !== undefined && { fsGroupChangePolicy: 'OnRootMismatch' }),
        seccompProfile: { type: 'RuntimeDefault' },
      },
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      dnsPolicy: 'None',
      dnsConfig: { nameservers: ['127.0.0.1'] },
      imagePullSecrets: database?.pullSecrets.map((secret) => ({ name: secret })) ?? [],
      priorityClassName: namespace,
      restartPolicy: 'Never',
      terminationGracePeriodSeconds: 1,
      nodeSelector,
      tolerations,
      ...(nodeSelectorTerms.length > 0 && {
        affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } },
      }),
    },
  };
}
