import { describe, expect, it } from 'vitest';
import type { HostFacts } from '../../../../../activities/etcd/agent/host/contract.ts';
import { isRestorePrecondition } from '../../../../../workflows/scenarios/etcd-backup/restorable.ts';
import { evaluateRestorable } from '../../../../../workflows/scenarios/etcd-backup/verify.ts';
import type { HostReading } from '../../../../../workflows/shared/etcd/host-state.ts';
import { hostOf, names } from '../etcd-restore/members-world.ts';
import { backupVerdict } from './backup-world.ts';

const { etcd, ...others } = hostOf('three');
const withEtcd = (change: Partial<typeof etcd>): HostFacts => ({ ...others, etcd: { ...etcd, ...change } });

/** What the plan of a backup says of a restore when host-three is like this. */
function told(third: HostReading) {
  const hosts = [...names.slice(0, 2).map((name) => ({ host: `host-${name}`, facts: hostOf(name) })), third];
  const found = backupVerdict({ hosts });
  if (found.kind !== 'proceed') throw new Error(found.code);
  return found.draft.preconditions.filter(isRestorePrecondition);
}

const seen = (facts: HostFacts): HostReading => ({ host: 'host-three', facts });

describe('what a restore needs is looked at by each backup', () => {
  it.each([
    ['the image of etcd is pinned by its digest', withEtcd({ version: null }), /etcd image is pinned/],
    ['that of the API server is', hostOf('three', { kubernetesVersion: null }), /API server image is pinned/],
    ['etcdutl is missing', withEtcd({ toolVersion: '' }), /etcdutl is missing/],
    ['etcdutl is of another minor', withEtcd({ toolVersion: '3.5.9' }), /etcdutl is 3\.5\.9, .*member runs 3\.6\.16/],
    ['etcdutl is older than 3.5.10', withEtcd({ missingRestoreFlags: ['--bump-revision'] }), /lacks --bump-revision/],
    ['the data directory is gone', withEtcd({ dataFound: false, dataDirectoryMissing: true }), /deleted or moved/],
    ['an encryption key is missing', hostOf('three', { encryptionKeys: [] }), /lacks the encryption key secretbox/],
    [
      'the service-account key is another one',
      hostOf('three', { serviceAccountKey: 'bb' }),
      /differs from that of host-two/,
    ],
    ['no service-account key can be read', hostOf('three', { serviceAccountKey: null }), /cannot be read/],
    ['there is no room', withEtcd({ freeBytes: 10 }), /0 MiB free/],
    ['its configuration cannot be read', hostOf('three', { problems: ['no configuration'] }), /no configuration/],
  ])('and told when %s', (_what, facts, expected) => {
    const preconditions = told(seen(facts));
    expect(preconditions.map(({ met }) => met)).toEqual([true, true, false]);
    expect(preconditions[2]?.detail).toMatch(expected);
    expect(evaluateRestorable(preconditions)).toMatchObject({
      outcome: 'disproved',
      detail: expect.stringMatching(expected),
    });
  });

  it('with room for three times the data of the member that is saved', () => {
    // 4 KiB of data.
    expect(told(seen(withEtcd({ freeBytes: 3 * 4096 })))[2]).toMatchObject({ blocking: false, met: true });
    expect(told(seen(withEtcd({ freeBytes: 3 * 4096 - 1 })))[2]).toMatchObject({ blocking: false, met: false });
  });

  it('and a service-account key that cannot be read is told once', () => {
    const [, , third] = told(seen(hostOf('three', { serviceAccountKey: null })));
    expect(third?.detail).toBe('its service account key cannot be read');
  });

  it('and not known of a host whose agent does not answer', () => {
    const preconditions = told({ host: 'host-three', facts: null, why: 'unavailable: no answer' });
    expect(preconditions[2]).toMatchObject({ met: false, detail: expect.stringContaining('could not be queried') });
  });

  it('and proved only when every host was looked at', () => {
    expect(evaluateRestorable(told(seen(hostOf('three')))).outcome).toBe('proved');
    expect(evaluateRestorable([]).outcome).toBe('unknown');
  });
});
