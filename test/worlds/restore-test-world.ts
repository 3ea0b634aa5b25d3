/** What a restore test may leave behind, and the commands that it prints. */
import { execFile } from 'node:child_process';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import { getScratchNamespace } from '../../contracts/restore-test.ts';
import { resources } from '../../sandbox/controllers/kubernetes/resource.ts';
import { ensurePart } from '../../sandbox/parts/ensure-part.ts';
import type { Sandbox } from '../../sandbox/sandbox.ts';
import type { ClusterAccess } from '../../sandbox/seed/cluster-access.ts';

export async function listLeftovers({ api, cloud }: ClusterAccess, recoveryId: string): Promise<string[]> {
  const name = getScratchNamespace(recoveryId);
  const status = ['creating', 'available', 'in-use'];
  const volumes = await cloud.volumes({ 'tag:rekindle.io/recovery': recoveryId, status });
  const pvs = (await api.list(resources.volumes)).items.filter(({ spec }) => spec.claimRef?.namespace === name);
  const namespaces = (await api.list(resources.namespaces)).items.filter(
    ({ metadata }) => metadata.name === name && !metadata.deletionTimestamp,
  );
  return [
    ...volumes.map(({ VolumeId }) => `${VolumeId} is left`),
    ...[...pvs, ...namespaces].map(({ metadata }) => `${metadata.name} is left`),
  ];
}

/** Runs the command of the note that begins so, after filling in its placeholders. */
export async function runPrinted(sandbox: Sandbox, notes: readonly string[], start: string, edit = (line) => line) {
  const [, command] = /`(.*)`/.exec(notes.find((note) => note.startsWith(start)) ?? '') ?? [];
  if (command === undefined) throw new Error(`no note begins with "${start}":\n${notes.join('\n')}`);
  const { path } = await ensurePart('kubectl');
  const env = { ...process.env, ...sandbox.env, PATH: `${dirname(path)}:${process.env.PATH}` };
  return (await promisify(execFile)('sh', ['-c', edit(command)], { env, cwd: sandbox.dir })).stdout;
}
