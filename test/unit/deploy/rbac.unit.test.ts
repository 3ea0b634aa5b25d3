import { readdirSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { findMissingPermissions, type KubernetesPermission } from '../../../activities/kubernetes/api/permissions.ts';
import { slugs } from '../../../contracts/catalogue.ts';
import { allGroups } from '../../../contracts/features.ts';
import { groupsOf } from '../../../sandbox/cluster/worker-rights.ts';
import { listRequiredPermissions } from '../../../worker/doctor/check-permissions.ts';
import { readRepositoryFile } from '../architecture/source-file.ts';

interface Rule {
  readonly apiGroups: readonly string[];
  readonly resources: readonly string[];
  readonly verbs: readonly string[];
}
interface Manifest {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
  readonly rules?: readonly Rule[];
  readonly roleRef?: { readonly kind: string; readonly name: string };
  readonly subjects?: readonly { readonly kind: string; readonly name: string }[];
}

const files = readdirSync('deploy/rbac').filter((file) => file.endsWith('.yaml'));
const manifests = files.flatMap((file) =>
  parseAllDocuments(readRepositoryFile(`deploy/rbac/${file}`)).map((one) => ({ file, ...(one.toJS() as Manifest) })),
);
const roles = manifests.filter(({ kind }) => kind.endsWith('Role'));
const keyOf = ({ kind, metadata }: Manifest) => `${kind} ${metadata.namespace ?? ''} ${metadata.name}`;

/** Behind each lies more than its object: a shell, a token, the API of a kubelet, a way past the scheduler or a budget. */
const subresources = [
  ...['attach', 'binding', 'ephemeralcontainers', 'eviction', 'exec', 'portforward', 'proxy'].map(
    (one) => `pods/${one}`,
  ),
  'nodes/proxy',
  'services/proxy',
  'serviceaccounts/token',
  'certificatesigningrequests/approval',
  'namespaces/finalize',
];

/** As the API server judges it: `*` stands for every resource and every subresource. */
function opens({ verb, resource, subresource }: KubernetesPermission, asked: string, path: string): boolean {
  if (verb !== asked && verb !== '*') return false;
  if (subresource === undefined) return resource === '*';
  return `${resource}/${subresource}` === path || (resource === '*' && path.endsWith(`/${subresource}`));
}

describe('the manifests of rights', () => {
  it('bind each role once, in its own namespace, to groups that a file is named after', () => {
    const bindings = manifests.filter(({ kind }) => kind.endsWith('RoleBinding'));
    const bound = bindings.map(
      ({ roleRef, metadata }) => `${roleRef?.kind} ${metadata.namespace ?? ''} ${roleRef?.name}`,
    );
    expect(bound.sort()).toEqual(roles.map(keyOf).sort());
    const named = files.map((file) => `rekindle:${file.replace('.yaml', '')}`);
    expect(allGroups.filter((group) => !named.includes(group))).toEqual([]);
    expect(bindings.flatMap(({ subjects = [] }) => subjects.map(({ kind }) => kind))).toEqual(
      bindings.flatMap(({ subjects = [] }) => subjects.map(() => 'Group')),
    );
  });

  it('have the rights of every scenario that asks the API', () => {
    const without = slugs.filter((slug) => groupsOf(slug).length === 0);
    expect(without).toEqual(['etcd-backup']);
  });

  it('open no subresource but those that a recovery uses, whatever a wildcard stands for', () => {
    const opened = listRequiredPermissions().flatMap(({ name, rights }) => {
      const doors = subresources.flatMap((path) =>
        ['get', 'create', 'update', 'patch', 'delete'].map((verb) => ({ verb, path })),
      );
      return doors
        .filter(({ verb, path }) => rights.some((right) => opens(right, verb, path)))
        .map(({ verb, path }) => `${name}: ${verb} ${path}`);
    });
    const commands = [
      'consistency-check',
      'cross-cluster-restore',
      'etcd-restore',
      'namespace-restore',
      'recovery-drill',
      'volume-rebind',
      'zone-evacuation',
    ];
    expect(opened.sort()).toEqual(
      [
        ...commands.flatMap((name) => [`${name}: create pods/exec`, `${name}: get pods/exec`]),
        ...commands.flatMap((name) => [`${name}: create pods/portforward`, `${name}: get pods/portforward`]),
        'namespace-restore-existing: create pods/eviction',
        'node-replacement: create pods/eviction',
        'volume-rebind: create pods/eviction',
      ].sort(),
    );
  });

  it('say every verb, and give everything only where everything is read', () => {
    const verbs = roles.flatMap(({ rules = [] }) => rules.flatMap((rule) => rule.verbs));
    expect(verbs).not.toContain('*');
    const everything = roles.flatMap(({ file, rules = [] }) =>
      rules.filter(({ resources }) => resources.includes('*')).map((rule) => `${file}: ${rule.verbs.join(' ')}`),
    );
    expect(everything.sort()).toEqual([
      'cross-cluster-restore.yaml: list',
      'etcd-restore.yaml: list',
      'namespace-restore.yaml: list',
    ]);
    const dangerous = roles.filter(({ rules = [] }) =>
      rules.some((rule) => rule.verbs.some((verb) => /^(bind|escalate|impersonate)$/.test(verb))),
    );
    expect(dangerous.map(({ file }) => file)).toEqual(['config-restore.yaml']);
  });

  it('are what the doctor asks the API for, right by right', async () => {
    const asked: unknown[] = [];
    const cluster = {
      create: async (_kind: unknown, object: { spec: { resourceAttributes: KubernetesPermission } }) => {
        asked.push(object.spec.resourceAttributes);
        return { ...object, status: { allowed: object.spec.resourceAttributes.verb !== 'delete' } };
      },
    };
    const volumes = listRequiredPermissions().find(({ name }) => name === 'volume-rebind');
    const missing = await findMissingPermissions(cluster as never, volumes?.rights ?? []);
    expect(missing).toContain('delete persistentvolumes');
    expect(asked).toContainEqual({ verb: 'get', group: '', resource: 'pods', subresource: 'exec' });
    const leases = listRequiredPermissions().find(({ name }) => name === 'node-replacement');
    expect(leases?.rights).toContainEqual({
      ...{ verb: 'list', group: 'coordination.k8s.io', resource: 'leases', namespace: 'kube-node-lease' },
    });
  });
});
