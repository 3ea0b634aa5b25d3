import { beforeAll, expect, inject, it } from 'vitest';
import { extractSurface } from './surface/extract.ts';
import { findBreaks } from './surface/find-breaks.ts';
import { readSnapshots, type Surface } from './surface/surface.ts';

/** Changes that correct a wrong result. docs/upgrading.md says how to keep the earlier behaviour. */
const corrections = [
  // One expired session failed a drill.
  'inventory: $.clusters.*.consistencyChecks[*].tolerancePercent changed its default from 0 to undefined',
];

let current: Surface;

beforeAll(async () => {
  current = await extractSurface(inject('temporalAddress'));
}, 300_000);

it.each(readSnapshots())('programs written against %s keep working', (_release, released) => {
  expect(findBreaks(released, current).filter((one) => !corrections.includes(one))).toEqual([]);
});
