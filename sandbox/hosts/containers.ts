import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isRunning } from '../processes/process-identity.ts';
import { waitFor } from '../processes/wait-for.ts';
import type { HostDirectory } from './host-directory.ts';

/** One static pod's container as the host supervisor last saw it. Times are ISO 8601. */
export interface ContainerRecord {
  /** The container's name, which is also its pod's: `etcd`, `kube-apiserver`, ... */
  readonly name: string;
  readonly namespace: string;
  /** As the kubelet gives it to a pod of a file: a digest of its manifest. */
  readonly uid: string;
  /** 64 hexadecimal digits, a new one with each start. */
  readonly id: string;
  readonly image: string;
  readonly state: 'running' | 'exited';
  readonly attempt: number;
  readonly pid: number;
  readonly startTime: string;
  readonly startedAt: string;
  readonly exitCode?: number;
  readonly finishedAt?: string;
}

/** All containers of the host, newest attempt of each name; an empty list before the supervisor's first start. */
export function readContainers(host: HostDirectory, file = host.containersFile): ContainerRecord[] {
  try {
    return (JSON.parse(readFileSync(file, 'utf8')) as ContainerRecord[]).filter((record) => !isRemoved(host, record));
  } catch {
    return [];
  }
}

export function isRemoved(host: HostDirectory, { id }: ContainerRecord): boolean {
  return existsSync(join(host.removedContainers, id));
}

/** As `crictl rm`: false for a running container, which stays. */
export function removeContainer(host: HostDirectory, record: ContainerRecord): boolean {
  if (record.state === 'running' && isRunning(record)) return false;
  mkdirSync(host.removedContainers, { recursive: true });
  writeFileSync(join(host.removedContainers, record.id), '');
  return true;
}

/** What an operator does after a repair, so that the kubelet does not wait out its crash back-off. */
export function removeExitedContainers(host: HostDirectory): void {
  for (const record of readContainers(host)) removeContainer(host, record);
}

/** The container of that name when its process runs, whatever the supervisor's file says. */
export function runningContainer(host: HostDirectory, name: string): ContainerRecord | undefined {
  return readContainers(host).find(
    (container) => container.name === name && container.state === 'running' && isRunning(container),
  );
}

export async function waitUntilContainerIsGone(host: HostDirectory, name: string, timeoutMs: number): Promise<void> {
  await waitFor(`the end of ${name} on ${host.name}`, () => runningContainer(host, name) === undefined, { timeoutMs });
}
