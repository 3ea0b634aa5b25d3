/**
 * Checks during each backup that the hosts could run a restore. Problems are cheap to fix now, and the members cannot
 * be queried once they are down.
 */
import type { HostFacts } from '../../../activities/etcd/agent/host/contract.ts';
import type { PlannedPrecondition, Precondition } from '../../../contracts/recovery/plan.ts';
import { diskSpacePrecondition } from '../../shared/etcd/alarms.ts';
import type { HostReading } from '../../shared/etcd/host-state.ts';
import { checkRestoreTool, findHostProblems, runsWithoutDataDirectory } from '../../shared/etcd/refusals.ts';

const namePrefix = 'a restore could work on ';

/** One non-blocking precondition per inventory host. `saved` is the host that is backed up. */
export function restorePreconditions(hosts: readonly HostReading[], saved: HostFacts): readonly Precondition[] {
  return hosts.map((seen) => {
    const against =
      seen.facts === null ? [`its agent could not be queried (${seen.why})`] : listRestoreProblems(seen.facts, saved);
    const { toolVersion = '' } = seen.facts?.etcd ?? {};
    const detail = `etcdutl ${toolVersion} matches the member, the keys match those of ${saved.host}, and there is enough disk space`;
    const met = against.length === 0;
    return {
      name: `${namePrefix}${seen.host}`,
      problem: `a restore would fail on ${seen.host}`,
      blocking: false,
      fix: `Correct the listed findings on ${seen.host}, then check it with \`rekindle doctor\`.`,
      met,
      detail: met ? detail : against.join('; '),
    };
  });
}

function listRestoreProblems(facts: HostFacts, saved: HostFacts): readonly string[] {
  const { etcd, kubernetesVersion, encryptionKeys, serviceAccountKey } = facts;
  // A restore needs space for the download, the restored data and etcd's next writes.
  const space = diskSpacePrecondition(facts, (saved.etcd.status?.dbBytes ?? 0) * 3);
  const missing = saved.encryptionKeys.filter((key) => !encryptionKeys.includes(key));
  const pinned = 'is pinned only by digest: add a version tag, because a stopped pod cannot report its version';
  const tool = checkRestoreTool(facts);
  return [
    ...findHostProblems([facts]).map(({ found }) => found),
    ...(tool === null ? [] : [`${tool.found}: install etcdutl 3.5.10 or later, of the member's minor version`]),
    ...(runsWithoutDataDirectory(facts) ? ['its etcd data directory was deleted or moved: run etcd-restore'] : []),
    ...(etcd.version === null ? [`the etcd image ${pinned}`] : []),
    ...(kubernetesVersion === null ? [`the API server image ${pinned}`] : []),
    ...(missing.length > 0 ? [`it lacks the encryption key ${missing.join(', ')} of ${saved.host}`] : []),
    ...(serviceAccountKey === null ? ['its service account key cannot be read'] : []),
    ...(serviceAccountKey !== null && saved.serviceAccountKey !== null && serviceAccountKey !== saved.serviceAccountKey
      ? [`its service account key differs from that of ${saved.host}`]
      : []),
    ...(space.met ? [] : [space.detail]),
  ];
}

/** Whether a precondition of a plan comes from this module. */
export function isRestorePrecondition({ name }: PlannedPrecondition): boolean {
  return name.startsWith(namePrefix);
}
