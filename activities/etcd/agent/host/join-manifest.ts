/**
 * Edits the etcd manifest so that the member joins a running cluster. Only a parked manifest is edited, because a
 * change to a live one restarts the pod. The original is saved next to it. Both join flags affect only a member
 * without data.
 */

import { copyFileSync, existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isMap, isSeq, parseDocument, type YAMLSeq } from 'yaml';
import { RekindleError } from '../../../../errors/rekindle-error.ts';
import { plural } from '../../../../lib/text.ts';
import type { JoinInput } from './contract.ts';
import type { Host } from './host.ts';
import { joinWithin } from './host.ts';
import { manifestOf } from './manifests.ts';
import { environmentName, programContainer } from './static-pod.ts';

/**
 * Sets flags in a manifest. Also removes the matching environment variables, because etcd fails to start if both are
 * set.
 */
export function withFlags(text: string, flags: Readonly<Record<string, string>>): string {
  const document = parseDocument(text);
  const pod = document.toJS() as { metadata?: { name?: string }; spec?: { containers?: { name?: string }[] } } | null;
  const container = ['spec', 'containers', programContainer(pod?.spec?.containers, pod?.metadata?.name)];
  const listOf = (field: string) => {
    const list = document.getIn([...container, field]);
    return isSeq(list) ? [list] : [];
  };
  const lines = ['command', 'args'].flatMap(listOf);
  for (const [flag, value] of Object.entries(flags)) {
    const places = lines.map((list) => removeFlag(list, flag));
    const first = places.findIndex((place) => place !== null);
    const list = lines[Math.max(0, first)];
    list?.items.splice(places[first] ?? list.items.length, 0, document.createNode(`--${flag}=${value}`));
    for (const env of listOf('env')) {
      env.items = env.items.filter((item) => !isMap(item) || item.get('name') !== environmentName(flag));
    }
  }
  // The kubelet reads a file that begins with a brace as JSON, never as YAML.
  return text.trimStart().startsWith('{') ? JSON.stringify(document, null, 2) : document.toString({ lineWidth: 0 });
}

/** Removes all forms of the flag. Returns the index of its first occurrence, or null. */
function removeFlag(list: YAMLSeq, flag: string): number | null {
  const textAt = (index: number): string => String(list.get(index) ?? '');
  let first: number | null = null;
  for (let index = list.items.length - 1; index >= 0; index -= 1) {
    const bare = textAt(index) === `--${flag}` || textAt(index) === `-${flag}`;
    if (!bare && !textAt(index).startsWith(`--${flag}=`) && !textAt(index).startsWith(`-${flag}=`)) continue;
    const withValue = bare && index + 1 < list.items.length && !textAt(index + 1).startsWith('-');
    list.items.splice(index, withValue ? 2 : 1);
    first = index;
  }
  return first;
}

/** Saves a copy of the parked manifest, once per recovery, and returns its path. */
export function backUpManifest({ settings: { parked } }: Host, file: string, recoveryId: string): string {
  const kept = joinWithin(parked, `${file}.before-${recoveryId}`);
  if (existsSync(kept)) return kept;
  // A retry rebuilds the manifest from this copy, so the copy is written atomically.
  const unfinished = joinWithin(parked, `${file}.new`);
  copyFileSync(join(parked, file), unfinished);
  renameSync(unfinished, kept);
  return kept;
}

export function joinExistingCluster(host: Host, { recoveryId, initialCluster }: JoinInput): string {
  const { parked, host: name } = host.settings;
  const { file, place } = manifestOf(host, 'etcd');
  if (place !== 'parked')
    throw new RekindleError(
      'not-proved-stopped',
      `${name}: the etcd manifest is still in the kubelet's manifest directory`,
    );
  const manifest = join(parked, file);
  const kept = backUpManifest(host, file, recoveryId);
  const text = withFlags(readFileSync(kept, 'utf8'), {
    'initial-cluster-state': 'existing',
    'initial-cluster': initialCluster.map((member) => `${member.name}=${member.peerUrl}`).join(','),
  });
  writeFileSync(`${manifest}.new`, text, { mode: 0o600 });
  renameSync(`${manifest}.new`, manifest);
  return `${name}: etcd is configured to join a cluster of ${plural(initialCluster.length, 'member')}; its previous manifest is ${kept}`;
}
