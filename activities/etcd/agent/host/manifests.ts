/**
 * Finds the file that defines a static pod. Invariants:
 * 1. The manifest directory is read as the kubelet reads it: every file not starting with a dot, even `etcd.yaml.bak`.
 * 2. A pod defined by two files is never touched: if one were parked, the kubelet would start the other.
 * 3. A parked manifest records what was stopped. A different definition of the same pod is never accepted in its
 * place.
 */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { RekindleError } from '../../../../errors/rekindle-error.ts';
import type { Host } from './host.ts';
import { parseStaticPod, type StaticPodFacts, type StaticPodName } from './static-pod.ts';

export interface FoundManifest {
  readonly file: string;
  readonly place: 'in-place' | 'parked';
  readonly pod: StaticPodFacts;
}

/** Files that the agent creates next to a parked manifest. */
const ownFiles = /\.(superseded|new|before-[0-9a-z-]+)$/;
/** The kubelet's own limit: a larger file defines no pod. */
const maxManifestBytes = 10 * 2 ** 20;

/** All static pod manifests, live ones before parked ones. */
export function allManifests({ settings }: Host): readonly FoundManifest[] {
  return [
    ...manifestsIn(settings.manifests, 'in-place'),
    ...manifestsIn(settings.parked, 'parked').filter(({ file }) => !ownFiles.test(file)),
  ];
}

function manifestsIn(folder: string, place: FoundManifest['place']): FoundManifest[] {
  return namesIn(folder).flatMap((file) => {
    const pod = podIn(join(folder, file));
    return pod === null ? [] : [{ file, place, pod }];
  });
}

function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder)
      .filter((name) => !name.startsWith('.'))
      .sort();
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === 'ENOENT') return [];
    throw new RekindleError('host-not-ready', `${folder} cannot be read`, { cause });
  }
}

function podIn(path: string): StaticPodFacts | null {
  const found = statSync(path, { throwIfNoEntry: false });
  if (found === undefined || !found.isFile() || found.size > maxManifestBytes) return null;
  return readOnce(readFileSync(path, 'utf8'));
}

const read = new Map<string, StaticPodFacts | null>();

/** Cached, because polling parses the same manifests several times per second. */
function readOnce(text: string): StaticPodFacts | null {
  const known = read.get(text);
  if (known !== undefined) return known;
  const pod = parseStaticPod(text);
  if (read.size >= 50) read.clear();
  read.set(text, pod);
  return pod;
}

/** The first live or parked manifest of the pod. Not for changes: there may be a second one. */
export function findManifest(host: Host, name: StaticPodName): FoundManifest | null {
  return allManifests(host).find(({ pod }) => pod.name === name) ?? null;
}

/** Why the pod's manifest is not safe to act on, or null. */
export function findManifestProblem(host: Host, name: StaticPodName): string | null {
  const found = allManifests(host).filter(({ pod }) => pod.name === name);
  const [first] = found;
  if (first === undefined) return `no manifest of ${name} in ${host.settings.manifests}`;
  const second = found.find((other) => other !== first && (other.place === first.place || !sameOutcome(first, other)));
  if (second !== undefined) {
    return `${pathOf(host, first)} and ${pathOf(host, second)} both define ${name}; the kubelet reads every file whose name does not begin with a dot, so move the obsolete one out of the directory`;
  }
  const [unclear] = first.pod.unclear;
  return unclear === undefined ? null : `${pathOf(host, first)} is not supported: ${unclear}`;
}

function sameOutcome(one: FoundManifest, other: FoundManifest): boolean {
  return isDeepStrictEqual(one.pod, other.pod);
}

function pathOf({ settings }: Host, { place, file }: FoundManifest): string {
  return join(place === 'in-place' ? settings.manifests : settings.parked, file);
}

/** The pod's only manifest. Throws `host-not-ready` if it is missing, duplicated or unsupported. */
export function manifestOf(host: Host, name: StaticPodName): FoundManifest {
  const found = findManifest(host, name);
  const doubt = findManifestProblem(host, name);
  if (found !== null && doubt === null) return found;
  throw new RekindleError('host-not-ready', `${host.settings.host}: ${doubt}`);
}
