import { describe, expect, it } from 'vitest';
import type { SurveyedSnapshot } from '../../../../../activities/aws/ec2/contract.ts';
import type { PointFacts } from '../../../../../workflows/shared/restore-points/found-point.ts';
import { parseRestoreProofs } from '../../../../../workflows/shared/restore-points/list-restore-points.ts';
import { backup, claim } from '../../scenarios/cluster-backup/facts.ts';
import { answer, silence } from '../../services/readiness/facts.ts';
import {
  facts,
  files,
  held,
  judged,
  named,
  now,
  objects,
  onCeph,
  onEbs,
  region,
  savedVolume,
  snapshot,
  survey,
} from './point-facts.ts';

describe('restore points', () => {
  it('are those of all tools, newest first, with where they lie and when they were last restored from', () => {
    const { points } = judged();
    expect(points).toMatchObject([
      {
        name: 'snap-1',
        claim: 'production/data',
        ageSeconds: 4_620,
        domain: 'region',
        provedAt: '2026-01-01T04:30:00Z',
      },
      { name: 'nightly', namespaces: ['*'], bucket: 'backups', usable: true, provedAt: '2026-01-01T05:00:00Z' },
    ]);
  });

  it('a backup is proved for the namespaces that came back from it, and for no other', () => {
    const of = (namespace: string) => judged({}, { namespace }).points.find(({ name }) => name === 'nightly')?.provedAt;
    expect([of('production'), of('staging')]).toEqual(['2026-01-01T05:00:00Z', null]);
  });

  it.each<[string, Partial<PointFacts>, string, RegExp]>([
    [
      'a snapshot in the archive',
      { ebs: survey([snapshot('s', { storageTier: 'archive' })]) },
      's',
      /72 hours: aws ec2/,
    ],
    ['a snapshot of another account', { ebs: survey([snapshot('s', { ownerAccountId: '9' })]) }, 's', /copy-snapshot/],
    [
      'a backup that failed',
      { standing: { ...facts.standing, backups: [backup('b', { phase: 'Failed' })] } },
      'b',
      /Failed/,
    ],
    [
      'a backup of some kinds',
      { standing: { ...facts.standing, backups: [backup('b', { narrowedTo: 'only x' })] } },
      'b',
      /only x/,
    ],
    ['a location that is away', { locations: answer([{ ...region, usable: false }]) }, 'nightly', /location default/],
    [
      'a VolumeSnapshot that failed',
      { held: objects(held('v', { readyToUse: false, error: 'no space' })) },
      'v',
      /no space/,
    ],
    [
      'one whose snapshot EC2 does not have',
      { held: objects(held('v', { handle: 'snap-9' })), ebs: survey([], ['snap-9']) },
      'v',
      /snap-9 does not exist/,
    ],
  ])('%s cannot be used, and the reason is told', (_what, change, name, because) => {
    expect(judged(change).points.find((point) => point.name === name)).toMatchObject({
      usable: false,
      because: expect.stringMatching(because),
    });
  });

  it.each<[string, PointFacts['standing']['backups'], RegExp]>([
    ['failed', [backup('nightly', { phase: 'Failed' })], /Failed/],
    ['is still made', [backup('nightly', { phase: 'InProgress' })], /InProgress/],
    ['is gone', [], /its Backup nightly was deleted/],
  ])('a copy of files cannot be used where its Backup %s', (_what, backups, because) => {
    const { points } = judged({ files, standing: { ...facts.standing, backups } });
    expect(points).toContainEqual(
      expect.objectContaining({ kind: 'file-copy', usable: false, because: expect.stringMatching(because) }),
    );
  });

  it('a snapshot that the cluster and EC2 both know is listed once', () => {
    const known = held('production/monday', { handle: 'snap-1', volumeHandle: 'vol-0a' });
    expect(named(judged({ held: objects(known) }))).toEqual(['snap-1', 'nightly']);
  });

  it('one that EC2 has is not called missing, also where it is older than what is listed of its volume', () => {
    const old = held('old', { handle: 'snap-0', volumeHandle: 'vol-0a', createdAt: '2025-01-01T00:00:00Z' });
    expect(named(judged({ held: objects(old) }))).not.toContain('old');
    expect(named(judged({ held: objects(old), ebs: survey([], ['snap-0']) }))).toContain('old');
  });

  it('of a volume that is gone are of the claim that the VolumeSnapshot or the backup names', () => {
    const ofGone = snapshot('snap-7', { volumeId: 'vol-0f' });
    const by = { namespace: 'production', name: 'gone' };
    const volume = savedVolume({ claim: 'gone', method: 'csi-snapshot', handle: 'snap-7' });
    const records: Partial<PointFacts>[] = [
      { held: objects(held('v', { claim: by, handle: 'snap-7' })) },
      { saved: { nightly: [volume] } },
    ];
    for (const known of records) {
      const { points } = judged({ ...known, ebs: survey([ofGone]) });
      expect(points).toContainEqual(expect.objectContaining({ claim: 'production/gone', usable: true, because: null }));
    }
  });

  it('those of another cluster are left out; where no cluster is named, that is said', () => {
    const tagged = { volumeId: 'vol-0b', claim: { namespace: 'production', name: 'gone' } };
    const found = judged({
      // Restored from there, and so still with its name.
      ebs: survey([
        snapshot('restored', { clusters: ['staging'] }),
        snapshot('theirs', { ...tagged, clusters: ['staging'] }),
        snapshot('whose', tagged),
      ]),
    });
    expect(found.points.map(({ name, usable, because }) => [name, usable, because])).toContainEqual([
      ...['whose', true, expect.stringMatching(/no cluster/)],
    ]);
    expect(named(found)).not.toContain('theirs');
  });

  it('are not of a cluster that snapshots of its volumes disagree about', () => {
    const gone = { volumeId: 'vol-0b', claim: { namespace: 'production', name: 'gone' }, clusters: ['south'] };
    const own = snapshot('own', { clusters: ['south'] });
    expect(named(judged({ ebs: survey([own, snapshot('told', gone)]) }))).toContain('told');
    const other = snapshot('other', { clusters: ['north'] });
    expect(named(judged({ ebs: survey([own, other, snapshot('told', gone)]) }))).not.toContain('told');
  });

  it('of one claim are its copies alone', () => {
    expect(named(judged({}, { namespace: 'production', claim: 'data' }))).toEqual(['snap-1']);
    expect(named(judged({}, { namespace: 'production', claim: 'other' }))).toEqual([]);
  });
});

it('what anybody may send as a proof is one only when it can be', () => {
  const good = { recoveryId: 'r-1', backup: 'nightly', namespaces: ['shop'], at: '2025-12-01T00:00:00Z' };
  const others = [
    null,
    {},
    { ...good, namespaces: [1] },
    { ...good, at: 'x' },
    undefined,
    { ...good, at: 2001 },
    { ...good, recoveryId: 1 },
    { ...good, backup: 1 },
    { ...good, namespaces: ['shop', 1] },
    { ...good, at: '2099-01-01T00:00:00Z' },
  ];
  expect(parseRestoreProofs([...others, good], now)).toEqual([good]);
  const ofVolume = { ...good, backup: null, at: new Date(now).toISOString() };
  expect(parseRestoreProofs([ofVolume], now)).toEqual([ofVolume]);
  expect(parseRestoreProofs(null, now)).toEqual([]);
});

describe('a claim is exposed', () => {
  const exposed = (change: Partial<PointFacts>) =>
    judged(change).exposed.map(({ claim: path, domain, because }) => [path, domain, because]);
  it('when its copies would be lost with the region, and not when one lies elsewhere', () => {
    expect(exposed({})).toEqual([['production/data', 'region', expect.stringMatching(/in the cluster's region$/)]]);
    expect(exposed({ files, locations: answer([{ ...region, region: 'eu-west-1' }]) })).toEqual([]);
    const copied = snapshot('copy', { volumeId: null, claim: { namespace: 'production', name: 'data' } });
    const inEurope = (one: SurveyedSnapshot) => ({ copies: [{ region: 'eu-west-1', survey: survey([one]) }] });
    expect(exposed(inEurope({ ...copied, clusters: ['prod'] }))).toEqual([]);
    // It may be of a claim of the same name.
    expect(exposed(inEurope(copied))).toHaveLength(1);
  });

  it('when its copies are of an earlier claim of the same name', () => {
    const claims = [claim('data', { volume: onEbs, createdAt: '2026-01-01T03:00:00Z' })];
    const standing = { ...facts.standing, claims };
    const earlier = snapshot('old', {
      ...{ volumeId: 'vol-0e', claim: { namespace: 'production', name: 'data' }, clusters: ['prod'] },
      startedAt: '2026-01-01T02:00:00Z',
    });
    expect(exposed({ standing, ebs: survey([earlier]), files })).toEqual([
      ['production/data', null, expect.stringMatching(/nightly, .* it belongs to an earlier PVC/)],
    ]);
    const own: Partial<SurveyedSnapshot>[] = [{ startedAt: '2026-01-01T04:00:00Z' }, { volumeId: 'vol-0a' }];
    for (const change of own) {
      expect(exposed({ standing, ebs: survey([{ ...earlier, ...change }]) })).toEqual([
        ['production/data', 'region', expect.any(String)],
      ]);
    }
  });

  it('when nobody says where its only copy lies', () => {
    const { region: _unsaid, ...location } = region;
    expect(exposed({ files, ebs: survey([]), locations: answer([location]) })).toEqual([
      ['production/data', 'unknown', expect.any(String)],
    ]);
  });

  it('when its copies lie on its own storage, also one that only a backup tells of', () => {
    const claims = [claim('data', { volume: onCeph })];
    const saved = { nightly: [savedVolume({ method: 'csi-snapshot', handle: 'rook-1' })] };
    expect(exposed({ standing: { ...facts.standing, claims }, saved })).toEqual([
      ['production/data', 'storage', expect.any(String)],
    ]);
    expect(exposed({ standing: { ...facts.standing, claims } })).toEqual([
      ['production/data', null, expect.any(String)],
    ]);
  });

  it('when Velero moved the data of its snapshot, by where the bucket lies', () => {
    const saved = { nightly: [savedVolume({ method: 'csi-snapshot', handle: 'kopia-1', moved: true })] };
    const standing = { ...facts.standing, claims: [claim('data', { volume: onCeph })] };
    expect(exposed({ standing, saved })).toEqual([['production/data', 'region', expect.any(String)]]);
    const locations = answer([{ ...region, region: 'eu-west-1' }]);
    expect(exposed({ standing, saved, locations })).toEqual([]);
  });

  it('when its newest copy cannot be used and there is no other', () => {
    expect(exposed({ ebs: survey([snapshot('s', { state: 'error' })]) })).toEqual([
      ['production/data', null, expect.stringMatching(/its newest copy, s, is not reliable: s is .*error/)],
    ]);
  });

  it('as far as anybody answered: silence is told, and is no proof that there is none', () => {
    const found = judged({ ebs: silence });
    expect(found.exposed).toMatchObject([{ domain: null, because: expect.stringMatching(/not read: EBS snapshots/) }]);
    expect(found.unread).toEqual([expect.stringMatching(/^EBS snapshots: /)]);
  });

  it('and a Velero that could not be asked is no Velero without storage locations', () => {
    const found = judged({ locations: silence });
    const nightly = found.points.find(({ name }) => name === 'nightly');
    expect(nightly).toMatchObject({
      usable: false,
      because: expect.stringMatching(/storage location default could not be read/),
    });
    expect(found.unread).toEqual([expect.stringMatching(/^Velero storage locations: /)]);
  });

  it('by what a restore point of Kasten K10 holds, once that was read', () => {
    const point = { namespace: 'production', name: 'p', listed: true, content: 'c', exported: false, sizeBytes: null };
    const holding = (...claims: string[]) =>
      exposed({
        ebs: survey([]),
        kasten: answer({ points: [{ ...point, takenAt: '2026-01-01T03:00:00Z', claims }], omitted: 0, skipped: [] }),
      });
    expect(holding('data')).toEqual([['production/data', 'storage', expect.any(String)]]);
    expect(holding('other')).toEqual([['production/data', null, expect.not.stringContaining('may be in')]]);
  });

  it('although Kasten K10 may have its volume, which is told; and so is a K10 that is away', () => {
    const point = { namespace: 'production', name: 'p', listed: true, content: 'c', exported: true };
    const kasten = answer({ points: [{ ...point, takenAt: null, sizeBytes: null }], omitted: 0, skipped: [] });
    expect(exposed({ ebs: survey([]), kasten })).toEqual([
      ['production/data', null, expect.stringMatching(/it may be in the Kasten K10 restore points/)],
    ]);
    const away = { tool: 'kasten-k10', version: null, healthy: false, detail: 'its API is not registered' } as const;
    expect(judged({ tools: answer({ tools: [away], unread: [] }) }).unread).toEqual([
      'Kasten K10 restore points: its API is not registered',
    ]);
  });
});
