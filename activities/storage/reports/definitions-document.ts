import { createHash } from 'node:crypto';
import { parseAllDocuments, stringify } from 'yaml';
import type { KeyRing } from '../../../config/keys/key-ring.ts';
import { type Authenticity, checkAuthenticity, signRecord } from '../../../config/keys/signed-record.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import type { KubernetesDefinition } from '../../kubernetes/api/objects.ts';

/** The largest saves hold the PVs of a zone evacuation, or the NodeClaims of a wave. */
const maxObjects = 1_000;

/**
 * Serialises definitions as multi-document YAML for `kubectl apply -f`. Equal objects give equal bytes.
 * @throws RekindleError `secret-refused` for a Secret, also inside a List
 */
export function definitionsYaml(objects: readonly KubernetesDefinition[]): string {
  if (objects.length === 0 || objects.length > maxObjects) {
    throw new RekindleError(
      'internal',
      `A save must have between 1 and ${maxObjects} definitions, got ${objects.length}`,
    );
  }
  for (const object of objects) refuseSecret(object);
  return objects.map((object) => `---\n${stringify(object, { sortMapEntries: true, lineWidth: 0 })}`).join('');
}

/** @throws RekindleError `definitions-damaged` when the text is no list of Kubernetes objects */
export function parseDefinitions(yaml: string, uri: string): readonly KubernetesDefinition[] {
  return parseAllDocuments(yaml).map((document) => {
    const value: unknown = document.errors.length > 0 ? null : document.toJS();
    if (!isDefinition(value))
      throw new RekindleError('definitions-damaged', `${uri} is not a list of Kubernetes objects`);
    return value;
  });
}

export function sha256Of(text: string): string {
  return createHash('sha256').update(text, 'utf8').digest('hex');
}

function refuseSecret(value: unknown): void {
  if (typeof value !== 'object' || value === null) return;
  const { kind, apiVersion, items, metadata } = value as Record<string, unknown>;
  if (kind === 'Secret' && (apiVersion === 'v1' || apiVersion === undefined)) {
    const name = (metadata as { name?: unknown } | undefined)?.name;
    throw new RekindleError(
      'secret-refused',
      `Secret ${String(name ?? 'without a name')} was refused: saved definitions never include Secrets`,
    );
  }
  if (Array.isArray(items)) for (const item of items) refuseSecret(item);
}

function isDefinition(value: unknown): value is KubernetesDefinition {
  if (typeof value !== 'object' || value === null) return false;
  const { apiVersion, kind, metadata } = value as Record<string, unknown>;
  const name = (metadata as { name?: unknown } | null | undefined)?.name;
  return typeof apiVersion === 'string' && typeof kind === 'string' && typeof name === 'string';
}

type Metadata = Readonly<Record<string, string>>;

/** Adds an HMAC over the metadata and the S3 key. The metadata must include the body's digest. */
export function signedMetadata(keys: KeyRing | null, key: string, metadata: Metadata): Metadata {
  const { mac } = signRecord(keys, key, metadata);
  return mac === undefined ? metadata : { ...metadata, mac: `${encodeURIComponent(mac.keyId)} ${mac.value}` };
}

export function authenticityOfMetadata(keys: KeyRing | null, key: string, { mac, ...rest }: Metadata): Authenticity {
  if (mac === undefined) return 'unsigned';
  const [keyId = '', value = ''] = mac.split(' ');
  return checkAuthenticity(keys, key, { ...rest, mac: { keyId: decodeKeyId(keyId), value } });
}

function decodeKeyId(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
