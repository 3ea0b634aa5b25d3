/** Time and memory of the whole command for large and oversized files. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { renderHeading } from '../sections.ts';
import { largeInventory, oversizedFiles } from './generated-files.ts';

const program = fileURLToPath(new URL('../../../bin/rekindle.js', import.meta.url));
/** Makes the command write its own `getrusage` to descriptor 3 when it exits. */
const reportUsage = `data:text/javascript,import{writeSync}from'node:fs';process.on('exit',()=>writeSync(3,JSON.stringify(process.resourceUsage())))`;

interface Case {
  readonly name: string;
  readonly isValid?: true;
  readonly args: readonly string[];
  /** In the command's output; otherwise the case measured something else. */
  readonly expected: RegExp;
}

interface Cost {
  readonly seconds: number;
  readonly cpuSeconds: number;
  readonly megabytes: number;
}

export function measureCommand({ name, args, expected }: Case, env: NodeJS.ProcessEnv, file = program): Cost {
  const start = performance.now();
  const { output } = spawnSync(process.execPath, ['--import', reportUsage, file, ...args], {
    env,
    stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
    encoding: 'utf8',
  });
  const seconds = (performance.now() - start) / 1_000;
  const printed = `${output[1]}${output[2]}`;
  if (!expected.test(printed)) throw new Error(`${name}: expected ${expected}, got ${printed.slice(0, 500)}`);
  const { userCPUTime, systemCPUTime, maxRSS } = JSON.parse(output[3] ?? '') as NodeJS.ResourceUsage;
  return { seconds, cpuSeconds: (userCPUTime + systemCPUTime) / 1e6, megabytes: (maxRSS * 1_024) / 1e6 };
}

function writeCases(folder: string, small: string): readonly Case[] {
  let files = 0;
  const write = (content: string): string => {
    files += 1;
    writeFileSync(join(folder, `${files}.yaml`), content);
    return join(folder, `${files}.yaml`);
  };
  const check = (file: string) => ['config', 'check', file];
  const brackets = write('['.repeat(2e6) + ']'.repeat(2e6));
  const huge = write('');
  truncateSync(huge, 700e6);
  return [
    { name: '1 cluster', isValid: true, args: check(small), expected: /: valid/ },
    { name: '1,000 clusters (2.6 MB)', isValid: true, args: check(write(largeInventory(1_000))), expected: /: valid/ },
    ...oversizedFiles.map((file) => ({ name: file.name, args: check(write(file.write())), expected: file.message })),
    { name: '700 MB', args: check(huge), expected: /too large/ },
    { name: '`/dev/zero`', args: check('/dev/zero'), expected: /too large/ },
    { name: '`--input`: 4 MB of brackets', args: ['run', 'volume-rebind', '-i', brackets], expected: /too large/ },
    { name: '`agent.yaml`: 4 MB of brackets', args: ['agent', '--config', brackets], expected: /too large/ },
  ];
}

export function median(costs: readonly Cost[], figure: keyof Cost): number {
  return (
    costs.map((cost) => cost[figure]).sort((left, right) => left - right)[Math.floor(costs.length / 2)] ?? Number.NaN
  );
}

export function benchFiles(rounds: number): string {
  const folder = mkdtempSync(join(tmpdir(), 'rekindle-bench-files-'));
  try {
    const small = join(folder, 'small.yaml');
    writeFileSync(small, largeInventory(1));
    const cases = writeCases(folder, small);
    spawnSync(process.execPath, [program, '--version']); // a checkout builds dist/ on its first start
    // Round by round, so that a change in the machine's load affects all cases alike.
    const measured = cases.map((one) => ({ one, costs: [] as Cost[] }));
    for (let round = 0; round < rounds; round += 1) {
      for (const { one, costs } of measured) costs.push(measureCommand(one, { REKINDLE_CONFIG: small }));
    }
    /** Each figure is the highest median among the cases. */
    const row = (name: string, among: typeof measured) => {
      const worst = (figure: keyof Cost) => Math.max(...among.map(({ costs }) => median(costs, figure)));
      return `| ${name} | ${worst('seconds').toFixed(2)} s | ${worst('cpuSeconds').toFixed(2)} s | ${worst('megabytes').toFixed(0)} MB |`;
    };
    const rejected = measured.filter(({ one }) => !one.isValid);
    for (const file of rejected) console.log(row(file.one.name, [file]));
    return [
      ...renderHeading('files'),
      `Time to validate an inventory or reject an oversized file; medians of ${rounds}.`,
      '',
      '| File | Elapsed | CPU | Peak memory |',
      '|---|---|---|---|',
      ...measured.filter(({ one }) => one.isValid).map((file) => row(file.one.name, [file])),
      row(`Worst of ${rejected.length} rejected files`, rejected),
    ].join('\n');
  } finally {
    rmSync(folder, { recursive: true });
  }
}
