/** What an agent reads of itself: its own file, and its cluster in the inventory of its host. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { childEnvironment, getAgentBuckets, loadAgentSettings } from '../../../config/agent.ts';
import { parseInventory } from '../../../config/load.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'rekindle-agent-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

function settings(text: string) {
  writeFileSync(join(folder, 'agent.yaml'), text);
  return loadAgentSettings(join(folder, 'agent.yaml'));
}

describe('agent.yaml', () => {
  it('needs no more than the names of cluster and host: the rest is as kubeadm has it', () => {
    expect(settings('{cluster: prod, host: prod-1}')).toEqual({
      cluster: 'prod',
      host: 'prod-1',
      manifests: '/etc/kubernetes/manifests',
      pki: '/etc/kubernetes/pki',
      parked: '/etc/kubernetes/rekindle/parked',
      scratch: '/var/lib/rekindle/scratch',
      tools: { crictl: 'crictl', etcdctl: 'etcdctl', etcdutl: 'etcdutl' },
    });
  });

  it('has paths from its own folder, and programs from PATH', () => {
    const found = settings('{cluster: a, host: b, manifests: m, pki: p, parked: q, scratch: s, tools: {crictl: c}}');
    expect(found).toMatchObject({
      manifests: join(folder, 'm'),
      pki: join(folder, 'p'),
      parked: join(folder, 'q'),
      scratch: join(folder, 's'),
      tools: { crictl: 'c', etcdctl: 'etcdctl' },
    });
  });

  it.each([
    ['{host: a}', /cluster: /],
    ['{cluster: a, host: ""}', /host: a host name/],
    ['{cluster: a, host: b, tools: {crictl: ""}}', /tools\.crictl: a path/],
    ['{cluster: a, host: b, token: c}', /the file: .*token/],
    ['cluster: [', /not valid YAML\n.*agent\.yaml:1:11/],
  ])('is refused with its field: %s', (text, message) => {
    expect(() => settings(text)).toThrow(message);
  });

  it('is refused where there is none', () => {
    expect(() => loadAgentSettings(join(folder, 'none.yaml'))).toThrow(/agent\.example\.yaml/);
  });
});

describe('where an agent keeps and finds snapshots', () => {
  const cluster = (buckets: string) =>
    `{kind: self-managed, context: c, region: us-east-1, controlPlane: {hosts: [{name: a}]}, buckets: ${buckets}}`;
  const inventory = parseInventory(
    `{version: 1, clusters: {prod: ${cluster('{artefacts: aaa, etcd: prod-etcd}')}, dr: ${cluster('{artefacts: bbb, etcd: dr-etcd}')}, bare: ${cluster('{artefacts: ccc, etcdEncryption: store}')}}}`,
    'rekindle.yaml',
  );

  it('is said by the inventory of its host: its own bucket to write, those of all clusters to read', () => {
    expect(getAgentBuckets(inventory, 'dr')).toMatchObject({
      region: 'us-east-1',
      artefactBucket: 'bbb',
      kmsDemanded: true,
      ownSnapshotBucket: 'dr-etcd',
      snapshotBuckets: ['dr-etcd', 'prod-etcd'],
    });
    expect(getAgentBuckets(inventory, 'bare')).toMatchObject({ ownSnapshotBucket: null, kmsDemanded: false });
  });

  it.each(['other', 'constructor'])('is not known for a cluster that it does not name: %s', (name) => {
    expect(() => getAgentBuckets(inventory, name)).toThrow(`has no cluster ${name}`);
  });
});

it('programs of an agent get no credential', () => {
  expect(childEnvironment({ PATH: '/bin', HOME: '/root', AWS_SECRET_ACCESS_KEY: 'x' })).toEqual({
    PATH: '/bin',
    HOME: '/root',
  });
  expect(childEnvironment({})).toMatchObject({ PATH: expect.stringContaining('/usr/bin'), HOME: '/' });
});
