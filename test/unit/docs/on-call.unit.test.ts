import { expect, it } from 'vitest';
import { commandLoaders } from '../../../client/cli/commands/loaders.ts';
import { selectPvcs } from '../../../client/cli/commands/recover.ts';
import type { CommandName } from '../../../client/cli/commands.ts';
import { readRecovery } from '../../../client/cli/read-recovery.ts';
import { readRepositoryFile } from '../architecture/source-file.ts';

const page = readRepositoryFile('docs/on-call.md');
const lines = page.match(/(?<=^|`)rekindle [^`#\n]+/gm) ?? [];

it('finds the commands of the on-call guide', () => {
  expect(lines.length).toBeGreaterThan(20);
});

it.each([...new Set(lines)])('the CLI accepts the options and input of `%s`', async (line) => {
  const [, name, ...args] = [...line.matchAll(/'([^']*)'|(\S+)/g)].map(([, quoted, plain]) => quoted ?? plain ?? '');
  const command = await commandLoaders[name as CommandName]();
  let accepted = 0;
  for (const one of [command, ...command.commands]) {
    one.exitOverride().action(() => {
      accepted += 1;
    });
  }
  await command.parseAsync(args, { from: 'user' });
  expect(accepted).toBe(1);
  if (name !== 'start' && name !== 'run' && name !== 'recover') return;
  const target = command.commands.find((one) => one.name() === args[0]);
  const slug = target === undefined ? args[0] : /scenario ([a-z-]+)/.exec(target.description())?.[1];
  const clusters = slug === 'cross-cluster-restore' ? { prod: {}, dr: {} } : { prod: {} };
  const settings = { environment: { actor: 'test' }, inventory: { clusters } };
  const { input } = args.includes('--all-lost')
    ? readRecovery('cluster-recovery', selectPvcs(target), settings)
    : readRecovery(slug, (target ?? command).opts(), settings);
  expect(input.cluster).toBe(Object.keys(clusters).at(-1));
});
