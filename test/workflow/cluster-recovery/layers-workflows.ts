/** The real steps, checks and report of a recovery by layers, over recoveries of claims that do next to nothing. */

import { proxyActivities } from '@temporalio/workflow';
import type { RecoveryInput } from '../../../contracts/recovery/input.ts';
import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import type { ContinueAsNewState } from '../../../workflows/engine/carry.ts';
import { changing, reading } from '../../../workflows/engine/retries.ts';
import { runRecovery } from '../../../workflows/engine/run-recovery.ts';
import type { Scenario } from '../../../workflows/engine/scenario.ts';
import type { ClusterPlanData, ClusterStepState } from '../../../workflows/scenarios/cluster-recovery/model.ts';
import { reportOf } from '../../../workflows/scenarios/cluster-recovery/report.ts';
import { checks } from '../../../workflows/scenarios/cluster-recovery/verify.ts';
import { scenario } from '../../../workflows/scenarios/cluster-recovery/workflow.ts';
import type { VolumeRebindInput } from '../../../workflows/scenarios/volume-rebind/contract.ts';

export interface ClaimActivities {
  /** Changes whenever the claim would be recovered in another way. */
  inspect(claim: string): Promise<number>;
  mend(claim: string): Promise<string>;
  forsake(claim: string): Promise<string>;
}

const { inspect } = proxyActivities<ClaimActivities>(reading);
const { mend, forsake } = proxyActivities<ClaimActivities>({ ...changing, retry: { maximumAttempts: 1 } });

const claims: Scenario<VolumeRebindInput, number, { claim: string; version: number }, object> = {
  slug: 'volume-rebind',
  target: ({ pvc }) => `claim ${pvc}`,
  assess: ({ input }) => inspect(input.pvc),
  decide: ({ input: { pvc: claim } }, version) => ({
    kind: 'proceed',
    reason: 'it is lost',
    work: { claim, version },
    draft: {
      summary: `mend ${claim}`,
      recoveryPoint: { seconds: 60 * version, basis: `snapshot ${version}` },
      preconditions: [],
      warnings: [],
    },
  }),
  scopes: () => [],
  memory: () => ({}),
  steps: ({ claim }) => [
    {
      id: 'mend',
      title: `Mend ${claim}`,
      target: claim,
      effect: 'change',
      expectedSeconds: 1,
      skippable: false,
      undo: { kind: 'revert', title: `Forsake ${claim}`, run: () => forsake(claim) },
      run: () => mend(claim),
    },
    {
      id: 'look',
      title: `Look at ${claim}`,
      target: claim,
      effect: 'read',
      expectedSeconds: 1,
      skippable: false,
      undo: null,
      run: async () => `version ${await inspect(claim)}`,
    },
  ],
  verify: ({ claim }) => [
    {
      claim: 'bound',
      target: claim,
      run: async () => ({ claim: 'bound', target: claim, outcome: 'proved', detail: 'it is', source: 'eyes' }),
    },
  ],
};

export async function volumeRebind(input: VolumeRebindInput, carry?: ContinueAsNewState): Promise<RecoveryResult> {
  return runRecovery(claims, input, carry);
}

export { volumeRebind as namespaceRestore, volumeRebind as nodeReplacement };

interface WholeInput extends RecoveryInput {
  readonly work: ClusterPlanData;
}

const whole: Scenario<WholeInput, null, ClusterPlanData, ClusterStepState> = {
  slug: 'cluster-recovery',
  target: ({ cluster }) => `cluster ${cluster}`,
  assess: async () => null,
  decide: ({ input }) => ({
    kind: 'proceed',
    reason: 'claims are lost',
    work: input.work,
    draft: {
      summary: 'recover the claims',
      recoveryPoint: { seconds: null, basis: 'each by itself' },
      preconditions: [],
      warnings: [],
    },
  }),
  scopes: () => [],
  memory: () => ({ ended: {}, through: [], times: {}, timeline: [] }),
  steps: scenario.steps,
  verify: checks,
  report: reportOf,
};

export async function clusterRecovery(input: WholeInput, carry?: ContinueAsNewState): Promise<RecoveryResult> {
  return runRecovery(whole, input, carry);
}
