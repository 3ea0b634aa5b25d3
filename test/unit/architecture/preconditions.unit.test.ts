import { parseSync, Visitor } from 'oxc-parser';
import { expect, it } from 'vitest';
import { readRepositoryFile, repositoryPaths } from './source-file.ts';

/** Preconditions that say the same whether they are met or not: `detail` is a fixed text, `met` is not. */
function fixedDetails(path: string, text: string): string[] {
  if (!/\bmet\b/.test(text)) return [];
  const found: string[] = [];
  new Visitor({
    ObjectExpression({ properties }) {
      const fieldOf = (name: string) => {
        const property = properties.find(
          (one) => one.type === 'Property' && one.key.type === 'Identifier' && one.key.name === name,
        );
        return property?.type === 'Property' ? property.value : undefined;
      };
      const [met, detail] = [fieldOf('met'), fieldOf('detail')];
      if (met === undefined || detail === undefined || met.type === 'Literal') return;
      const fixed = detail.type === 'Literal' || (detail.type === 'TemplateLiteral' && detail.expressions.length === 0);
      const twice =
        detail.type === 'ConditionalExpression' &&
        text.slice(detail.consequent.start, detail.consequent.end) ===
          text.slice(detail.alternate.start, detail.alternate.end);
      if (fixed || twice) found.push(`${path}: ${text.slice(detail.start, detail.end)}`);
    },
  }).visit(parseSync(path, text).program);
  return found;
}

it('a precondition says something else when it is met than when it is not', () => {
  const workflows = repositoryPaths().filter((path) => path.startsWith('workflows/') && path.endsWith('.ts'));
  expect(workflows.flatMap((path) => fixedDetails(path, readRepositoryFile(path)))).toEqual([]);
});

it.each([
  ["({ met: same, detail: 'every key is that of the snapshot' })", 1],
  ["({ met: same, detail: same ? 'all' : 'all' })", 1],
  ["({ met: same, detail: same ? 'all' : 'prod-2 has another' })", 0],
  ['({ met: free > 3, detail: told(free) })', 0],
  ["({ met: true, detail: 'nothing is launched' })", 0],
])('%s would be found: %i', (text, count) => {
  expect(fixedDetails('x.ts', text)).toHaveLength(count);
});
