/** The Velero objects of a backup policy. Pure. */

import type { BackupPolicyFacts } from '../../../activities/admission/contract.ts';
import type { VeleroInstallation } from '../../../activities/velero/backup/contract.ts';
import { volumePolicyPrefix } from '../../../contracts/backup-scope.ts';
import { ebsDriver } from '../../../contracts/ebs-driver.ts';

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

export interface PolicyObjects {
  readonly volumePolicy: { readonly name: string; readonly text: string };
  /** If `spec` is null, the Schedule must not exist. */
  readonly schedule: { readonly name: string; readonly spec: Readonly<Record<string, unknown>> | null };
}

/** The volume policy and the Schedule that Velero needs for a policy. Pure. */
export function planPolicyObjects(
  policy: BackupPolicyFacts,
  installation: VeleroInstallation,
  template: Readonly<Record<string, unknown>>,
): PolicyObjects {
  const { name, schedule } = policy;
  return {
    volumePolicy: { name: volumePolicyName(name), text: volumePolicy(policy, installation) },
    schedule: {
      name: scheduleName(name),
      spec: schedule === null ? null : { schedule, template, useOwnerReferencesInBackup: false },
    },
  };
}
