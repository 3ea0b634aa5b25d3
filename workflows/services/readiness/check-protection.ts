import type { ScenarioContext } from '../../engine/scenario.ts';
import type { ProtectionCheck } from '../../shared/restore-points/list-restore-points.ts';
import { readControlPlane } from './assess.ts';
import { evaluateReadiness } from './evaluate.ts';
import { byPriority } from './objectives.ts';
import { listObstacles } from './obstacles.ts';
import { readProtection } from './read-protection.ts';

/** A planner: the readiness check without its plans, for `rekindle backups`. A null namespace means all critical ones. */
export async function checkProtection(
  { cluster, namespace }: { readonly cluster: string; readonly namespace: string | null },
  context: ScenarioContext,
): Promise<ProtectionCheck> {
  const controlPlane = await readControlPlane({ cluster });
  const inScope = controlPlane.criticalNamespaces.filter(({ name }) => name === (namespace ?? name));
  const { seen, copies } = await readProtection(cluster, byPriority(inScope), context);
  // Only a plan shows whether a K10 restore point makes up for Velero.
  const ofKasten = new Set(
    copies.kasten.kind === 'answer' ? copies.kasten.answer.points.map((one) => one.namespace) : [],
  );
  const facts = {
    controlPlane: { ...controlPlane, criticalNamespaces: inScope.filter(({ name }) => !ofKasten.has(name)) },
    recoveryPointTargetSeconds: context.settings.targets.recoveryPointSeconds,
    etcd: null,
    backups: { kind: 'answer', answer: seen },
    storage: [],
    proofs: [],
  } as const;
  const { findings = [], applications = [] } = evaluateReadiness(cluster, facts, Date.now()).protection ?? {};
  const ofApplications = findings.filter((finding) => finding.applications.length > 0);
  return { findings: ofApplications, applications, obstacles: listObstacles(seen) };
}
