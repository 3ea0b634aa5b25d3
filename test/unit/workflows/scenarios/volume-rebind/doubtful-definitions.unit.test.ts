import { expect, it } from 'vitest';
import type { KubernetesDefinition } from '../../../../../activities/kubernetes/api/objects.ts';
import type { Verdict } from '../../../../../contracts/recovery/plan.ts';
import { buildPlan } from '../../../../../workflows/engine/build-plan.ts';
import { requireApprovalIfUnsigned } from '../../../../../workflows/scenarios/volume-rebind/decide.ts';
import type { RebindPlanData } from '../../../../../workflows/scenarios/volume-rebind/model.ts';
import { claim, gone, proceeding } from './rebind-facts.ts';

const draft = { summary: '', recoveryPoint: { seconds: 0, basis: '' }, preconditions: [], warnings: [] };
const proceed: Verdict<RebindPlanData> = { kind: 'proceed', reason: '', work: {} as RebindPlanData, draft };

it('definitions that anybody could have written need an approval, whatever the policy says', () => {
  const verdict = requireApprovalIfUnsigned(proceed, { savedByAnybody: 's3://artefacts/definitions/x.yaml' });
  expect(verdict).toMatchObject({
    draft: { approvalBecause: expect.stringContaining('s3://artefacts/definitions/x.yaml') },
  });
});

it('what else needs an approval is told before', () => {
  const because = (approvalBecause: string) => {
    const verdict = requireApprovalIfUnsigned(
      { ...proceed, draft: { ...draft, approvalBecause } },
      { savedByAnybody: 's3://x' },
    );
    return verdict.kind === 'proceed' ? verdict.draft.approvalBecause : verdict.kind;
  };
  expect(because('its volume may be another one')).toMatch(/^its volume may be another one; .* s3:\/\/x are unsigned/);
  expect(requireApprovalIfUnsigned(proceed, { savedByAnybody: 's3://x' })).toMatchObject({
    draft: { approvalBecause: expect.stringMatching(/^the saved definitions .* unsigned/) },
  });
});

it('definitions that a recovery saved, or none, need nothing more', () => {
  expect(requireApprovalIfUnsigned(proceed, {})).toBe(proceed);
});

it('definitions that are swapped after the approval make another plan: what is applied is part of it', () => {
  const hashOf = (labels: Record<string, string>) => {
    const definition = { ...claim.definition, apiVersion: 'v1', metadata: { ...claim.definition.metadata, labels } };
    const { work, draft } = proceeding({ seen: gone, saved: [definition as unknown as KubernetesDefinition] });
    return buildPlan('volume-rebind', work, draft, []).hash;
  };
  expect(hashOf({ tier: 'db' })).toBe(hashOf({ tier: 'db' }));
  expect(hashOf({ tier: 'db' })).not.toBe(hashOf({ tier: 'planted' }));
});
