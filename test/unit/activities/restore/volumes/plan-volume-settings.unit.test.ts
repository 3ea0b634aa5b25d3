import { describe, expect, it } from 'vitest';
import { assessDefects, warnOfSettings } from '../../../../../activities/restore/volumes/plan-volume-settings.ts';

describe('assessDefects', () => {
  const pv = { metadata: { name: 'pv' }, spec: { csi: { driver: 'ebs.csi.aws.com', volumeHandle: 'vol-1' } } };
  const pvc = { metadata: { namespace: 'shop', name: 'data' }, spec: { volumeName: 'pv' } };
  const volume = {
    claim: { data: { source: 'snapshot' }, saved: { claim: pvc, volume: pv }, isCopy: false },
    snapshot: { snapshotId: 'snap-1', zone: 'us-east-1a' },
    className: 'gp3',
    settings: {},
  };
  const listDefects = (options: object) =>
    assessDefects(volume, { cluster: 'prod', ...options }, { hasRate: true, isOwnBackup: true }).defects;

  it('finds that Velero ignores an initialization rate', () => {
    expect(listDefects({})).toContain('no initialization rate');
  });

  it.each([{ ownVolumes: true }, { reserveAll: true }, { zones: { 'us-east-1a': 'us-east-1b' } }])(
    'finds none if Velero does not create the volume: %j',
    (options) => expect(listDefects(options)).toEqual([]),
  );
});

describe('warnOfSettings', () => {
  const sound = { settings: {}, driver: null, defects: [] };
  const reserved = { isReserved: true, isPlaced: true, pvName: 'pv' };
  const unreserved = { isReserved: false, isPlaced: false, pvName: undefined };

  it('says nothing of an ordinary volume', () => {
    expect(warnOfSettings(sound, {}, unreserved)).toEqual({ warnings: [], doubts: [] });
  });

  it('asks for approval only if the PV keeps the wrong driver', () => {
    const volume = { ...sound, driver: 'ebs.csi.eks.amazonaws.com' };
    expect(warnOfSettings(volume, {}, reserved).doubts).toEqual([]);
    expect(warnOfSettings(volume, { obstacle: 'denied' }, unreserved).doubts).toEqual([
      expect.stringMatching(/ebs.csi.eks.amazonaws.com.*denied/),
    ]);
  });

  it('says whether the volume could follow its pod to another zone', () => {
    const change = { zone: 'us-east-1b', reason: 'no node in us-east-1a' };
    expect(warnOfSettings(sound, { change }, reserved).warnings[0]).toContain('is created in us-east-1b');
    expect(warnOfSettings(sound, { change, obstacle: 'denied' }, unreserved).warnings[0]).toContain('Pending');
  });
});
