/** CPU time of everyday commands, compared with the last release. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { repositoryRoot } from '../../sandbox/environment.ts';
import { ensureRelease } from '../matrix/worker/earlier-release.ts';
import { startTemporal } from '../worlds/temporary-temporal.ts';
import { measureCommand, median } from './files/bench.ts';
import { renderHeading, renderTable } from './sections.ts';

const release = '00a51bd0';
const cases = [
  { name: '`list`', args: ['list'], expected: /no recoveries/ },
  { name: '`--help`', args: ['--help'], expected: /Commands:/ },
  { name: '`start --help`', args: ['start', '--help'], expected: /volume-rebind/ },
  { name: 'Completing a command', args: ['complete', '--', 'li'], expected: /^list/m },
  { name: 'Completing a scenario', args: ['complete', '--', 'start', 'vol'], expected: /^volume-rebind/m },
];

export async function benchCli(rounds: number): Promise<string> {
  execFileSync(process.execPath, [join(repositoryRoot, 'bin/rekindle.js'), '--version']);
  // A checkout's launcher compares `dist/` with the sources first, which an installation never does.
  const programs = [repositoryRoot, await ensureRelease(release)].map((root) => join(root, 'dist/rekindle.js'));
  const temporal = await startTemporal();
  const folder = mkdtempSync(join(tmpdir(), 'rekindle-bench-cli-'));
  try {
    const env = {
      REKINDLE_CONFIG: join(folder, 'rekindle.yaml'),
      TEMPORAL_ADDRESS: temporal.address,
      TEMPORAL_NAMESPACE: 'default',
    };
    writeFileSync(
      env.REKINDLE_CONFIG,
      '{version: 1, clusters: {prod: {kind: eks, context: prod, region: us-east-1, buckets: {artefacts: artefacts}}}}',
    );
    const rows = cases.map((one) => {
      const pairs = Array.from({ length: rounds }, () => programs.map((program) => measureCommand(one, env, program)));
      const [now, before] = [0, 1].map((side) =>
        median(
          pairs.map((pair) => pair[side]),
          'cpuSeconds',
        ),
      );
      return [one.name, now.toFixed(2), before.toFixed(2), `**${(now / before).toFixed(2)}**`];
    });
    const table = renderTable([['Command', 'CPU, s', 'Release 0.2.0, s', 'Ratio'], ...rows]);
    return [
      ...renderHeading('cli'),
      `Medians of ${rounds} alternating runs of \`dist/rekindle.js\`.`,
      '',
      ...table,
    ].join('\n');
  } finally {
    await temporal.stop();
    rmSync(folder, { recursive: true });
  }
}
