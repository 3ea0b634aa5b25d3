import { readFileSync } from 'node:fs';
import { type File, Instrumenter } from '@stryker-mutator/instrumenter';

export interface Mutant {
  readonly id: string;
  readonly file: string;
  readonly line: number;
  readonly mutator: string;
  /** Where the text of the module is replaced, and by what. */
  readonly start: number;
  readonly end: number;
  readonly replacement: string;
}

export interface MutatedModules {
  readonly mutants: readonly Mutant[];
  /** The modules with all their mutants inside, each behind a switch that Stryker's global object turns. */
  readonly modules: ReadonlyMap<string, string>;
}

/** Sentences are for people: a test that held them to the letter would only repeat them. What is inserted into them counts. */
const isSentence = (mutator: string, original: string) => mutator === 'StringLiteral' && /\s/.test(original);

const silent = { isDebugEnabled: () => false, debug() {}, info() {}, warn: console.warn };

export async function mutantsOf(files: readonly string[]): Promise<MutatedModules> {
  const sources = new Map(files.map((name) => [name, readFileSync(name, 'utf8')]));
  const input: File[] = [...sources].map(([name, content]) => ({ name, content, mutate: true }));
  const options = { plugins: null, excludedMutations: [], ignorers: [] };
  const made = await new Instrumenter(silent as never).instrument(input, options);
  const mutants = made.mutants.flatMap(({ id, fileName, mutatorName, replacement, location }): Mutant[] => {
    const source = sources.get(fileName) ?? '';
    const offset = ({ line, column }: { line: number; column: number }) =>
      source.split('\n', line).reduce((sum, text) => sum + text.length + 1, column);
    const [start, end] = [offset(location.start), offset(location.end)];
    if (isSentence(mutatorName, source.slice(start, end))) return [];
    const line = location.start.line + 1;
    return [{ id, file: fileName, line, mutator: mutatorName, start, end, replacement: replacement ?? '' }];
  });
  return { mutants, modules: new Map(made.files.map((file) => [file.name, file.content])) };
}

/** The modules with the switches of these mutants alone. Coverage is not counted while a mutant is active: in a loop it costs more than the code. */
export function narrowedTo(mutants: readonly Mutant[], modules: MutatedModules['modules']): MutatedModules['modules'] {
  const ids = new Set(mutants.map(({ id }) => `"${id}"`));
  const narrowed = (text: string) =>
    text
      .replace(/stryMutAct_\w+\(("\d+")\)/g, (call, id: string) => (ids.has(id) ? call : 'false'))
      .replace(/stryCov_(\w+)\(("[\d", ]+)\)/g, (_call, suffix: string, list: string) => {
        const kept = list.split(', ').filter((id) => ids.has(id));
        return kept.length === 0 ? 'void 0' : `stryNS_${suffix}().activeMutant || stryCov_${suffix}(${kept.join()})`;
      });
  return new Map([...modules].map(([file, text]) => [file, narrowed(text)]));
}
