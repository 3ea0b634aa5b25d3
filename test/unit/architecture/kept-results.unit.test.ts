import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { keptResults } from './kept-results.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'rekindle-kept-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

/** The inputs that had to be computed. */
function computedOf(version: string, ...inputs: string[]): string[] {
  const computed: string[] = [];
  const results = keptResults({ file: join(folder, 'kept'), version }, inputs, (input) => {
    computed.push(input);
    return new Set(input);
  });
  expect(results).toEqual(inputs.map((input) => new Set(input)));
  return computed;
}

it('only an input that has changed is computed again', () => {
  expect(computedOf('1', 'ab', 'cd')).toEqual(['ab', 'cd']);
  expect(computedOf('1', 'ab', 'ce')).toEqual(['ce']);
});

it('all are computed again by another version, and where the file is damaged', () => {
  computedOf('1', 'ab');
  expect(computedOf('2', 'ab')).toEqual(['ab']);
  writeFileSync(join(folder, 'kept'), 'damaged');
  expect(computedOf('2', 'ab')).toEqual(['ab']);
});
