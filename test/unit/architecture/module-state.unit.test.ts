/** All runs on a worker share the modules of the workflows (docs/decisions/workflow-bundle.md), so none may keep anything in one. */
import { type Expression, type Node, parseSync, Visitor } from 'oxc-parser';
import { expect, it } from 'vitest';
import { readRepositoryFile, repositoryPaths } from './source-file.ts';

const mutators = /^(add|clear|delete|fill|pop|push|reverse|set|shift|sort|splice|unshift)$/;

/** `a` of `a.b[c].d`. */
function rootOf(node: Node): string {
  if (node.type === 'MemberExpression') return rootOf(node.object);
  return node.type === 'Identifier' ? node.name : '';
}

/** An empty collection is there to be filled. */
function isEmpty(value: Expression | null): boolean {
  if (value?.type === 'NewExpression') return value.arguments.length === 0;
  if (value?.type === 'ArrayExpression') return value.elements.length === 0;
  return value?.type === 'ObjectExpression' && value.properties.length === 0;
}

/** After `test` and `exec` a global or sticky expression remembers where it stopped. */
function keepsPlace(value: Expression | null): boolean {
  return value?.type === 'Literal' && 'regex' in value && /[gy]/.test(value.regex.flags);
}

function stateOf(path: string, text: string): string[] {
  const { program } = parseSync(path, text);
  const changed = new Set<string>();
  new Visitor({
    AssignmentExpression: ({ left }) => void changed.add(rootOf(left)),
    UpdateExpression: ({ argument }) => void changed.add(rootOf(argument)),
    CallExpression({ callee }) {
      if (callee.type === 'MemberExpression' && mutators.test(rootOf(callee.property))) changed.add(rootOf(callee));
    },
  }).visit(program);
  changed.delete('');
  return program.body
    .map((node) => (node.type === 'ExportNamedDeclaration' ? node.declaration : node))
    .filter((node) => node?.type === 'VariableDeclaration')
    .flatMap(({ kind, declarations }) =>
      declarations.filter(
        ({ id, init }) =>
          kind !== 'const' ||
          isEmpty(init) ||
          (keepsPlace(init) && new RegExp(`\\b${rootOf(id)}\\.(test|exec)\\(`).test(text)) ||
          changed.has(rootOf(id)),
      ),
    )
    .map(({ id }) => `${path}: ${rootOf(id)}`);
}

it('no module that a workflow can import has state', () => {
  const importable = /^(workflows|contracts|errors|lib)\/.*\.ts$|^activities\/.*contract\.ts$/;
  const paths = repositoryPaths().filter((path) => importable.test(path));
  expect(paths).toContain('workflows/engine/journal.ts');
  expect(paths.flatMap((path) => stateOf(path, readRepositoryFile(path)))).toEqual([]);
});

it.each([
  'let kept = 1;',
  'export const kept = new Map();',
  'const kept = /a/g; kept.test("a");',
  'const kept = { list: [] }; function f() { kept.list.push(1); }',
  'const kept = { count: 0 }; function f() { kept.count += 1; }',
])('state would be found: %s', (text) => {
  expect(stateOf('a.ts', text)).toEqual(['a.ts: kept']);
});
