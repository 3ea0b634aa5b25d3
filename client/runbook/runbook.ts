import type { Inventory } from '../../config/schema.ts';
import { markdown, shownText } from '../../contracts/shown-text.ts';
import { type NamedCluster, namedCluster } from '../../workflows/runbook/by-hand/named-cluster.ts';
import type { Procedure } from '../../workflows/runbook/by-hand/procedure.ts';
import { scenarios } from '../../workflows/scenarios.ts';
import { type LivePlans, livePlans } from './live-plans.ts';
import { ownRecovery } from './own-recovery.ts';
import { contacts, priorities } from './people.ts';
import { postMortem } from './post-mortem.ts';
import { preparation } from './preparation.ts';
import { procedures } from './procedures.ts';
import { renderProcedure } from './render-procedure.ts';
import { verification } from './verification.ts';

export interface RunbookSource {
  readonly inventory: Inventory;
  readonly cluster: string;
  /** Hex SHA-256 of the file that the inventory was read from, as `sha256sum` prints it. */
  readonly inventorySha256: string;
  /** Milliseconds since the epoch. */
  readonly now: number;
  /** Default: nobody was asked. */
  readonly plans?: LivePlans | null;
}

/**
 * The runbook of a cluster as Markdown: how each scenario is recognised, started and done by hand. Made of the inventory alone, so that it can
 * be made, and used, when nothing else answers. Null when the inventory has no such cluster. Pure.
 */
export function makeRunbook({ inventory, cluster: name, inventorySha256, now, plans }: RunbookSource): string | null {
  const cluster = namedCluster(inventory, name);
  if (cluster === null) return null;
  const known = scenarios.flatMap((scenario) => {
    const procedure = procedures[scenario.slug];
    return procedure === undefined ? [] : [{ scenario, procedure }];
  });
  const sections = [
    `# Runbook: ${name}`,
    `Made on ${new Date(now).toISOString().slice(0, 16).replace('T', ' ')} UTC from the inventory with the SHA-256 \`${inventorySha256}\`. ` +
      'If `sha256sum` of your inventory says otherwise, make it again: `npx rekindle runbook --cluster ' +
      `${name}\`. Keep a copy where it can be read without this cluster, and one on paper.`,
    contacts(cluster),
    symptoms(cluster, known),
    priorities(cluster),
    ...(plans ? [livePlans(plans)] : []),
    preparation(cluster),
    ...[...known]
      .sort((left, right) => Number(right.procedure.repairs) - Number(left.procedure.repairs))
      .map(({ scenario, procedure }) => renderProcedure(scenario, procedure, cluster)),
    verification(cluster),
    ownRecovery(cluster),
    postMortem(cluster),
  ];
  return `${shownText(sections.join('\n\n'))}\n`;
}

function symptoms(
  cluster: NamedCluster,
  known: readonly { readonly scenario: { readonly slug: string }; readonly procedure: Procedure }[],
): string {
  const { kind, region } = cluster.facts;
  return [
    '## What do you see?\n',
    markdown`The cluster is ${kind === 'eks' ? 'on EKS' : 'self-managed'}, in ${region}, context ${cluster.context}.\n`,
    '| symptom | go to |',
    '|---|---|',
    ...known.map(
      ({ scenario, procedure }) => `| ${procedure.symptom(cluster)} | [${scenario.slug}](#${scenario.slug}) |`,
    ),
    '| `npx rekindle` does not answer | [When Rekindle itself is down](#when-rekindle-itself-is-down) |',
  ].join('\n');
}
