import { Command } from 'commander';

export function workerCommand(): Command {
  return new Command('worker')
    .description('Run a recovery worker. On SIGTERM or SIGINT, running activities get 60 s to finish.')
    .option(
      '--clusters <a,b>',
      'Poll only the task queues of these clusters, which must be in temporal.ownQueues',
      (text) => text.split(','),
    )
    .action(async (options: { clusters?: string[] }) => {
      const { runWorker } = await import('../../../worker/main.ts');
      await runWorker(undefined, options);
    });
}
