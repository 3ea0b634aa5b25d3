import { type Slug, slugs } from '../../contracts/catalogue.ts';
import type { Procedure } from '../../workflows/shared/by-hand/procedure.ts';
/** The `procedure` of each scenario's `by-hand.ts`. */
export const procedures = Object.fromEntries(await Promise.all(slugs.map(load))) as Readonly<Record<Slug, Procedure>>;

async function load(slug: Slug): Promise<readonly [Slug, Procedure]> {
  const { procedure }: { readonly procedure: Procedure } = await import(`../../workflows/scenarios/${slug}/by-hand.ts`);
  return [slug, procedure];
}
