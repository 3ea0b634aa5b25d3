/** Validates the types of `contract.ts` where they come from Temporal. */
import { z } from 'zod';

/** Longer than any sentence of a finding. */
const text = z.string().max(10_000);

export const findingSchema = z.object({
  cause: text,
  subject: text,
  applications: z.array(text),
  summary: text,
  details: z.array(text),
  next: text,
  command: text.exactOptional(),
  urgent: z.boolean(),
});

export const applicationProtectionSchema = z.object({
  name: text,
  state: z.enum(['protected', 'at-risk', 'unprotected', 'unknown']),
  rpoSeconds: z.number().nullable(),
  lastGoodBackupAt: text.nullable(),
  lastGoodBackupExpiresAt: text.nullable(),
  lastGoodCopyAt: text.nullable(),
  lastTest: z.object({ at: text, seconds: z.number(), dataLossSeconds: z.number() }).exactOptional(),
});
