import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { codes } from '../../../../../errors/codes.ts';
import type { RestoreFacts } from '../../../../../workflows/scenarios/etcd-restore/model.ts';
import { parseSource, repositoryRoot } from '../../../architecture/source-file.ts';
import { diskOf } from './disk-world.ts';
import { controlPlane, etcdOf, hostOf, names, record } from './members-world.ts';
import { asked, factsOf, good, machine, type RestoreOptions, silent, survivors, verdict } from './restore-world.ts';

interface Situation {
  readonly facts: RestoreFacts;
  readonly options?: RestoreOptions;
}

interface Advice {
  readonly when: string;
  readonly given: Situation;
  readonly code: string;
  /** What the advice says that is followed here. */
  readonly says: RegExp;
  readonly followed: Situation;
  /** The remedy, or the code of another refusal that leads on. */
  readonly leadsTo: string;
}

const forced = { force: true } as const;
const healthy = etcdOf();
const lost = factsOf();
const eks = factsOf({ controlPlane: { ...controlPlane, kind: 'eks' }, hosts: [], etcd: null });
const named = `s3://etcd-bucket/${record.key}`;
const found = { name: 'b', startedAt: '2026-01-01T00:00:00.000Z' } as never;
const backups = [{ priority: 1, namespaces: ['production'], found: { backup: found, others: [] } }];

/** A member that left with its host and never left the list; the quorum is lost with one more. */
const ghost = { id: '255', name: 'ghost', peerUrl: 'https://ghost:2380', clientUrls: [], learner: false };
const withGhost = (...down: string[]) => ({ ...etcdOf(down), members: [...healthy.members.slice(0, 2), ghost] });
const two = { ...controlPlane, hosts: ['host-one', 'host-two'] };
const twoHosts = lost.hosts.slice(0, 2);
const ghostly = (...down: string[]) => factsOf({ controlPlane: two, hosts: twoHosts, etcd: withGhost(...down) });

const split = healthy.statuses.map((status, index) =>
  index === 0 ? { ...status, clusterId: '7', leaderId: status.memberId } : status,
);
const expired = { file: 'peer.crt', expiresAt: '2025-12-31T00:00:00.000Z', daysLeft: -1, problem: 'ran out' };
const every = (change: Parameters<typeof hostOf>[1]) =>
  names.map((name) => ({ host: `host-${name}`, facts: hostOf(name, change) }));
const etcdOn = (change: object, status = true) =>
  names.map((name) => {
    const { etcd, ...facts } = hostOf(name);
    return {
      host: `host-${name}`,
      facts: { ...facts, etcd: { ...etcd, ...(!status && { status: null }), ...change } },
    };
  });
const alarm = (memberId: string, kind: string) => ({ ...healthy, alarms: [{ memberId, alarm: kind }] });
const older = { ...record, key: 'etcd/prod/snapshots/older.db', takenAt: '2025-12-31T00:00:00.000Z' };
const twoSnapshots = { records: [record, older], unusable: [] };
const damaged = { ...asked, kind: 'bad', code: 'snapshot-tampered', message: 'other bytes' } as const;
const other = { ...good(older), key: older.key };
const slow = [{ host: 'host-two', disk: diskOf([300, 310, 320, 290, 280, 300]) }];

const table: readonly Advice[] = [
  {
    when: 'a snapshot is named and etcd is healthy',
    given: { facts: factsOf({ etcd: healthy }), options: { snapshot: named } },
    code: 'option-not-supported',
    says: /start again with `force: true`/,
    followed: { facts: factsOf({ etcd: healthy }), options: { snapshot: named, ...forced } },
    leadsTo: 'restore-all',
  },
  {
    when: 'a newer release wrote the newest snapshot',
    given: { facts: factsOf({ snapshots: twoSnapshots, snapshot: { ...damaged, code: 'format-unsupported' } }) },
    code: 'format-unsupported',
    says: /Run the release that wrote the data.* Or start again with `snapshot` .*older\.db/,
    followed: { facts: factsOf({ snapshot: other }), options: { snapshot: `s3://etcd-bucket/${older.key}` } },
    leadsTo: 'restore-all',
  },
  {
    when: 'EKS keeps etcd to itself',
    given: { facts: eks },
    code: 'etcd-out-of-reach',
    says: /`fallback: velero`/,
    followed: { facts: { ...eks, backups }, options: { fallback: 'velero' } },
    leadsTo: 'velero',
  },
  {
    when: 'no namespace is named as critical',
    given: {
      facts: { ...eks, controlPlane: { ...eks.controlPlane, criticalNamespaces: [] } },
      options: { fallback: 'velero' },
    },
    code: 'no-critical-namespaces',
    says: /`criticalNamespaces`/,
    followed: { facts: { ...eks, backups }, options: { fallback: 'velero' } },
    leadsTo: 'velero',
  },
  {
    when: 'no agent answers',
    given: { facts: factsOf({ hosts: silent(...names), etcd: null }), options: { fence: true } },
    code: 'host-unreachable',
    says: /`fallback: velero`/,
    followed: { facts: factsOf({ hosts: silent(...names), etcd: null, backups }), options: { fallback: 'velero' } },
    leadsTo: 'velero',
  },
  {
    when: 'two hosts are silent, and EC2 knows their instances',
    given: {
      facts: factsOf({ hosts: silent('two', 'three'), machines: [machine('i-00000002'), machine('i-00000003')] }),
    },
    code: 'host-unreachable',
    says: /start again with `fence`/,
    followed: {
      facts: factsOf({ hosts: silent('two', 'three'), machines: [machine('i-00000002'), machine('i-00000003')] }),
      options: { fence: true },
    },
    leadsTo: 'restore-all',
  },
  {
    when: 'a host is silent whose instance the inventory does not name',
    given: {
      facts: factsOf({ hosts: silent('two'), controlPlane: { ...controlPlane, instances: {} } }),
      options: { fence: true },
    },
    code: 'host-unreachable',
    says: /set its `instanceId` in the inventory/,
    followed: { facts: factsOf({ hosts: silent('two'), machines: [machine('i-00000002')] }), options: { fence: true } },
    leadsTo: 'restore-all',
  },
  {
    when: 'a host is silent that EC2 has forgotten',
    given: {
      facts: factsOf({ hosts: silent('two'), machines: [machine('i-00000002', 'missing')] }),
      options: { fence: true },
    },
    code: 'host-unreachable',
    says: /remove host-two from the inventory/,
    followed: { facts: factsOf({ hosts: silent('two').filter(({ host }) => host !== 'host-two') }) },
    leadsTo: 'hosts-missing',
  },
  {
    when: 'a host is silent while the others hold the quorum',
    given: {
      facts: factsOf({ hosts: silent('two'), etcd: etcdOf(['two']), machines: [machine('i-00000002')] }),
      options: { fence: true },
    },
    code: 'host-unreachable',
    says: /remove its member .* remove the host from the inventory/,
    followed: {
      facts: factsOf({
        hosts: silent('two').filter(({ host }) => host !== 'host-two'),
        etcd: { ...etcdOf(['two']), members: healthy.members.filter(({ name }) => name !== 'two') },
      }),
    },
    leadsTo: 'etcd-healthy',
  },
  {
    when: 'an agent answers that it cannot read its host',
    given: {
      facts: factsOf({
        hosts: [
          ...silent().slice(0, 2),
          { host: 'host-three', facts: null, why: 'host-files-unreadable: etcd.yaml', answered: true },
        ],
        machines: [machine('i-00000003')],
      }),
    },
    code: 'host-not-ready',
    says: /agent reports on host-three/,
    followed: { facts: lost },
    leadsTo: 'restore-all',
  },
  {
    when: 'the image of etcd is pinned by its digest alone, and its member is down',
    given: { facts: factsOf({ hosts: etcdOn({ version: null }, false) }) },
    code: 'host-not-ready',
    says: /Add the version tag/,
    followed: { facts: lost },
    leadsTo: 'restore-all',
  },
  {
    when: 'certificates ran out',
    given: { facts: factsOf({ hosts: every({ certificates: [expired] }) }) },
    code: 'certificates-invalid',
    says: /kubeadm certs renew all/,
    followed: { facts: factsOf({ hosts: every({ certificates: [{ ...expired, daysLeft: 364, problem: null }] }) }) },
    leadsTo: 'restore-all',
  },
  {
    when: 'a member is on no host, and the quorum is lost with one more',
    given: { facts: ghostly('one', 'two') },
    code: 'hosts-missing',
    says: /start again with `force`/,
    followed: { facts: ghostly('one', 'two'), options: forced },
    leadsTo: 'restore-all',
  },
  {
    when: 'a member is on no host, and the others hold the quorum',
    given: { facts: ghostly(), options: forced },
    code: 'hosts-missing',
    says: /`etcdctl member remove ff`/,
    followed: {
      facts: factsOf({
        controlPlane: two,
        hosts: twoHosts,
        etcd: { ...etcdOf(), members: healthy.members.slice(0, 2) },
      }),
    },
    leadsTo: 'etcd-healthy',
  },
  {
    when: 'the snapshot is of more members than there are hosts',
    given: { facts: factsOf({ snapshot: good({ members: [...record.members, ...record.members] }) }) },
    code: 'hosts-missing',
    says: /start again with `force`/,
    followed: {
      facts: factsOf({ snapshot: good({ members: [...record.members, ...record.members] }) }),
      options: forced,
    },
    leadsTo: 'restore-all',
  },
  {
    when: 'members follow leaders of two clusters',
    given: { facts: factsOf({ etcd: { ...healthy, statuses: split } }) },
    code: 'etcd-two-clusters',
    says: /Stop etcd on the hosts of the old etcd cluster/,
    followed: { facts: factsOf({ etcd: etcdOf(['one']) }) },
    leadsTo: 'replace-members',
  },
  {
    when: 'all members agree',
    given: { facts: factsOf({ etcd: healthy }) },
    code: 'etcd-healthy',
    says: /`force` and `snapshot`/,
    followed: { facts: factsOf({ etcd: healthy }), options: { force: true, snapshot: named } },
    leadsTo: 'restore-all',
  },
  {
    when: 'all members agree, and nobody tells their alarms',
    given: { facts: factsOf({ etcd: { ...healthy, unanswered: ['alarms'] } }) },
    code: 'etcd-unclear',
    says: /etcdctl alarm list/,
    followed: { facts: factsOf({ etcd: healthy }) },
    leadsTo: 'etcd-healthy',
  },
  {
    when: 'a disk is slow',
    given: { facts: factsOf({ etcd: healthy, disks: slow }) },
    code: 'etcd-disk-slow',
    says: /separate volume/,
    followed: { facts: factsOf({ etcd: healthy }) },
    leadsTo: 'etcd-healthy',
  },
  {
    when: 'a quorum answers without a leader',
    given: { facts: factsOf({ etcd: etcdOf([], {}, false) }) },
    code: 'etcd-leaderless',
    says: /`force` restores anyway/,
    followed: { facts: factsOf({ etcd: etcdOf([], {}, false) }), options: forced },
    leadsTo: 'restore-all',
  },
  ...['NOSPACE', 'CORRUPT'].map(
    (kind): Advice => ({
      when: `the alarm ${kind} stands, and no member differs`,
      given: { facts: factsOf({ etcd: alarm('0', kind) }) },
      code: 'etcd-alarm',
      says: new RegExp(`${kind}: .*etcdctl alarm disarm`),
      followed: { facts: factsOf({ etcd: healthy }) },
      leadsTo: 'etcd-healthy',
    }),
  ),
  {
    when: 'there is no snapshot, no bucket, and data that can be opened',
    given: {
      facts: factsOf({
        controlPlane: { ...controlPlane, bucket: null },
        snapshots: null,
        snapshot: null,
        survivors: survivors('one'),
      }),
    },
    code: 'no-etcd-snapshot',
    says: /`buckets\.etcd`/,
    followed: {
      facts: factsOf({ snapshots: { records: [], unusable: [] }, snapshot: null, survivors: survivors('one') }),
    },
    leadsTo: 'restore-all',
  },
  {
    when: 'there is no snapshot, and no data can be opened',
    given: { facts: factsOf({ snapshots: { records: [], unusable: [] }, snapshot: null }) },
    code: 'no-etcd-snapshot',
    says: /Copy a snapshot and its record/,
    followed: { facts: lost },
    leadsTo: 'restore-all',
  },
  {
    when: 'the newest snapshot is damaged, and there is an older one',
    given: { facts: factsOf({ snapshots: twoSnapshots, snapshot: damaged }) },
    code: 'snapshot-tampered',
    says: /`snapshot` s3:\/\/etcd-bucket\/etcd\/prod\/snapshots\/older\.db/,
    followed: {
      facts: factsOf({ snapshots: twoSnapshots, snapshot: other }),
      options: { snapshot: `s3://etcd-bucket/${older.key}` },
    },
    leadsTo: 'restore-all',
  },
  {
    when: 'the named snapshot cannot be restored, and the data of a host can',
    given: {
      facts: factsOf({ snapshot: { ...damaged, code: 'snapshot-broken' }, survivors: survivors('one') }),
      options: { snapshot: named },
    },
    code: 'snapshot-broken',
    says: /without `snapshot`/,
    followed: { facts: factsOf({ snapshot: { ...damaged, code: 'snapshot-broken' }, survivors: survivors('one') }) },
    leadsTo: 'restore-all',
  },
  {
    when: 'the only snapshot cannot be restored, and no data can be opened',
    given: { facts: factsOf({ snapshot: { ...damaged, code: 'snapshot-broken' } }) },
    code: 'snapshot-broken',
    says: /Copy a snapshot and its record/,
    followed: { facts: factsOf({ snapshots: twoSnapshots, snapshot: other }) },
    leadsTo: 'restore-all',
  },
  {
    when: 'the named snapshot lies where the inventory knows nothing of',
    given: {
      facts: factsOf({ snapshot: { ...damaged, code: 'snapshot-elsewhere', bucket: 'foreign', key: 'evil.db' } }),
      options: { snapshot: 's3://foreign/evil.db' },
    },
    code: 'snapshot-elsewhere',
    says: /`snapshot` s3:\/\/etcd-bucket\/etcd\/prod\/snapshots\/a\.db/,
    followed: { facts: lost, options: { snapshot: named } },
    leadsTo: 'restore-all',
  },
  {
    when: 'the snapshot is of another minor of etcd',
    given: { facts: factsOf({ snapshot: good({ etcdVersion: '3.5.21' }) }) },
    code: 'snapshot-version-skew',
    says: /etcd 3\.5 in the manifest .* etcdutl 3\.5/,
    followed: {
      facts: factsOf({
        snapshot: good({ etcdVersion: '3.5.21' }),
        hosts: etcdOn({ version: '3.5.21', toolVersion: '3.5.21' }),
      }),
    },
    leadsTo: 'restore-all',
  },
  {
    when: 'the snapshot is of a newer Kubernetes',
    given: { facts: factsOf({ snapshot: good({ kubernetesVersion: '1.37.0' }) }) },
    code: 'snapshot-version-skew',
    says: /Kubernetes 1\.37 in the manifests/,
    followed: {
      facts: factsOf({
        snapshot: good({ kubernetesVersion: '1.37.0' }),
        hosts: every({ kubernetesVersion: '1.37.1' }),
      }),
    },
    leadsTo: 'restore-all',
  },
  {
    when: 'a key is missing that encrypts the Secrets of the snapshot',
    given: { facts: factsOf({ snapshot: good({ encryptionKeys: ['secretbox/key2/ffff'] }) }) },
    code: 'encryption-key-missing',
    says: /Add secretbox\/key2\/ffff/,
    followed: {
      facts: factsOf({
        snapshot: good({ encryptionKeys: ['secretbox/key2/ffff'] }),
        hosts: every({ encryptionKeys: ['secretbox/key2/ffff'] }),
      }),
    },
    leadsTo: 'restore-all',
  },
];

function endOf({ facts, options }: Situation): string {
  const end = verdict(facts, options);
  return end.kind === 'proceed' ? end.work.remedy : end.code;
}

describe('the advice of a refusal leads on in the state that gave it', () => {
  it.each(table)('when $when', ({ given, code, says, followed, leadsTo }) => {
    const refused = verdict(given.facts, given.options);
    if (refused.kind === 'proceed') throw new Error('it is not refused');
    expect(refused.code).toBe(code);
    expect(('next' in refused ? refused.next : undefined) ?? codes[refused.code].next).toMatch(says);
    expect(endOf(followed)).toBe(leadsTo);
  });

  it('for every code that etcd-restore refuses with', () => {
    const folder = join(repositoryRoot, 'workflows/scenarios/etcd-restore');
    const raised = readdirSync(folder)
      .filter((name) => name.endsWith('.ts'))
      .flatMap((name) => [...parseSource(name, readFileSync(join(folder, name), 'utf8')).strings])
      .filter((code) => Object.hasOwn(codes, code) && codes[code as keyof typeof codes].kind !== 'failure');
    const walked = new Set(table.map(({ code }) => code));
    // The first two are how a child ends, the last is answered by whoever takes backups.
    const elsewhere = ['nothing-to-restore', 'nothing-selected', 'no-backup'];
    expect([...new Set(raised)].filter((code) => !walked.has(code) && !elsewhere.includes(code))).toEqual([]);
  });
});
