import { existsSync, readFileSync, writeFileSync } from 'node:fs';

/** The result for one module, as stored in `scores.json`. It is valid for the module as it was on that day. */
export interface Score {
  readonly file: string;
  /** Mutants that compile. */
  readonly mutants: number;
  readonly noticed: number;
  /** The day of the measurement. */
  readonly on: string;
}

/** Replaces the module's entry in the JSON file at `path`. Drops modules that no longer exist or have no mutants. */
export function saveScore(path: string, score: Score): void {
  const stored = JSON.parse(readFileSync(path, 'utf8')) as readonly Score[];
  const scores = [...stored.filter(({ file }) => file !== score.file), score]
    .filter(({ file, mutants }) => mutants > 0 && existsSync(file))
    .sort(byFile);
  writeFileSync(path, `${JSON.stringify(scores, null, 2)}\n`);
}

const byFile = (left: Score, right: Score) => (left.file < right.file ? -1 : 1);

/** The folder of a module, as far as one judges it as a whole: `workflows/scenarios/etcd-restore`, `config`. */
const folderOf = (file: string) =>
  /^(?:workflows(?:\/(?:scenarios|shared|services))?|activities|temporal)\/[^/]+|^[^/]+/.exec(file)?.[0] ?? file;

const percent = ({ mutants, noticed }: Pick<Score, 'mutants' | 'noticed'>) =>
  `${mutants === 0 ? 100 : Math.floor((100 * noticed) / mutants)} %`;

function sum(scores: readonly Score[]) {
  const of = (key: 'mutants' | 'noticed') => scores.reduce((total, score) => total + score[key], 0);
  return { mutants: of('mutants'), noticed: of('noticed') };
}

export function renderScore(score: Score): string {
  const { file, mutants, noticed, on } = score;
  return `| \`${file}\` | ${mutants} | ${noticed} | ${percent(score)} | ${on} |`;
}

export function renderScores(scores: readonly Score[]): string {
  const sorted = [...scores].sort(byFile);
  const folders = [...new Set(sorted.map(({ file }) => folderOf(file)))].map((folder) => ({
    folder,
    ...sum(sorted.filter(({ file }) => folderOf(file) === folder)),
  }));
  const all = sum(sorted);
  return [
    '| folder | mutants | noticed | score |',
    '|---|---|---|---|',
    ...folders.map((of) => `| ${of.folder} | ${of.mutants} | ${of.noticed} | ${percent(of)} |`),
    `| **all** | ${all.mutants} | ${all.noticed} | **${percent(all)}** |`,
    '',
    '| module | mutants | noticed | score | measured |',
    '|---|---|---|---|---|',
    ...sorted.map(renderScore),
  ].join('\n');
}
