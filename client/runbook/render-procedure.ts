import { quote } from '../../lib/shell-quote.ts';
import type { StartableScenario } from '../../workflows/scenarios/index.ts';
import type { NamedCluster, Procedure, Start, Step } from '../../workflows/shared/by-hand/procedure.ts';

export function startCommand(slug: string, { cluster, input }: Start): string {
  const given = Object.keys(input).length === 0 ? '' : ` --input ${quote(JSON.stringify(input))}`;
  return `npx rekindle start ${slug} --cluster ${quote(cluster)}${given} --wait`;
}

export function renderProcedure(
  { slug, summary }: Pick<StartableScenario, 'slug' | 'summary'>,
  procedure: Procedure,
  cluster: NamedCluster,
): string {
  const starts = procedure.starts(cluster);
  return [
    `## ${slug}`,
    `${summary}.`,
    `**${procedure.repairs ? 'Symptoms' : 'When to use'}.** ${procedure.symptom(cluster)}`,
    ...(starts.length === 0 ? [] : ['### With Rekindle']),
    ...starts.flatMap((start) => [`${start.when}:`, codeBlock(startCommand(slug, start))]),
    ...procedure
      .byHand(cluster)
      .flatMap(({ title, before, steps }) => [
        `### By hand: ${title}`,
        ...(before === undefined ? [] : [before]),
        ...steps.flatMap(renderStep),
      ]),
  ].join('\n\n');
}

function renderStep({ what, commands, note }: Step, index: number): string[] {
  return [
    `**${index + 1}. ${what}**`,
    ...(commands === undefined ? [] : commands.trim().split('\n\n').map(codeBlock)),
    ...(note === undefined ? [] : [note]),
  ];
}

/** The fence is longer than any run of backticks in the commands. */
export function codeBlock(commands: string): string {
  const longest = Math.max(2, ...(commands.match(/`+/g) ?? []).map(({ length }) => length));
  const fence = '`'.repeat(longest + 1);
  return `${fence}bash\n${commands.trim()}\n${fence}`;
}
