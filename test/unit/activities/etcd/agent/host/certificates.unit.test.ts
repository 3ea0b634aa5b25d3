import { beforeAll, describe, expect, it } from 'vitest';
import { evaluateCertificate } from '../../../../../../activities/etcd/agent/host/certificates.ts';
import type { CertificateFacts, HostFacts } from '../../../../../../activities/etcd/agent/host/contract.ts';
import { type KeyedCertificate, makeAuthority, makeLeaf } from '../../../../../../sandbox/cluster/certificates.ts';
import {
  badCertificates,
  certificatePreconditions,
  expiringCertificates,
  misnamedCertificates,
} from '../../../../../../workflows/shared/etcd/certificates.ts';
import { hostOf } from '../../../../workflows/scenarios/etcd-restore/members-world.ts';

const dayMs = 24 * 60 * 60 * 1000;
const now = Date.now();
let authority: KeyedCertificate;
let another: KeyedCertificate;
let leaf: KeyedCertificate;

beforeAll(async () => {
  authority = await makeAuthority('etcd');
  another = await makeAuthority('etcd');
  leaf = await makeLeaf(authority, { commonName: 'peer', usages: ['server'], notAfter: new Date(now + 10.5 * dayMs) });
});

const judged = (over: Partial<Parameters<typeof evaluateCertificate>[0]> = {}, at = now) =>
  evaluateCertificate({ certificate: leaf.certificate, key: leaf.key, authority: authority.certificate, ...over }, at);

describe('a certificate', () => {
  it('serves within its time, with its key, by an authority that the other side knows', () => {
    expect(judged()).toMatchObject({ daysLeft: 10, problem: null });
    const both = another.certificate + authority.certificate;
    expect(judged({ authority: both })).toMatchObject({ problem: null });
  });

  it('does not once it ran out, nor while the clock of the host is behind', () => {
    expect(judged({}, now + 11 * dayMs).problem).toMatch(/^expired at \d{4}-/);
    expect(judged({}, now - 3 * dayMs).problem).toMatch(/^is not valid before .*, and the host's clock shows /);
  });

  it('does not by another authority of the same name, nor with another key', () => {
    expect(judged({ authority: another.certificate }).problem).toContain('trusted CA');
    expect(judged({ key: another.key }).problem).toBe('does not match its private key');
  });

  it('counts without what the agent may not read; not at all when it cannot be read itself', () => {
    expect(judged({ key: null, authority: null }).problem).toBeNull();
    for (const certificate of [null, 'no PEM']) {
      expect(judged({ certificate })).toEqual({ expiresAt: null, daysLeft: null, problem: 'cannot be read' });
    }
  });

  it('is told when it does not have the name or address by which it is reached, wherever its subject has it', async () => {
    const made = {
      commonName: 'peer-1',
      usages: ['server'],
      dnsNames: ['*.etcd.internal'],
      addresses: ['10.0.0.1', '::1'],
    } as const;
    const { certificate } = await makeLeaf(authority, made);
    const unnamed = (name: string) => evaluateCertificate({ certificate, name }, now).unnamed;
    expect(['one.etcd.internal', '10.0.0.1', '::1'].map(unnamed)).toEqual([undefined, undefined, undefined]);
    expect(['peer-1', 'etcd.internal', '10.0.0.2'].map(unnamed)).toEqual(['peer-1', 'etcd.internal', '10.0.0.2']);
    expect(judged()).not.toHaveProperty('unnamed');
  });

  it('of an authority lasts as long as the last in its file: two are in it while it is exchanged', () => {
    const [first, last] = [leaf.certificate, authority.certificate];
    expect(evaluateCertificate({ certificate: first + last }, now + 20 * dayMs).problem).toBeNull();
  });
});

describe('certificates of hosts', () => {
  const hosts = (...certificates: CertificateFacts[]): HostFacts[] => [hostOf('one'), hostOf('two', { certificates })];
  const file = { file: 'peer.crt', expiresAt: '2027-01-01T00:00:00.000Z', daysLeft: 90, problem: null };

  it('that are bad are told with their host; nothing is known where an agent of before tells none', () => {
    expect(badCertificates(hosts({ ...file, problem: 'ran out' }))).toEqual(['peer.crt on host-two ran out']);
    expect(badCertificates(hosts(file))).toEqual([]);
    expect(certificatePreconditions([hostOf('one')])).toEqual([]);
  });

  it('that do not name their host are told, and are a precondition that blocks nothing', () => {
    const misnamed = hosts({ ...file, unnamed: '10.0.0.2' });
    const clause = 'peer.crt on host-two is not valid for 10.0.0.2, the address that peers and clients use';
    expect(misnamedCertificates(misnamed)).toEqual([clause]);
    expect(certificatePreconditions(misnamed)).toMatchObject([
      { met: true },
      { met: false, blocking: false, detail: clause },
    ]);
    expect(badCertificates(misnamed)).toEqual([]);
  });

  it('that run out within a month are told, and are a precondition that blocks nothing', () => {
    const soon = { ...file, file: 'server.crt', expiresAt: '2026-12-01T00:00:00.000Z', daysLeft: 29 };
    expect(expiringCertificates(hosts(file, soon))).toEqual([
      'The certificate server.crt on host-two expires at 2026-12-01 00:00:00 UTC.',
    ]);
    expect(certificatePreconditions(hosts(file, soon))[0]).toMatchObject({ met: false, blocking: false });
    expect(certificatePreconditions(hosts(file))[0]).toMatchObject({
      met: true,
      detail: expect.stringContaining('peer.crt'),
    });
  });
});
