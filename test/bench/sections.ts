import { availableParallelism, loadavg, totalmem } from 'node:os';

/** The first lines of a section: its title, the command that produced it, and the hardware. */
export function renderHeading(slug: string, args: readonly string[] = process.argv.slice(2)): string[] {
  // Paths and addresses of one machine stay out of the page.
  const command = args
    .join(' ')
    .replace(/--sandbox[ =]\S+/, '--sandbox DIR')
    .replace(/--temporal[ =]\S+/, '--temporal ADDR');
  const [, load = 0] = loadavg();
  const hardware = `${availableParallelism()} cores, ${Math.round(totalmem() / 1024 ** 3)} GiB`;
  return [
    `## ${slug}`,
    '',
    `\`npm run bench -- ${command}\` (${hardware}, Node ${process.versions.node}, load ${load.toFixed(1)})`,
    '',
  ];
}

/** A Markdown table whose first row is the header and whose figures are right-aligned. */
export function renderTable([header = [], ...rows]: readonly (readonly string[])[]): string[] {
  const line = (cells: readonly string[]) => `| ${cells.join(' | ')} |`;
  return [line(header), `|---|${'---:|'.repeat(header.length - 1)}`, ...rows.map(line)];
}

/** The document with the section `## <title>` replaced, or added at its end. Its subsections are kept. */
export function replaceSection(document: string, title: string, section: string): string {
  const lines = document.trimEnd().split('\n');
  const start = lines.indexOf(`## ${title}`);
  if (start < 0) return `${lines.join('\n')}\n\n${section.trimEnd()}\n`;
  const next = lines.findIndex((line, index) => index > start && line.startsWith('##'));
  const rest = next < 0 ? [] : ['', ...lines.slice(next)];
  return `${[...lines.slice(0, start), section.trimEnd(), ...rest].join('\n')}\n`;
}

/** The section, which ends with a table, and after it the rows of the document's table that were not measured again. */
export function keepOtherRows(document: string, title: string, section: string): string {
  const [earlier = ''] = document.split(`\n## ${title}\n`)[1]?.split('\n##') ?? [];
  const getLabel = (row: string) => row.split('|')[1];
  const measured = new Set(section.split('\n').map(getLabel));
  const kept = earlier.split('\n').filter((row) => row.startsWith('|') && !measured.has(getLabel(row)));
  return [section, ...kept].join('\n');
}
