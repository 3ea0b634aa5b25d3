import { createHash } from 'node:crypto';
import { type Document, parseAllDocuments, stringify } from 'yaml';
import type { KeyRing } from '../../../config/keys/key-ring.ts';
import { type Authenticity, checkAuthenticity, signRecord } from '../../../config/keys/signed-record.ts';
import { checkFormatVersion, versionMetadataKey } from '../../../errors/formats.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { groupBy } from '../../../lib/objects.ts';
import { s3Uri } from '../../aws/s3/keys.ts';
import type { ObjectInfo, StoredObject } from '../../aws/s3/port.ts';
import type { KubernetesDefinition } from '../../kubernetes/api/objects.ts';
import type { FoundDefinitions, SavedDefinitions } from './contract.ts';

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
    const value: unknown = toValue(document);
    if (!isDefinition(value))
      throw new RekindleError('definitions-damaged', `${uri} is not a list of Kubernetes objects`);
    return value;
  });
}

/** The documents of `definitionsYaml` by the name in their claimRef. Parsing all PVs of a zone would block the worker for seconds. */
export function splitByPvcName(yaml: string): ReadonlyMap<string | undefined, readonly string[]> {
  return groupBy(
    yaml.split(/^(?=---$)/m),
    (text) => /^ {2}claimRef:\n(?: {4}.*\n)*? {4}name: "?([^"\n]+)/m.exec(text)?.[1],
  );
}

/** Null if it is malformed, or has too many aliases. */
function toValue(document: Document): unknown {
  try {
    return document.errors.length > 0 ? null : document.toJS();
  } catch {
    return null;
  }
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

/** @throws RekindleError for a save that is damaged, forged or of a newer release */
export function checkSave(
  bucket: string,
  info: ObjectInfo,
  stored: StoredObject,
  keys: KeyRing | null,
): Omit<FoundDefinitions, 'definitions'> {
  const uri = s3Uri(bucket, info.key);
  checkFormatVersion('definitions', uri, stored.metadata[versionMetadataKey]);
  const facts = savedFacts(uri, info, stored);
  const authenticity = authenticityOfMetadata(keys, info.key, stored.metadata);
  if (authenticity === 'forged') {
    throw new RekindleError('artefact-forged', `${uri} was modified, or belongs to another PVC or cluster`);
  }
  return { ...facts, authenticity };
}

function savedFacts(uri: string, info: ObjectInfo, stored: StoredObject): SavedDefinitions {
  const sha256 = sha256Of(stored.body);
  if (stored.metadata.sha256 !== sha256) throw damagedDefinitionsError(uri);
  const folders = info.key.split('/');
  return {
    uri,
    sha256,
    bytes: Buffer.byteLength(stored.body, 'utf8'),
    objects: Number(stored.metadata.objects ?? 0),
    savedAt: stored.metadata['saved-at'] ?? stored.storedAt,
    recoveryId: stored.metadata['recovery-id'] ?? decodeURIComponent(folders.at(-2) ?? ''),
  };
}

export function damagedDefinitionsError(uri: string): RekindleError {
  return new RekindleError('definitions-damaged', `The content of ${uri} does not match its stored digest`, {
    details: { uri },
  });
}
