import { Command } from 'commander';
import packageFile from '../../package.json' with { type: 'json' };
import { commandLoaders } from './commands/loaders.ts';
import { type CommandName, commands, formatExamples, headings } from './commands.ts';

const program = new Command('rekindle')
  .description('Durable disaster recovery for Kubernetes on AWS.')
  .version(packageFile.version)
  .option('--env-file <file>', 'Load environment variables from this file, such as .sandbox/env')
  .option('--server <url>', 'URL of `rekindle server`, used with REKINDLE_TOKEN_FILE (default: REKINDLE_SERVER)')
  .option('--verbose', 'Show plans, results and readiness in full')
  .hook('preAction', async (command, acting) => {
    if (!completes) await (await import('./invocation.ts')).prepareAction(command, acting);
  })
  .showSuggestionAfterError()
  .showHelpAfterError('(`rekindle --help` lists the commands)');

const given = process.argv.slice(2);
const completes = given[0] === 'completion' || given[0] === 'complete';
for (const [name, summary] of Object.entries(commands)) {
  const command =
    given[0] === 'completion' || given.includes(name) ? await commandLoaders[name as CommandName]() : new Command(name);
  const heading = headings[name as CommandName];
  if (heading !== undefined) program.commandsGroup(heading);
  for (const child of command.commands) child.addHelpText('before', formatExamples(name as CommandName, child.name()));
  program.addCommand(command.summary(summary).addHelpText('before', formatExamples(name as CommandName)));
}
if (completes) {
  const { addCompletion } = await import('./completion.ts');
  await addCompletion(program, given);
} else program.addCommand(new Command('completion').summary('Print shell completions for bash, zsh or fish'));
program.helpCommand(true);

// A closed pipe (`rekindle list | head`) is not an error.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code !== 'EPIPE') throw error;
  process.exit();
});

try {
  await program.parseAsync();
} catch (error) {
  (await import('./invocation.ts')).reportFailure(error);
}

// The shell blocks until this process exits, and a request that a completion has abandoned would keep it alive.
if (given[0] === 'complete') process.stdout.write('', () => process.exit());
