import { describe, expect, it } from 'vitest';
import type { Cluster } from '../../../../config/schema.ts';
import type { RecoveryResult } from '../../../../contracts/recovery/result.ts';
import { checkEtcd, type EtcdStatusSource } from '../../../../worker/doctor/check-etcd.ts';

const now = Date.parse('2026-01-10T00:00:00.000Z');
const yesterday = new Date(now - 24 * 60 * 60 * 1000);
const hosts = [{ name: 'prod-1', instanceId: 'i-00000001' }, { name: 'prod-2' }];
const cluster = { kind: 'self-managed', controlPlane: { hosts } } as unknown as Cluster;

const recovered: RecoveryResult = { status: 'recovered', summary: '' };
const refused: RecoveryResult = {
  status: 'refused',
  reason: 'no-healthy-member',
  message: 'none',
  next: 'Look at etcd.',
};
const partial: RecoveryResult = {
  status: 'partial',
  problems: [{ code: 'claim-unproved', target: 'prod', message: 'prod-2: no etcdutl', next: '' }],
};

function witness(result: RecoveryResult | null = recovered, endedAt = yesterday, agents = ['prod-1', 'prod-2']) {
  return {
    hasAgent: async (_cluster, host) => agents.includes(host),
    lastBackup: async () => (result === null ? null : { endedAt, result }),
  } satisfies EtcdStatusSource;
}

describe('the doctor on the etcd of a cluster', () => {
  it.each([
    ['no backup was ever taken', witness(null), 'backup of etcd', /no backup/],
    ['the last backup is old', witness(recovered, new Date(0)), 'backup of etcd', /1970/],
    ['the last backup found a host unfit for a restore', witness(partial), 'backup of etcd', /prod-2: no etcdutl/],
    ['the last backup was refused', witness(refused), 'backup of etcd', /refused .* none/],
    ['a host has no agent', witness(recovered, yesterday, ['prod-1']), 'host agents', /none on prod-2/],
    ['an instance is not named', witness(), 'instances of hosts', /no instanceId: prod-2/],
  ] as const)('warns when %s', async (_what, asked, check, found) => {
    const finding = (await checkEtcd('prod', cluster, asked, now)).find(
      (one) => one.check === `cluster prod: ${check}`,
    );
    expect(finding).toMatchObject({
      state: 'warn',
      found: expect.stringMatching(found),
      mend: expect.stringMatching(/./),
    });
  });

  it('finds all in order, and has nothing to ask of EKS', async () => {
    const named = { kind: 'self-managed', controlPlane: { hosts: hosts.slice(0, 1) } } as unknown as Cluster;
    const findings = await checkEtcd('prod', named, witness(), now);
    expect(findings.map(({ state }) => state)).toEqual(['ok', 'ok', 'ok']);
    expect(await checkEtcd('eks', { kind: 'eks' } as unknown as Cluster, witness(), now)).toEqual([]);
  });
});
