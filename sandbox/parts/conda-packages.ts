/** Programs from conda-forge, in a directory of their own: nothing of the machine's own environments is touched. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { type PartName, partVersions } from './catalogue.ts';
import { findOnPath } from './installed-program.ts';
import type { Recipe, Report } from './recipe.ts';
import { runInstaller } from './run-tool.ts';

export interface CondaRequest {
  /** With the wanted version: `mysql-server=8.4`. */
  readonly packages: readonly string[];
  readonly task: string;
  /** What a person without any of the tools does. */
  readonly advice: string;
}

/** Any of them makes the same directory. */
const tools = ['micromamba', 'mamba', 'conda'] as const;

export function findConda(): string | undefined {
  return tools.map(findOnPath).find((found) => found !== undefined);
}

/** A part that is a conda environment with `packages` in the part's version. `others` keep their own versions. */
export function condaEnvironment(name: PartName, packages: readonly string[], others: readonly string[] = []): Recipe {
  const request = {
    packages: [...packages.map((one) => `${one}=${partVersions[name]}`), ...others],
    task: `${name} ${partVersions[name]}: installing from conda-forge`,
    advice: 'Install micromamba, and run the command again.',
  };
  return {
    name,
    entry: 'conda',
    findInstalled: async () => undefined,
    build: (dir, report) => installFromConda(join(dir, 'conda'), request, report),
  };
}

/** `directory` has their `bin` and `lib` afterwards. */
export async function installFromConda(directory: string, request: CondaRequest, report: Report): Promise<void> {
  const { packages, task, advice } = request;
  const tool = findConda();
  if (tool === undefined) throw new Error(`${task}: this machine has none of ${tools.join(', ')}. ${advice}`);
  // The downloads are wanted once; they would take as much room again.
  const downloads = `${directory}-downloads`;
  const env = { CONDA_PKGS_DIRS: downloads };
  const from = ['--override-channels', '--channel', 'conda-forge'];
  await runInstaller(tool, ['create', '--yes', '--prefix', directory, ...from, ...packages], { task, report, env });
  rmSync(downloads, { recursive: true, force: true });
}
