/** Which GitOps controllers and autoscalers are paused, how, and what happens when a pause is reverted. */

import { describe, expect, it } from 'vitest';
import { type Kind, kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import type { KubernetesObject } from '../../../../../activities/kubernetes/api/port.ts';
import type { Reconciler } from '../../../../../activities/kubernetes/workloads/contract.ts';
import type { SurveyInput } from '../../../../../activities/restore/core/contract.ts';
import { surveyRestore } from '../../../../../activities/restore/survey/survey.ts';
import { startSet } from '../../../../../activities/volume-sets/holds.ts';
import { listGitOpsWarnings } from '../../../../../workflows/scenarios/namespace-restore/pause-gitops.ts';
import { listRevertChecks } from '../../../../../workflows/shared/volumes/reverted-holds.ts';
import { FakeKubernetes } from '../../../../adapters/fake-kubernetes.ts';
import { TestPace } from '../../../../adapters/test-pace.ts';
import { createClaimOperations } from '../../../../adapters/volume-operations.ts';
import { lists, place, SavedBackup } from '../../../../worlds/restores/saved-backup.ts';
import { consumer as plainConsumer, proceeding } from '../../../workflows/scenarios/volume-rebind/rebind-facts.ts';

const web = { namespace: 'shop', name: 'web' };
const identity = { cluster: 'prod', recoveryId: 'one', workflowId: 'first' };
const synced = { syncPolicy: { automated: { selfHeal: true } } };
const inCluster = { server: 'https://kubernetes.default.svc' };
const argo = (name: string) => ({ annotations: { 'argocd.argoproj.io/tracking-id': `${name}:g/K:n/n` } });
const flux = (tool: 'kustomize' | 'helm', name: string) => ({
  labels: { [`${tool}.toolkit.fluxcd.io/name`]: name, [`${tool}.toolkit.fluxcd.io/namespace`]: 'gitops' },
});
const generatedBy = (name: string, kind = 'ApplicationSet') => ({
  ownerReferences: [{ apiVersion: 'x/v1', kind, name, uid: 'u', controller: true }],
});

type Entry = readonly [Kind, KubernetesObject];
const entry = (kind: Kind, name: string, metadata: object = {}, spec: object = {}, status: object = {}): Entry => [
  kind,
  { metadata: { namespace: 'gitops', name, ...metadata }, spec, status },
];
const application = (name: string, metadata: object = {}, spec: object = {}, status: object = {}) =>
  entry(kinds.argoApplication, name, metadata, { ...synced, ...spec }, status);
const scaledObject = (metadata: object = {}, status: object = {}) =>
  entry(kinds.scaledObject, 'keda', { namespace: 'shop', ...metadata }, { scaleTargetRef: { name: 'web' } }, status);
const names = (reconcilers: readonly Reconciler[] = []) => reconcilers.map(({ kind, name }) => `${kind} ${name}`);

async function createWorld(metadata: object, entries: readonly Entry[]) {
  const cluster = new FakeKubernetes();
  const template = { spec: { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] } };
  cluster.add(kinds.deployment, { metadata: { ...web, ...metadata }, spec: { replicas: 2, template } });
  for (const [kind, object] of entries) cluster.add(kind, object);
  const pace = new TestPace();
  const activities = createClaimOperations({ clusters: cluster.clusters, pace });
  const { consumers } = await activities.readClaimFacts({ cluster: 'prod', namespace: 'shop', claim: 'data' });
  const consumer = consumers[0] ?? expect.unreachable('no workload was found');
  const { kind, uid, reconcilers } = consumer;
  const readAll = () =>
    Promise.all(
      entries.map(async ([of, { metadata: ref }]) => {
        const object = await cluster.read(of, ref);
        return [object?.spec, { ...object?.metadata.annotations }];
      }),
    );
  const hold = { ...identity, workload: { kind, uid, ...web }, reconcilers };
  return { cluster, pace, activities, consumer, hold, readAll };
}

describe('the ownership chain', () => {
  it.each<[string, object, readonly Entry[], readonly string[]]>([
    [
      'an ApplicationSet under an Application that manages itself',
      argo('shop'),
      [
        application('shop', generatedBy('fleet')),
        entry(kinds.argoApplicationSet, 'fleet', argo('root')),
        application('root', argo('root')),
      ],
      ['Application root', 'ApplicationSet fleet', 'Application shop'],
    ],
    [
      'a cycle through an ApplicationSet',
      argo('shop'),
      [application('shop', generatedBy('fleet')), entry(kinds.argoApplicationSet, 'fleet', argo('shop'))],
      ['ApplicationSet fleet', 'Application shop'],
    ],
    [
      'Kustomizations above a HelmRelease',
      flux('helm', 'chart'),
      [
        entry(kinds.fluxHelmRelease, 'chart', flux('kustomize', 'apps'), { suspend: false }),
        entry(kinds.fluxKustomization, 'apps', flux('kustomize', 'root')),
        entry(kinds.fluxKustomization, 'root', flux('kustomize', 'root')),
      ],
      ['Kustomization root', 'Kustomization apps', 'HelmRelease chart'],
    ],
    [
      'the manager of a ScaledObject',
      {},
      [scaledObject(argo('scaling')), application('scaling')],
      ['Application scaling', 'ScaledObject keda'],
    ],
    [
      'a ScaledObject that an operator has pinned',
      {},
      [scaledObject({ annotations: { 'autoscaling.keda.sh/paused-replicas': '2' } })],
      ['ScaledObject keda'],
    ],
    [
      'the manager of the PVC',
      {},
      [entry(kinds.claim, 'data', { namespace: 'shop', ...argo('storage') }), application('storage')],
      ['Application storage'],
    ],
    [
      'an Application in another namespace, by label',
      { labels: { 'app.kubernetes.io/instance': 'team_shop' } },
      [application('shop', { namespace: 'team' }), application('other')],
      ['Application shop'],
    ],
    [
      'an Application with a custom label key',
      {},
      ['local', 'remote'].map((name) =>
        application(
          name,
          {},
          { destination: name === 'local' ? inCluster : { name } },
          { resources: [{ kind: 'Deployment', ...web }] },
        ),
      ),
      ['Application local'],
    ],
    [
      'an ApplicationSet with rules of its own',
      argo('shop'),
      [
        application('shop', generatedBy('fleet')),
        entry(
          kinds.argoApplicationSet,
          'fleet',
          {},
          {
            ignoreApplicationDifferences: [{ jsonPointers: ['/spec/syncPolicy/automated'] }],
            preservedFields: { labels: ['team'] },
          },
        ),
      ],
      ['ApplicationSet fleet', 'Application shop'],
    ],
  ])('of %s is paused from the top, and resumed exactly in reverse', async (_what, metadata, entries, expected) => {
    const { cluster, activities, consumer, hold, readAll } = await createWorld(metadata, entries);
    expect([names(consumer.reconcilers), consumer.managedApplications]).toEqual([expected, undefined]);
    const original = await readAll();

    await activities.holdWorkload(hold);
    const takeEffects = () => cluster.effects.splice(0).map((effect) => effect.split(' ', 3).join(' '));
    const paused = takeEffects();
    expect(paused.map((effect) => effect.split(' ')[1])).toEqual(
      [...hold.reconcilers, hold.workload].map(({ kind }) => kind),
    );
    await activities.releaseWorkload(hold);

    expect(takeEffects()).toEqual(paused.toReversed());
    expect(await readAll()).toEqual(original);
  });

  it.each<[string, readonly Entry[]]>([
    [
      'whose automated sync is disabled',
      [application('shop', argo('root'), { syncPolicy: { automated: { enabled: false } } }), application('root')],
    ],
    ["of that name outside Argo CD's namespace", [application('shop', {}, {}, { controllerNamespace: 'argocd' })]],
  ])('does not include an Application %s', async (_what, entries) => {
    expect((await createWorld(argo('shop'), entries)).consumer.reconcilers).toEqual([]);
  });

  it.each([
    [argo('hub-app'), 'Argo CD Application hub-app'],
    [flux('kustomize', 'remote'), 'Flux Kustomization gitops/remote'],
  ])('that leaves the cluster is a warning of the plan: %j', async (metadata, manager) => {
    const { externalManagers = [] } = (await createWorld(metadata, [])).consumer;
    const { draft } = proceeding({ seen: { consumers: [{ ...plainConsumer, externalManagers }] } });
    expect(draft.warnings.join('\n')).toContain(`is managed by ${manager}, which is not in this cluster`);
  });
});

describe('a pause', () => {
  const fleet = [application('shop', generatedBy('fleet')), entry(kinds.argoApplicationSet, 'fleet')];
  const shop = { namespace: 'gitops', name: 'shop' };
  const managedFields = [{ manager: 'appset', fieldsV1: { 'f:spec': { 'f:syncPolicy': { 'f:automated': {} } } } }];
  const overwritten = { metadata: { annotations: null, managedFields }, spec: synced };
  const named =
    'Application gitops/shop is no longer paused (it is owned by ApplicationSet fleet): it was changed by field manager "appset"';

  it('is taken and released by a hundred recoveries at once', async () => {
    const { cluster, activities, hold } = await createWorld(argo('shop'), fleet);
    const inputs = Array.from({ length: 100 }, (_, index) => ({
      ...identity,
      recoveryId: `r${index}`,
      reconcilers: hold.reconcilers,
    }));
    await Promise.all(inputs.map((input) => activities.pauseReconcilers(input)));
    expect((await cluster.read(kinds.argoApplication, shop)).spec).not.toEqual(synced);
    await Promise.all(inputs.map((input) => activities.resumeReconcilers(input)));
    expect((await cluster.read(kinds.argoApplication, shop)).spec).toEqual(synced);
  });

  it('of an ApplicationSet lasts until its last holder leaves, and keeps what others added meanwhile', async () => {
    const { cluster, activities, hold } = await createWorld(argo('shop'), fleet);
    const ref = { namespace: 'gitops', name: 'fleet' };
    const second = { ...identity, recoveryId: 'two', reconcilers: hold.reconcilers.slice(0, 1) };
    await activities.holdWorkload(hold);
    await activities.pauseReconcilers(second);
    expect(await activities.releaseWorkload(hold)).toMatchObject({
      stillHeldBy: [],
      otherHolders: [{ recoveryId: 'two' }],
    });
    const ignoreApplicationDifferences = [{ jsonPointers: ['/spec/syncPolicy/automated'] }];
    expect((await cluster.read(kinds.argoApplicationSet, ref))?.spec).toEqual({
      ignoreApplicationDifferences,
      preservedFields: { annotations: ['rekindle.io/hold'] },
    });
    const added = { jsonPointers: ['/spec/project'] };
    cluster.edit(kinds.argoApplicationSet, ref, {
      spec: { ignoreApplicationDifferences: [...ignoreApplicationDifferences, added] },
    });
    await activities.resumeReconcilers(second);
    expect((await cluster.read(kinds.argoApplicationSet, ref))?.spec).toEqual({
      ignoreApplicationDifferences: [added],
    });
  });

  it.each([
    [1, 0],
    [Number.POSITIVE_INFINITY, 2],
  ])('that is reverted %d times leaves the workload at %d replicas', async (times, replicas) => {
    const { cluster, pace, activities, hold } = await createWorld(argo('shop'), fleet);
    let reverts = 0;
    pace.sleep = async () => {
      if (reverts++ < times) cluster.edit(kinds.argoApplication, shop, overwritten);
    };
    const failure = await activities.holdWorkload(hold).then(
      () => null,
      (error: unknown) => error,
    );
    expect(failure).toEqual(replicas === 0 ? null : expect.objectContaining({ code: 'hold-reverted', message: named }));
    expect(await cluster.read(kinds.deployment, web)).toMatchObject({ spec: { replicas } });
  });

  it('that is reverted later fails the wait and the verification, although the workload is still stopped', async () => {
    const { cluster, activities, hold } = await createWorld(argo('shop'), fleet);
    await activities.holdWorkload(hold);
    cluster.edit(kinds.argoApplication, shop, overwritten);
    const workloads = [{ ...hold.workload, reconcilers: hold.reconcilers }];
    const wait = { cluster: 'prod', namespace: 'shop', claim: 'data', volumeName: null, completedPodsCount: false };
    await expect(activities.waitWorkloadQuiet({ ...wait, limitSeconds: 600, workloads })).rejects.toThrow(named);

    const [reverted] = await activities.findRevertedHolds({ workloads: [hold] });
    expect(await cluster.read(kinds.deployment, web)).toMatchObject({ spec: { replicas: 0 } });
    expect(await listRevertChecks({ reverted: [reverted] })[0]?.run()).toMatchObject({
      outcome: 'disproved',
      detail: named,
    });
  });

  it('of KEDA is confirmed before the workload is scaled', async () => {
    const conditions = (status: string) => ({ conditions: [{ type: 'Paused', status }] });
    const { cluster, pace, activities, hold } = await createWorld({}, [scaledObject({}, conditions('False'))]);
    pace.sleep = async () => {
      cluster.effects.push('KEDA confirms');
      cluster.edit(kinds.scaledObject, { namespace: 'shop', name: 'keda' }, { status: conditions('True') });
    };
    await activities.holdWorkload(hold);
    expect(cluster.effects.map((effect) => effect.split(' ')[1])).toEqual(['ScaledObject', 'confirms', 'Deployment']);
  });

  it('that two workloads share is resumed with the one that is released last', async () => {
    const { cluster, pace, activities, hold } = await createWorld(argo('shop'), [application('shop')]);
    const { metadata } = cluster.add(kinds.deployment, { metadata: { ...web, name: 'api' }, spec: { replicas: 1 } });
    const holds = [hold, { ...hold, workload: { kind: 'Deployment', ...metadata } }];
    for (const one of holds) await activities.holdWorkload(one);
    cluster.effects.length = 0;
    await startSet({ port: cluster, pace, holder: identity }, { holds });
    expect(cluster.effects.map((effect) => effect.split(' ')[1])).toEqual(['Deployment', 'Deployment', 'Application']);
  });
});

describe('a restore', () => {
  async function survey(metadata: object, entries: readonly Entry[], change: Partial<SurveyInput> = {}, denied = '') {
    const world = new SavedBackup();
    world.cluster.allows = (permission) => permission !== denied;
    for (const kind of [kinds.deployment, kinds.namespace])
      world.cluster.add(kind, {
        metadata: { name: 'other', ...(kind.namespaced && { namespace: 'other' }) },
        spec: {},
      });
    world.save(kinds.deployment, { metadata: { ...web, ...metadata }, spec: {} });
    for (const [kind, object] of entries) {
      world.cluster.add(kind, object);
      if (object.metadata.namespace === 'shop') world.save(kind, object);
    }
    const selection = { namespaces: ['shop'], resources: null, selector: null, namespaceMapping: {}, modifiers: [] };
    const found = await surveyRestore(world.deps, {
      ...place,
      lists,
      backup: 'nightly',
      existing: 'keep',
      ...selection,
      ...change,
    });
    return { paused: names(found.gitOps?.reconcilers), warnings: listGitOpsWarnings(found).join('\n') };
  }
  const release = entry(kinds.fluxHelmRelease, 'chart', { namespace: 'shop' });

  it('pauses what manages its saved objects, and what syncs to its namespaces', async () => {
    const { paused } = await survey(argo('shop'), [
      application('shop', argo('root')),
      application('root'),
      application('new', {}, { destination: { ...inCluster, namespace: 'shop' } }),
      application('remote', {}, { destination: { name: 'staging', namespace: 'shop' } }),
      application('blog', {}, { destination: { ...inCluster, namespace: 'blog' } }),
      entry(
        kinds.fluxKustomization,
        'policies',
        {},
        {},
        { inventory: { entries: [{ id: 'shop_limits__LimitRange' }] } },
      ),
      release,
    ]);
    expect(paused).toEqual([
      'Application root',
      'Application shop',
      'Application new',
      'Kustomization policies',
      'HelmRelease chart',
    ]);
  });

  it('as a copy leaves the manager of the original running', async () => {
    const copy = { namespaceMapping: { shop: 'copy' } };
    expect(await survey(argo('shop'), [application('shop')], copy)).toEqual({ paused: [], warnings: '' });
  });

  it.each<[string, Parameters<typeof survey>]>([
    ['Argo CD Application shop, which is not in this cluster', [argo('shop'), []]],
    ['apply deploy/rbac/namespace-restore.yaml', [argo('shop'), [application('shop')], {}, 'patch applications']],
    ['HelmRelease shop/chart: the restore may overwrite this object', [{}, [release], { existing: 'update' }]],
  ])('warns of what it cannot pause: %s', async (warning, args) => {
    expect(await survey(...args)).toEqual({ paused: [], warnings: expect.stringContaining(warning) });
  });
});

it('an Application that RollingSync syncs is not taken to be paused, and needs approval', async () => {
  const { consumer } = await createWorld(argo('shop'), [
    application('shop', generatedBy('all'), { syncPolicy: {} }),
    entry(kinds.argoApplicationSet, 'all', {}, { strategy: { type: 'RollingSync' } }),
  ]);

  const { draft } = proceeding({
    seen: { consumers: [{ ...plainConsumer, managedApplications: consumer.managedApplications }] },
  });

  expect(draft.approvalBecause).toContain('ApplicationSet all syncs Argo CD Application gitops/shop with RollingSync');
});
