/** What a recovery records about the origin of a PVC's data, in an annotation and in EBS tags. Pure. */

import { checkFormat, formats, isUnsupportedFormat } from '../../errors/formats.ts';
import { fieldsOf, groupBy } from '../../lib/objects.ts';
import { parseVolumeHandle } from '../ebs-driver.ts';
import { marks } from '../marks.ts';

/** A snapshot, or the copy of a backup tool. */
export interface RestorePoint {
  readonly id: string;
  /** The volume that it was taken of; null if unknown. */
  readonly volume: string | null;
  /** ISO 8601 */
  readonly time: string;
  /** The Velero backup that took it. */
  readonly backup: string | null;
}

/** What was written to `volume` after `after` was given up by a recovery at `until`. */
export interface AbandonedData {
  readonly volume: string;
  readonly after: string;
  readonly until: string;
  /** Copies that name no volume count as this data up to this time. Default: `until`. */
  readonly writtenUntil?: string;
  /** When a later recovery returned to this data. The entry then applies only to an `asOf` before that. */
  readonly revivedAt?: string;
  /** That recovery bound the volume itself again. */
  readonly isRebound?: true;
}

/** Another PVC of the same pod that was not restored yet. */
export interface PendingSibling {
  readonly claim: string;
  /** Its volume at that time. */
  readonly volume: string | null;
  /** If so, the pod cannot write to any of its PVCs until this one is restored. */
  readonly isLost: boolean;
}

export interface Lineage {
  readonly recordedAt: string;
  /** Null if an existing volume was bound. */
  readonly restoredFrom: RestorePoint | null;
  /** Oldest first. */
  readonly abandoned: readonly AbandonedData[];
  /** The entries with `revivedAt`. They are kept apart, because earlier releases would take them for abandoned data. */
  readonly revived?: readonly AbandonedData[];
  /** If a former volume was bound: when it had left service. */
  readonly returnedTo?: string;
  readonly pending: readonly PendingSibling[];
  /** The volume of the PV that it was written on. Absent on a PVC, and in records of release 0.2.0. */
  readonly volume?: string;
}

const isTime = (value: unknown) => typeof value === 'string' && !Number.isNaN(Date.parse(value));
const isText = (value: unknown) => typeof value === 'string' && /^[!-~][ -~]{0,511}$/.test(value);
const isOptionalTime = (value: unknown) => value === undefined || isTime(value);
const isTextOrNull = (value: unknown) => value === null || isText(value);

function isAbandonedData(value: unknown): value is AbandonedData {
  const { volume, after, until, writtenUntil, revivedAt } = fieldsOf(value);
  return isText(volume) && isTime(after) && isTime(until) && [writtenUntil, revivedAt].every(isOptionalTime);
}

function isLineage(value: unknown): value is Lineage {
  const { recordedAt, restoredFrom, abandoned, revived = [], returnedTo, pending } = fieldsOf(value);
  const { id, volume, time, backup } = fieldsOf(restoredFrom);
  return (
    isTime(recordedAt) &&
    (restoredFrom === null || (isText(id) && isTextOrNull(volume) && isTime(time) && isTextOrNull(backup))) &&
    Array.isArray(abandoned) &&
    abandoned.every(isAbandonedData) &&
    Array.isArray(revived) &&
    revived.every((one) => isAbandonedData(one) && one.revivedAt !== undefined) &&
    isOptionalTime(returnedTo) &&
    Array.isArray(pending) &&
    pending
      .map(fieldsOf)
      .every((one) => isText(one.claim) && isTextOrNull(one.volume) && typeof one.isLost === 'boolean')
  );
}

/** Both fields are absent if there is no annotation. */
export interface ParsedLineage {
  readonly lineage?: Lineage;
  readonly problem?: string;
}

/** The last record in the artefact bucket. */
export interface SavedRecord extends ParsedLineage {
  /** Its recovery's report shows that it was completed. */
  readonly isConfirmed?: boolean;
  /** When it was completed. */
  readonly endedAt?: string | undefined;
}

export function parseLineage(text: string | undefined, location: string): ParsedLineage {
  if (text === undefined) return {};
  try {
    const value: unknown = JSON.parse(text);
    checkFormat('lineage', location, value);
    if (isLineage(value)) return { lineage: value };
  } catch (error) {
    if (isUnsupportedFormat(error)) return { problem: error.message };
  }
  return { problem: `${location} cannot be read` };
}

interface Annotated {
  readonly kind?: string | undefined;
  readonly metadata: {
    readonly name: string;
    readonly labels?: Readonly<Record<string, string>> | undefined;
    readonly annotations?: Readonly<Record<string, string>> | undefined;
  };
  readonly spec?: unknown;
}

function findVolume({ spec }: Pick<Annotated, 'spec'>): string | undefined {
  const { csi, awsElasticBlockStore } = fieldsOf(spec);
  const handle = fieldsOf(csi).volumeHandle ?? fieldsOf(awsElasticBlockStore).volumeID;
  return typeof handle === 'string' ? (parseVolumeHandle(handle)?.volumeId ?? handle) : undefined;
}

function findRecord(objects: readonly (Annotated | undefined)[]): ParsedLineage & { readonly object?: Annotated } {
  const object = objects.find((one) => one?.metadata.annotations?.[marks.lineage] !== undefined);
  if (object === undefined) return {};
  const { name, annotations } = object.metadata;
  return {
    object,
    ...parseLineage(annotations?.[marks.lineage], `annotation ${marks.lineage} of ${object.kind} ${name}`),
  };
}

/** A recovery saves the objects that it replaces with the record that their successors get. Only that of a PV names a volume. */
export function readSavedLineage(definitions: readonly Annotated[]): ParsedLineage {
  const { object: _object, ...parsed } = findRecord([...definitions.filter(findVolume), ...definitions]);
  return parsed;
}

/**
 * The record on the first of the objects that has one. A restored object brings along the record of its saved volume.
 * What that record abandoned still holds, but its source is not that of the new volume.
 */
export function readLineage(objects: readonly (Annotated | undefined)[]): ParsedLineage {
  const { object, ...parsed } = findRecord(objects);
  const { lineage } = parsed;
  const volume = object && findVolume(object);
  if (lineage === undefined || volume === undefined) return parsed;
  // An operator who applies a saved PV again reverts the recovery that abandoned its volume.
  const abandoned = lineage.abandoned.filter((entry) => entry.volume !== volume);
  const isOwn =
    lineage.volume === undefined
      ? object?.metadata.labels?.['velero.io/backup-name'] === undefined
      : lineage.volume === volume;
  return isOwn && abandoned.length === lineage.abandoned.length
    ? parsed
    : { lineage: { ...lineage, abandoned, restoredFrom: null, pending: [] } };
}

/** The operator clones a removed member into a PVC without a record, so the old PV has the entry. Binding that PV again voids it. */
export function readMemberRemoval(pv: Annotated, claimUid: string | null | undefined): AbandonedData[] {
  const [uid, time] = pv.metadata.annotations?.[marks.memberRemoved]?.split('/') ?? [];
  return uid === claimUid
    ? [{ volume: findVolume(pv) ?? pv.metadata.name, after: time, until: time }].filter(isAbandonedData)
    : [];
}

export function withLineage<T extends { readonly metadata: object; readonly spec?: unknown }>(
  object: T,
  lineage: Lineage | undefined,
): T {
  if (lineage === undefined) return object;
  const text = JSON.stringify({ version: formats.lineage.current, ...lineage, volume: findVolume(object) });
  const annotations = { ...fieldsOf(fieldsOf(object.metadata).annotations), [marks.lineage]: text };
  return { ...object, metadata: { ...object.metadata, annotations } };
}

/** Gives a planned PV its final `spec`. The record must name the new volume, or it would count as a copy of another PV's. */
export function withVolumeSpec<T extends Annotated>(pv: T, spec: T['spec']): T {
  const text = pv.metadata.annotations?.[marks.lineage];
  return withLineage({ ...pv, spec }, text === undefined ? undefined : JSON.parse(text));
}

const tagPrefix = 'rekindle.io/abandoned/';
const packedPrefix = `${tagPrefix}earlier-`;
/** EC2 allows 50 tags, and the volume's own tags need room. */
const maxVolumeTags = 10;
/** A tag's value has at most 256 characters. */
const entriesPerTag = 5;

/**
 * One tag for each of the last EBS volumes, which begins with its last entry. The other entries are packed into numbered tags,
 * with times in base 36. Snapshots that copy the volume's tags carry them on.
 */
export function toLineageTags(abandoned: readonly AbandonedData[]): Record<string, string> {
  const entries = abandoned.filter(({ volume }) => /^vol-[0-9a-f]{1,24}$/.test(volume));
  const tags: Record<string, string> = {};
  const rest = new Set(entries);
  for (const [volume, own] of groupBy(entries.slice(-maxVolumeTags), (entry) => entry.volume)) {
    const last = own.slice(-entriesPerTag).reverse();
    tags[`${tagPrefix}${volume}`] = last.map(({ after, until }) => `${after}/${until}`).join('/');
    for (const entry of last) rest.delete(entry);
  }
  const pack = (time: string): string => Date.parse(time).toString(36);
  const packed = [...rest].map(({ volume, after, until }) => `${volume}:${pack(after)}:${pack(until)}`);
  for (let index = 0; packed.length > 0; index += 1)
    tags[`${packedPrefix}${index}`] = packed.splice(0, entriesPerTag).join(' ');
  return tags;
}

/** Oldest first. EC2 returns tags in any order. */
export function parseLineageTags(tags: Readonly<Record<string, string>>): AbandonedData[] {
  const unpack = (time = ''): string => new Date(Number.parseInt(time, 36)).toISOString();
  const parse = (key: string, value: string): readonly object[] =>
    key.startsWith(packedPrefix)
      ? [...value.matchAll(/(vol-\w+):([0-9a-z]{1,9}):([0-9a-z]{1,9})\b/g)].map(([, volume, after, until]) => ({
          volume,
          after: unpack(after),
          until: unpack(until),
        }))
      : [...value.matchAll(/([^/]+)\/([^/]+)/g)]
          .reverse()
          .map(([, after, until]) => ({ volume: key.slice(tagPrefix.length), after, until }));
  return Object.entries(tags)
    .flatMap(([key, value]) => (key.startsWith(tagPrefix) ? parse(key, value) : []))
    .filter(isAbandonedData)
    .sort((one, other) => Date.parse(one.until) - Date.parse(other.until));
}
