/** The Secrets that have changed since the time of the PVC's data. */

import type { Verdict } from '../../../contracts/recovery/plan.ts';
import { tryRead } from '../../engine/retries.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import { listSecretApprovals, listSecretWarnings } from '../../shared/secrets/describe.ts';
import { findChangedSecrets } from '../../shared/secrets/proxies.ts';
import { readVeleroSettings } from '../../shared/velero/proxies.ts';
import type { OperatorFacts, RebindPlanData, RebindRequest } from './model.ts';
import { decideWithOperator } from './operator/decide.ts';
import type { DatabasePlanData } from './operator/model.ts';

type RebindVerdict = Verdict<RebindPlanData | DatabasePlanData>;

/** CloudNativePG sets its passwords from its Secrets, so its members need no comparison. */
export async function withSecretFacts(
  request: RebindRequest,
  facts: OperatorFacts,
  { recoveryId, workflowId }: ScenarioContext,
): Promise<OperatorFacts> {
  const { input, returnsWith, returnedSecrets } = request;
  const { secrets } = facts.cluster;
  if (secrets === undefined || facts.database || (returnsWith && !returnedSecrets)) return facts;
  const verdict = decideWithOperator(request, facts, Date.now());
  if (verdict.kind !== 'proceed' || 'route' in verdict.work || verdict.work.dataFrom === 'now') return facts;
  const { cluster, region, bucket, namespace, claim, companions = [], dataFrom } = verdict.work;
  if (dataFrom === 'unknown') return { ...facts, secretsUnread: 'the time of the data is unknown' };
  const read = await tryRead(async () =>
    findChangedSecrets({
      cluster,
      recoveryId,
      workflowId,
      veleroNamespace: (await readVeleroSettings({ cluster })).veleroNamespace,
      lists: { region, bucket },
      namespace,
      pvcs: returnsWith ?? [claim, ...companions.map((one) => one.claim)],
      secrets,
      exempt: returnedSecrets ?? [],
      dataAt: Date.parse(dataFrom),
      ...(input.changedSecrets && { changedSecrets: input.changedSecrets }),
    }),
  );
  if (read.kind !== 'answer') return { ...facts, secretsUnread: read.because };
  return read.answer === null ? facts : { ...facts, secrets: read.answer };
}

/** Pure. */
export function withSecretPlan(verdict: RebindVerdict, { secrets, secretsUnread }: OperatorFacts): RebindVerdict {
  if (verdict.kind !== 'proceed' || 'route' in verdict.work) return verdict;
  const { work, draft } = verdict;
  const approvalBecause = [draft.approvalBecause ?? [], listSecretApprovals(secrets)].flat().join('; ');
  const unread = secretsUnread
    ? [`The pod's Secrets were not checked for changes since the restored data: ${secretsUnread}`]
    : [];
  const warnings = [...draft.warnings, ...listSecretWarnings(secrets), ...unread];
  return {
    ...verdict,
    work: { ...work, ...(secrets && { secrets }) },
    draft: { ...draft, warnings, ...(approvalBecause !== '' && { approvalBecause }) },
  };
}
