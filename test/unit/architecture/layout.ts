import { slugs } from '../../../contracts/catalogue.ts';

/** The files in every scenario's folder. */
export const scenarioFiles: readonly string[] = [
  ...['contract.ts', 'input-schema.ts', 'workflow.ts', 'by-hand.ts'],
  ...['model.ts', 'assess.ts', 'decide.ts'],
  ...['steps.ts', 'verify.ts'],
];

/** Lists the files, tests and index rows that scenarios lack. `index` is the text of docs/scenarios/README.md. */
export function missingOfScenarios(
  paths: readonly string[],
  index: string,
  catalogue: readonly string[] = slugs,
): string[] {
  const present = new Set(paths);
  const folders = new Set([
    ...catalogue,
    ...paths.filter((path) => /^workflows\/scenarios\/[^/]+\//.test(path)).map((path) => path.split('/')[2] ?? ''),
  ]);
  return [...folders].flatMap((slug) => {
    const missing = scenarioFiles
      .filter((file) => !present.has(`workflows/scenarios/${slug}/${file}`))
      .map((file) => `workflows/scenarios/${slug}/${file} is missing`);
    if (!catalogue.includes(slug)) missing.push(`${slug} is not in contracts/catalogue.ts`);
    for (const [folder, project] of [
      ['unit/workflows/scenarios', 'unit'],
      ['sandbox', '(sandbox|velero)'],
    ]) {
      const test = new RegExp(`^test/${folder}/${slug}/.*\\.${project}\\.test\\.ts$`);
      if (!paths.some((path) => test.test(path))) missing.push(`test/${folder}/${slug}/ has no test`);
    }
    if (!present.has(`test/matrix/${slug}.ts`)) missing.push(`test/matrix/${slug}.ts is missing`);
    if (!tableRows(index).some((row) => row.includes(`](${slug}.md)`))) {
      missing.push(`docs/scenarios/README.md has no table row that links ${slug}.md`);
    }
    return missing;
  });
}

function tableRows(markdown: string): string[] {
  return markdown.split('\n').filter((line) => line.startsWith('|'));
}

/** Absolute paths of a machine's user, which do not belong into a repository. `/home/postgres` is in Zalando's image. */
export function machinePaths(text: string): string[] {
  return text.match(/(?<![\w.~/-])\/(root|home\/(?!postgres\/)[a-z][\w-]*|Users\/\w+)\/[\w.-]+/g) ?? [];
}
