import { z } from 'zod';
import { line } from '../../contracts/name-schemas.ts';

/** Field types that only the inventory uses. Names and addresses are in `contracts/name-schemas.ts`. */
export const text = line(500);

export const path = line(4_096, 'a path').describe('File path, relative to the inventory’s directory.');

export const minutes = z
  .number()
  .int('a whole number of minutes')
  .min(1, 'a whole number of minutes, 1 or more')
  .max(5_256_000, 'at most ten years, in minutes');
