import { describe, expect, it } from 'vitest';
import { createKastenRestoreActivities } from '../../../../activities/kasten/activities.ts';
import type { ChosenPoint, KastenPlan, KastenSurveyInput } from '../../../../activities/kasten/contract.ts';
import { actionKinds, kastenKinds, profileKind } from '../../../../activities/kasten/kinds.ts';
import { actionState } from '../../../../activities/kasten/restore-action.ts';
import { kinds } from '../../../../activities/kubernetes/api/kinds.ts';
import { getSkipReason } from '../../../../activities/restore/transform/skipped-objects.ts';
import { kastenTransforms } from '../../../../contracts/kasten-schemas.ts';
import { RekindleError } from '../../../../errors/rekindle-error.ts';
import { evaluateAction } from '../../../../workflows/scenarios/namespace-restore/kasten/steps.ts';
import { FakeKubernetes } from '../../../adapters/fake-kubernetes.ts';
import { FakeS3Region } from '../../../adapters/fake-s3.ts';
import { TestPace } from '../../../adapters/test-pace.ts';

const place = {
  cluster: 'prod',
  recoveryId: 'r',
  workflowId: 'w',
  lists: { region: 'us-east-1', bucket: 'artefacts' },
};
const action = { namespace: 'shop', name: 'action' };
const claim = { resource: 'persistentvolumeclaims', name: 'data' };
const map = { resource: 'configmaps', name: 'settings' };
const exported = { 'k10.kasten.io/exportType': 'portableAppData', 'k10.kasten.io/exportProfile': 's3' };

function world() {
  const cluster = new FakeKubernetes();
  const read = cluster.read.bind(cluster);
  cluster.read = ({ subresource: _details, ...kind }, ref) => read(kind, ref);
  for (const kind of [kinds.claim, kinds.configMap]) cluster.add(kind, { metadata: { namespace: 'other', name: 'x' } });
  const k10 = createKastenRestoreActivities({
    clusters: cluster.clusters,
    regions: new FakeS3Region().regions,
    pace: new TestPace(),
  });
  const content = (name: string, day: number, labels: object = {}, specs: readonly object[] = [claim, map]) =>
    cluster.add(kastenKinds.restorePointContent, {
      metadata: { name, labels: { 'k10.kasten.io/appNamespace': 'shop', ...labels } },
      status: {
        scheduledTime: `2026-01-0${day}T00:00:00Z`,
        restorePointDetails: { artifacts: specs.map((spec) => ({ meta: { spec } })) },
      },
    });
  content('first', 1);
  const wanted = {
    backup: 'latest',
    namespaces: ['shop'],
    resources: null,
    selector: null,
    namespaceMapping: {},
    profile: null,
  };
  const survey = (more: Partial<KastenSurveyInput> = {}) => k10.surveyKastenRestore({ ...place, ...wanted, ...more });
  const planned = async () => {
    const { list, points } = (await survey()) as KastenPlan;
    return () =>
      k10.startKastenRestore({ ...place, name: action.name, list, point: points[0] as ChosenPoint, transforms: [] });
  };
  return { cluster, k10, content, survey, planned };
}

describe('the latest restore point', () => {
  it.each([
    ['its profile is missing', exported, [map], 'kasten-profile-unusable'],
    ['it is of another cluster', { 'k10.kasten.io/importProfile': 's3' }, [map], 'nothing-selected'],
    ['it is of one virtual machine', { 'k10.kasten.io/appType': 'virtualMachine' }, [map], 'nothing-selected'],
    ['the namespace was empty', {}, [{ ...map, name: 'kube-root-ca.crt' }], 'nothing-selected'],
    ['a name would match every claim', {}, [{ ...claim, name: '*' }], 'backup-unreadable'],
  ])('is passed over when %s', async (_why, labels, specs, code) => {
    const { content, survey } = world();
    content('second', 2, labels, specs);
    expect(await survey()).toMatchObject({ points: [{ name: 'first' }], passedOver: [{ name: 'second', code }] });
  });

  it.each([
    ['Success', 'twin'],
    ['Failed', 'first'],
  ])('with a profile whose validation is %s is %s', async (validation, name) => {
    const { cluster, content, survey } = world();
    content('twin', 1, exported);
    cluster.add(profileKind, { metadata: { namespace: 'kasten-io', name: 's3' }, status: { validation } });
    expect(await survey()).toMatchObject({ points: [{ name }] });
  });

  it('is out of reach without the rights, which matters only where K10 is installed', async () => {
    const { cluster, survey } = world();
    const target = 'restorepointcontents';
    cluster.serves = () => Promise.reject(new RekindleError('forbidden', '403', { details: { target } }));
    expect(await survey()).toMatchObject({ code: 'kasten-not-allowed' });
    cluster.unserved.add(target);
    expect(await survey()).toMatchObject({ code: 'kasten-not-installed' });
  });

  it('is not filtered by labels that K10 does not show', async () => {
    expect(await world().survey({ selector: '!tier' })).toMatchObject({ code: 'option-not-supported' });
  });
});

describe('a RestoreAction', () => {
  it('names what is missing, excludes the claims that exist, and is made once', async () => {
    const { cluster, planned } = world();
    cluster.add(kinds.claim, { metadata: { namespace: 'shop', name: 'data' } });
    const start = await planned();
    await start();
    await start();
    expect(await cluster.list(actionKinds.restore)).toMatchObject([
      { spec: { filters: { includeResources: [map], excludeResources: [claim] } } },
    ]);
  });

  it('is not made when a claim has appeared since the plan', async () => {
    const { cluster, planned } = world();
    const start = await planned();
    cluster.add(kinds.claim, { metadata: { namespace: 'shop', name: 'data' } });
    await expect(start()).rejects.toMatchObject({ code: 'kasten-claim-exists' });
    expect(cluster.effects).toEqual([]);
  });

  it.each(['the content was exchanged', 'nothing is missing any more'])('is not made when %s', async (change) => {
    const { cluster, content, planned } = world();
    content('first', 1, {}, [map]);
    const start = await planned();
    if (change === 'the content was exchanged') content('first', 1, {}, [map]);
    else cluster.add(kinds.configMap, { metadata: { namespace: 'shop', name: 'settings' } });
    await expect(start()).rejects.toMatchObject({ code: 'drifted' });
    expect(cluster.effects).toEqual([]);
  });

  it('that ignores a cancel has not ended, and one that vanished has', async () => {
    const { cluster, k10 } = world();
    const input = { ...place, ...action, limitSeconds: 60 };
    expect(await k10.watchKastenRestore(input)).toMatchObject({ state: 'Gone', ended: true });
    cluster.add(actionKinds.restore, { metadata: action, status: { state: 'AttemptFailed' } });
    expect(await k10.cancelKastenRestore(input)).toMatchObject({ ended: false });
    expect(cluster.effects).toEqual(['create CancelAction shop/action']);
  });

  it('gives its causes without the secrets that they quote', () => {
    const error = { message: 'failed', cause: JSON.stringify({ message: 'inner', cause: 'login password=hunter2' }) };
    expect(actionState({ metadata: action, status: { state: 'Failed', error } }).problems).toEqual([
      'failed: inner: login password=(hidden)',
    ]);
  });

  it.each([
    [{ state: 'Complete' }, 'proved'],
    [{ state: 'Complete', exceptions: [{ message: 'a volume was skipped' }] }, 'disproved'],
    [{ state: 'Skipped' }, 'disproved'],
    [undefined, 'unknown'],
  ])('with status %j and all objects present is %s', (status, outcome) => {
    const presence = { present: { count: 2, samples: [] }, missing: { count: 0, samples: [] } };
    expect(evaluateAction('a', status && actionState({ metadata: action, status }), presence).outcome).toBe(outcome);
  });

  it.each([
    ['/metadata/name', false],
    ['/metadata', false],
    ['/*/name', false],
    ['/metadata/labels/a', true],
  ])('may transform %s: %s', (path, allowed) => {
    expect(kastenTransforms.safeParse([{ name: 't', subject: {}, json: [{ op: 'remove', path }] }]).success).toBe(
      allowed,
    );
  });

  it('in a Velero backup is not restored, which would start it', () => {
    const saved = { ...action, resource: 'restoreactions.actions.kio.kasten.io', object: { metadata: action } };
    expect(getSkipReason(saved as never, { usesCsiSnapshots: false })).not.toBeNull();
  });
});

describe('a PVC that exists under a saved name', () => {
  const config = JSON.stringify({ metadata: { uid: 'saved' }, spec: { volumeName: 'pv-saved' } });
  const restored = { creationTimestamp: '2026-01-03T00:00:00Z', endTime: '2026-01-03T00:10:00Z' };

  it.each([
    ['is on the saved PV', { config }, 'pv-saved', '2026-01-04T00:00:00Z', 0],
    ['is on another PV', { config }, 'pv-new', '2026-01-04T00:00:00Z', 1],
    ['was created by a RestoreAction', { config }, 'pv-new', '2026-01-03T00:05:00Z', 0],
    ['is older than a restore point without definitions', {}, 'pv', '2026-01-01T00:00:00Z', 0],
    ['is newer than a restore point without definitions', {}, 'pv', '2026-01-04T00:00:00Z', 1],
  ])('and %s is checked for the saved data', async (_how, saved, volumeName, creationTimestamp, count) => {
    const { cluster, content, survey } = world();
    content('second', 2, {}, [{ ...claim, ...saved }]);
    cluster.add(kinds.claim, {
      metadata: { namespace: 'shop', name: 'data', creationTimestamp },
      spec: { volumeName },
    });
    cluster.add(actionKinds.restore, {
      metadata: { ...action, creationTimestamp: restored.creationTimestamp },
      status: { state: 'Complete', endTime: restored.endTime },
    });
    expect(((await survey()) as KastenPlan).mismatched ?? []).toHaveLength(count);
  });
});

it('a retained PV of a missing PVC is reported, except for a copy', async () => {
  const { cluster, survey } = world();
  const spec = { persistentVolumeReclaimPolicy: 'Retain', claimRef: { namespace: 'shop', name: 'data' } };
  cluster.add(kinds.volume, { metadata: { name: 'pv' }, spec, status: { phase: 'Released' } });
  expect(await survey()).toMatchObject({ retained: [{ claim: 'shop/data', volumeName: 'pv' }] });
  expect(await survey({ namespaceMapping: { shop: 'copy' } })).not.toHaveProperty('retained');
});
