/** An EKS cluster with its applications, as their teams deploy them. */
import { kinds } from '../../../activities/kubernetes/api/kinds.ts';
import type { Cloud, Place } from '../aws/cloud.ts';
import { listZones } from '../aws/ec2.ts';
import type { Application, Pvc } from '../oracle/model.ts';
import type { ClusterProfile } from '../profiles.ts';
import { ApiServer } from './api-server.ts';
import { Velero } from './velero.ts';

export const ebsDriver = 'ebs.csi.aws.com';
const efsDriver = 'efs.csi.aws.com';
const zoneLabel = 'topology.kubernetes.io/zone';
const ready = [{ type: 'Ready', status: 'True' }];
const capacity = { storage: '10Gi' };

export class Cluster {
  readonly name: string;
  readonly profile: ClusterProfile;
  readonly place: Place;
  readonly cloud: Cloud;
  readonly api = new ApiServer();
  readonly velero: Velero;
  readonly applications: Application[] = [];
  /** The KMS key of each EBS StorageClass. */
  readonly keys: Readonly<Record<string, string>>;
  readonly #nodes: { name: string; zone: string; instanceId: string }[];
  #count = 0;

  constructor(profile: ClusterProfile, cloud: Cloud) {
    this.name = profile.name;
    this.profile = profile;
    this.place = { account: profile.account, region: profile.region };
    this.cloud = cloud;
    this.keys = { gp3: cloud.createKey(this.place), restricted: cloud.createKey(this.place) };
    this.#nodes = listZones(profile.region).map((zone) => ({
      name: `node-${zone}`,
      zone,
      instanceId: cloud.createId('i'),
    }));
    cloud.createBucket(`${this.name}-artefacts`, this.place);
    this.#addPlatform();
    this.velero = new Velero(this);
  }

  /** `storageClasses` has one entry for each PVC. */
  install(name: string, storageClasses: readonly string[]): Application {
    const { labels, rpoHours } = this.profile.classify(name);
    const application = { name, rpoHours, createdAt: Date.now(), pvcs: [] };
    this.applications.push(application);
    this.addNamespace(name, labels);
    this.api.add(kinds.service, { metadata: { namespace: name, name: 'web' }, spec: { ports: [{ port: 80 }] } });
    this.deploy(application);
    for (const storageClass of storageClasses) this.addDatabase(application, storageClass);
    return application;
  }

  async uninstall(application: Application): Promise<void> {
    const { name: namespace } = application;
    for (const pvc of [...application.pvcs]) await this.removeDatabase(application, pvc);
    for (const kind of [kinds.service, kinds.configMap, kinds.deployment]) {
      for (const { metadata } of await this.api.list(kind, { namespace })) await this.api.remove(kind, metadata);
    }
    await this.api.remove(kinds.namespace, { name: namespace });
    this.applications.splice(this.applications.indexOf(application), 1);
  }

  /** Rolls out a new release. */
  deploy({ name: namespace }: Application): void {
    this.#count += 1;
    const version = String(this.#count);
    this.api.add(kinds.configMap, { metadata: { namespace, name: 'release' }, data: { version } });
    this.addDeployment(namespace, 'web', `example.com/web:${version}`);
  }

  addNamespace(name: string, labels = {}): void {
    this.api.add(kinds.namespace, { metadata: { name, labels }, spec: {}, status: { phase: 'Active' } });
  }

  addDeployment(namespace: string, name: string, image: string, replicas = 1): void {
    const labels = { app: name };
    const template = { metadata: { labels }, spec: { containers: [{ name, image }] } };
    this.api.add(kinds.deployment, {
      metadata: { namespace, name, generation: 1 },
      spec: { replicas, selector: { matchLabels: labels }, template },
      status: describeReplicas(replicas),
    });
  }

  /** Adds a StatefulSet with one pod and one PVC. */
  addDatabase(application: Application, storageClassName: string): Pvc {
    this.#count += 1;
    const { name: namespace } = application;
    const [name, node] = [`db${this.#count}`, this.#nodes[this.#count % this.#nodes.length]];
    const labels = { app: name };
    const containers = [
      { name: 'db', image: 'postgres:16.4', volumeMounts: [{ name: 'data', mountPath: '/var/lib/postgresql/data' }] },
    ];
    const claimSpec = { accessModes: ['ReadWriteOnce'], storageClassName, resources: { requests: capacity } };
    const { metadata: owner } = this.api.add(kinds.statefulSet, {
      metadata: { namespace, name, generation: 1 },
      spec: {
        replicas: 1,
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { containers } },
        volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claimSpec }],
      },
      status: describeReplicas(1),
    });
    const pvc = this.#provision({ namespace, name: `data-${name}-0`, labels }, claimSpec, node);
    const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name, uid: owner.uid, controller: true }];
    const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: pvc.name } }];
    this.api.add(kinds.pod, {
      metadata: { namespace, name: `${name}-0`, labels, ownerReferences },
      spec: { nodeName: node.name, containers, volumes },
      status: { phase: 'Running', conditions: ready },
    });
    application.pvcs.push(pvc);
    return pvc;
  }

  async removeDatabase({ name: namespace, pvcs }: Application, pvc: Pvc): Promise<void> {
    const name = pvc.name.split('-')[1];
    await this.api.remove(kinds.statefulSet, { namespace, name });
    await this.api.remove(kinds.pod, { namespace, name: `${name}-0` });
    await this.api.remove(kinds.claim, { namespace, name: pvc.name });
    await this.api.remove(kinds.volume, { name: pvc.pvName });
    this.cloud.volumes.delete(pvc.volumeId);
    pvcs.splice(pvcs.indexOf(pvc), 1);
  }

  #provision(metadata, claimSpec, { zone, instanceId }): Pvc {
    const { namespace, name } = metadata;
    const { storageClassName, accessModes } = claimSpec;
    const pvName = `pvc-${this.name}-${this.#count}`;
    const keyArn = this.keys[storageClassName];
    const volumeId = this.cloud.createId(keyArn === undefined ? 'fs' : 'vol');
    const claim = this.api.add(kinds.claim, {
      metadata,
      spec: { ...claimSpec, volumeName: pvName },
      status: { phase: 'Bound', capacity },
    });
    const inZone = { nodeSelectorTerms: [{ matchExpressions: [{ key: zoneLabel, operator: 'In', values: [zone] }] }] };
    this.api.add(kinds.volume, {
      metadata: { name: pvName },
      spec: {
        capacity,
        accessModes,
        storageClassName,
        persistentVolumeReclaimPolicy: 'Delete',
        claimRef: { kind: 'PersistentVolumeClaim', namespace, name, uid: claim.metadata.uid },
        csi: { driver: keyArn === undefined ? efsDriver : ebsDriver, volumeHandle: volumeId, fsType: 'ext4' },
        ...(keyArn !== undefined && { nodeAffinity: { required: inZone } }),
      },
      status: { phase: 'Bound' },
    });
    const tags = {
      'ebs.csi.aws.com/cluster': 'true',
      [`kubernetes.io/cluster/${this.name}`]: 'owned',
      CSIVolumeName: pvName,
      'kubernetes.io/created-for/pv/name': pvName,
      'kubernetes.io/created-for/pvc/name': name,
      'kubernetes.io/created-for/pvc/namespace': namespace,
    };
    const pvc = { name, pvName, volumeId, keyArn, createdAt: Date.now(), writer: `${this.name}/${namespace}/${name}` };
    const volume = {
      ...this.place,
      id: volumeId,
      zone,
      keyArn,
      tags,
      instanceId,
      createdAt: pvc.createdAt,
      writer: pvc.writer,
    };
    if (keyArn !== undefined) this.cloud.volumes.set(volumeId, volume);
    return pvc;
  }

  #addPlatform(): void {
    const { api } = this;
    for (const name of ['default', 'kube-system', 'ci']) this.addNamespace(name);
    this.addDeployment('kube-system', 'ebs-csi-controller', 'public.ecr.aws/ebs-csi-driver/aws-ebs-csi-driver:v1.50.0');
    this.addDeployment('ci', 'runner', 'example.com/runner:1');
    for (const name of [ebsDriver, efsDriver]) api.add(kinds.csiDriver, { metadata: { name }, spec: {} });
    for (const [name, kmsKeyId] of Object.entries(this.keys)) {
      const parameters = { type: 'gp3', encrypted: 'true', kmsKeyId };
      const volumeBindingMode = 'WaitForFirstConsumer';
      api.add(kinds.storageClass, { metadata: { name }, provisioner: ebsDriver, parameters, volumeBindingMode });
    }
    api.add(kinds.storageClass, { metadata: { name: 'efs' }, provisioner: efsDriver });
    for (const { name, zone, instanceId } of this.#nodes) {
      const labels = { [zoneLabel]: zone, 'kubernetes.io/hostname': name, 'kubernetes.io/os': 'linux' };
      api.add(kinds.node, {
        metadata: { name, labels },
        spec: { providerID: `aws:///${zone}/${instanceId}` },
        status: { conditions: ready, allocatable: { cpu: '16', memory: '64Gi', pods: '110' } },
      });
      const drivers = [ebsDriver, efsDriver].map((driver) => ({ name: driver, nodeID: instanceId }));
      api.add(kinds.csiNode, { metadata: { name }, spec: { drivers } });
    }
  }
}

function describeReplicas(replicas: number) {
  return {
    observedGeneration: 1,
    replicas,
    readyReplicas: replicas,
    availableReplicas: replicas,
    updatedReplicas: replicas,
  };
}
