import { Command } from 'commander';

export function agentCommand(): Command {
  return new Command('agent')
    .description('Run the agent that performs etcd-backup and etcd-restore steps on this control-plane host.')
    .option('--config <file>', 'Agent configuration file', '/etc/rekindle/agent.yaml')
    .action(async ({ config }: { config: string }) => {
      const { runAgent } = await import('../../../worker/agent.ts');
      await runAgent(config);
    });
}
