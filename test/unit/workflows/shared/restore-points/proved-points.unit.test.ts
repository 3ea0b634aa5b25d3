import { describe, expect, it } from 'vitest';
import { kastenKey, snapshotKey, veleroKey } from '../../../../../contracts/restore-point-key.ts';
import type {
  KastenPlanData,
  RestorePlanData,
  RestoreStepState,
} from '../../../../../workflows/scenarios/namespace-restore/model.ts';
import {
  restoredFromKasten,
  restoredFromVelero,
} from '../../../../../workflows/scenarios/namespace-restore/plan-identity.ts';
import type { PointFacts } from '../../../../../workflows/shared/restore-points/found-point.ts';
import { parseRestoreProofs } from '../../../../../workflows/shared/restore-points/list-restore-points.ts';
import { pointsOf } from '../../../../../workflows/shared/restore-points/points.ts';
import { answer } from '../../services/readiness/facts.ts';
import { facts, files, held, now, objects, savedVolume } from './point-facts.ts';

const at = '2026-01-01T05:00:00Z';
const data = 'production/data';
const proofOf = (points: readonly string[], when = at) => ({
  recoveryId: 'r',
  backup: null,
  namespaces: [],
  points,
  at: when,
});

const point = { namespace: 'production', name: 'p', listed: true, content: 'c', exported: false, sizeBytes: 1 };
const ofEachTool: PointFacts = {
  ...{ ...facts, files, held: objects(held('ceph')) },
  saved: { nightly: [savedVolume({ handle: 'snap-1' })] },
  kasten: answer({
    points: [{ ...point, takenAt: '2026-01-01T01:00:00Z', claims: ['data'] }],
    omitted: 0,
    skipped: [],
  }),
};

const proved = (key: string, when?: string) =>
  pointsOf(ofEachTool, [proofOf([key], when)])
    .filter(({ provedAt }) => provedAt !== null)
    .map(({ kind, claim }) => `${kind} ${claim}`);

describe('a recovery proves what it has read, and nothing else', () => {
  it.each([
    [veleroKey('nightly'), ['velero-backup null']],
    [veleroKey('nightly', data), [`ebs-snapshot ${data}`, `file-copy ${data}`]],
    [veleroKey('nightly', 'production/other'), []],
    [veleroKey('weekly'), []],
    [snapshotKey('snap-1'), [`ebs-snapshot ${data}`]],
    [snapshotKey('k'), [`file-copy ${data}`]],
    [snapshotKey('h-ceph'), ['volume-snapshot null']],
    [kastenKey('c'), ['k10-restore-point null']],
    [kastenKey('c', data), [`k10-restore-point ${data}`]],
  ])('%s', (key, points) => {
    expect(proved(key)).toEqual(points);
  });

  it('nothing that was taken under the same name after it', () => {
    expect(proved(veleroKey('nightly'), '2025-12-02T00:00:00Z')).toEqual([]);
  });

  it('keys that are no texts are no proof', () => {
    expect(
      parseRestoreProofs(
        [
          { ...proofOf([]), points: 'snapshot k' },
          { ...proofOf([]), points: [1] },
        ],
        now,
      ),
    ).toEqual([]);
  });
});

describe('what a restore of namespaces has read', () => {
  const memory = { filledClaims: ['copy/data'] } as unknown as RestoreStepState;
  const whole = { backup: 'nightly', includedResources: null, labelSelector: null, namespaceMapping: {} };

  it.each<[string, Partial<RestorePlanData>, readonly string[]]>([
    ['the backup and its claims', {}, [veleroKey('nightly'), veleroKey('nightly', 'copy/data')]],
    ['of some kinds, only the claims', { includedResources: ['x'] }, [veleroKey('nightly', 'copy/data')]],
    ['by a selector, only the claims', { labelSelector: {} }, [veleroKey('nightly', 'copy/data')]],
    [
      'claims by the name that they had',
      { namespaceMapping: { production: 'copy' } },
      [veleroKey('nightly'), veleroKey('nightly', data)],
    ],
    ['no claim of namespaces that were merged', { namespaceMapping: { a: 'copy', b: 'copy' } }, [veleroKey('nightly')]],
  ])('%s', (_title, change, keys) => {
    expect(restoredFromVelero({ ...whole, ...change } as RestorePlanData, memory)).toEqual(keys);
  });

  it('of K10 each restore point with its own claims', () => {
    const points = [
      { content: 'c', from: 'production', target: 'copy' },
      { content: 'd', from: 'cop', target: 'cop' },
    ];
    expect(restoredFromKasten({ points } as unknown as KastenPlanData, memory)).toEqual([
      kastenKey('c'),
      kastenKey('c', data),
      kastenKey('d'),
    ]);
  });

  it('of a part of a K10 restore point, only the claims', () => {
    const work = { points: [{ content: 'c', from: 'production', target: 'copy' }], narrowed: true };
    expect(restoredFromKasten(work as unknown as KastenPlanData, memory)).toEqual([kastenKey('c', data)]);
  });
});
