import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statfsSync } from 'node:fs';
import { join } from 'node:path';
import { maxPlausibleRevision } from '../../../../contracts/etcd-snapshots.ts';
import { httpsEndpoint } from '../../../../contracts/names.ts';
import { RekindleError } from '../../../../errors/rekindle-error.ts';
import { encryptionKeyIds } from '../../cluster/encryption-keys.ts';
import { readCertificates } from '../host/certificates.ts';
import { readContainers } from '../host/containers.ts';
import type { HostEtcdFacts, HostFacts, PodFacts } from '../host/contract.ts';

import { etcdutl, firstUrl, type Host } from '../host/host.ts';
import { onHost } from '../host/host-paths.ts';
import { findManifest, findManifestProblem } from '../host/manifests.ts';
import { findUnwritable, type MemberPaths, nearestExisting, resolveMemberPaths } from '../host/member-paths.ts';
import { parseInitialCluster, staticPods, versionOfImage } from '../host/static-pod.ts';
import { memberStatus } from '../members/etcd-members.ts';
import { newestRevision } from './bolt-keys.ts';
import { readLogOwner } from './raft-log.ts';

/** Reads everything that a plan needs to know about the host. */
export async function readHostFacts(host: Host, signal?: AbortSignal): Promise<HostFacts> {
  const pods: PodFacts[] = [];
  const containers = await readContainers(host);
  for (const name of staticPods) {
    const manifest = findManifest(host, name)?.place ?? 'missing';
    pods.push({ name, manifest, running: containers(name).running.length > 0 });
  }
  const places = resolveMemberPaths(host);
  const etcd = await etcdFacts(host, typeof places === 'string' ? null : places, signal);
  const doubts = staticPods.filter((name) => name !== 'etcd' && findManifest(host, name) !== null);
  const problems = [
    ...(typeof places === 'string' ? [places] : [findUnwritable(host, places), await findDataMismatch(places, etcd)]),
    ...doubts.map((name) => findManifestProblem(host, name)),
  ].filter((problem) => problem !== null);
  const apiServer = findManifest(host, 'kube-apiserver')?.pod;
  return {
    host: host.settings.host,
    pods,
    etcd,
    kubernetesVersion: apiServer === undefined ? null : versionOfImage(apiServer.image),
    encryptionKeys: encryptionKeys(findEncryptionConfiguration(host), problems),
    serviceAccountKey: digestOf(join(host.settings.pki, 'sa.pub')),
    certificates: readCertificates(host, Date.now()),
    ...(host.settings.daemonSet !== undefined && { agentDaemonSet: host.settings.daemonSet }),
    problems,
  };
}

async function etcdFacts(host: Host, places: MemberPaths | null, signal?: AbortSignal): Promise<HostEtcdFacts> {
  const found = findManifest(host, 'etcd');
  if (found === null)
    throw new RekindleError('host-not-ready', `${host.settings.host}: ${findManifestProblem(host, 'etcd')}`);
  const { flags, image } = found.pod;
  const clientUrl = firstUrl(flags['advertise-client-urls']);
  if (!httpsEndpoint.accepts(clientUrl)) {
    throw new RekindleError(
      'host-not-ready',
      `${host.settings.host}: etcd has no --advertise-client-urls with https://`,
    );
  }
  const [{ stdout }, missingRestoreFlags, status] = await Promise.all([
    etcdutl(host, ['version'], 10, signal),
    findMissingRestoreFlags(host, signal),
    memberStatus(host, clientUrl, signal),
  ]);
  return {
    name: flags.name ?? '',
    peerUrl: firstUrl(flags['initial-advertise-peer-urls']),
    clientUrl,
    initialCluster: parseInitialCluster(flags['initial-cluster'] ?? ''),
    version: versionOfImage(image),
    toolVersion: /etcdutl version: (\S+)/.exec(stdout)?.[1] ?? '',
    missingRestoreFlags,
    dataFound: places !== null && existsSync(join(places.data, 'member')),
    ...(places !== null && !existsSync(places.data) && { dataDirectoryMissing: true }),
    storedRevision: places === null ? null : await readStoredRevision(places.data, status !== null),
    freeBytes: places === null ? 0 : freeBytes(places.data),
    status,
  };
}

/** etcdutl 3.5.0 to 3.5.9 has neither. Its help is read instead of its version, because distributions backport flags. */
const restoreFlags = ['--bump-revision', '--mark-compacted'];

export async function findMissingRestoreFlags(host: Host, signal?: AbortSignal): Promise<string[]> {
  const { stdout, stderr } = await etcdutl(host, ['snapshot', 'restore', '--help'], 10, signal);
  const words = new Set(`${stdout} ${stderr}`.split(/[\s=[]/));
  return restoreFlags.filter((flag) => !words.has(flag));
}

function freeBytes(directory: string): number {
  const { bavail, bsize } = statfsSync(nearestExisting(directory));
  return bavail * bsize;
}

/**
 * Why the data on disk does not belong to the running member, or null. If the member uses a WAL other than the one
 * that a restore would move, its data is elsewhere.
 */
export async function findDataMismatch(
  { data, log }: MemberPaths,
  { status, dataFound, dataDirectoryMissing }: HostEtcdFacts,
): Promise<string | null> {
  // A running container had the directory mounted, so a missing one was deleted or moved. The restore replaces that member.
  if (status === null || dataDirectoryMissing) return null;
  if (!dataFound) {
    return `etcd is running, but ${data} contains no data: the data was deleted while the member was running, or the member uses a different directory than its manifest specifies. Restart only that member to find out which, then start again`;
  }
  const folder = log ?? join(data, 'member', 'wal');
  const owner = await readLogOwner(folder).catch(() => null);
  if (owner === null) return `etcd is running, but its WAL in ${folder} cannot be read`;
  if (owner.memberId === status.memberId && owner.clusterId === status.clusterId) return null;
  return `etcd is running as member ${status.memberId}, but the WAL in ${folder} belongs to member ${owner.memberId}: it uses a different data directory`;
}

/** The host path of the EncryptionConfiguration in the API server's manifest. */
export function findEncryptionConfiguration(host: Host): string | undefined {
  const apiServer = findManifest(host, 'kube-apiserver')?.pod;
  const named = apiServer?.flags['encryption-provider-config'];
  return named && (onHost(apiServer?.mounts ?? [], named) ?? named);
}

function encryptionKeys(file: string | undefined, problems: string[]): string[] {
  if (file === undefined) return [];
  try {
    return encryptionKeyIds(readFileSync(file, 'utf8'));
  } catch {
    problems.push("the API server's EncryptionConfiguration cannot be read");
    return [];
  }
}

function digestOf(file: string): string | null {
  try {
    return createHash('sha256').update(readFileSync(file)).digest('hex');
  } catch {
    return null;
  }
}

/** Each restore leaves one directory, and each costs a few page reads. */
const maxDirectories = 200;

/**
 * Highest revision in the db files under an etcd data directory: the member's own, and the old data that earlier restores moved aside.
 * Null when none can be read. The file of a running member changes while it is read, so it is skipped.
 */
export async function readStoredRevision(data: string, memberRuns: boolean): Promise<number | null> {
  const oldData = [
    ...subdirectories(data, 'by-hand-'),
    ...subdirectories(data, 'rekindle-').flatMap((recovery) => subdirectories(recovery, 'before-')),
  ];
  let highest: number | null = null;
  for (const directory of [...(memberRuns ? [] : [data]), ...oldData.slice(0, maxDirectories)]) {
    const revision = await newestRevision(join(directory, 'member', 'snap', 'db')).catch(() => null);
    // A damaged page can hold any number.
    if (revision !== null && revision < maxPlausibleRevision) highest = Math.max(highest ?? 0, revision);
  }
  return highest;
}

function subdirectories(parent: string, prefix: string): string[] {
  try {
    return readdirSync(parent)
      .filter((name) => name.startsWith(prefix))
      .map((name) => join(parent, name));
  } catch {
    return [];
  }
}
