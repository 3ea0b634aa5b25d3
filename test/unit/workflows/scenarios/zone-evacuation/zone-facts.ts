/** A small cluster whose zone `us-east-1a` is down, surveyed by the real activity code. */

import type { Node } from '../../../../../activities/kubernetes/api/node-objects.ts';
import type { Pod, Workload } from '../../../../../activities/kubernetes/api/objects.ts';
import { summarizeZone } from '../../../../../activities/kubernetes/zones/survey.ts';
import { type ZoneObjects, ZoneState } from '../../../../../activities/kubernetes/zones/zone-state.ts';
import type { Admitted } from '../../../../../contracts/recovery/input.ts';
import type { ZoneEvacuationInput } from '../../../../../workflows/scenarios/zone-evacuation/contract.ts';
import type { ZoneFacts } from '../../../../../workflows/scenarios/zone-evacuation/model.ts';

export const zone = 'us-east-1a';
export const now = Date.parse('2026-01-01T12:00:00Z');
export const zoneLabel = 'topology.kubernetes.io/zone';

export interface App {
  readonly name: string;
  readonly templates?: readonly string[];
  readonly image?: string;
  readonly replicas?: number;
  readonly nodeSelector?: Readonly<Record<string, string>>;
  readonly affinity?: object;
  /** Further fields of the pod spec. */
  readonly spec?: object;
}

function createNode(letter: string): Node {
  return {
    metadata: { name: letter, labels: { [zoneLabel]: `us-east-1${letter}` } },
    spec: { providerID: `aws:///us-east-1${letter}/i-${letter}` },
    status: { conditions: [{ type: 'Ready', status: letter === 'a' ? 'Unknown' : 'True' }] },
  };
}

/** Each app is a StatefulSet whose first pod is in the zone. */
export function createObjects(apps: readonly App[], letters = 'abc'): ZoneObjects & { workloads: readonly Workload[] } {
  const listClaims = ({ name, templates = ['data'] }: App) => templates.map((template) => `${template}-${name}-0`);
  const specOf = ({ image = 'busybox:1', nodeSelector = {}, affinity = {}, spec }: App) => ({
    containers: [{ name: 'app', image }],
    nodeSelector,
    affinity,
    ...spec,
  });
  const names = apps.flatMap(listClaims);
  const nodeSelectorTerms = [{ matchExpressions: [{ key: zoneLabel, operator: 'In', values: [zone] }] }];
  return {
    nodes: [...letters].map(createNode),
    workloads: apps.map((app) => ({
      kind: 'StatefulSet',
      metadata: { namespace: 'shop', name: app.name, uid: app.name },
      spec: {
        replicas: app.replicas ?? 1,
        template: { spec: specOf(app) },
        volumeClaimTemplates: (app.templates ?? ['data']).map((name) => ({ metadata: { name }, spec: {} })),
      },
    })),
    pods: apps.map((app): Pod => {
      const owner = { apiVersion: 'apps/v1', kind: 'StatefulSet', name: app.name, uid: app.name, controller: true };
      const volumes = listClaims(app).map((claimName) => ({ name: claimName, persistentVolumeClaim: { claimName } }));
      const metadata = {
        namespace: 'shop',
        name: `${app.name}-0`,
        uid: `${app.name}-0`,
        labels: { app: 'store' },
        ownerReferences: [owner],
      };
      return { metadata, spec: { ...specOf(app), nodeName: 'a', volumes }, status: { phase: 'Running' } };
    }),
    claims: names.map((name) => ({
      metadata: { namespace: 'shop', name, uid: name },
      spec: { volumeName: `pv-${name}` },
    })),
    volumes: names.map((name, index) => ({
      metadata: { name: `pv-${name}`, uid: `pv-${name}` },
      spec: {
        csi: { driver: 'ebs.csi.aws.com', volumeHandle: `vol-${index}` },
        nodeAffinity: { required: { nodeSelectorTerms } },
      },
    })),
  };
}

/** Every volume has a snapshot of an hour ago, except those in `unsaved`. */
export function createFacts(
  apps: readonly App[],
  { letters = 'abc', unsaved = [] as readonly string[] } = {},
): ZoneFacts {
  const objects = createObjects(apps, letters);
  const surveyed = { workloads: objects.workloads, storageClasses: [], attributesClasses: { parameters: {} } };
  const survey = summarizeZone(new ZoneState(zone, objects), surveyed);
  const snapshot = { startedAt: '2026-01-01T11:00:00.000Z', sizeGiB: 1, encrypted: false, kmsKeyId: null };
  return {
    survey,
    status: { zones: [], zonesUnread: null, zonalShift: { kind: 'enabled', shifts: [] } },
    volumes: survey.pvcs.map(({ name, volume }, index) => ({
      ...{ volumeId: volume?.volumeId ?? '', shape: null, tags: {} },
      snapshot: unsaved.includes(name) ? null : { ...snapshot, snapshotId: `snap-${index}` },
    })),
    groups: [...letters].map((letter) => ({
      ...{ name: `workers-${letter}`, min: 1, max: 3, desired: 1, zones: [`us-east-1${letter}`] },
      ...{ memberIds: [`i-${letter}`], zoneMemberIds: letter === 'a' ? ['i-a'] : [] },
      ...{ heldBy: null, desiredBeforeHold: null, obstacle: null },
    })),
  };
}

export function admit(options: Partial<ZoneEvacuationInput> = {}): Admitted<ZoneEvacuationInput> {
  return {
    input: { cluster: 'prod', zone, ...options, dryRun: false, approval: 'automatic' },
    settings: {
      ...{ approvalTimeoutSeconds: 60, region: 'us-east-1', artefactBucket: 'artefacts', contacts: [] },
      targets: { recoveryTimeSeconds: null, recoveryPointSeconds: null },
    },
  };
}
