/**
 * What the actions of the stand-in do, to real objects and with the data of EBS volumes. Like K10 it replaces every claim that a restore covers;
 * unlike K10 it saves only a few kinds, and a BackupAction with a profile is exported at once, by the same snapshots.
 */
import type { KubernetesObject } from '@kubernetes/client-node';
import { applyPatch, type Operation } from 'rfc6902';
import { type Snapshot, type SnapshotContent, snapshotGroup } from '../controllers/csi/snapshot-objects.ts';
import { ebsDriver } from '../controllers/drivers/driver-names.ts';
import { resources } from '../controllers/kubernetes/resource.ts';
import { waitFor } from '../processes/wait-for.ts';
import type { ClusterAccess } from '../seed/cluster-access.ts';
import { saveClaim } from '../seed/workloads.ts';
import {
  type Artifact,
  type Catalogue,
  configured,
  type Entry,
  type Filter,
  mishapAnnotation,
  served,
} from './catalogue.ts';

export interface Acting {
  readonly access: ClusterAccess;
  readonly catalogue: Catalogue;
}

type Saved = KubernetesObject & { spec?: Record<string, unknown> };

/** In the order of a restore. */
const savedKinds = (['configMaps', 'secrets', 'services', 'claims', 'statefulSets', 'deployments'] as const).map(
  (name) => resources[name],
);

export async function runAction(
  acting: Acting,
  entry: Entry,
  act = entry.object.kind === served.backups.kind ? backUp : restore,
): Promise<void> {
  const { object } = entry;
  object.status = { state: 'Running', progress: 0 };
  try {
    await act(acting, entry);
    object.status = { state: entry.cancelled ? 'Cancelled' : 'Complete', progress: 100 };
  } catch (error) {
    const cause = JSON.stringify({ message: 'Failure in planned phase', cause: { message: (error as Error).message } });
    object.status = { state: 'Failed', progress: 100, error: { message: 'Job failed to be executed', cause } };
    if (act === restore)
      entry.details = {
        actionDetails: { phases: [{ name: 'Restoring Application Components', attempt: 3, state: 'failed' }] },
      };
  }
  acting.catalogue.save();
}

async function backUp({ access, catalogue }: Acting, { object: action }: Entry): Promise<void> {
  const { name = '', namespace = '', labels: own = {}, annotations } = action.metadata ?? {};
  const scheduledTime = new Date().toISOString();
  const artifacts: Artifact[] = [];
  for (const of of savedKinds) {
    const [version = '', group = ''] = of.apiVersion.split('/').reverse();
    for (const object of (await access.api.list(of, { namespace })).items) {
      const spec = {
        group,
        version,
        resource: of.plural,
        name: object.metadata?.name ?? '',
        config: JSON.stringify(object),
      };
      const data = of === resources.claims ? await saveClaim(access, namespace, spec.name, 'ec2') : undefined;
      artifacts.push({ meta: { spec }, ...(data?.snapshot && { snapshot: data.snapshot }) });
    }
  }
  const addPoint = (point: string, labels: Record<string, string>) => {
    const status = { scheduledTime, actionTime: new Date().toISOString() };
    const content = { name: `${namespace}-${point}` };
    const rest = { details: { restorePointDetails: { artifacts } }, mishap: annotations?.[mishapAnnotation] };
    catalogue.add(served.contents, { metadata: { ...content, labels }, status }, rest);
    catalogue.add(served.points, {
      metadata: { namespace, name: point, labels },
      spec: { restorePointContentRef: content },
      status,
    });
  };
  addPoint(name, own);
  const profile = action.spec?.profile?.name;
  if (profile !== undefined)
    addPoint(`${name}-export`, {
      ...own,
      'k10.kasten.io/exportProfile': profile,
      'k10.kasten.io/exportType': 'portableAppData',
    });
}

async function restore({ access, catalogue }: Acting, entry: Entry): Promise<void> {
  const { subject, profile, filters = {} } = entry.object.spec ?? {};
  const { includeResources = [], excludeResources = [] } = filters;
  const content = catalogue.get(
    served.contents,
    catalogue.get(served.points, subject).object.spec?.restorePointContentRef,
  );
  if (profile !== undefined) await access.api.get(configured.profiles, profile);
  const wanted = (content.details?.restorePointDetails?.artifacts ?? []).filter(
    (one) =>
      (includeResources.length === 0 || includeResources.some(matching(one))) && !excludeResources.some(matching(one)),
  );
  for (const [index, artifact] of wanted.entries()) {
    if (content.mishap === 'forgets' && artifact.meta.spec.resource === 'services') continue;
    await restoreObject(access, entry, artifact);
    entry.object.status = { state: 'Running', progress: Math.floor((100 * (index + 1)) / (wanted.length + 1)) };
    if (content.mishap === 'fails-once') {
      content.mishap = undefined;
      throw new Error('the repository could not be reached');
    }
    if (content.mishap === 'hangs')
      await waitFor('a cancel', () => entry.cancelled, { timeoutMs: 900_000, intervalMs: 250 });
    if (entry.cancelled) return;
  }
}

/** A field that is left out or empty matches everything. */
function matching({ meta: { spec } }: Artifact): (filter: Filter) => boolean {
  return (filter) => Object.entries(filter).every(([field, value]) => !value || spec[field as keyof Filter] === value);
}

async function restoreObject(access: ClusterAccess, { object: action }: Entry, artifact: Artifact): Promise<void> {
  const { targetNamespace: namespace = '', transforms = [] } = action.spec ?? {};
  const { resource, name, config } = artifact.meta.spec;
  const saved: Saved = JSON.parse(config);
  let object: Saved = { ...saved, metadata: { namespace, name, labels: saved.metadata?.labels ?? {} } };
  for (const field of [
    'volumeName',
    'dataSourceRef',
    ...(saved.spec?.clusterIP === 'None' ? [] : ['clusterIP', 'clusterIPs']),
  ])
    delete object.spec?.[field];
  for (const { json } of transforms.filter(({ subject }) => matching(artifact)(subject))) {
    const changed = structuredClone(object);
    const error = applyPatch(changed, json as Operation[]).find((one) => one !== null);
    if (error === undefined) object = changed;
    else if (error.name !== 'TestError') throw error;
  }
  if (artifact.snapshot !== undefined) {
    await access.api.delete(resources.claims, { namespace, name });
    const source = { namespace, name: `k10-${action.metadata?.uid}-${name}` };
    await importSnapshot(access, source, artifact.snapshot);
    object.spec = {
      ...object.spec,
      dataSource: { apiGroup: snapshotGroup, kind: 'VolumeSnapshot', name: source.name },
    };
  }
  for (const of of savedKinds) if (of.plural === resource) await access.api.ensure(of, object);
}

async function importSnapshot(
  { api }: ClusterAccess,
  ref: { namespace: string; name: string },
  snapshotHandle: string,
): Promise<void> {
  await api.ensure<SnapshotContent>(resources.snapshotContents, {
    metadata: { name: ref.name },
    spec: { deletionPolicy: 'Retain', driver: ebsDriver, source: { snapshotHandle }, volumeSnapshotRef: ref },
  });
  await api.ensure<Snapshot>(resources.snapshots, {
    metadata: ref,
    spec: { source: { volumeSnapshotContentName: ref.name } },
  });
}
