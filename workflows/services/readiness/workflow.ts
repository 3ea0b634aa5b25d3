import { patched } from '@temporalio/workflow';
import type { RunbookStanding } from '../../../contracts/runbook.ts';
import { ownIdentity, runReadOnlyWorkflow } from '../../engine/read-only-workflow.ts';
import { asked } from '../../engine/retries.ts';
import { onlyLooking, type ScenarioContext } from '../../engine/scenario.ts';
import { readRunbookStanding } from '../runbook/proxies.ts';
import { acceptedProofs, admitRecovery, readControlPlane, seeEtcd, seeStorage } from './assess.ts';
import type { ClusterReadiness, ReadinessInput } from './contract.ts';
import type { ReadinessFacts } from './facts.ts';
import { judge } from './judge.ts';
import { byPriority } from './judge-namespaces.ts';
import { seeBackups } from './see-backups.ts';

export function clusterReadiness(input: ReadinessInput): Promise<ClusterReadiness> {
  return runReadOnlyWorkflow(async (report) => {
    const judged = judge(input.cluster, await see(input, report), Date.now());
    return patched('readiness-of-runbook') ? { ...judged, runbook: await seeRunbook(input.cluster) } : judged;
  });
}

async function seeRunbook(cluster: string): Promise<RunbookStanding> {
  const seen = await asked(() => readRunbookStanding({ cluster }));
  return seen.kind === 'answer' ? seen.answer : { state: 'unknown', detail: `${seen.because}. ${seen.next}` };
}

async function see({ cluster, proofs }: ReadinessInput, report: (what: string) => void): Promise<ReadinessFacts> {
  const controlPlane = await readControlPlane({ cluster });
  // Admission resolves the cluster's settings.
  const { settings } = await admitRecovery({ slug: 'cluster-recovery', input: { cluster, dryRun: true } });
  const context: ScenarioContext = { ...ownIdentity(), settings, report, ...onlyLooking };
  report('etcd and the backups');
  const critical = byPriority(controlPlane.criticalNamespaces);
  const [etcd, backups] = await Promise.all([
    controlPlane.kind === 'eks' ? null : seeEtcd(cluster, context),
    asked(() => seeBackups(cluster, critical, context)),
  ]);
  return {
    controlPlane,
    recoveryPointTargetSeconds: settings.targets.recoveryPointSeconds,
    etcd,
    backups,
    storage: backups.kind === 'answer' ? await seeStorage(cluster, backups.answer, context) : [],
    // Allows for clock skew between Temporal and the client that listed them.
    proofs: acceptedProofs(proofs, Date.now() + 60_000),
  };
}
