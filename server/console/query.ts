import type { z } from 'zod';
import { RekindleError } from '../../errors/rekindle-error.ts';

/** Parses the query of a page. A GET form also submits its empty fields, which count as absent. Throws `invalid-input`. */
export function parseQuery<T>(schema: z.ZodType<T>, query: unknown): T {
  const given = Object.entries(query as object)
    .map(([name, value]) => [name, typeof value === 'string' ? value.trim() : value])
    .filter(([, value]) => value !== '');
  const parsed = schema.safeParse(Object.fromEntries(given));
  if (parsed.success) return parsed.data;
  const problems = parsed.error.issues.map(({ path, message }) => `${path.join('.')}: expected ${message}`);
  throw new RekindleError('invalid-input', problems.join('; '), { advice: 'Go back and correct the filter.' });
}
