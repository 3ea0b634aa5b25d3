import type { BackupPolicyFacts } from '../../../activities/admission/contract.ts';
import type { VeleroInstallation } from '../../../activities/velero/backup/contract.ts';
import { ebsDriver } from '../../../contracts/ebs-driver.ts';
import type { Precondition } from '../../../contracts/recovery/plan.ts';
import { grouped } from '../../../lib/objects.ts';
import type { ExposedClaim } from '../../shared/restore-points/contract.ts';
import { claimsWithData, exposedClaims } from '../../shared/restore-points/exposed-claims.ts';
import { isUsablePoint } from '../../shared/restore-points/kasten-points.ts';
import { pointsOf } from '../../shared/restore-points/points.ts';
import { coveringBackups } from '../../shared/velero/coverage.ts';
import type { BackupFacts } from './model.ts';

/** Named in one condition; `rekindle backups` has all of them. */
const mostNamed = 20;

/** What would be lost of the claims over all tools, as it stands before the backup. None where nobody was asked. Pure. */
export function copyConditions({ standing, copies, saved, health }: BackupFacts): readonly Precondition[] {
  if (standing === null || copies === undefined) return [];
  const locations = { kind: 'answer', answer: health.locations } as const;
  const facts = { ...copies, standing, saved, locations };
  const exposed = exposedClaims(facts, pointsOf(facts, []));
  const { length } = claimsWithData(standing.claims);
  const condition = (name: string, lacking: readonly ExposedClaim[], fix: string): Precondition => {
    const named = lacking.slice(0, mostNamed).map(({ claim, because }) => `${claim} (${because})`);
    const told = named.length === 0 ? '' : `: ${named.join('; ')}`;
    const detail = `${length - lacking.length} of ${length} claims${told}`;
    return { name, blocking: false, fix, met: lacking.length === 0, detail };
  };
  return [
    condition(
      'claims with a usable copy by any tool',
      exposed.filter(({ domain }) => domain === null),
      'Add the listed PVCs to a backup policy that takes snapshots or file system backups.',
    ),
    condition(
      "claims with a copy outside of the cluster's region",
      exposed,
      'Copy the snapshots to another region, or move their data to a backup bucket in another region.',
    ),
  ];
}

/** Which tool holds the objects of each namespace. Pure. */
export function toolConditions({ standing, copies }: BackupFacts): readonly Precondition[] {
  if (standing === null || copies === undefined) return [];
  const { kasten } = copies;
  const byVelero = coveringBackups(standing);
  const points = kasten.kind === 'answer' ? kasten.answer.points : [];
  const byKasten = new Set(
    points.filter((point) => isUsablePoint(point) && !point.imported).map(({ namespace }) => namespace),
  );
  const toolsOf = (name: string) =>
    [byVelero.has(name) && 'Velero', byKasten.has(name) && 'Kasten K10'].filter(Boolean).join(' and ') || 'none';
  const groups = grouped(standing.namespaces, toolsOf);
  const lines = [...groups].map(
    ([tools, names]) => `${tools} (${names.length}): ${names.slice(0, mostNamed).join(', ')}`,
  );
  const detail = [...lines, ...(kasten.kind === 'answer' ? [] : ['Kasten K10 was not read'])].join('; ');
  return [
    {
      name: 'namespaces that a tool protects',
      blocking: false,
      fix: 'Add the namespaces listed under `none` to a Velero or Kasten K10 policy.',
      met: !groups.has('none'),
      detail,
    },
  ];
}

const componentLabel = 'app.kubernetes.io/component';

/** Volumes that live on one node or server and have no snapshots. Names of Velero's volume policies. */
const withoutSnapshots = ['local', 'hostPath', 'nfs', 'cephfs', 'glusterfs'] as const;
export function volumePolicyName(policy: string): string {
  return `rekindle-volumes-${policy}`;
}

export function scheduleName(policy: string): string {
  return `rekindle-${policy}`;
}

/** Spec of a Backup by the policy, and the template of its Schedule. Pure. */
export function backupSpec(
  { name, namespaces, excludedComponents, ttlHours, moveSnapshotData }: BackupPolicyFacts,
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
    includedResources: ['*'],
    includeClusterResources: true,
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

/** Velero takes one location of each provider; of several the first by name, so that a repeat says the same. */
function onePerProvider(locations: VeleroInstallation['volumeLocations']): string[] {
  const chosen = new Map<string, string>();
  for (const { name, provider } of [...locations].sort((one, other) => one.name.localeCompare(other.name))) {
    if (!chosen.has(provider)) chosen.set(provider, name);
  }
  return [...chosen.values()];
}

/**
 * Velero's volume policy, JSON, which is YAML: the first condition that fits a volume decides. What has no snapshots is saved by
 * its files where that is wanted and can be done, and left out elsewhere: a backup that is told to do what cannot be done ends
 * PartiallyFailed. Pure.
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
