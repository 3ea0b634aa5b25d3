import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { type Score, saveScore } from '../../mutation/score.ts';

it('replaces the score of one module, keeps the others, and drops deleted modules', () => {
  const folder = mkdtempSync(join(tmpdir(), 'rekindle-scores-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const score = (name: string, noticed: number): Score => ({
    file: join(folder, name),
    mutants: 10,
    noticed,
    on: '2026-01-01',
  });
  for (const name of ['a.ts', 'b.ts']) writeFileSync(join(folder, name), '');
  const path = join(folder, 'scores.json');
  writeFileSync(path, JSON.stringify([score('a.ts', 1), score('b.ts', 2), score('deleted.ts', 3)]));

  saveScore(path, score('a.ts', 9));

  expect(JSON.parse(readFileSync(path, 'utf8'))).toEqual([score('a.ts', 9), score('b.ts', 2)]);
});
