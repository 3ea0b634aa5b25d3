import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { partsCacheDirectory, requestedKubernetes } from '../environment.ts';
import { withLock } from '../processes/exclusive-lock.ts';
import { type LocatedPart, type PartName, PartSource, partVersions } from './catalogue.ts';
import { findConda } from './conda-packages.ts';
import { downloadRelease } from './download-release.ts';
import type { Report } from './recipe.ts';
import { recipes } from './recipes.ts';

export type { Report } from './recipe.ts';

function cacheDirectory(name: PartName): string {
  return join(partsCacheDirectory(), `${name}-${partVersions[name]}`);
}

/** Written last: a directory without it is the rest of an attempt that was interrupted. */
function completeMark(name: PartName): string {
  return join(cacheDirectory(name), '.complete');
}

function located(name: PartName, path: string, source: PartSource): LocatedPart {
  return { name, version: partVersions[name], path, source };
}

function cached(name: PartName): LocatedPart | undefined {
  const path = join(cacheDirectory(name), recipes[name].entry);
  return existsSync(completeMark(name)) && existsSync(path) ? located(name, path, PartSource.cache) : undefined;
}

/** The part that has the requested version of a Kubernetes program: a conda environment, or the pinned program itself. */
function findRequestedSource(name: PartName): PartName | undefined {
  const requested = requestedKubernetes();
  if (requested === undefined || recipes[name].prebuilt !== 'kubernetes-conda') return undefined;
  const sources = ['kubernetes-oldest', 'kubernetes-conda', name] as const;
  const minors = sources.map((one) => partVersions[one].split('.', 2).join('.'));
  if (minors.includes(requested)) return sources[minors.indexOf(requested)];
  throw new Error(
    `REKINDLE_SANDBOX_KUBERNETES is ${JSON.stringify(requested)}. Set it to one of ${minors.join(', ')}.`,
  );
}

async function getFromConda(name: PartName, environment: PartName, report: Report): Promise<LocatedPart> {
  const part = await ensurePart(environment, report);
  return { ...part, name, path: join(part.path, 'bin', name) };
}

/** Undefined if the part has to be compiled instead. */
async function tryConda(name: PartName, report: Report): Promise<LocatedPart | undefined> {
  const { prebuilt } = recipes[name];
  if (prebuilt === undefined || findRequestedSource(name) === name || findConda() === undefined) return undefined;
  return getFromConda(name, prebuilt, report).catch((error: Error) => {
    report(`${name}: the installation from conda-forge failed: ${error.message}`);
    return undefined;
  });
}

async function obtain(name: PartName, report: Report): Promise<LocatedPart> {
  const recipe = recipes[name];
  const directory = cacheDirectory(name);
  const path = join(directory, recipe.entry);
  const began = Date.now();
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  const label = `${name} ${partVersions[name]}`;
  const downloaded = recipe.release !== undefined && (await downloadRelease(label, recipe.release, path, report));
  if (!downloaded) {
    const prebuilt = await tryConda(name, report);
    if (prebuilt) return prebuilt;
    const why = recipe.release === undefined ? '' : ' (its official release cannot be reached)';
    report(`${label}: not found on PATH or in the cache; installing it${why}`);
    await recipe.build(directory, report, ensurePart);
  }
  if (!existsSync(path)) throw new Error(`${label} was made, but ${recipe.entry} is not there`);
  writeFileSync(completeMark(name), `${new Date().toISOString()}\n`);
  report(`${label}: ready after ${((Date.now() - began) / 1000).toFixed(0)} s`);
  return located(name, path, downloaded ? PartSource.download : PartSource.build);
}

const found = new Map<PartName, Promise<LocatedPart>>();

async function find(name: PartName, report: Report): Promise<LocatedPart> {
  const { prebuilt } = recipes[name];
  const requested = findRequestedSource(name);
  if (requested !== undefined && requested !== name) return getFromConda(name, requested, report);
  const installed = await recipes[name].findInstalled();
  if (installed) return located(name, installed, PartSource.path);
  // Before the cached source builds, so that all Kubernetes programs keep one version once the environment is installed.
  if (prebuilt && requested === undefined && cached(prebuilt)) return getFromConda(name, prebuilt, report);
  const known = cached(name);
  if (known) return known;
  mkdirSync(partsCacheDirectory(), { recursive: true });
  const lock = join(partsCacheDirectory(), `.lock-${name}`);
  const onWait = (pid: number) => report(`${name}: another sandbox (pid ${pid}) is getting it; waiting`);
  return withLock(lock, onWait, async () => cached(name) ?? (await obtain(name, report)));
}

/**
 * The part, ready to run: from PATH (only in the wanted version), else from the cache, else downloaded from the official
 * release, else installed from conda-forge, else built from source. Says through `report` which of them happens. Calls at the
 * same time, also from other processes, wait for each other.
 */
export function ensurePart(name: PartName, report: Report = () => {}): Promise<LocatedPart> {
  const running = found.get(name);
  if (running) return running;
  const search = find(name, report);
  found.set(name, search);
  search.catch(() => found.delete(name));
  return search;
}
