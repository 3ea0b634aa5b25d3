/**
 * Computes what a restore reverts, by comparing key names and revisions (never values) in the snapshot with the
 * current ones. Writes only temporary files in the scratch directory.
 */
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { S3Region } from '../../../aws/s3/port.ts';
import type { ActivityRuntime } from '../../../runtime/activity-runtime.ts';
import { parseExactJson } from '../../cluster/snapshot-record.ts';
import type { CountedNames, ReadRewindInput, Rewind } from '../host/contract.ts';
import { etcdctl, type Host } from '../host/host.ts';
import { getMemberPaths } from '../host/member-paths.ts';
import { readKeys } from './bolt-keys.ts';
import { findOldMemberFolder } from './restore-data.ts';
import { createScratchFolder, downloadSnapshot, findKeptSnapshot } from './snapshot-files.ts';

const prefix = '/registry/';
/** Keys per request. A page must fit within the output limit of `runTool`. */
const pageKeys = 5_000;

/** Null if no member responds and this host's data is unreadable. */
export async function readRewind(
  host: Host,
  store: S3Region,
  { snapshot, sha256, endpoints, movedAsideBy }: ReadRewindInput,
  pace: ActivityRuntime,
): Promise<Rewind | null> {
  const now =
    movedAsideBy === undefined
      ? ((await readLiveKeys(host, endpoints, pace)) ?? (await readLocalKeys(host)))
      : await keysIn(findOldMemberFolder(host, movedAsideBy), `the old data of ${host.settings.host}`);
  if (now === null) return null;
  const scratch = createScratchFolder(host, 'rewind');
  try {
    const kept = findKeptSnapshot(host, sha256);
    const file = kept ?? join(scratch, 'snapshot.db');
    if (kept === null) {
      pace.report('downloading the snapshot');
      await downloadSnapshot(store, snapshot, sha256, file, pace.signal());
    }
    pace.report('comparing the snapshot with the current keys');
    return diffKeys(await readKeys(file, prefix), now.keys, now.basis);
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

interface CurrentKeys {
  readonly keys: ReadonlyMap<string, number>;
  readonly basis: string;
}

/** Uses serializable reads, which work without a quorum. */
async function readLiveKeys(
  host: Host,
  endpoints: readonly string[],
  pace: ActivityRuntime,
): Promise<CurrentKeys | null> {
  if (endpoints.length === 0) return null;
  const keys = new Map<string, number>();
  for (let from = prefix; ; ) {
    const range = [
      'get',
      '--keys-only',
      `--limit=${pageKeys}`,
      '--consistency=s',
      '-w',
      'json',
      '--',
      from,
      '/registry0',
    ];
    const { exitCode, stdout } = await etcdctl(host, endpoints, range, 30, pace.signal());
    if (exitCode !== 0) return null;
    const page = parseExactJson(stdout) as { kvs?: { key: string; mod_revision: number }[]; more?: boolean };
    const kvs = page.kvs ?? [];
    for (const { key, mod_revision } of kvs) keys.set(Buffer.from(key, 'base64').toString(), mod_revision);
    const last = kvs.at(-1);
    // The last key of a page is the first of the next.
    if (!page.more || last === undefined) break;
    from = Buffer.from(last.key, 'base64').toString();
  }
  return { keys, basis: 'the running members' };
}

/** Reads this host's data directory while its member is down. */
function readLocalKeys(host: Host): Promise<CurrentKeys | null> {
  const basis = `the data of ${host.settings.host}, without its latest writes`;
  return keysIn(join(getMemberPaths(host).data, 'member'), basis);
}

async function keysIn(member: string | null, basis: string): Promise<CurrentKeys | null> {
  const file = join(member ?? '', 'snap', 'db');
  if (member === null || !existsSync(file)) return null;
  try {
    return { keys: await readKeys(file, prefix), basis };
  } catch {
    return null; // corrupt, or being written
  }
}

const maxNames = 60;

/** Frequently renewed or derived kinds, which are listed last. */
const minorKinds = [
  'events',
  'leases',
  'masterleases',
  'peerserverleases',
  'endpointslices',
  'endpoints',
  'ipaddresses',
  'ranges',
  'controllerrevisions',
  'replicasets',
  'pods',
];
const majorKinds = [
  'namespaces',
  'persistentvolumes',
  'persistentvolumeclaims',
  'nodes',
  'statefulsets',
  'deployments',
];

/** Both maps hold the last modification revision of each key. */
export function diffKeys(then: ReadonlyMap<string, number>, now: ReadonlyMap<string, number>, basis: string): Rewind {
  const lost = [...now.keys()].filter((key) => !then.has(key));
  const returning = [...then.keys()].filter((key) => !now.has(key));
  const changed = [...then].filter(([key, revision]) => now.has(key) && now.get(key) !== revision).map(([key]) => key);
  let revision = 0;
  for (const changedAt of now.values()) revision = Math.max(revision, changedAt);
  return {
    basis,
    revision,
    lost: countObjects(lost),
    returning: countObjects(returning),
    changed: countObjects(changed),
  };
}

function countObjects(keys: readonly string[]): CountedNames {
  const objects = keys.map(objectOf);
  const kinds: Record<string, number> = {};
  for (const { kind } of objects) kinds[kind] = (kinds[kind] ?? 0) + 1;
  const names = objects
    .map((object) => ({ weight: weightOf(object.kind), text: `${object.kind} ${object.name}` }))
    .sort((left, right) => left.weight - right.weight || (left.text < right.text ? -1 : 1))
    .slice(0, maxNames)
    .map(({ text }) => text);
  return { count: keys.length, kinds, names };
}

function weightOf(kind: string): number {
  const index = majorKinds.indexOf(kind);
  if (index >= 0) return index;
  return minorKinds.includes(kind) ? 100 + minorKinds.indexOf(kind) : 50;
}

/** `/registry/<kind>/[<namespace>/]<name>`; custom kinds have their group before them. */
function objectOf(key: string): { readonly kind: string; readonly name: string } {
  const [first = '', second = '', ...rest] = key.slice('/registry/'.length).split('/');
  if (first === 'services') return { kind: second === 'specs' ? 'services' : second, name: rest.join('/') };
  if (first.includes('.')) return { kind: `${first}/${second}`, name: rest.join('/') };
  return { kind: first === 'minions' ? 'nodes' : first, name: [second, ...rest].join('/') };
}
