import { PrivateFileError, readPrivateFile } from './files/private-file.ts';

/**
 * A reference to a secret. The inventory never contains one, because parts of it are recorded in Temporal's history.
 */
export interface SecretSource {
  /** Mode 0600; absolute. */
  readonly file?: string | undefined;
  /** Name of a variable in the environment of the worker. */
  readonly environment?: string | undefined;
}

/** Called at each use, so that a rotated secret applies immediately. Throws PrivateFileError. */
export function readSecret({ file, environment }: SecretSource, variables: NodeJS.ProcessEnv = process.env): string {
  const place = file ?? `the variable ${environment}`;
  const secret = (file === undefined ? (variables[environment ?? ''] ?? '') : readPrivateFile(file)).trim();
  if (secret === '') throw new PrivateFileError(place, 'is empty');
  return secret;
}
