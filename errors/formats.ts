/** The formats that Rekindle stores, and the one check of their versions (docs/formats.md). Safe to import from workflow code. */
import { RekindleError } from './rekindle-error.ts';

export interface Format {
  /** The name of the format in messages. */
  readonly title: string;
  /** The version that this release writes. It reads every version from 1 up to this one. */
  readonly current: number;
  /** The version of data that states none. It stays the same when `current` is raised. */
  readonly unversioned: number;
}

export const formats = {
  inventory: { title: 'inventory', current: 1, unversioned: 1 },
  'agent-config': { title: 'agent configuration', current: 1, unversioned: 1 },
  'codec-keys': { title: 'codec key file', current: 1, unversioned: 1 },
  'api-tokens': { title: 'API token file', current: 1, unversioned: 1 },
  'audit-log': { title: 'audit log', current: 1, unversioned: 1 },
  'run-state': { title: 'state directory', current: 1, unversioned: 1 },
  'temporal-payload': { title: 'encrypted payload', current: 1, unversioned: 1 },
  'recovery-state': { title: 'recovery state', current: 4, unversioned: 1 },
  plan: { title: 'plan', current: 1, unversioned: 1 },
  'lease-state': { title: 'lease state', current: 1, unversioned: 1 },
  'findings-state': { title: 'findings state', current: 1, unversioned: 1 },
  schedule: { title: 'schedule', current: 1, unversioned: 1 },
  'deferred-start': { title: 'deferred start', current: 1, unversioned: 1 },
  'actor-proof': { title: 'actor proof', current: 1, unversioned: 1 },
  'etcd-snapshot-record': { title: 'etcd snapshot record', current: 1, unversioned: 1 },
  'restore-token': { title: 'etcd restore token', current: 1, unversioned: 1 },
  'restore-marker': { title: 'etcd restore marker', current: 1, unversioned: 1 },
  'host-files': { title: 'host files archive', current: 1, unversioned: 1 },
  'sealed-document': { title: 'encrypted document', current: 2, unversioned: 2 },
  'config-archive': { title: 'configuration archive', current: 1, unversioned: 1 },
  'config-archive-record': { title: 'configuration archive record', current: 2, unversioned: 2 },
  definitions: { title: 'saved definitions', current: 1, unversioned: 1 },
  'replaced-objects': { title: 'replaced objects', current: 1, unversioned: 1 },
  'restore-list': { title: 'restore object list', current: 1, unversioned: 1 },
  checkpoint: { title: 'checkpoint', current: 1, unversioned: 1 },
  baseline: { title: 'baseline', current: 1, unversioned: 1 },
  runbook: { title: 'runbook', current: 1, unversioned: 1 },
  'matched-namespaces': { title: 'matched namespaces', current: 1, unversioned: 1 },
  'step-times': { title: 'step times', current: 1, unversioned: 1 },
  'restore-test': { title: 'restore test result', current: 1, unversioned: 1 },
  'follow-up': { title: 'follow-up record', current: 1, unversioned: 1 },
  'workload-hold': { title: 'workload hold', current: 1, unversioned: 1 },
  lineage: { title: 'volume lineage', current: 1, unversioned: 1 },
  'webhook-hold': { title: 'webhook hold', current: 1, unversioned: 1 },
  neutralised: { title: 'promotion patch', current: 1, unversioned: 1 },
  'held-back': { title: 'held-back record', current: 1, unversioned: 1 },
  'group-hold': { title: 'Auto Scaling group hold', current: 2, unversioned: 1 },
  'offsite-manifest': { title: 'off-site copy manifest', current: 1, unversioned: 1 },
  report: { title: 'report', current: 1, unversioned: 1 },
  evidence: { title: 'audit evidence', current: 1, unversioned: 1 },
} as const satisfies Record<string, Format>;

export type FormatName = keyof typeof formats;

/** The S3 user metadata key that holds the version of an object whose body has no version field. */
export const versionMetadataKey = 'format-version';

/**
 * Checks a version and returns it. Call it before the rest of the data is validated: a newer format may have any other shape.
 *
 * @param location where the data is stored: an S3 URI, a file path, an annotation of a named object
 * @param version a number, a string of digits (S3 metadata, tags), or undefined when the data states no version
 * @throws RekindleError `format-unsupported`
 */
export function checkFormatVersion(format: FormatName, location: string, version: unknown): number {
  const { title, current, unversioned }: Format = formats[format];
  if (version === undefined) return unversioned;
  const found = typeof version === 'string' && /^\d{1,15}$/.test(version) ? Number(version) : version;
  const isVersion = typeof found === 'number' && Number.isInteger(found) && found >= 1;
  if (isVersion && found <= current) return found;
  const shown = String(JSON.stringify(found))
    .slice(0, 40)
    .replaceAll(/[^ -~]/g, '?');
  const supported = current === 1 ? 'version 1' : `versions 1 to ${current}`;
  const fix = isVersion ? 'upgrade Rekindle' : 'correct the version, or upgrade Rekindle if a newer release wrote it';
  throw new RekindleError(
    'format-unsupported',
    `${location}: ${title} format version ${shown} is not supported (this release reads ${supported}); ${fix}`,
    { details: { format, location, version: isVersion ? found : shown, supported: current } },
  );
}

/** `checkFormatVersion` for the `version` field of a parsed document. A value that is not an object has no version. */
export function checkFormat(format: FormatName, location: string, document: unknown): number {
  return checkFormatVersion(format, location, (document as { readonly version?: unknown } | null | undefined)?.version);
}

/** `checkFormatVersion` for a plain string, which states its version with the prefix `version=N `. Returns the rest of the string. */
export function checkFormatPrefix(format: FormatName, location: string, text: string): string {
  const [prefix = '', version] = /^version=(\S*) ?/.exec(text) ?? [];
  checkFormatVersion(format, location, version);
  return text.slice(prefix.length);
}

/** The S3 user metadata that states the current version of a format. */
export function formatMetadata(format: FormatName): Readonly<Record<string, string>> {
  return { [versionMetadataKey]: String(formats[format].current) };
}

/** For a `catch` that treats other errors as damaged data: data in a newer format is intact, and must be reported as such. */
export function isUnsupportedFormat(error: unknown): error is RekindleError {
  return error instanceof RekindleError && error.code === 'format-unsupported';
}
