import { PrivateFileError, readPrivateFile } from './files/private-file.ts';

/** Where a secret is: the inventory never holds it, since its parts travel through Temporal's history. */
export interface SecretSource {
  /** Mode 0600; absolute. */
  readonly file?: string | undefined;
  /** Name of a variable in the environment of the worker. */
  readonly environment?: string | undefined;
}

/** Read at each use, so that a new secret counts at once. Throws PrivateFileError, which names the place and quotes nothing. */
export function readSecret({ file, environment }: SecretSource, variables: NodeJS.ProcessEnv = process.env): string {
  const place = file ?? `the variable ${environment}`;
  const secret = (file === undefined ? (variables[environment ?? ''] ?? '') : readPrivateFile(file)).trim();
  if (secret === '') throw new PrivateFileError(place, 'holds nothing');
  return secret;
}
