import { createHash } from 'node:crypto';
import type { Readable } from 'node:stream';
import { isDeepStrictEqual } from 'node:util';
import { parse } from 'yaml';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { kinds } from '../../kubernetes/api/kinds.ts';
import type { KubernetesObject } from '../../kubernetes/api/port.ts';
import type { CreateRestoreInput } from './contract.ts';
import { type DownloadSources, openRequiredFile } from './download.ts';

/** The SHA-256 of the tarball identifies a backup's content in plans. */
async function digestOf(tarball: Readable): Promise<string> {
  const digest = createHash('sha256');
  for await (const part of tarball) digest.update(part as Buffer);
  return digest.digest('hex');
}

/** @throws RekindleError `artefact-changed` if the tarball differs from the planned one */
export function assertApprovedContent(content: string, backup: string, approved: string): void {
  if (content === approved) return;
  throw new RekindleError('artefact-changed', `the content of backup ${backup} changed after it was approved`, {
    details: { backup, approved },
  });
}

/** Checks that the tarball and the modifier rules are the approved ones. Other clients can write to both. */
export async function confirmApproved(
  sources: DownloadSources,
  { veleroNamespace, spec, approved, ...holder }: CreateRestoreInput,
): Promise<void> {
  if (approved === undefined) return;
  const { backup, content, modifiers } = approved;
  const target = { veleroNamespace, kind: 'BackupContents', name: backup, holder } as const;
  assertApprovedContent(await digestOf(await openRequiredFile(sources, target)), backup, content);
  const { name } = (spec.resourceModifier ?? {}) as { readonly name?: string };
  if (name === undefined) return;
  const signal = sources.pace.signal();
  const found = await sources.cluster.read<KubernetesObject>(
    kinds.configMap,
    { namespace: veleroNamespace, name },
    signal,
  );
  const data = (found?.data ?? {}) as Readonly<Record<string, string>>;
  // Velero reads the only entry, whatever its key.
  const [text = '', ...more] = Object.values(data);
  if (more.length === 0 && isDeepStrictEqual(rulesIn(text), modifiers)) return;
  throw new RekindleError('artefact-changed', `ConfigMap ${name} does not contain the approved modifiers`, {
    details: { configMap: name },
  });
}

function rulesIn(text: string): unknown {
  try {
    return (parse(text) as { readonly resourceModifierRules?: unknown } | null)?.resourceModifierRules;
  } catch {
    return undefined;
  }
}
