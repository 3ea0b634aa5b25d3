import { slugs } from '../../../contracts/catalogue.ts';

/** What is in every scenario's folder. */
export const scenarioFiles: readonly string[] = [
  ...['README.md', 'contract.ts', 'input-schema.ts', 'workflow.ts', 'by-hand.ts'],
  ...['model.ts', 'assess.ts', 'decide.ts'],
  ...['steps.ts', 'verify.ts'],
];

/** What every scenario must have, by the paths of the repository and the text of README.md. Gives sentences on what is missing. */
export function missingOfScenarios(
  paths: readonly string[],
  readme: string,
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
    if (!tableRows(readme).some((row) => row.includes(`workflows/scenarios/${slug}/README.md`))) {
      missing.push(`README.md has no row of a table that links workflows/scenarios/${slug}/README.md`);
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
