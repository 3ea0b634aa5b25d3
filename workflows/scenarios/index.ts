/**
 * Each subfolder is one scenario, named by its slug. This file loads their contracts and input schemas for the CLI,
 * the API, schedules and admission.
 */
import type { z } from 'zod';
import { catalogue, type Slug, slugs } from '../../contracts/catalogue.ts';
import type { RecoveryInput } from '../../contracts/recovery/input.ts';

export interface StartableScenario {
  readonly slug: Slug;
  readonly summary: string;
  readonly workflowType: string;
  readonly schema: z.ZodType;
  /** The input must have passed the schema. */
  workflowId(input: RecoveryInput): string;
}

/** The exports of each scenario's `contract.ts` and `input-schema.ts`. A unit test enforces them. */
type Contract = Pick<StartableScenario, 'workflowType' | 'workflowId'>;
interface InputSchema {
  readonly inputSchema: z.ZodType;
}

/** In catalogue order. Workflow code must not import this, because it loads zod. */
export const scenarios: readonly StartableScenario[] = await Promise.all(slugs.map(load));

/** Admission validates the input again, because a recovery can also be started from the Temporal UI. */
export const inputSchemas = Object.fromEntries(scenarios.map(({ slug, schema }) => [slug, schema])) as Readonly<
  Record<Slug, z.ZodType>
>;

async function load(slug: Slug): Promise<StartableScenario> {
  const contract: Contract = await import(`./${slug}/contract.ts`);
  const { inputSchema }: InputSchema = await import(`./${slug}/input-schema.ts`);
  const { workflowType, workflowId } = contract;
  return { slug, summary: catalogue[slug].summary, workflowType, workflowId, schema: inputSchema };
}
