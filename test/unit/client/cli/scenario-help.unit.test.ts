import { expect, it } from 'vitest';
import type { z } from 'zod';
import { runCommand } from '../../../../client/cli/commands/run.ts';
import { startCommand } from '../../../../client/cli/commands/start.ts';
import { scenarios } from '../../../../workflows/scenarios/index.ts';

function help(create: typeof startCommand, ...args: string[]): string {
  let text = '';
  const command = create()
    .exitOverride()
    .configureOutput({
      writeOut: (chunk) => {
        text += chunk;
      },
    });
  expect(() => command.parse(args, { from: 'user' })).toThrow(expect.objectContaining({ exitCode: 0 }));
  return text;
}

it('lists one scenario per line when none is named', () => {
  const text = help(startCommand, '--help');
  const lines = text.split('\n').map((line) => line.trim().replace(/ +/, ' '));
  for (const { slug, summary } of scenarios) expect(lines).toContain(`${slug} ${summary}`);
  expect(text).not.toContain('Input fields');
});

it.each([startCommand, runCommand])('shows the type of each input field, and whether it is required', (create) => {
  const text = help(create, 'volume-rebind', '-c', 'prod', '--help');
  expect(text).toContain('\n  pvc: string (required)\n');
  expect(text).toContain('\n  prefer: "newest" | "fastest"\n');
  expect(text).toContain('\n  initializationRateMiBps: integer\n');
  expect(text).not.toMatch(/requestProof|etcd-restore/);
  expect(help(create, '--help', 'cluster-recovery')).toMatch(/\n {2}layers: list of .*"nodes"/);
});

it.each(scenarios)('describes every input field of $slug', ({ slug, schema }) => {
  const text = help(startCommand, slug, '--help');
  const fields = Object.keys((schema as z.ZodObject).shape).filter((name) => !/^request(Proof|erAccount)$/.test(name));
  expect(fields).toContain('cluster');
  expect(fields.filter((name) => !new RegExp(`\\n {2}${name}: .+\\n {6}\\S`).test(text))).toEqual([]);
});
