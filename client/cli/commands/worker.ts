import { Command } from 'commander';

export function workerCommand(): Command {
  return new Command('worker')
    .description('Run the worker of the recoveries. On SIGTERM or SIGINT running activities get 60 s to finish.')
    .option(
      '--clusters <a,b>',
      'work only for these clusters, which temporal.ownQueues of the inventory names',
      (text) => text.split(','),
    )
    .action(async (options: { clusters?: string[] }) => {
      const { runWorker } = await import('../../../worker/main.ts');
      await runWorker(undefined, options);
    });
}
