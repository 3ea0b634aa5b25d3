import fc from 'fast-check';
import { expect, it } from 'vitest';
import { shareRegionalRate } from '../../../contracts/ebs-timing.ts';
import { evaluateSizes } from '../../../workflows/services/readiness/evaluate-sizes.ts';

const share = (volumes) => shareRegionalRate(volumes).map(({ rateMiBps }) => rateMiBps);
const many = (length, priority) => Array.from({ length }, () => ({ sizeGiB: 10, rateMiBps: 300, priority }));

it('gives the first priority its whole rate, and shares the rest', () => {
  expect(share([...many(6, 2), ...many(15, 1)])).toEqual([...Array(5).fill(100), null, ...Array(15).fill(300)]);
  expect(share(many(25, 1))).not.toContain(null);
});

it('stays within the quota and the limits of EC2, and adds no rate', () => {
  const volume = fc.record({
    sizeGiB: fc.nat(500),
    priority: fc.nat(3),
    rateMiBps: fc.option(fc.integer({ min: 100, max: 300 })),
  });
  fc.assert(
    fc.property(fc.array(volume, { maxLength: 80, size: 'max' }), (volumes) => {
      const rates = share(volumes);
      expect(rates.reduce((sum, rate) => sum + rate, 0)).toBeLessThanOrEqual(5_000);
      expect(rates.filter((rate, index) => rate !== null && (rate < 100 || rate > volumes[index].rateMiBps))).toEqual(
        [],
      );
    }),
  );
});

it('readiness names the PVCs that miss the RTO, and its advice helps where a rate can', () => {
  const volume = { backedBy: { kind: 'csi', handle: 'vol-0123456789abcdef0' } };
  const claims = [5, 500, 5_000].map((sizeGiB) => ({ namespace: 'shop', name: `g${sizeGiB}`, sizeGiB, volume }));
  const evaluate = (initialization) =>
    evaluateSizes(claims, { targets: { recoveryTimeSeconds: 3_600 }, initialization }).initialization;
  expect(evaluate({})).toMatchObject({
    state: 'gap',
    targets: ['shop/g5000', 'shop/g500'],
    next: expect.stringContaining('initializationRateMiBps: 300'),
  });
  expect(evaluate({ defaultMiBps: 300 })).toMatchObject({
    targets: ['shop/g5000'],
    next: expect.stringMatching(/^No rate is enough/),
  });
});
