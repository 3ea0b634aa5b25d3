/** EBS volume types, and the type and performance that a PVC requests. Pure. */

import { quoteAll } from '../lib/shell-quote.ts';
import { ebsDriver } from './ebs-driver.ts';

/** EC2's limits for a volume type. */
interface VolumeTypeLimits {
  /** GiB */
  readonly leastSize: number;
  /** Absent where the type takes no IOPS of its own. Without `standard`, EC2 requires a value. */
  readonly iops?: {
    readonly least: number;
    readonly most: number;
    readonly mostPerGiB?: number;
    readonly standard?: number;
  };
  /** MiB/s */
  readonly throughput?: { readonly least: number; readonly most: number; readonly mostPerIops?: number };
}

/** As in the API reference of EC2 CreateVolume, which gives no ratios for gp3a and io2a. */
const limits: Readonly<Record<string, VolumeTypeLimits>> = {
  gp2: { leastSize: 1 },
  gp3: {
    leastSize: 1,
    iops: { least: 3_000, most: 80_000, mostPerGiB: 500, standard: 3_000 },
    throughput: { least: 125, most: 2_000, mostPerIops: 0.25 },
  },
  gp3a: {
    leastSize: 1,
    iops: { least: 1_000, most: 80_000, standard: 3_000 },
    throughput: { least: 125, most: 2_000 },
  },
  io1: { leastSize: 4, iops: { least: 100, most: 64_000, mostPerGiB: 50 } },
  io2: { leastSize: 4, iops: { least: 100, most: 256_000, mostPerGiB: 1_000 } },
  io2a: { leastSize: 4, iops: { least: 100, most: 256_000 } },
  st1: { leastSize: 125 },
  sc1: { leastSize: 125 },
  standard: { leastSize: 1 },
};

/** GiB; 1 for an unknown type. */
export function leastSizeOf(type: string): number {
  return limitsOf(type)?.leastSize ?? 1;
}

/** Whether IOPS are sent to EC2. For an unknown type they are sent unchanged, and EC2's dry run validates them. */
export function takesIops(type: string): boolean {
  const known = limitsOf(type);
  return known === undefined || known.iops !== undefined;
}

export function requiresIops(type: string): boolean {
  const iops = limitsOf(type)?.iops;
  return iops !== undefined && iops.standard === undefined;
}

export function takesThroughput(type: string): boolean {
  const known = limitsOf(type);
  return known === undefined || known.throughput !== undefined;
}

/** Clamps IOPS to EC2's limits, as the EBS driver does. */
export function acceptedIops(type: string, sizeGiB: number, wanted: number): number {
  const bounds = limitsOf(type)?.iops;
  if (bounds === undefined) return wanted;
  const { least, most, mostPerGiB = Number.POSITIVE_INFINITY } = bounds;
  return Math.max(least, Math.min(wanted, most, mostPerGiB * sizeGiB));
}

export function acceptedThroughput(type: string, iops: number | null, wanted: number): number {
  const { throughput, iops: bounds } = limitsOf(type) ?? {};
  if (throughput === undefined) return wanted;
  const { least, most, mostPerIops = Number.POSITIVE_INFINITY } = throughput;
  return Math.max(least, Math.min(wanted, most, Math.floor(mostPerIops * (iops ?? bounds?.standard ?? most))));
}

function limitsOf(type: string): VolumeTypeLimits | undefined {
  return Object.hasOwn(limits, type) ? limits[type] : undefined;
}

export interface VolumePerformance {
  readonly type: string;
  readonly iops: number | null;
  readonly throughputMiBps: number | null;
}

/** What a volume of this type gets if CreateVolume names no performance. */
export function getDefaultPerformance(type: string): VolumePerformance {
  const { iops, throughput } = limitsOf(type) ?? {};
  return { type, iops: iops?.standard ?? null, throughputMiBps: throughput?.least ?? null };
}

type ClassParameters = Readonly<Record<string, string>>;

/** The parameters of VolumeAttributesClasses, by class name. */
export interface AttributesClasses {
  readonly parameters: Readonly<Record<string, ClassParameters>>;
  /** Why the classes of the cluster could not be listed. */
  readonly unreadable?: string;
}

/** The type and performance that a PVC requests. An absent value is not requested. */
export interface VolumeAttributes {
  /** `VolumeAttributesClass fast`; a later source overrides an earlier one. */
  readonly sources: readonly string[];
  readonly type?: string;
  readonly iops?: number;
  readonly iopsPerGiB?: number;
  readonly throughputMiBps?: number;
  /** Why a part of the request is not known. */
  readonly problems: readonly string[];
}

interface StorageObject {
  readonly metadata: { readonly annotations?: ClassParameters };
  readonly spec: Readonly<Record<string, unknown>>;
}

export function getAttributesClassName(object: StorageObject | null | undefined): string | undefined {
  const name = object?.spec.volumeAttributesClassName;
  return typeof name === 'string' && name !== '' ? name : undefined;
}

export function getClassParameters(
  { parameters }: AttributesClasses,
  name: string | undefined,
): ClassParameters | undefined {
  return name !== undefined && Object.hasOwn(parameters, name) ? parameters[name] : undefined;
}

/**
 * The modifications of a PVC's volume, in the order in which the driver applied them. Each changes only the values that it names.
 * volume-modifier-for-k8s copies the annotations that it has applied to the PV, and ignores the PVC's once either object has a class.
 * Undefined if neither object has a class or such annotations.
 */
export function findVolumeAttributes(
  claim: StorageObject,
  volume: StorageObject | null,
  classes: AttributesClasses,
): VolumeAttributes | undefined {
  const wanted = getAttributesClassName(claim) ?? getAttributesClassName(volume);
  const layers = [readAnnotations(volume, 'the annotations of the PV')];
  if (wanted === undefined) return mergeAttributes([...layers, readAnnotations(claim, 'the annotations of the PVC')]);
  for (const name of new Set([getAttributesClassName(volume) ?? wanted, wanted])) {
    const source = `VolumeAttributesClass ${name}`;
    const parameters = getClassParameters(classes, name);
    const reason = classes.unreadable === undefined ? 'does not exist' : `cannot be read (${classes.unreadable})`;
    if (parameters !== undefined) layers.push(parseAttributes(source, parameters));
    else if (name === wanted) layers.push({ sources: [], problems: [`${source} ${reason}`] });
  }
  return mergeAttributes(layers);
}

function readAnnotations(object: StorageObject | null, source: string): VolumeAttributes | undefined {
  const entries = ['type', 'volumeType', 'iops', 'throughput'].flatMap((key) => {
    const value = object?.metadata.annotations?.[`${ebsDriver}/${key}`];
    return value === undefined ? [] : [[key, value] as const];
  });
  return entries.length === 0 ? undefined : parseAttributes(source, Object.fromEntries(entries));
}

/** Reads the parameters of a class. As in the driver, `type` overrides the deprecated `volumeType`, and `iops` overrides `iopsPerGB`. */
export function parseAttributes(source: string, parameters: ClassParameters): VolumeAttributes {
  const values = new Map(Object.entries(parameters).map(([key, value]) => [key.toLowerCase(), value]));
  const problems: string[] = [];
  const readNumber = (key: string) => {
    const value = values.get(key) ?? '0';
    if (/^\d{1,9}$/.test(value)) return Number(value) || undefined;
    problems.push(`${key} in ${source} is not a whole number: ${JSON.stringify(value.slice(0, 40))}`);
    return undefined;
  };
  const type = (values.get('type') || values.get('volumetype'))?.toLowerCase();
  const [iops, iopsPerGiB, throughputMiBps] = ['iops', 'iopspergb', 'throughput'].map(readNumber);
  return {
    sources: [source],
    ...(type && { type }),
    ...(iops !== undefined ? { iops } : iopsPerGiB !== undefined && { iopsPerGiB }),
    ...(throughputMiBps !== undefined && { throughputMiBps }),
    problems,
  };
}

export function mergeAttributes(layers: readonly (VolumeAttributes | undefined)[]): VolumeAttributes | undefined {
  return layers.reduce((lower, upper) => {
    if (lower === undefined || upper === undefined) return upper ?? lower;
    const { iops: _iops, iopsPerGiB: _iopsPerGiB, ...withoutIops } = lower;
    return {
      ...((upper.iops ?? upper.iopsPerGiB) === undefined ? lower : withoutIops),
      ...upper,
      sources: [...lower.sources, ...upper.sources],
      problems: [...lower.problems, ...upper.problems],
    };
  }, undefined);
}

export function getRequestedIops({ iops, iopsPerGiB }: VolumeAttributes, sizeGiB: number): number | null {
  return iops ?? (iopsPerGiB === undefined ? null : iopsPerGiB * sizeGiB);
}

/** The request within EC2's limits for this volume. Null where nothing is requested, or the type takes no value. */
function limitRequest(attributes: VolumeAttributes, actual: VolumePerformance & { readonly sizeGiB: number }) {
  const { type = actual.type, throughputMiBps } = attributes;
  const wanted = getRequestedIops(attributes, actual.sizeGiB);
  const iops = wanted === null || !takesIops(type) ? null : acceptedIops(type, actual.sizeGiB, wanted);
  const hasThroughput = throughputMiBps !== undefined && takesThroughput(type);
  return {
    type,
    iops,
    throughputMiBps: hasThroughput ? acceptedThroughput(type, iops ?? actual.iops, throughputMiBps) : null,
  };
}

/** Where a volume has another type than requested, or less performance. */
export function listShortfalls(
  attributes: VolumeAttributes,
  actual: VolumePerformance & { readonly sizeGiB: number },
): string[] {
  const { type, iops, throughputMiBps } = limitRequest(attributes, actual);
  return [
    ...(type === actual.type ? [] : [`type ${actual.type} instead of ${type}`]),
    ...((actual.iops ?? 0) >= (iops ?? 0) ? [] : [`${actual.iops ?? 'default'} IOPS instead of ${iops}`]),
    ...((actual.throughputMiBps ?? 0) >= (throughputMiBps ?? 0)
      ? []
      : [`${actual.throughputMiBps ?? 'default'} MiB/s instead of ${throughputMiBps}`]),
  ];
}

/** `io2, 8000 IOPS` */
export function describePerformance({ type, iops, throughputMiBps }: VolumePerformance): string {
  const throughput = throughputMiBps === null ? '' : `, ${throughputMiBps} MiB/s`;
  return `${type}${iops === null ? '' : `, ${iops} IOPS`}${throughput}`;
}

export interface AttributesCheck {
  readonly outcome: 'proved' | 'disproved' | 'unknown';
  readonly detail: string;
  readonly next?: string;
}

/** Compares an EBS volume with the request of its PVC. */
export function checkAttributes(
  attributes: VolumeAttributes,
  actual: VolumePerformance & { readonly sizeGiB: number },
  { volumeId, region }: { readonly volumeId: string; readonly region: string },
): AttributesCheck {
  const { sources, problems } = attributes;
  const modify = `aws ec2 modify-volume --region ${region} --volume-id ${volumeId}`;
  const shortfalls = listShortfalls(attributes, actual);
  if (shortfalls.length > 0) {
    const { type, iops, throughputMiBps } = limitRequest(attributes, actual);
    const throughput = throughputMiBps === null ? '' : ` --throughput ${throughputMiBps}`;
    return {
      outcome: 'disproved',
      detail: `${volumeId} has ${shortfalls.join(', ')}, as requested by ${sources.join(' and ')}`,
      next: `Run: ${modify} --volume-type ${quoteAll([type])}${iops === null ? '' : ` --iops ${iops}`}${throughput}`,
    };
  }
  const state = `${volumeId} is ${describePerformance(actual)}`;
  if (problems.length === 0) return { outcome: 'proved', detail: `${state}, as requested by ${sources.join(' and ')}` };
  return {
    outcome: 'unknown',
    detail: `${state}, which may be less than the PVC requests: ${problems.join('; ')}`,
    next: `Look up the intended type, IOPS and throughput, and set them with: ${modify} --volume-type TYPE --iops IOPS`,
  };
}
