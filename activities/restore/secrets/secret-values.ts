/** Compares two versions of a Secret. Pure. */

import { fieldsOf, objectsOf, ownValue } from '../../../lib/objects.ts';
import { changedAnnotation } from '../../kubernetes/api/annotations.ts';
import { ownManager } from '../../kubernetes/api/field-managers.ts';
import type { KubernetesObject } from '../../kubernetes/api/port.ts';

/** These are renewed on a schedule and open no data. Their earlier values may have expired. */
const renewedTypes = /^kubernetes\.io\/(tls|service-account-token|dockercfg|dockerconfigjson)$/;

/** A label selector. Helm's records are large, and no pod reads them. */
export const withoutHelmRecords = 'owner!=helm';

/** Kubernetes truncates its times to seconds. */
const precisionMs = 1_000;

export function listKeys({ data }: KubernetesObject): string[] {
  return Object.keys(fieldsOf(data)).sort();
}

/** One character for each byte. Empty if the key is missing. */
export function getValue({ data }: KubernetesObject, key: string): string {
  return Buffer.from(String(ownValue(fieldsOf(data), key) ?? ''), 'base64').toString('latin1');
}

/** Without certificates and their private keys. A key that was added since stays, because the current release may need it. */
export function listChangedKeys(saved: KubernetesObject, live: KubernetesObject): string[] {
  if (renewedTypes.test(String(live.type))) return [];
  const isCertificate = (key: string): boolean =>
    getValue(saved, key.replace(/\.key$/, '.crt')).includes('-----BEGIN CERTIFICATE-----');
  return listKeys(saved).filter((key) => getValue(saved, key) !== getValue(live, key) && !isCertificate(key));
}

/**
 * When its values were last written, at the latest: a manager's time also moves when it changes a label. Null if that is unknown, as after a
 * restore that gave the Secret its saved managers.
 */
export function findWriteTime({ metadata }: KubernetesObject): number | null {
  const entries = objectsOf(metadata.managedFields);
  const own = entries.filter(({ manager }) => manager === ownManager);
  const writers = entries.filter(({ fieldsV1 }) => ['f:data', 'f:stringData'].some((one) => one in fieldsOf(fieldsV1)));
  if (own.length === 0 && (writers.length === 0 || metadata.annotations?.[changedAnnotation])) return null;
  const times = [metadata.creationTimestamp, ...[...own, ...writers].map(({ time }) => time)];
  return Math.max(...times.map((time) => Date.parse(String(time)) || 0));
}

export function mayHaveChangedSince(secret: KubernetesObject, time: number): boolean {
  const writtenAt = findWriteTime(secret);
  return !renewedTypes.test(String(secret.type)) && (writtenAt === null || writtenAt + precisionMs > time);
}
