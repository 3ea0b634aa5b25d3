import { expect, it } from 'vitest';
import { renderHeading } from '../../bench/sections.ts';

it('states the command and the hardware, but no local path', () => {
  const [, , conditions] = renderHeading('scale', ['scale', '--sandbox', '/var/tmp/mine', '--workers', '1']);
  expect(conditions).toMatch(/^`npm run bench -- scale --sandbox DIR --workers 1` \(\d+ cores, \d+ GiB, /);
});
