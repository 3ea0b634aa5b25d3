import { beforeEach, describe, expect, it } from 'vitest';
import { neutralisedAnnotation } from '../../../../../activities/kubernetes/api/annotations.ts';
import { kind, kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import type { SurveyInput } from '../../../../../activities/restore/core/contract.ts';
import { listNeutralised } from '../../../../../activities/restore/cross-cluster/activities.ts';
import { listHeldBack, recordHeldBack } from '../../../../../activities/restore/cross-cluster/held-back-records.ts';
import {
  ensureIngressClass,
  findUnusedIngressClass,
  ingressClassKind,
  ingressKind,
} from '../../../../../activities/restore/cross-cluster/ingress-class.ts';
import { isHeldBack } from '../../../../../activities/restore/plan/held-back.ts';
import { surveyRestore } from '../../../../../activities/restore/survey/survey.ts';
import { clusterSchema } from '../../../../../config/schema/cluster.ts';
import { drillLabel } from '../../../../../contracts/marks.ts';
import { holder, lists, place, SavedBackup } from '../../../../worlds/restores/saved-backup.ts';

const { signal } = new AbortController();
const binding = kind('elbv2.k8s.aws/v1beta1', 'TargetGroupBinding', 'targetgroupbindings');
const database = kind('postgresql.cnpg.io/v1', 'Cluster', 'clusters');
const named = (name: string, namespace = 'shop') => ({ metadata: { name, namespace } });
let backup: SavedBackup;

beforeEach(() => {
  backup = new SavedBackup();
  backup.save(kinds.configMap, named('settings'), {});
  backup.save(binding, named('front'));
  backup.cluster.add(kinds.namespace, { metadata: { name: 'shop' } });
  // The fake serves the kinds that it has an object of.
  backup.cluster.add(binding, named('other', 'blog'));
});

function survey(more: Partial<SurveyInput> = {}, allowed: readonly string[] = []) {
  return surveyRestore(
    { ...backup.deps, allowedCustomResources: () => allowed },
    {
      ...{ ...place, lists, backup: 'nightly', namespaces: ['shop'], resources: null, selector: null },
      ...{ namespaceMapping: {}, existing: 'keep', modifiers: [], holdBack: true, ...more },
    },
  );
}

describe('the allow-list', () => {
  it.each([
    'targetgroupbindings.elbv2.k8s.aws',
    'targetgroupbindings.eks.amazonaws.com',
    'buckets.s3.aws.upbound.io',
    'services.ecs.services.k8s.aws',
    'dnsendpoints.externaldns.k8s.io',
    'httproutes.gateway.networking.k8s.io',
    'certificates.cert-manager.io',
    'applications.argoproj.io',
    'helmreleases.helm.toolkit.fluxcd.io',
    'schedules.velero.io',
    'clusters.postgresql.cnpg.io',
    'prometheusrules.monitoring.coreos.com',
    'deployments.apps.example.com',
  ])('holds back %s', (resource) => expect(isHeldBack(resource, [])).toBe(true));

  it.each([
    'secrets',
    'deployments.apps',
    'roles.rbac.authorization.k8s.io',
    'volumesnapshots.snapshot.storage.k8s.io',
  ])('restores %s', (resource) => expect(isHeldBack(resource, [])).toBe(false));

  it.each([
    ['shop.example.com', false],
    ['widgets.shop.example.com', false],
    ['example.com', true],
    ['gadgets.shop.example.com', true],
  ])('with the entry %s, holds back widgets.shop.example.com: %s', (entry, expected) => {
    expect(isHeldBack('widgets.shop.example.com', [entry])).toBe(expected);
  });

  it.each([
    ['example.com', true],
    ['*', false],
    ['Widget', false],
    ['example.com/v1', false],
  ])('accepts %s in the inventory: %s', (entry, expected) => {
    const cluster = { kind: 'eks', context: 'dr', region: 'us-east-1', buckets: { artefacts: 'artefacts' } };
    expect(clusterSchema.safeParse({ ...cluster, allowedCustomResources: [entry] }).success).toBe(expected);
  });
});

describe('the plan', () => {
  it('leaves the object out and excludes its kind from Velero, even if `resources` names the kind', async () => {
    expect(await survey({ resources: ['targetgroupbindings', 'configmaps'] })).toMatchObject({
      counts: { create: 0, leave: 1 },
      includedResources: ['configmaps'],
      excludedResources: ['targetgroupbindings.elbv2.k8s.aws'],
      heldBack: { count: 1, samples: ['TargetGroupBinding shop/front'], dependentCount: 0 },
    });
  });

  it('creates the object if the inventory allows it, or nothing is to be held back', async () => {
    for (const found of [await survey({}, ['elbv2.k8s.aws']), await survey({ holdBack: false })]) {
      expect(found.counts.create).toBe(1);
      expect(found.heldBack).toBeUndefined();
    }
  });

  it('names dependent pods, and neither restores nor misses the CRD of a held-back kind', async () => {
    backup.save(kinds.definition, { metadata: { name: 'clusters.postgresql.cnpg.io' } });
    backup.save(database, named('db'));
    const ownerReferences = [
      { apiVersion: database.apiVersion, kind: 'Cluster', name: 'db', uid: 'u', controller: true },
    ];
    backup.save(kinds.pod, { metadata: { ...named('db-1').metadata, ownerReferences } });
    expect(await survey()).toMatchObject({
      definitions: 0,
      unservedKinds: [],
      heldBack: { count: 2, dependents: ['Pod shop/db-1 (Cluster db)'] },
    });
  });
});

describe('the record for the promotion', () => {
  const restoreInput = { backup: 'nightly' };
  const list = (namespaces: readonly string[] | null = null) =>
    listHeldBack(backup.cluster, { ...place, fromCluster: 'source', namespaces }, signal);

  beforeEach(async () => {
    const input = { ...place, lists, fromCluster: 'source', list: (await survey()).list, restoreInput };
    await backup.cluster.remove(kinds.configMap, named('settings').metadata);
    await recordHeldBack(backup.deps, input);
    await recordHeldBack(backup.deps, input);
  });

  it('lists an object until it exists', async () => {
    const samples = ['targetgroupbindings.elbv2.k8s.aws shop/front'];
    expect(await list()).toEqual([{ record: 'velero/rekindle-held-back-r-1', input: restoreInput, count: 1, samples }]);
    expect(await list(['blog'])).toEqual([]);
    backup.cluster.add(binding, named('front'));
    expect(await list()).toEqual([]);
  });

  it.each([
    ['{"version":2}', 'format-unsupported'],
    ['{', 'invalid-input'],
  ])('is refused if it is %s', async (record, code) => {
    backup.cluster.edit(kinds.configMap, { namespace: 'velero', name: 'rekindle-held-back-r-1' }, { data: { record } });
    await expect(list()).rejects.toMatchObject({ code });
  });
});

it('a promotion skips the namespaces of a drill', async () => {
  backup.cluster.add(kinds.namespace, { metadata: { name: 'drill', labels: { [drillLabel]: 'r-2' } } });
  for (const namespace of ['shop', 'drill'])
    backup.cluster.add(kinds.cronJob, {
      metadata: { namespace, name: 'mail', annotations: { [neutralisedAnnotation]: '{}' } },
    });
  expect(await listNeutralised(backup.cluster, null, signal)).toEqual([
    { kind: 'CronJob', namespace: 'shop', name: 'mail' },
  ]);
});

describe('the placeholder IngressClass', () => {
  it('is created once, and is cleaned up only by its creator when no other Ingress uses it', async () => {
    const { cluster } = backup;
    await ensureIngressClass(cluster, holder, signal);
    await ensureIngressClass(cluster, holder, signal);
    expect(cluster.effects).toEqual(['create IngressClass rekindle-neutralised']);
    cluster.add(ingressKind, { ...named('front'), spec: { ingressClassName: 'rekindle-neutralised' } });
    expect(await findUnusedIngressClass(cluster, holder.recoveryId, new Set(['shop']), signal)).toBeDefined();
    expect(await findUnusedIngressClass(cluster, holder.recoveryId, new Set(), signal)).toBeUndefined();
    expect(await findUnusedIngressClass(cluster, 'r-2', new Set(['shop']), signal)).toBeUndefined();
  });

  it('is refused if a real controller serves it', async () => {
    const spec = { controller: 'ingress.k8s.aws/alb' };
    backup.cluster.add(ingressClassKind, { metadata: { name: 'rekindle-neutralised' }, spec });
    await expect(ensureIngressClass(backup.cluster, holder, signal)).rejects.toMatchObject({ code: 'already-exists' });
  });
});
