import { expect, it } from 'vitest';
import { keepOtherRows, renderHeading } from '../../bench/sections.ts';

it('states the command and the hardware, but no local path', () => {
  const [, , conditions] = renderHeading('scale', ['scale', '--sandbox', '/var/tmp/mine', '--workers', '1']);
  expect(conditions).toMatch(/^`npm run bench -- scale --sandbox DIR --workers 1` \(\d+ cores, \d+ GiB, /);
});

it('keeps the rows that a partial run did not measure', () => {
  const head = '## rto\n\n| Case | s |\n|---|---:|';
  const document = `# Benchmarks\n\n${head}\n| a | 1 |\n| b | 2 |\n\n### Method\n\n| c | 3 |\n`;
  expect(keepOtherRows(document, 'rto', `${head}\n| a | 9 |`)).toBe(`${head}\n| a | 9 |\n| b | 2 |`);
});
