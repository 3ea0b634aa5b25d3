import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { type Document, isMap, isNode, isScalar, LineCounter, parseDocument } from 'yaml';
import { ConfigError, type LocatedProblem } from './config-error.ts';
import { explainIssues, type InputProblem } from './explain-issues.ts';
import { resolvePaths } from './resolve-paths.ts';
import { type Inventory, inventorySchema } from './schema.ts';

/** Characters. The inventory of a hundred clusters takes a twentieth. */
const longest = 4 * 1024 * 1024;

/** Reads and checks the inventory. Throws ConfigError with every problem found. Paths in the answer are absolute. */
export function loadInventory(file: string): Inventory {
  const inventory = parseInventory(readText(file), file);
  return resolvePaths(inventory, dirname(resolve(file)));
}

/** Hex SHA-256 of the file, as `sha256sum` prints it. */
export function inventoryDigest(file: string): string {
  return createHash('sha256').update(readFileSync(file)).digest('hex');
}

/** Checks the text of an inventory; `file` is only named in errors. Defaults are filled in. */
export function parseInventory(text: string, file: string): Inventory {
  if (text.length > longest) throw new ConfigError(file, `longer than ${longest} characters; is this an inventory?`);
  const counter = new LineCounter();
  const document = parsed(text.startsWith('\ufeff') ? text.slice(1) : text, file, counter);
  if (document.errors.length > 0) {
    const problems = document.errors
      .slice(0, 20)
      .map((error) => syntaxProblem(error.message, counter.linePos(error.pos[0])));
    throw new ConfigError(file, 'not valid YAML', problems);
  }
  const value = resolvedValue(document, file);
  const outcome = inventorySchema.safeParse(value);
  if (outcome.success) return outcome.data;
  const problems = explainIssues(inventorySchema, value, outcome.error.issues).map((problem) => ({
    ...problem,
    ...position(document, counter, problem),
  }));
  problems.sort((left, right) => left.line - right.line || left.column - right.column);
  throw new ConfigError(
    file,
    `${problems.length} ${problems.length === 1 ? 'problem' : 'problems'} in the inventory`,
    problems,
  );
}

function parsed(text: string, file: string, lineCounter: LineCounter): Document {
  const document = parseDocument(text, { lineCounter, prettyErrors: false });
  // The library turns the end of its stack into an error like any other.
  if (document.errors.some(({ message }) => message.includes('call stack')))
    throw new ConfigError(file, 'nested too deeply. Remove the brackets or the indentation that open and never end.');
  return document;
}

/** Fails on an alias without an anchor, and on few aliases that stand for millions of fields. */
function resolvedValue(document: Document, file: string): unknown {
  try {
    return document.toJS({ maxAliasCount: 100 });
  } catch (cause) {
    const advice = 'Write the values out, or define each &anchor before its *alias.';
    throw new ConfigError(file, `an alias cannot be resolved: ${(cause as Error).message.slice(0, 200)}. ${advice}`);
  }
}

function readText(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch (cause) {
    const reason = (cause as NodeJS.ErrnoException).code === 'ENOENT' ? 'there is no such file' : 'cannot be read';
    const next = 'Set REKINDLE_CONFIG to your inventory, or copy config/rekindle.example.yaml to rekindle.yaml.';
    throw new ConfigError(file, `${reason}. ${next}`, [], { cause });
  }
}

function syntaxProblem(message: string, { line, col }: { line: number; col: number }): LocatedProblem {
  return { path: '', keys: [], line, column: col, given: `"${message}"`, expected: 'YAML', advice: 'Fix the line.' };
}

/** Where the nearest part of the path that exists is written: the key of a field, or the item of a list. */
function position(document: Document, counter: LineCounter, { keys }: InputProblem): { line: number; column: number } {
  for (let length = keys.length; length > 0; length -= 1) {
    const parent = length === 1 ? document.contents : document.getIn(keys.slice(0, length - 1), true);
    const key = keys[length - 1];
    const node = isMap(parent)
      ? parent.items.find((pair) => isScalar(pair.key) && pair.key.value === key)?.key
      : document.getIn(keys.slice(0, length), true);
    if (isNode(node) && node.range) {
      const { line, col } = counter.linePos(node.range[0]);
      return { line, column: col };
    }
  }
  return { line: 1, column: 1 };
}
