/** Plans the Velero fallback: which namespaces are restored from which backup. */

import type { PlanDraft, Verdict } from '../../../../contracts/recovery/plan.ts';
import { refuse } from '../../../engine/scenario.ts';
import type { PriorityBackup, RestoreFacts, RestorePlanData, VeleroPlanData, VeleroWave } from '../model.ts';

export function planVeleroFallback(
  cluster: string,
  reason: string,
  { controlPlane, backups }: RestoreFacts,
  now: number,
): Verdict<RestorePlanData> {
  if (controlPlane.criticalNamespaces.length === 0) {
    return refuse('no-critical-namespaces', `the inventory names none for ${cluster}`);
  }
  const waves = wavesOf(backups);
  const without = backups.filter(({ found }) => found.backup === null);
  const missing = without.flatMap(({ namespaces }) => namespaces);
  if (waves.length === 0) {
    const others = [...new Set(without.flatMap(({ found }) => found.others))];
    const there = others.length === 0 ? 'there is none at all' : `there is: ${others.join('; ')}`;
    return refuse('no-backup', `${cluster} has no such backup that holds ${missing.join(', ')}; ${there}`);
  }
  const work: VeleroPlanData = { remedy: 'velero', cluster, waves, missing };
  return { kind: 'proceed', reason, work, draft: veleroDraft(work, backups, now) };
}

/**
 * Kinds that others depend on. Workloads are restored with their PVCs, because data can be checked only in a running
 * pod.
 */
const firstKinds = [
  'deployments.apps',
  'statefulsets.apps',
  'services',
  'configmaps',
  'secrets',
  'serviceaccounts',
  'persistentvolumeclaims',
];

/** Two waves per priority, from the same backup: `firstKinds`, then the rest. */
function wavesOf(seen: readonly PriorityBackup[]): readonly VeleroWave[] {
  return seen.flatMap(({ priority, namespaces, found }) => {
    if (found.backup === null) return [];
    const backup = found.backup.name;
    return [
      { id: `restore-first-${priority}`, namespaces, backup, resources: firstKinds },
      { id: `restore-rest-${priority}`, namespaces, backup, resources: null },
    ];
  });
}

function veleroDraft(
  { cluster, waves, missing }: VeleroPlanData,
  seen: readonly PriorityBackup[],
  now: number,
): PlanDraft {
  const rest = waves.filter(({ resources }) => resources === null);
  const each = rest.map(({ namespaces, backup }) => `${namespaces.join(', ')} from ${backup}`);
  const taken = seen.flatMap(({ found }) => (found.backup === null ? [] : [found.backup.startedAt]));
  const oldest = taken.filter((time) => time !== null).sort()[0];
  const lacking = seen.flatMap(({ found: { backup, lacks } }) =>
    backup && lacks ? [`${backup.name} holds ${lacks}`] : [],
  );
  const passed = seen.flatMap(({ found }) => (found.backup === null ? [] : found.others));
  return {
    summary: `the critical namespaces of ${cluster} come back by Velero: ${each.join('; ')}`,
    recoveryPoint: {
      seconds: oldest === undefined ? null : Math.max(0, Math.round((now - Date.parse(oldest)) / 1000)),
      basis: oldest === undefined ? 'no backup says when it was taken' : `the oldest backup was taken at ${oldest}`,
    },
    preconditions: [],
    warnings: [
      'etcd is not restored. Objects outside of these namespaces, and those that were made after the backup, do not come back.',
      'Each wave is a recovery of its own (namespace-restore), with a report of its own; objects that are there stay as they are.',
      ...(missing.length === 0 ? [] : [`No backup holds ${missing.join(', ')}: these namespaces do not come back.`]),
      ...(lacking.length === 0 ? [] : [`Not all that is wanted is in the backups: ${lacking.join('; ')}`]),
      ...(passed.length === 0 ? [] : [`Newer backups that were passed over: ${[...new Set(passed)].join('; ')}`]),
    ],
    ...(seen.some(({ found }) => found.olderHoldsMore === true) && {
      approvalBecause: `older backups cover more than the latest: ${lacking.join('; ')}`,
    }),
  };
}
