import type { BackupPolicyFacts } from '../../../activities/admission/contract.ts';
import type { VeleroInstallation } from '../../../activities/velero/backup/contract.ts';
import { volumePolicyPrefix } from '../../../contracts/backup-scope.ts';
import { ebsDriver } from '../../../contracts/ebs-driver.ts';
import type { Precondition } from '../../../contracts/recovery/plan.ts';
import { groupBy } from '../../../lib/objects.ts';
import { plural } from '../../../lib/text.ts';
import type { ExposedClaim } from '../../shared/restore-points/contract.ts';
import { claimsWithData, exposedClaims } from '../../shared/restore-points/exposed-claims.ts';
import { isUsablePoint } from '../../shared/restore-points/kasten-points.ts';
import { pointsOf } from '../../shared/restore-points/points.ts';
import { findCoveringBackups } from '../../shared/velero/coverage.ts';
import type { BackupFacts } from './model.ts';

/** Per precondition. `rekindle backups` lists all. */
const mostNamed = 20;

/** The protection of PVCs across all tools before the backup. Empty if the tools were not queried. */
export function copyConditions({ standing, copies, saved, health }: BackupFacts): readonly Precondition[] {
  if (standing === null || copies === undefined) return [];
  const locations = { kind: 'answer', answer: health.locations } as const;
  const facts = { ...copies, standing, saved, locations };
  const exposed = exposedClaims(facts, pointsOf(facts, []));
  const { length } = claimsWithData(standing.claims);
  const condition = (name: string, lacking: readonly ExposedClaim[], fix: string): Precondition => {
    const named = lacking.slice(0, mostNamed).map(({ claim, because }) => `${claim} (${because})`);
    const description = named.length === 0 ? '' : `: ${named.join('; ')}`;
    const detail = `${length - lacking.length} of ${plural(length, 'PVC')}${description}`;
    return { name, blocking: false, fix, met: lacking.length === 0, detail };
  };
  return [
    condition(
      'PVCs with a usable copy from any tool',
      exposed.filter(({ domain }) => domain === null),
      'Add the listed PVCs to a backup policy that takes snapshots or file system backups.',
    ),
    condition(
      "PVCs with a copy outside the cluster's region",
      exposed,
      'Add `copies` to the backup policy, or move the data to a backup bucket in another region.',
    ),
  ];
}

/** Which tool backs up the objects of each namespace. */
export function toolConditions({ standing, copies }: BackupFacts): readonly Precondition[] {
  if (standing === null || copies === undefined) return [];
  const { kasten } = copies;
  const byVelero = findCoveringBackups(standing);
  const points = kasten.kind === 'answer' ? kasten.answer.points : [];
  const byKasten = new Set(
    points.filter((point) => isUsablePoint(point) && !point.imported).map(({ namespace }) => namespace),
  );
  const toolsOf = (name: string) =>
    [byVelero.has(name) && 'Velero', byKasten.has(name) && 'Kasten K10'].filter(Boolean).join(' and ') || 'none';
  const groups = groupBy(standing.namespaces, toolsOf);
  const lines = [...groups].map(
    ([tools, names]) => `${tools} (${names.length}): ${names.slice(0, mostNamed).join(', ')}`,
  );
  const detail = [...lines, ...(kasten.kind === 'answer' ? [] : ['Kasten K10 could not be read'])].join('; ');
  return [
    {
      name: 'namespaces protected by a backup tool',
      blocking: false,
      fix: 'Add the namespaces listed under `none` to a Velero or Kasten K10 policy.',
      met: !groups.has('none'),
      detail,
    },
  ];
}

const componentLabel = 'app.kubernetes.io/component';

/** Volume types without snapshots, as Velero's volume policies name them. */
const withoutSnapshots = ['local', 'hostPath', 'nfs', 'cephfs', 'glusterfs'] as const;
export function volumePolicyName(policy: string): string {
  return `${volumePolicyPrefix}${policy}`;
}

export function scheduleName(policy: string): string {
  return `rekindle-${policy}`;
}

/** The spec of the policy's Backup, which is also the template of its Schedule. */
export function backupSpec(
  { name, namespaces, excludedComponents, ttlHours, moveSnapshotData, clusterResources }: BackupPolicyFacts,
  location: string,
  { volumeLocations }: Pick<VeleroInstallation, 'volumeLocations'>,
): Record<string, unknown> {
  const selector = {
    matchExpressions: [{ key: componentLabel, operator: 'NotIn', values: [...excludedComponents] }],
  };
  return {
    storageLocation: location,
    ...(volumeLocations.length === 0 ? {} : { volumeSnapshotLocations: onePerProvider(volumeLocations) }),
    includedNamespaces: namespaces === null ? ['*'] : [...namespaces],
    ...(clusterResources === undefined
      ? { includedResources: ['*'], includeClusterResources: true }
      : { includedClusterScopedResources: [...clusterResources] }),
    ...(excludedComponents.length === 0 ? {} : { labelSelector: selector }),
    snapshotVolumes: true,
    ...(moveSnapshotData && { snapshotMoveData: true }),
    defaultVolumesToFsBackup: false,
    resourcePolicy: { kind: 'configmap', name: volumePolicyName(name) },
    csiSnapshotTimeout: '10m0s',
    itemOperationTimeout: '4h0m0s',
    ttl: `${ttlHours}h0m0s`,
  };
}

/** Velero accepts one location per provider. The first by name is chosen, so that the result is stable. */
function onePerProvider(locations: VeleroInstallation['volumeLocations']): string[] {
  const chosen = new Map<string, string>();
  for (const { name, provider } of [...locations].sort((one, other) => one.name.localeCompare(other.name))) {
    if (!chosen.has(provider)) chosen.set(provider, name);
  }
  return [...chosen.values()];
}

/**
 * Velero's volume policy as JSON, which is valid YAML. The first matching condition wins. Volumes without snapshots
 * get a file system backup if that is wanted and possible, and are skipped otherwise, because an impossible action
 * makes the backup PartiallyFailed.
 */
export function volumePolicy(policy: BackupPolicyFacts, installation: VeleroInstallation): string {
  const files = policy.fileSystemVolumes && installation.nodeAgent !== null;
  const otherwise = files ? 'fs-backup' : 'skip';
  const drivers = installation.csiFeature ? installation.snapshotDrivers : [ebsDriver];
  const rules = [
    ...drivers.map((driver) => ({ conditions: { csi: { driver } }, action: { type: 'snapshot' } })),
    { conditions: { volumeTypes: ['awsElasticBlockStore'] }, action: { type: 'snapshot' } },
    { conditions: { volumeTypes: ['csi'] }, action: { type: otherwise } },
    { conditions: { volumeTypes: withoutSnapshots }, action: { type: otherwise } },
  ];
  return JSON.stringify({ version: 'v1', volumePolicies: rules }, null, 2);
}
