import { describe, expect, it } from 'vitest';
import { unseal } from '../../../../../activities/etcd/agent/data/saved-files.ts';
import {
  addressesOf,
  addressText,
  parseInitialCluster,
  parseStaticPod,
  versionOfImage,
} from '../../../../../activities/etcd/agent/host/static-pod.ts';
import { findEtcdProblem } from '../../../../../activities/etcd/agent/members/etcd-health.ts';
import { encryptionKeyIds } from '../../../../../activities/etcd/cluster/encryption-keys.ts';
import { parseExactJson } from '../../../../../activities/etcd/cluster/snapshot-record.ts';
import { KeyRing } from '../../../../../config/keys/key-ring.ts';
import { seal } from '../../../../../config/keys/sealed-document.ts';
import { etcdOf, names } from '../../../workflows/scenarios/etcd-restore/members-world.ts';

describe('JSON of etcd', () => {
  it('keeps ids beyond 2^53 digit for digit, and leaves texts and small numbers alone', () => {
    const text = '{"id":18446744073709551615,"revision":12,"name":"a \\"12345678901234567890\\" b"}';
    expect(parseExactJson(text)).toEqual({
      id: '18446744073709551615',
      revision: 12,
      name: 'a "12345678901234567890" b',
    });
  });
});

describe('a static pod', () => {
  const pod = parseStaticPod(
    [
      'metadata: {name: etcd}',
      'spec:',
      '  containers:',
      '    - image: registry.k8s.io/etcd:3.6.16-0',
      '      command:',
      '        - etcd',
      '        - --listen-client-urls=https://127.0.0.1:2379,https://10.0.0.11:2379',
      '        - --listen-peer-urls=https://10.0.0.11:2380',
    ].join('\n'),
  );

  it('is proved stopped on every address on which it listens', () => {
    expect(pod && addressesOf(pod)).toEqual([
      { host: '127.0.0.1', port: 2379 },
      { host: '10.0.0.11', port: 2379 },
      { host: '10.0.0.11', port: 2380 },
    ]);
  });

  it.each([
    ['kube-apiserver', '', '127.0.0.1:6443'],
    ['kube-apiserver', '- --secure-port=8443', '127.0.0.1:8443'],
    ['kube-controller-manager', '- --bind-address=10.0.0.11', '10.0.0.11:10257'],
    ['kube-controller-manager', '- "--bind-address=::"', '[::1]:10257'],
    ['kube-scheduler', '- --bind-address=0.0.0.0', '127.0.0.1:10259'],
    ['etcd', '- --listen-client-urls=https://[::]:2379', '[::1]:2379'],
    ['etcd', '- --listen-client-urls=http://localhost', 'localhost:80'],
    ['etcd', '- --listen-client-urls=https://[fd00::1]', '[fd00::1]:443'],
    ['etcd', '- --listen-client-urls=unix', ''],
    ['coredns', '- --secure-port=1', ''],
  ])('%s listens %s where it is asked: %s', (name, flag, address) => {
    const command = `      command:\n        - ${name}\n        ${flag}`;
    const text = `metadata: {name: ${name}}\nspec:\n  containers:\n    - image: x\n${command}`;
    const found = parseStaticPod(text);
    expect(found && addressesOf(found).map(addressText).join()).toBe(address);
  });

  it('names the members of its cluster, each with its peer URL', () => {
    expect(parseInitialCluster('one=https://a:2380, two=https://b:2380/?x=y,three')).toEqual([
      { name: 'one', peerUrl: 'https://a:2380' },
      { name: 'two', peerUrl: 'https://b:2380/?x=y' },
    ]);
  });

  it('tells its version by its image', () => {
    expect(versionOfImage(pod?.image ?? '')).toBe('3.6.16');
    expect(versionOfImage('quay.io/coreos/etcd:v3.5.21')).toBe('3.5.21');
    expect(versionOfImage('etcd@sha256:ab')).toBeNull();
  });

  it('is none when the file is no manifest', () => {
    expect(parseStaticPod('a: [')).toBeNull();
    expect(parseStaticPod('metadata: {name: x}')).toBeNull();
  });
});

describe('keys that encrypt Secrets', () => {
  const configuration = (secret: string) =>
    `resources: [{resources: [secrets], providers: [{secretbox: {keys: [{name: key1, secret: ${secret}}]}}, {identity: {}}]}]`;

  it('have an identity that tells two keys apart and does not hold the key', () => {
    const [one] = encryptionKeyIds(configuration('b25lb25lb25l'));
    const [two] = encryptionKeyIds(configuration('dHdvdHdvdHdv'));
    expect(one).toMatch(/^secretbox\/key1\/[0-9a-f]{16}$/);
    expect(one).not.toBe(two);
    expect(one).not.toContain('b25lb25lb25l');
  });
});

describe('members that should agree', () => {
  it('have nothing to complain about when they do', () => {
    expect(findEtcdProblem(etcdOf(), [...names], 100)).toBeNull();
  });

  it.each([
    ['no response from https://two:2379', etcdOf(['two']), 0],
    ['is at revision 100, expected at least 101', etcdOf(), 101],
    ['the hashes at revision 100 differ', etcdOf([], { one: 8 }), 0],
    ['alarm CORRUPT of member 1', { ...etcdOf(), alarms: [{ memberId: '1', alarm: 'CORRUPT' }] }, 0],
  ] as const)('are told apart: %s', (complaint, facts, minimum) => {
    expect(findEtcdProblem(facts, [...names], minimum)).toContain(complaint);
  });

  const told = etcdOf();
  const saying = (change: object, index = 1) => ({
    ...told,
    statuses: told.statuses.map((status, at) => (at === index ? { ...status, ...change } : status)),
  });
  it.each([
    ['etcd did not report its members and alarms', { ...told, unanswered: ['members', 'alarms'] as const }],
    ['two is a learner', { ...told, members: told.members.map((one) => ({ ...one, learner: one.name === 'two' })) }],
    ['different clusters', saying({ clusterId: '7' })],
    ['different leaders', saying({ leaderId: '7' })],
    ['there is no leader', etcdOf([], {}, false)],
    ['etcdserver: unsynced', saying({ errors: ['etcdserver: unsynced'] })],
    ['is at revision 5, expected at least 100', saying({ revision: 5 })],
    ['not every member reported its hash', { ...told, hashes: told.hashes.slice(1) }],
  ])('do not agree yet: %s', (complaint, facts) => {
    expect(findEtcdProblem(facts, [...names], 100)).toContain(complaint);
  });

  it('are not those that were expected', () => {
    expect(findEtcdProblem(etcdOf(), ['one', 'two'], 0)).toBe('the members are one, three, two');
  });
});

describe('files that were saved off a host', () => {
  const ringOf = (byte: number) => new KeyRing([{ id: 'k1', bytes: new Uint8Array(32).fill(byte) }]);

  it('cannot be opened with another key', () => {
    const sealed = seal(ringOf(7), 'hosts/prod/one/r.json', Buffer.from('anything'));
    expect(() => unseal(ringOf(8), 'hosts/prod/one/r.json', sealed)).toThrow('decryption');
  });
});
