import { X509Certificate } from 'node:crypto';
import { closeSync, constants, fstatSync, openSync, realpathSync, type Stats, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { ConfigError } from '../config-error.ts';
import { warnOnce } from '../warnings.ts';
import { decodeText, type ReadOptions, readDescriptor, readTextFile, TextFileError } from './text-file.ts';

/** A secret file cannot be used. The message never quotes its content. */
export class PrivateFileError extends ConfigError {}

/**
 * Reads a file that holds a secret: kubeconfigs, codec keys, API keys, TLS keys, tokens and identities. The checks use the descriptor
 * that is then read. A file that other users can modify or replace is refused, because they could supply their own key or exec plugin.
 * A file that they can only read gets a warning: Secret volumes and the secrets-store CSI driver use mode 0644 by default.
 */
export function readPrivateFile(file: string, options: ReadOptions = {}): string {
  const descriptor = openToRead(file);
  try {
    const stats = fstatSync(descriptor);
    if (!stats.isFile()) throw new PrivateFileError(file, `not a regular file`);
    const target = realpathSync(file);
    refuseWritable(file, target, stats);
    refuseOpenFolders(file, target);
    const text = decodeText(readDescriptor(descriptor, file, options.maxBytes), file, options);
    warnIfReadable(file, target, stats);
    return text;
  } catch (error) {
    if (error instanceof TextFileError) throw new PrivateFileError(file, error.reason);
    // A volume update can delete the link's target between the checks.
    throw error instanceof PrivateFileError ? error : unreadable(file, error);
  } finally {
    closeSync(descriptor);
  }
}

function openToRead(file: string): number {
  try {
    // Without O_NONBLOCK the opening of a named pipe would wait for its writer.
    return openSync(file, constants.O_RDONLY | constants.O_NONBLOCK);
  } catch (cause) {
    throw unreadable(file, cause);
  }
}

function unreadable(file: string, cause: unknown): PrivateFileError {
  const code = (cause as NodeJS.ErrnoException).code ?? 'unknown reason';
  const fix = code === 'EACCES' ? `: grant user ${process.getuid?.()} read access (in a pod, set fsGroup)` : '';
  return new PrivateFileError(file, `cannot be read (${code})${fix}`);
}

/** The kubelet and the secrets-store CSI driver keep a volume's files in a directory such as `..2026_01_02_03_04_05.678`. */
function isInVolume(target: string): boolean {
  return /\/\.\.\d{4}_[\d_.]+\//.test(target);
}

function refuseWritable(file: string, target: string, { mode }: Stats): void {
  if ((mode & 0o022) === 0) return;
  const fix = isInVolume(target) ? "set the volume's defaultMode to 0440" : `chmod 600 ${file}`;
  throw new PrivateFileError(file, `its mode is ${octal(mode)}, so other users can modify it: ${fix}`);
}

function warnIfReadable(file: string, target: string, { mode, uid }: Stats): void {
  // Kubernetes mounts the service account token with mode 0644 in every pod that has no fsGroup.
  if (file.startsWith('/var/run/secrets/kubernetes.io/')) return;
  const canChmod = uid === process.getuid?.() && !isInVolume(target);
  // Group access is how another owner, or a volume with fsGroup, shares the file with this process.
  if ((mode & (canChmod ? 0o044 : 0o004)) === 0) return;
  warnOnce({
    file,
    problem: `its mode is ${octal(mode)}, so other users can read it`,
    fix: canChmod
      ? `Run: chmod 600 ${file}`
      : "In a pod, only containers that mount the volume have access. Elsewhere, ask the file's owner to restrict it.",
  });
}

/** In a folder with the sticky bit, such as /tmp or a Secret volume, only the owner of a file may replace it. */
function refuseOpenFolders(file: string, target: string): void {
  for (const start of new Set([dirname(resolve(file)), dirname(target)])) {
    for (let folder = start; ; folder = dirname(folder)) {
      const { mode } = statSync(folder);
      if ((mode & 0o002) !== 0 && (mode & 0o1000) === 0)
        throw new PrivateFileError(
          file,
          `any user can replace it, because the mode of ${folder} is ${octal(mode)}: chmod o-w ${folder}`,
        );
      if (dirname(folder) === folder) break;
    }
  }
}

function octal(mode: number): string {
  return (mode & 0o777).toString(8).padStart(4, '0');
}

/** The text around PEM blocks is a comment in any encoding, and the blocks are checked by their own parser. */
const pemOptions: ReadOptions = { blankComments: () => '' };

/** Reads certificates or a key as OpenSSL and Temporal's client need them. `read` is `readPrivateFile` for a private key. */
export function readPem(file: string, read: (file: string, options: ReadOptions) => string = readTextFile): Buffer {
  // A bundle made with `cat` may have a byte order mark before each of its blocks.
  return Buffer.from(read(file, pemOptions).replaceAll('\ufeff', '').replaceAll(/\r\n?/g, '\n'));
}

/** Reads one or more PEM certificates from a file that need not be private. Throws ConfigError if it has none. */
export function readCertificates(file: string): Buffer {
  const bytes = readPem(file);
  try {
    new X509Certificate(bytes);
  } catch {
    throw new ConfigError(file, 'contains no certificate; expected PEM, which begins with -----BEGIN CERTIFICATE-----');
  }
  return bytes;
}
