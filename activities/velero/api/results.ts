import { RekindleError } from '../../../errors/rekindle-error.ts';
import { fieldsOf, stringsOf } from '../../../lib/objects.ts';
import { vendorMessage } from '../../../lib/vendor-message.ts';
import type { BackedUpItem } from './contract.ts';

/** An error or warning of a backup or restore. */
export interface RunMessage {
  readonly scope: 'velero' | 'cluster' | 'namespace';
  readonly namespace: string | null;
  readonly text: string;
  /** The affected object, such as `Deployment production/web`. Set only by the direct engine. */
  readonly object?: string;
  /** Whether the object exists but lacks what the text describes. */
  readonly incomplete?: boolean;
}

export interface RunResults {
  readonly errors: readonly RunMessage[];
  readonly warnings: readonly RunMessage[];
}

/** Parses a results file: `{"errors": {"velero": [], "cluster": [], "namespaces": {"a": []}}, "warnings": {...}}`. */
export function parseResults(text: string, file: string): RunResults {
  const parsed = parseRecord(text, file);
  return { errors: messages(parsed.errors), warnings: messages(parsed.warnings) };
}

function messages(group: unknown): RunMessage[] {
  const { velero, cluster, namespaces } = fieldsOf(group);
  return [
    ...stringsOf(velero).map((text): RunMessage => ({ scope: 'velero', namespace: null, text })),
    ...stringsOf(cluster).map((text): RunMessage => ({ scope: 'cluster', namespace: null, text })),
    ...Object.entries(fieldsOf(namespaces)).flatMap(([namespace, list]) =>
      stringsOf(list).map((text): RunMessage => ({ scope: 'namespace', namespace, text })),
    ),
  ];
}

/** A backup's resource list: `{"apps/v1/Deployment": ["production/web"], "v1/Namespace": ["production"]}`. */
export function parseBackupList(text: string, file: string): BackedUpItem[] {
  return entriesOf(text, file).map(([type, entry]) => itemOf(type, entry));
}

function entriesOf(text: string, file: string): [type: string, entry: string][] {
  return Object.entries(parseRecord(text, file)).flatMap(([type, list]) =>
    stringsOf(list).map((entry): [string, string] => [type, entry]),
  );
}

function itemOf(type: string, reference: string): BackedUpItem {
  const slash = reference.indexOf('/');
  return slash < 0
    ? { type, namespace: null, name: reference }
    : { type, namespace: reference.slice(0, slash), name: reference.slice(slash + 1) };
}

function parseRecord(text: string, file: string): Record<string, unknown> {
  let parsed: unknown;
  try {
    parsed = JSON.parse(text);
  } catch (cause) {
    throw buildDamagedError(file, vendorMessage((cause as Error).message));
  }
  if (typeof parsed !== 'object' || parsed === null || Array.isArray(parsed))
    throw buildDamagedError(file, 'expected a JSON object');
  return parsed as Record<string, unknown>;
}

function buildDamagedError(file: string, what: string): RekindleError {
  return new RekindleError('velero-file-damaged', `${file} cannot be read: ${what}`, { details: { file } });
}
