/**
 * Which file defines a static pod. Invariants:
 * 1. The manifests folder is read as the kubelet reads it: every file whose name does not begin with a dot, `etcd.yaml.bak` too.
 * 2. A pod that two files define is never touched: once one is parked, the kubelet starts the other, with whatever it says.
 * 3. A parked manifest is the record of what was stopped. While it lies there, another file that defines the pod differently is not taken for
 *    it, by a repeat or by a start.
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

/** What agents put beside a parked manifest. */
const ownFiles = /\.(superseded|new|before-[0-9a-z-]+)$/;
/** The kubelet's own limit: a larger file defines no pod. */
const longestManifest = 10 * 2 ** 20;

/** Every static pod that a file defines, in place first. */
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
  if (found === undefined || !found.isFile() || found.size > longestManifest) return null;
  return readOnce(readFileSync(path, 'utf8'));
}

const read = new Map<string, StaticPodFacts | null>();

/** While a pod is waited for, the same few texts are looked at several times a second. */
function readOnce(text: string): StaticPodFacts | null {
  const known = read.get(text);
  if (known !== undefined) return known;
  const pod = parseStaticPod(text);
  if (read.size >= 50) read.clear();
  read.set(text, pod);
  return pod;
}

/** The manifest of a static pod, where the kubelet reads it or where it was parked. For looking only: there may be another one. */
export function findManifest(host: Host, name: StaticPodName): FoundManifest | null {
  return allManifests(host).find(({ pod }) => pod.name === name) ?? null;
}

/** Why the pod must not be touched by what its manifest says; null where nothing speaks against it. */
export function doubtAbout(host: Host, name: StaticPodName): string | null {
  const found = allManifests(host).filter(({ pod }) => pod.name === name);
  const [first] = found;
  if (first === undefined) return `no manifest of ${name} in ${host.settings.manifests}`;
  const second = found.find((other) => other !== first && (other.place === first.place || !sameOutcome(first, other)));
  if (second !== undefined) {
    return (
      `${pathOf(host, first)} and ${pathOf(host, second)} both define ${name}; the kubelet reads every file whose name does not begin with a ` +
      'dot: move the one that is not valid out of the folder'
    );
  }
  const [unclear] = first.pod.unclear;
  return unclear === undefined ? null : `${pathOf(host, first)} is not understood: ${unclear}`;
}

function sameOutcome(one: FoundManifest, other: FoundManifest): boolean {
  return isDeepStrictEqual(one.pod, other.pod);
}

function pathOf({ settings }: Host, { place, file }: FoundManifest): string {
  return join(place === 'in-place' ? settings.manifests : settings.parked, file);
}

/** The one manifest of a static pod. Throws `host-not-ready` where there is none, where there are two, and where it is not understood. */
export function manifestOf(host: Host, name: StaticPodName): FoundManifest {
  const found = findManifest(host, name);
  const doubt = doubtAbout(host, name);
  if (found !== null && doubt === null) return found;
  throw new RekindleError('host-not-ready', `${host.settings.host}: ${doubt}`);
}
