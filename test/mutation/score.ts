/** What is known of a module: rows of the table in `docs/testing.md`, which is the only place where scores are kept. */
export interface Score {
  readonly file: string;
  /** Mutants that compile. */
  readonly mutants: number;
  readonly noticed: number;
  /** The day of the measurement. */
  readonly on: string;
}

const row = /^\| `([^`]+\.ts)` \| (\d+) \| (\d+) \| \d+ % \| (\S+) \|$/gm;

export function readScores(document: string): readonly Score[] {
  return [...document.matchAll(row)].map(([, file = '', mutants, noticed, on = '']) => ({
    file,
    mutants: Number(mutants),
    noticed: Number(noticed),
    on,
  }));
}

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

export function renderScores(title: string, scores: readonly Score[]): string {
  const sorted = [...scores].sort((a, b) => (a.file < b.file ? -1 : 1));
  const folders = [...new Set(sorted.map(({ file }) => folderOf(file)))].map((folder) => ({
    folder,
    ...sum(sorted.filter(({ file }) => folderOf(file) === folder)),
  }));
  const all = sum(sorted);
  return [
    `## ${title}`,
    '',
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
