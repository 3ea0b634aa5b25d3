/** The features that an installation can have. Each is one manifest in `deploy/rbac`, bound to the group `rekindle:<feature>`. */

export const featureNames = [
  'cluster-recovery',
  'volume-rebind',
  'claim-staging',
  'consistency-check',
  'restore-test',
  'node-replacement',
  'zone-evacuation',
  'etcd-restore',
  'namespace-restore',
  'namespace-restore-existing',
  'namespace-restore-kasten',
  'cross-cluster-restore',
  'cluster-backup',
  'cluster-backup-kasten',
  'config-backup',
  'config-restore',
  'recovery-drill-source',
  'recovery-drill',
  'cleanup',
] as const;

export type Feature = (typeof featureNames)[number];

interface FeatureFacts {
  /** Its most sensitive permissions. Completes "The role can". */
  readonly allows: string;
  /** The features without which it does nothing. */
  readonly needs?: readonly Feature[];
  /** Its permissions are enough to become cluster-admin. */
  readonly escalates?: true;
  readonly isOptIn?: true;
}

export const features: Readonly<Record<Feature, FeatureFacts>> = {
  'cluster-recovery': {
    allows: 'list nodes, volumes and workloads',
    needs: ['node-replacement', 'zone-evacuation', 'namespace-restore-existing'],
  },
  'volume-rebind': { allows: 'delete PVCs, PVs and pods, patch workloads, and exec into pods', escalates: true },
  'claim-staging': { allows: 'create and delete namespaces and pods', escalates: true },
  'consistency-check': { allows: 'exec into pods', escalates: true },
  'restore-test': {
    allows: 'create PVs and PriorityClasses, and read and create Secrets',
    needs: ['claim-staging', 'consistency-check', 'cluster-backup'],
    escalates: true,
  },
  'node-replacement': { allows: 'taint and delete nodes, and delete pods' },
  'zone-evacuation': { allows: 'taint nodes, delete pods and PVs, and exec into pods', escalates: true },
  'etcd-restore': { allows: 'read every Secret, and create pods in kube-system', escalates: true },
  'namespace-restore': { allows: 'read every Secret, exec into pods, and patch admission webhooks', escalates: true },
  'namespace-restore-existing': {
    allows: 'create, change and delete built-in objects in every namespace',
    needs: ['namespace-restore', 'volume-rebind'],
    escalates: true,
  },
  'namespace-restore-kasten': {
    allows: 'restore into any namespace with Kasten K10',
    needs: ['namespace-restore'],
    escalates: true,
    isOptIn: true,
  },
  'cross-cluster-restore': { allows: 'read every Secret, and restore backups of other clusters', escalates: true },
  'cluster-backup': { allows: 'create Velero backups and schedules, and download backups with their Secrets' },
  'cluster-backup-kasten': { allows: 'run any Kasten K10 policy', needs: ['cluster-backup'], isOptIn: true },
  'config-backup': { allows: 'read RBAC objects and the Secrets in kube-system' },
  'config-restore': { allows: 'grant any permission', needs: ['config-backup'], escalates: true },
  'recovery-drill-source': { allows: 'read what a drill compares its copy with' },
  'recovery-drill': {
    allows: 'delete namespaces, workloads and CRDs',
    needs: ['cross-cluster-restore'],
    escalates: true,
    isOptIn: true,
  },
  cleanup: { allows: 'delete PVs, and change their reclaim policies', needs: ['cluster-backup'], isOptIn: true },
};

export function getGroup(feature: Feature): string {
  return `rekindle:${feature}`;
}

/** A group grants nothing until its manifest is applied, so an identity can have them all. */
export const allGroups: readonly string[] = featureNames.map(getGroup);

/** Adds the features that the given ones need. */
export function expandFeatures(chosen: readonly Feature[]): readonly Feature[] {
  const needed = chosen.flatMap((feature) => [feature, ...expandFeatures(features[feature].needs ?? [])]);
  return featureNames.filter((feature) => needed.includes(feature));
}

interface FeatureChoice {
  readonly kind: 'eks' | 'self-managed';
  readonly features?: readonly Feature[] | undefined;
  readonly drill?: boolean | undefined;
}

/** The features of a cluster. The default covers every command of docs/on-call.md, and the backups that they restore. */
export function listFeatures({ kind, features: chosen, drill = false }: FeatureChoice): readonly Feature[] {
  if (chosen !== undefined) return expandFeatures(chosen);
  return featureNames.filter((feature) => {
    if (feature === 'etcd-restore') return kind === 'self-managed';
    return feature === 'recovery-drill' ? drill : !features[feature].isOptIn;
  });
}
