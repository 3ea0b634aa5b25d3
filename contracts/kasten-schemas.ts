/** Kasten K10 input. It is validated at admission and again by the activity that passes it on. */
import { z } from 'zod';

const short = z.string().min(1, 'at least one character').max(1_000, 'at most 1000 characters');
const optional = z.exactOptional(short);

/** A renamed object could replace one that the plan keeps. */
const pointer = short.regex(
  /^\/(?!(?:apiVersion|kind|metadata(?:\/name|\/namespace|\/\*+)?)$|\*)/,
  'a JSON pointer such as /spec/storageClassName that does not change the kind, name or namespace',
);

const operation = z.strictObject({
  op: z.enum(['test', 'add', 'remove', 'copy', 'move', 'replace']),
  path: pointer,
  from: optional,
  value: z.exactOptional(z.unknown()),
  regex: optional,
});

/** Always inline: a TransformSet could change between the approval and the restore. */
export const kastenTransforms = z
  .array(
    z.strictObject({
      name: short,
      subject: z.strictObject({ group: optional, version: optional, resource: optional, name: optional }),
      json: z.array(operation).min(1, 'at least one operation').max(100, 'at most 100 operations'),
    }),
  )
  .max(100, 'at most 100 transforms');

export const kastenProfile = short.regex(
  /^([a-z0-9][-a-z0-9]*\/)?[a-z0-9][-a-z0-9.]*$/,
  'a profile as `name` or `namespace/name`',
);
