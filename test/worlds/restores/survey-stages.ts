/** A backup of the namespace `shop`, and the stages of its survey, each with the results of the earlier ones. */
import { kinds } from '../../../activities/kubernetes/api/kinds.ts';
import { openSaved } from '../../../activities/restore/archive/open-saved.ts';
import type { SurveyInput } from '../../../activities/restore/core/contract.ts';
import { readNamespaceStates } from '../../../activities/restore/plan/namespaces.ts';
import { planChanges } from '../../../activities/restore/survey/plan-changes.ts';
import { planVolumes } from '../../../activities/restore/survey/plan-volumes.ts';
import { selectObjects } from '../../../activities/restore/survey/select-objects.ts';
import { openSource } from '../../../activities/restore/survey/source.ts';
import { FakeEc2Region } from '../../adapters/fake-ec2.ts';
import { lists, place, SavedBackup } from './saved-backup.ts';

const zone = { 'topology.kubernetes.io/zone': 'us-east-1a' };

export class SavedShop extends SavedBackup {
  readonly ec2 = new FakeEc2Region();

  constructor() {
    super();
    // The fake serves a kind once it has an object.
    for (const kind of [kinds.claim, kinds.volume, kinds.namespace, kinds.pod, kinds.configMap, kinds.deployment])
      this.cluster.add(kind, { metadata: { name: 'other', ...(kind.namespaced && { namespace: 'other' }) }, spec: {} });
    const status = { conditions: [{ type: 'Ready', status: 'True' }] };
    this.cluster.add(kinds.node, { metadata: { name: 'node', labels: zone }, spec: {}, status });
  }

  /** `live` is its value in the cluster. */
  saveConfigMap(name: string, live?: string, labels: Record<string, string> = {}): void {
    const saved = { metadata: { namespace: 'shop', name, labels }, data: { mode: 'saved' } };
    this.save(kinds.configMap, saved, live === undefined ? null : { data: { mode: live } });
  }

  saveDeployment(podSpec: object = {}): void {
    const labels = { app: 'web' };
    const template = { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'web:1' }], ...podSpec } };
    const spec = { replicas: 1, selector: { matchLabels: labels }, template };
    this.save(kinds.deployment, { metadata: { namespace: 'shop', name: 'web' }, spec });
  }

  /** Saves the PVC `data` and its PV, and returns the id of their snapshot. */
  savePvc(backupMethod = 'NativeSnapshot'): string {
    const { volumeId } = this.ec2.addVolume({});
    const { snapshotId } = this.ec2.addSnapshot({ volumeId });
    const ref = { namespace: 'shop', name: 'data' };
    const status = { phase: 'Bound' };
    const csi = { driver: 'ebs.csi.aws.com', volumeHandle: volumeId };
    this.save(kinds.claim, { metadata: ref, spec: { volumeName: 'pv-data' }, status });
    this.save(kinds.volume, {
      metadata: { name: 'pv-data', labels: zone },
      spec: { csi, claimRef: ref, persistentVolumeReclaimPolicy: 'Delete' },
      status,
    });
    const info = { pvName: 'pv-data', pvcNamespace: 'shop', pvcName: 'data', backupMethod };
    this.volumes = JSON.stringify([{ ...info, nativeSnapshotInfo: { snapshotHandle: snapshotId } }]);
    return snapshotId;
  }

  async open(options: Partial<SurveyInput> = {}) {
    const request: SurveyInput = {
      ...{ ...place, lists, backup: 'nightly', namespaces: ['shop'], resources: null, selector: null },
      ...{ namespaceMapping: {}, existing: 'keep', modifiers: [], ...options },
    };
    const deps = { ...this.deps, ec2: this.ec2.regions };
    return { request, source: await openSource(deps, request, await openSaved(deps, request), 'default') };
  }

  async planStages(options: Partial<SurveyInput> = {}) {
    const { request, source } = await this.open(options);
    const selection = await selectObjects(source, request);
    const volumes = await planVolumes(source, selection, {});
    const changes = await planChanges(source, selection, volumes.claims);
    const namespaces = await readNamespaceStates(source.deps, selection.input, changes.objects, source.saved);
    return { source, selection, volumes, changes, namespaces };
  }
}
