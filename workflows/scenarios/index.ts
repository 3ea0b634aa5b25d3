import type { z } from 'zod';
import { catalogue, type Slug, slugs } from '../../contracts/catalogue.ts';
import type { RecoveryInput } from '../../contracts/recovery/input.ts';

/** A scenario as everybody sees it who is no workflow: how to check its input, and what to start under which id. */
export interface StartableScenario {
  readonly slug: Slug;
  readonly summary: string;
  readonly workflowType: string;
  readonly schema: z.ZodType;
  /** The input must have passed the schema. */
  workflowId(input: RecoveryInput): string;
}

/** What `contract.ts` and `input-schema.ts` of each scenario export beside their types. A unit test holds every scenario to it. */
type Contract = Pick<StartableScenario, 'workflowType' | 'workflowId'>;
interface InputSchema {
  readonly inputSchema: z.ZodType;
}

/** Every scenario of the catalogue, in its order. Never imported by workflow code, which has no schemas. */
export const scenarios: readonly StartableScenario[] = await Promise.all(slugs.map(load));

/** Admission checks an input once more by these: a recovery may also be started from the Temporal UI. */
export const inputSchemas = Object.fromEntries(scenarios.map(({ slug, schema }) => [slug, schema])) as Readonly<
  Record<Slug, z.ZodType>
>;

async function load(slug: Slug): Promise<StartableScenario> {
  const contract: Contract = await import(`./${slug}/contract.ts`);
  const { inputSchema }: InputSchema = await import(`./${slug}/input-schema.ts`);
  const { workflowType, workflowId } = contract;
  return { slug, summary: catalogue[slug], workflowType, workflowId, schema: inputSchema };
}
