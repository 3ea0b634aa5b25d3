/** Whether the agent can write where a restore writes. Checked before anything is stopped. Changes nothing. */
import { accessSync, constants, existsSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import type { MemberPlaces } from './data/member-places.ts';
import type { Host } from './host.ts';

/** The path itself, or the ancestor in which it would be created. */
export function nearestExisting(path: string): string {
  return existsSync(path) || dirname(path) === path ? path : nearestExisting(dirname(path));
}

/** The first directory that the agent can neither write to nor create, with the cause and the fix. Null when all are writable. */
export function findUnwritable({ settings }: Host, { data, log }: MemberPlaces): string | null {
  const directories = [
    data,
    ...(log === null ? [] : [dirname(log)]),
    settings.manifests,
    settings.parked,
    settings.scratch,
  ];
  for (const directory of directories) {
    const cause = findCause(nearestExisting(directory));
    if (cause === null) continue;
    const fix =
      settings.daemonSet === undefined
        ? `install the current rekindle-agent.service (ReadWritePaths must cover ${dirname(directory)}), then run ` +
          '`systemctl daemon-reload && systemctl restart rekindle-agent`'
        : `mount ${dirname(directory)} into the pods of DaemonSet ${settings.daemonSet}, then restart the agent's container`;
    return `the agent cannot write to ${directory}: ${cause}. If the directory is writable on the host, ${fix}`;
  }
  return null;
}

function findCause(existing: string): string | null {
  try {
    const stats = statSync(existing);
    if (!stats.isDirectory()) return `${existing} is not a directory`;
    // A bind mount outlives its source, and nothing can be created in it.
    if (stats.nlink === 0) return `${existing} is a mount of a deleted directory`;
    accessSync(existing, constants.W_OK | constants.X_OK);
    return null;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    return code === 'EROFS' ? `${existing} is mounted read-only` : `access to ${existing} fails with ${code}`;
  }
}
