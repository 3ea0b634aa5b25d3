import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Command } from 'commander';
import { expect, it, onTestFinished } from 'vitest';
import { commandLoaders } from '../../../client/cli/commands/loaders.ts';
import type { CommandName } from '../../../client/cli/commands.ts';
import { readKeyFile } from '../../../config/keys/key-file.ts';
import { quoteAll } from '../../../lib/shell-quote.ts';
import { readRepositoryFile, repositoryRoot } from '../architecture/source-file.ts';

const manifest = JSON.parse(readRepositoryFile('package.json'));
const blocks = [...readRepositoryFile('docs/install.md').matchAll(/^ *```(\w*)\n(.*?)^ *```/gms)].map(
  ([, language, text = '']) => ({ language, lines: text.replaceAll('\\\n', '').trim().split('\n') }),
);
const scripts = blocks.filter(({ language }) => language !== 'yaml').map(({ lines }) => lines);
const awsLines = scripts.filter((lines) => lines.includes('# needs AWS')).flat();
const localLines = scripts.filter((lines) => !lines.includes('# needs AWS')).flat();

/** Too slow for a unit test: checked against package.json here, and run by the package's sandbox test. */
const packagingLines = ['npm pack', `npm install --global ./${manifest.name}-*.tgz`];

/** Any other command could reach AWS or a cluster, so it is never run. */
const isLocal = (line: string): boolean => /^(umask \d+$|printf |rekindle (--version|config check)$)/.test(line);

it('marks every block that cannot run locally with "# needs AWS"', () => {
  expect(localLines.filter((line) => !isLocal(line))).toEqual(packagingLines);
});

it('installs a package that builds itself and provides the command', () => {
  expect(manifest.scripts.prepack).toContain('build');
  expect(existsSync(join(repositoryRoot, manifest.bin.rekindle))).toBe(true);
});

it('runs the local commands against the inventory of the page', { timeout: 120_000 }, () => {
  const cwd = mkdtempSync(join(tmpdir(), 'install-page-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  writeFileSync(join(cwd, 'rekindle.yaml'), blocks.find(({ language }) => language === 'yaml')?.lines.join('\n') ?? '');
  const loader = createRequire(import.meta.url).resolve('tsx');
  const cli = quoteAll([process.execPath, '--import', loader, join(repositoryRoot, 'client/cli/main.ts')]);
  const script = [`rekindle() { ${cli} "$@"; }`, ...localLines.filter(isLocal)].join('\n');
  const env = { PATH: process.env.PATH, HOME: cwd, AWS_EC2_METADATA_DISABLED: 'true' };

  const output = execFileSync('bash', ['-ec', script], { cwd, env, encoding: 'utf8' });

  expect(output).toContain(manifest.version);
  expect(output).toMatch(/prod +eks, eu-central-1/);
  expect(statSync(join(cwd, 'codec-keys.json')).mode & 0o777).toBe(0o600);
  expect(() => readKeyFile(join(cwd, 'codec-keys.json'))).not.toThrow();
});

it.each(awsLines.filter((line) => line.startsWith('rekindle ')))('the CLI parses: %s', async (line) => {
  const [, ...args] = [...line.matchAll(/'([^']*)'|(\S+)/g)].map(([, quoted, plain]) => quoted ?? plain ?? '');
  let isParsed = false;
  const command = (await commandLoaders[args[0] as CommandName]()).exitOverride().action(() => {
    isParsed = true;
  });
  await new Command('rekindle').exitOverride().addCommand(command).parseAsync(args, { from: 'user' });
  expect(isParsed).toBe(true);
});

it('names only files that exist', () => {
  const paths = awsLines.flatMap((line) => line.match(/\bdeploy\/\S+/g) ?? []);
  expect(paths).not.toEqual([]);
  expect(paths.filter((path) => !existsSync(join(repositoryRoot, path)))).toEqual([]);
});

it('passes only parameters that the CloudFormation template has', () => {
  const given = awsLines.find((line) => line.includes('stack.json'))?.match(/\w+(?==)/g) ?? [];
  const { Parameters } = JSON.parse(readRepositoryFile('deploy/cloudformation/stack.json'));
  expect(given).toContain('Cluster');
  expect(Object.keys(Parameters)).toEqual(expect.arrayContaining(given));
});
