import { describe, expect, it } from 'vitest';
import type { ZoneFit } from '../../../contracts/choose-zone.ts';
import { chooseZone, keepVolumeZone } from '../../../contracts/choose-zone.ts';

function zoneWith(zone: string, fittingNodes: number, change: Partial<ZoneFit> = {}): ZoneFit {
  return { zone, nodes: 2, fittingNodes, fittingAlone: fittingNodes, reasons: [], ...change };
}

describe('the zone of the new volume is', () => {
  it.each<[string, readonly ZoneFit[], string | null, string | null, string]>([
    ['the old one where the pods can run there', [zoneWith('a', 1), zoneWith('b', 2)], 'a', null, 'a'],
    [
      'the one with the most nodes when the old one takes no pod',
      [zoneWith('a', 0), zoneWith('b', 1), zoneWith('c', 2)],
      'a',
      null,
      'c',
    ],
    ['the first by name when two have as many nodes', [zoneWith('c', 2), zoneWith('b', 2)], 'a', null, 'b'],
    [
      'the one with the most nodes when the old one is not known',
      [zoneWith('a', 1), zoneWith('b', 2)],
      null,
      null,
      'b',
    ],
    ['the one that was asked for', [zoneWith('a', 2), zoneWith('b', 1)], 'a', 'b', 'b'],
    [
      'the one that was asked for, although another volume lies elsewhere',
      [zoneWith('b', 0, { fittingAlone: 1 })],
      'a',
      'b',
      'b',
    ],
    ['refused when no zone takes the pods', [zoneWith('a', 0, { reasons: ['cordoned'] })], 'a', null, 'refused'],
    ['the one that was asked for, although it has no node now', [zoneWith('a', 2)], 'a', 'b', 'b'],
    ['the one that was asked for, although no node there can run the pods now', [zoneWith('b', 0)], 'a', 'b', 'b'],
    ['refused without any node', [], 'a', null, 'refused'],
  ])('%s', (_title, fits, original, asked, expected) => {
    const choice = chooseZone(fits, original, asked);
    expect(choice.kind === 'chosen' ? choice.zone : choice.kind).toBe(expected);
  });

  it('told with the reason why it is not the old one', () => {
    const choice = chooseZone([zoneWith('a', 0, { reasons: ['cordoned', 'taint spot'] }), zoneWith('b', 1)], 'a', null);
    expect(choice).toMatchObject({
      moved: true,
      reason: '1 node there can run the pods, none in a: cordoned, taint spot',
    });
  });

  it.each<[string, readonly ZoneFit[], string | null]>([
    ['takes the pods', [zoneWith('b', 1)], null],
    ['has no node', [], 'no node in b can run the pods now (it has no nodes)'],
    ['has a node pool that is scaled to zero', [zoneWith('b', 0, { reasons: ['node selector pool=db'] })], 'pool=db'],
  ])('told with a warning where the one that was asked for %s', (_title, fits, warning) => {
    const expected = warning === null ? null : expect.stringContaining(warning);
    expect(chooseZone(fits, 'a', 'b')).toMatchObject({ warning: expected });
    expect(keepVolumeZone(fits, 'b', null)).toMatchObject({ zone: 'b', warning: expected });
  });

  it.each<[string, readonly ZoneFit[], string | null, string | null, boolean]>([
    ['when it is asked for elsewhere', [zoneWith('b', 1)], 'a', 'b', true],
    ['not when it is asked for where it was', [zoneWith('a', 1)], 'a', 'a', false],
    ['not when nobody knows where it was', [zoneWith('b', 1)], null, 'b', false],
    ['not when it stays', [zoneWith('a', 1)], 'a', null, false],
    ['not when the zone is only chosen now', [zoneWith('b', 1)], null, null, false],
    ['when the old zone has no node any more', [zoneWith('b', 1)], 'a', null, true],
  ])('another one %s', (_when, fits, original, asked, moved) => {
    expect(chooseZone(fits, original, asked)).toMatchObject({ moved });
  });

  it('refused with what is the matter in each zone', () => {
    const told = (...fits: ZoneFit[]) => chooseZone(fits, 'a', null);
    expect(told()).toMatchObject({ message: expect.stringContaining('the cluster has no node with a zone') });
    const full = [
      zoneWith('a', 0, { reasons: ['cordoned'] }),
      zoneWith('b', 0, { nodes: 3, reasons: ['taint x', 'full'] }),
    ];
    expect(told(...full)).toMatchObject({
      message: expect.stringMatching(/; a: 0 of 2 nodes \(cordoned\); b: 0 of 3 nodes \(taint x, full\)$/),
    });
  });

  it('where the volume lies that is bound again, whatever was asked for', () => {
    expect(keepVolumeZone([zoneWith('a', 1)], 'a', 'b')).toMatchObject({
      zone: 'a',
      moved: false,
      warning: expect.stringContaining('cannot move to b'),
    });
    expect(keepVolumeZone([zoneWith('a', 1)], 'a', 'a')).toMatchObject({ warning: null });
    expect(keepVolumeZone([zoneWith('b', 1)], 'a', null)).toMatchObject({
      warning: expect.stringContaining('no node in a '),
    });
  });
});
