/** `npm run mutate [-- FILES]`: which changes of our decisions no unit test notices, and the scores into test/mutation/scores.json. */
import { readdirSync, readFileSync } from 'node:fs';
import { readOptions } from '../read-options.ts';
import { bundle } from './bundle.ts';
import { compiling } from './compiling.ts';
import { decisions } from './decisions.ts';
import { type Mutant, mutantsOf, narrowedTo } from './mutants.ts';
import { noticedBefore } from './remembered.ts';
import { renderScore, renderScores, type Score, saveScore } from './score.ts';
import { verdicts } from './verdicts.ts';

const usage = `npm run mutate [-- FILES] [--survivors] [--every N] [--tests PATH ...] [--no-write]

FILES     modules, or folders of them; by default all decisions (test/mutation/decisions.ts)
--survivors  skips what an earlier run noticed, while the module and that test file are unchanged
--every N   judges one in N, drawn at random, for an estimate within minutes; leaves test/mutation/scores.json as it is
--tests PATH  asks only the unit tests below it, which is much faster and gives a lower bound
--no-write  leaves test/mutation/scores.json as it is`;

const { values, positionals } = readOptions(
  {
    allowPositionals: true,
    allowNegative: true,
    options: {
      survivors: { type: 'boolean', default: false },
      every: { type: 'string', default: '1' },
      tests: { type: 'string', multiple: true, default: ['test'] },
      write: { type: 'boolean', default: true },
    },
  },
  usage,
);

const scoresFile = 'test/mutation/scores.json';
/** These read the repository as a whole or make their cases by chance, and one tries every state there is. */
const notAsked = /^test\/(unit\/(architecture|sandbox|ci|bench|deploy)|fuzz)\/|any-state/;

function shown(mutant: Mutant): string {
  const inLine = (text: string) => text.replace(/\s+/g, ' ').slice(0, 90);
  const original = readFileSync(mutant.file, 'utf8').slice(mutant.start, mutant.end);
  return `${mutant.file}:${mutant.line} ${inLine(original)}  ->  ${inLine(mutant.replacement)}`;
}

const isBelow = (folders: readonly string[]) => (file: string) =>
  folders.some((folder) => `${file}/`.startsWith(`${folder}/`));
const wanted = decisions().filter(positionals.length === 0 ? () => true : isBelow(positionals));
if (wanted.length === 0) {
  console.error(`${positionals.join(', ')}: holds none of the decisions that are measured\n\n${usage}`);
  process.exit(1);
}

const every = Number(values.every);
if (!Number.isInteger(every) || every < 1) {
  console.error(`--every: got ${values.every}, expected a whole number\n\n${usage}`);
  process.exit(1);
}

const before = noticedBefore();
before.pin(wanted);
const made = await mutantsOf(wanted);
// Drawn afresh each time: tests that were written for the survivors of one sample must not flatter the next.
const chosen = made.mutants.filter(() => Math.random() * every < 1);
const skipped = new Set(values.survivors ? chosen.filter(before.has) : []);
const open = compiling(chosen.filter((mutant) => !skipped.has(mutant)));
const mutants = [...skipped, ...open];
console.log(`${chosen.length} mutants of ${wanted.length} modules, ${mutants.length} of them compile`);
const unitTests = readdirSync('test', { recursive: true, encoding: 'utf8' })
  .map((name) => `test/${name}`)
  .filter((name) => name.endsWith('.unit.test.ts') && !notAsked.test(name) && isBelow(values.tests)(name));
before.pin(unitTests);
const { code, imports } = await bundle(unitTests, narrowedTo(open, made.modules));
const loadedBy = (name: string) => imports.get(name)?.size ?? 0;
const asked = unitTests
  .filter((name) => wanted.some((file) => imports.get(name)?.has(file)))
  .sort((left, right) => loadedBy(left) - loadedBy(right));

const on = new Date().toISOString().slice(0, 10);
const byId = new Map(open.map((mutant) => [mutant.id, mutant]));
const noticed = new Set([...skipped].map(({ id }) => id));
const judged = new Set(noticed);
const measured: Score[] = [];

/** Each module once it is judged: a measurement that is ended keeps what it has. */
function record(file: string): void {
  const own = mutants.filter((mutant) => mutant.file === file);
  if (!own.every(({ id }) => judged.has(id))) return;
  const score = { file, mutants: own.length, noticed: own.filter(({ id }) => noticed.has(id)).length, on };
  measured.push(score);
  console.log(renderScore(score));
  if (every === 1 && values.write) saveScore(scoresFile, score);
}

for (const file of wanted) record(file);
for await (const { mutant, verdict } of verdicts([...byId.keys()], code, asked)) {
  const known = byId.get(mutant);
  if (known === undefined) continue;
  judged.add(mutant);
  if (typeof verdict === 'object') {
    noticed.add(mutant);
    before.add(known, verdict.killedBy);
  } else console.log(`${verdict}: ${shown(known)}`);
  record(known.file);
}
console.log(`\n${renderScores(measured)}`);
