import { expect, it } from 'vitest';
import type { KubernetesDefinition } from '../../../../../activities/kubernetes/api/objects.ts';
import { buildPlan } from '../../../../../workflows/engine/build-plan.ts';
import { claim, gone, proceeding } from './rebind-facts.ts';

it('requires approval if the saved definitions are unsigned', () => {
  const { draft } = proceeding({ savedByAnybody: 's3://artefacts/definitions/x.yaml' });
  expect(draft.approvalBecause).toMatch(/^the saved definitions in s3:\/\/artefacts\/definitions\/x.yaml are unsigned/);
  expect(proceeding().draft.approvalBecause).toBeUndefined();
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
