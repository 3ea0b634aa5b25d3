import { describe, expect, it } from 'vitest';
import { listHistory, listPointDoubts } from '../../../../../activities/restore/volumes/choose-snapshots.ts';

const saved = { id: 'snap-saved', time: '2026-01-01T00:00:00Z', volume: 'vol-1', doubt: null, obstacle: null };
const newer = { ...saved, id: 'snap-newer', time: '2026-01-02T00:00:00Z' };

describe('listHistory', () => {
  it("lists the backup's snapshot once, and applies the PVC's obstacle only to the others", () => {
    const pvc = { saved, candidates: [newer, { ...saved }], abandoned: [], obstacle: 'no PV can be reserved' };
    expect(listHistory(pvc, undefined).candidates).toEqual([saved, { ...newer, obstacle: pvc.obstacle }]);
  });
});

describe('listPointDoubts', () => {
  it("has none about the backup's own snapshot", () => {
    expect(listPointDoubts({ saved }, { point: saved, isSkewed: true }, {})).toEqual([]);
  });

  it("doubts another snapshot that was not taken with those of the pod's other PVCs", () => {
    expect(listPointDoubts({ saved }, { point: newer, isSkewed: false }, {})).toEqual([]);
    expect(listPointDoubts({ saved }, { point: newer, isSkewed: true }, {})).toEqual([
      expect.stringContaining('snap-newer'),
    ]);
  });

  it('names a volume whose later snapshots a limit excludes', () => {
    const doubts = listPointDoubts({ saved, laterVolumes: ['vol-1'] }, { point: saved }, { isLimit: true });
    expect(doubts).toEqual([expect.stringContaining('snapshotsUntil')]);
  });
});
