import { markdown } from '../../contracts/shown-text.ts';
import type { NamedCluster } from '../../workflows/runbook/by-hand/named-cluster.ts';
import { duration } from './people.ts';

/** To be filled after a recovery by hand; Rekindle's own reports bring theirs along. */
export function postMortem({ name, facts, inventory }: NamedCluster): string {
  const { recoveryTimeMinutes, recoveryPointMinutes } = facts.targets;
  const people = (facts.contacts ?? inventory.contacts).map((person) => person.name);
  const target = (minutes: number | undefined) => (minutes === undefined ? 'no target' : `target ${duration(minutes)}`);
  return [
    '## Post-mortem',
    `\`npx rekindle report ID\` has it filled in as far as Rekindle knows. After a recovery by hand, copy this:`,
    [
      `- **Cluster**: ${name}; **incident**: `,
      '- **What broke**, and who was affected how: ',
      '- **Times** (UTC): broke … ; detected … , by … ; recovery started … ; verified … ',
      `- **Recovery time**: … (${target(recoveryTimeMinutes)}); **data lost**: … (${target(recoveryPointMinutes)})`,
      '- **Timeline**: each step with its time, who did it, and what came of it',
      '- **Root cause**: ',
      '- **What went well, what did not, where we were lucky**: ',
      '- **Where this runbook was wrong or missing something**: ',
      '- **Actions**, each with an owner and a date: ',
      markdown`- **To inform**: ${people.join(', ')}`,
    ].join('\n'),
  ].join('\n\n');
}
