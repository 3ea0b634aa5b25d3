import { markdown } from '../../contracts/shown-text.ts';
import type { NamedCluster } from '../../workflows/runbook/by-hand/named-cluster.ts';
import { cell } from '../../workflows/runbook/by-hand/procedure.ts';

/** Whom to call, and when the next one. */
export function contacts({ name, inventory, facts }: NamedCluster): string {
  const people = facts.contacts ?? inventory.contacts;
  if (people.length === 0) {
    return `## Contacts\n\n**The inventory names nobody.** Write your contacts here now, and add them as \`contacts\` of ${name}.`;
  }
  const rows = people.map(({ name: person, role, phone, chat, email, escalateAfterMinutes }, index) => {
    const when = escalateAfterMinutes === undefined ? 'at once' : `no progress for ${escalateAfterMinutes} min`;
    const ways = [phone, chat, email].map((way) => cell(way ?? ''));
    return markdown`| ${index + 1} | ${when} | ${cell(person)} | ${cell(role ?? '')} | ${ways[0] ?? ''} | ${ways[1] ?? ''} | ${ways[2] ?? ''} |`;
  });
  return [
    '## Contacts\n',
    'Call in this order. The time counts from the last progress of the recovery.\n',
    '| | call when | who | role | phone | chat | e-mail |',
    '|---|---|---|---|---|---|---|',
    ...rows,
  ].join('\n');
}

/** What comes back first, and by when. */
export function priorities({ facts, priorities: groups }: NamedCluster): string {
  const { recoveryTimeMinutes, recoveryPointMinutes } = facts.targets;
  const targets = [
    recoveryTimeMinutes === undefined
      ? 'no recovery time is set'
      : `back within ${duration(recoveryTimeMinutes)} (RTO)`,
    recoveryPointMinutes === undefined
      ? 'no recovery point is set'
      : `no more than ${duration(recoveryPointMinutes)} of data lost (RPO)`,
  ];
  const applications = groups.map(
    ({ priority, namespaces }, index) =>
      `${index + 4}. priority ${priority}: ${namespaces.map((name) => `\`${name}\``).join(', ')}`,
  );
  return [
    '## Order',
    `Targets: ${targets.join('; ')}. Verify each layer before you begin the next.`,
    [
      '1. control plane: etcd-restore',
      '2. nodes: node-replacement',
      '3. volumes: volume-rebind',
      ...(applications.length === 0
        ? ['4. namespaces: the inventory names no critical ones (`criticalNamespaces`)']
        : applications),
      `${Math.max(1, applications.length) + 4}. everything else`,
    ].join('\n'),
  ].join('\n\n');
}

export function duration(minutes: number): string {
  return minutes % 60 === 0 && minutes > 60 ? `${minutes / 60} h` : `${minutes} min`;
}
