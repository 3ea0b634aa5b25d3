import { describe, expect, it } from 'vitest';
import { chooseEngines, type EngineFacts } from '../../../../../activities/restore/apply/choose-engines.ts';
import type { PlannedObject } from '../../../../../activities/restore/core/contract.ts';
import type { SavedObject } from '../../../../../activities/restore/core/saved-objects.ts';
import { findKindsWithoutPermission } from '../../../../../activities/restore/plan/permissions.ts';

function planned(resource: string, name = 'one', action: PlannedObject['action'] = 'create'): PlannedObject {
  return { resource, kind: '', from: 'shop', namespace: 'shop', name, action };
}

const savedOf = ({ resource, name }: PlannedObject, metadata: object = {}, spec: object = {}): SavedObject => ({
  ...{ resource, name, namespace: 'shop' },
  object: { metadata: { name, namespace: 'shop', ...metadata }, spec },
});

const facts: EngineFacts = {
  ...{ engine: 'auto', onlyVelero: null, modifiers: [], forbidden: new Map(), volumes: new Map(), ownVolumes: false },
  savedOf: (one) => savedOf(one),
  passedOver: ({ name }) => (name === 'default-token-x7k2p' ? 'the cluster makes its own' : null),
};

const enginesOf = (objects: readonly PlannedObject[], more: Partial<EngineFacts> = {}) => {
  const { objects: chosen, share } = chooseEngines(objects, { ...facts, ...more });
  return { engines: chosen.map(({ resource, engine }) => `${resource} ${engine ?? '-'}`), share };
};

describe('who restores', () => {
  it('is this recovery where nothing speaks for Velero, and nobody where nothing is changed', () => {
    const { engines, share } = enginesOf([planned('configmaps'), planned('secrets', 'two', 'same')]);
    expect(engines).toEqual(['configmaps direct', 'secrets -']);
    expect(share).toEqual({ direct: 1, velero: 0, whole: null, kinds: [], owned: 0 });
  });

  it('is Velero for kinds that the worker may not create, and for what a snapshot fills', () => {
    const { engines, share } = enginesOf(
      [
        planned('configmaps'),
        planned('widgets.example.org'),
        planned('persistentvolumes', 'pv'),
        planned('persistentvolumeclaims'),
      ],
      {
        forbidden: new Map([['widgets.example.org', 'the worker may not create widgets']]),
        volumes: new Map([['pv', 'native-snapshot']]),
      },
    );
    expect(engines).toEqual([
      'configmaps direct',
      'widgets.example.org velero',
      'persistentvolumes velero',
      'persistentvolumeclaims velero',
    ]);
    expect(share.kinds.map(({ resource, first }) => [resource, first])).toEqual([
      ['persistentvolumeclaims', true],
      ['persistentvolumes', true],
      ['widgets.example.org', false],
    ]);
  });

  it.each<[string, string, Partial<EngineFacts>]>([
    ['engine: velero', 'it was requested', { engine: 'velero' }],
    ['a plugin', 'a plugin changes what is restored', { onlyVelero: 'a plugin' }],
    [
      'strategic patches',
      'a modifier has strategic patches',
      { modifiers: [{ conditions: { groupResource: '*' }, strategicPatches: [{}] }] },
    ],
    [
      'may not create namespaces',
      'the worker may not create namespaces',
      { forbidden: new Map([['namespaces', 'it may not create namespaces']]) },
    ],
    [
      'file-system backup',
      'pods fill the volumes',
      { volumes: new Map([['pv', 'file-system']]), savedOf: (one) => savedOf(one, {}, { volumeName: 'pv' }) },
    ],
    [
      'CSI snapshots',
      'its snapshot objects fill the volumes',
      { volumes: new Map([['pv', 'csi-snapshot']]), savedOf: (one) => savedOf(one, {}, { volumeName: 'pv' }) },
    ],
  ])('is Velero for everything: %s, because %s', (said, _because, more) => {
    const { engines, share } = enginesOf([planned('configmaps'), planned('persistentvolumeclaims')], more);
    expect(engines).toEqual(['configmaps velero', 'persistentvolumeclaims velero']);
    expect(share).toMatchObject({ direct: 0, velero: 2, whole: expect.stringContaining(said) });
  });

  it('is Velero for a claim whose PersistentVolume is in use under another name, also where we make volumes', () => {
    const more = { volumes: new Map([['pv', 'native-snapshot'] as const]), ownVolumes: true };
    const savedClaim = (one: PlannedObject) => savedOf(one, {}, { volumeName: 'pv' });
    const claim = planned('persistentvolumeclaims');
    expect(
      enginesOf([claim, planned('persistentvolumes', 'pv', 'leave')], { ...more, savedOf: savedClaim }).engines,
    ).toEqual(['persistentvolumeclaims velero', 'persistentvolumes -']);
    expect(enginesOf([claim, planned('persistentvolumes', 'pv')], { ...more, savedOf: savedClaim }).engines).toEqual([
      'persistentvolumeclaims direct',
      'persistentvolumes direct',
    ]);
  });

  it('is Velero for the definitions of kinds that it restores, because it would not know them', () => {
    const definitions = 'customresourcedefinitions.apiextensions.k8s.io';
    const forbidden = new Map([['widgets.example.org', 'the worker may not create widgets']]);
    const objects = [planned(definitions, 'widgets.example.org'), planned('widgets.example.org')];
    expect(enginesOf(objects, { forbidden }).engines).toEqual([`${definitions} velero`, 'widgets.example.org velero']);
    expect(enginesOf(objects).engines).toEqual([`${definitions} direct`, 'widgets.example.org direct']);
  });

  it('is no second engine for namespaces alone, which Velero makes on its way', () => {
    const forbidden = new Map([['configmaps', 'the worker may not create configmaps']]);
    const objects = [planned('namespaces', 'shop'), planned('configmaps')];
    expect(enginesOf(objects, { forbidden }).engines).toEqual(['namespaces velero', 'configmaps velero']);
    expect(enginesOf([...objects, planned('secrets')], { forbidden }).engines).toEqual([
      'namespaces direct',
      'configmaps velero',
      'secrets direct',
    ]);
  });

  it('leaves out what a controller makes again, one by one', () => {
    const owner = {
      ownerReferences: [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'web', uid: '1', controller: true }],
    };
    const { objects, share } = chooseEngines(
      [planned('pods', 'bare'), planned('pods', 'web-1'), planned('secrets', 'default-token-x7k2p')],
      {
        ...facts,
        savedOf: (one) => savedOf(one, one.name === 'web-1' ? owner : {}),
      },
    );
    expect(objects.map(({ action, why }) => [action, why])).toEqual([
      ['create', undefined],
      ['leave', expect.stringContaining('ReplicaSet')],
      ['leave', 'the cluster makes its own'],
    ]);
    expect(share.direct).toBe(1);
  });
});

it('the API server is asked for each kind, for the right to give rights, and for the status where it comes back', async () => {
  const asked: string[] = [];
  const create = async (_kind: unknown, object: { spec?: unknown }) => {
    const { resourceAttributes: of } = object.spec as {
      resourceAttributes: { verb: string; group: string; resource: string; subresource?: string };
    };
    asked.push(`${of.verb} ${of.resource}.${of.group}${of.subresource ? `/${of.subresource}` : ''}`);
    return { ...object, status: { allowed: of.verb !== 'bind' } };
  };
  const objects = [
    planned('configmaps', 'a', 'update'),
    planned('configmaps', 'b'),
    planned('secrets', 'c', 'same'),
    planned('rolebindings.rbac.authorization.k8s.io'),
    planned('deployments.apps'),
  ];
  const cluster = { create } as unknown as Parameters<typeof findKindsWithoutPermission>[0];
  const found = await findKindsWithoutPermission(cluster, objects, new Set(['deployments.apps']));
  expect(asked.sort()).toEqual([
    'bind roles.rbac.authorization.k8s.io',
    'create configmaps.',
    'create deployments.apps',
    'create rolebindings.rbac.authorization.k8s.io',
    'patch configmaps.',
    'patch deployments.apps/status',
  ]);
  expect([...found]).toEqual([['rolebindings.rbac.authorization.k8s.io', expect.stringContaining('bind roles')]]);
});
