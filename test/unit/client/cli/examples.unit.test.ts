import { Command } from 'commander';
import { expect, it } from 'vitest';
import { commandLoaders } from '../../../../client/cli/commands/loaders.ts';
import type { CommandName } from '../../../../client/cli/commands.ts';
import { examples } from '../../../../client/cli/commands.ts';

/** As a shell splits a line that has quotes and no backslashes. */
function wordsOf(line: string): string[] {
  return [...line.matchAll(/'([^']*)'|"([^"]*)"|(\S+)/g)].map(
    ([, single, double, plain]) => single ?? double ?? plain ?? '',
  );
}

function reads(command: Command, read: string[]): Command {
  command.exitOverride().configureOutput({ writeErr: () => {} });
  command.action(() => {
    read.push(command.name());
  });
  for (const sub of command.commands) reads(sub, read);
  return command;
}

it.each(Object.entries(examples).flatMap(([name, lines]) => lines.map((line) => [name, line] as const)))(
  'the example of %s is read by it: %s',
  async (name, line) => {
    const read: string[] = [];
    const program = reads(new Command('rekindle'), read).addCommand(
      reads(await commandLoaders[name as CommandName](), read),
    );
    const [called, ...args] = wordsOf(line.replace(/^.* \| /, ''));
    expect([called, args[0]]).toEqual(['rekindle', name]);
    await program.parseAsync(args, { from: 'user' });
    expect(read).toHaveLength(1);
  },
);
