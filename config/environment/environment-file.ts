import { delimiter } from 'node:path';
import { parseEnv } from 'node:util';
import { blankCommentLines, expandHome, findPosition, readTextFile, TextFileError } from '../files/text-file.ts';
import { describeLookalike, findLookalike } from '../lookalike-characters.ts';
import { EnvironmentError } from './environment.ts';

/** The variables that Rekindle and its libraries read. A file shared with other tools may hold others, in any syntax. */
const usedVariable = /^(REKINDLE_|TEMPORAL_|AWS_|OTEL_|XDG_|KUBECONFIG$)/;
/** Lists of paths. */
const pathLists = ['PATH', 'KUBECONFIG'];

/** A blank line, a comment, or `NAME=value`, where a quoted value may span lines. */
const statement = /[ \t]*(?:#[^\n]*|(?:export[ \t]+)?([!-<>-~]+)[ \t]*=[ \t]*((?:"[^"]*"|'[^']*'|`[^`]*`)?[^\n]*))?\n/y;

interface Assignment {
  readonly value: string;
  /** In single quotes, so `~` and `$` are meant literally. */
  readonly literal: boolean;
  readonly offset: number;
}

/**
 * Loads a dotenv file. Existing variables take precedence, except PATH, in which `$PATH` expands to the previous
 * value. Throws EnvironmentError, which quotes no value.
 */
export function loadEnvironmentFile(file: string, variables: NodeJS.ProcessEnv = process.env): void {
  const text = `${readText(file).replaceAll(/\r\n?/g, '\n')}\n`;
  for (const [name, { value, literal, offset }] of parseAssignments(text, file)) {
    if (name === 'PATH') {
      variables.PATH = expandHomes(name, value, variables).replaceAll(/\$\{?PATH\}?/g, () => variables.PATH ?? '');
    } else if (literal || !usedVariable.test(name)) variables[name] ??= value;
    else if (variables[name] === undefined) {
      const found = findLookalike(value);
      if (found !== null)
        throw invalidLine(
          file,
          text,
          offset,
          `${name} has ${found.given}, expected ${found.expected}. ${found.advice}`,
        );
      const expanded = expandHomes(name, value, variables);
      const reference = /\$\{\w+/.exec(expanded)?.[0];
      if (reference !== undefined)
        throw invalidLine(
          file,
          text,
          offset,
          `${name} refers to ${reference}}, which is not expanded. Write the value out.`,
        );
      variables[name] = expanded;
    }
  }
}

/** Node.js parses only the values: given the whole file, it silently loses the variable after an indented comment or a stray line. */
function parseAssignments(text: string, file: string): ReadonlyMap<string, Assignment> {
  const assignments = new Map<string, Assignment>();
  for (let offset = 0; offset < text.length; offset = statement.lastIndex) {
    statement.lastIndex = offset;
    const match = statement.exec(text);
    if (match === null) {
      const line = text.slice(offset, text.indexOf('\n', offset));
      const given = describeLookalike(line, line.search(/[^\t -~]/))?.given ?? 'other text';
      throw invalidLine(file, text, offset, `got ${given}, expected NAME=value or a # comment.`);
    }
    const [, name, written = ''] = match;
    if (name === undefined) continue;
    assignments.set(name, { value: parseEnv(`V=${written}\n`).V ?? '', literal: written.startsWith("'"), offset });
  }
  return assignments;
}

function invalidLine(file: string, text: string, offset: number, problem: string): EnvironmentError {
  return new EnvironmentError(`--env-file: ${file}, line ${findPosition(text, offset).line}: ${problem}`);
}

function expandHomes(name: string, value: string, variables: NodeJS.ProcessEnv): string {
  const paths = pathLists.includes(name) ? value.split(delimiter) : [value];
  return paths.map((path) => expandHome(path, variables)).join(delimiter);
}

function readText(file: string): string {
  try {
    return readTextFile(file, { blankComments: blankCommentLines });
  } catch (cause) {
    if (!(cause instanceof TextFileError)) throw cause;
    throw new EnvironmentError(`--env-file: ${cause.message}`, { cause });
  }
}
