import type { SnapshotCandidate, VolumeShape } from '../../../activities/aws/ec2/contract.ts';
import type { StorageClassState } from '../../../activities/kubernetes/volumes/contract.ts';
import { parameterOf } from '../../../contracts/ebs-driver.ts';
import {
  acceptedIops,
  acceptedThroughput,
  describePerformance,
  getRequestedIops,
  leastSizeOf,
  requiresIops,
  takesIops,
  takesThroughput,
  type VolumeAttributes,
} from '../../../contracts/ebs-volume-types.ts';
import { gibibytes } from '../../../contracts/quantity.ts';

export interface PlannedShape extends VolumeShape {
  readonly multiAttach: boolean;
  /** The origin of type and performance, for display. */
  readonly basis: string;
  readonly warnings: readonly string[];
}

export interface ShapeFacts {
  readonly snapshot: Pick<SnapshotCandidate, 'sizeGiB' | 'encrypted' | 'kmsKeyId'>;
  /** Without `encrypted`, as in a backup, the StorageClass decides the encryption. */
  readonly old: (Omit<VolumeShape, 'encrypted' | 'kmsKeyId'> & Partial<VolumeShape>) | null;
  readonly storageClass: StorageClassState | null;
  /** What the PVC requests with a VolumeAttributesClass or annotations. */
  readonly attributes?: VolumeAttributes | undefined;
  readonly requestBytes: number | null;
  readonly capacityBytes: number | null;
  readonly claim: { readonly accessModes?: readonly string[] | undefined; readonly volumeMode?: string | undefined };
}

/**
 * Snapshots record neither type nor performance. These come from the PVC's request, or else the old volume, the
 * StorageClass, or gp3. The volume is never slower than an old one of the same type, never smaller than the snapshot,
 * request or former capacity, and never less encrypted. Pure.
 */
export function planVolumeShape(facts: ShapeFacts): PlannedShape {
  const { snapshot, old, storageClass, attributes, requestBytes, capacityBytes } = facts;
  const baseType = old?.type ?? parameterOf(storageClass, 'type')?.toLowerCase() ?? 'gp3';
  const type = attributes?.type ?? baseType;
  const sizeGiB = Math.max(
    snapshot.sizeGiB,
    gibibytes(requestBytes ?? 0),
    gibibytes(capacityBytes ?? 0),
    old?.sizeGiB ?? 0,
    leastSizeOf(type),
  );
  // As in the driver, a KMS key implies encryption.
  const classKey = parameterOf(storageClass, 'kmsKeyId');
  const classEncrypts = classKey !== null || parameterOf(storageClass, 'encrypted') === 'true';
  const encrypted = snapshot.encrypted || (old?.encrypted ?? classEncrypts);
  const kmsKeyId = encrypted ? (old?.kmsKeyId ?? classKey ?? snapshot.kmsKeyId) : null;
  const shared = multiAttach(facts, type);
  const iops = chooseIops(facts, type, sizeGiB);
  const throughput = chooseThroughput(facts, type, baseType, iops.value);
  const classBasis =
    storageClass === null ? 'the gp3 default, as no StorageClass was found' : `StorageClass ${storageClass.name}`;
  const basis = attributes?.sources.at(-1) ?? (old === null ? classBasis : 'the old volume');
  const performance = { type, iops: iops.value, throughputMiBps: throughput.value };
  const unknown = (attributes?.problems ?? []).map(
    (problem) => `${problem}: the new volume (${describePerformance(performance)}) may be slower than the PVC requests`,
  );
  return {
    ...{ type, sizeGiB, encrypted, kmsKeyId, multiAttach: shared.enabled },
    ...{ iops: iops.value, throughputMiBps: throughput.value, basis },
    warnings: [...unknown, ...iops.warnings, ...throughput.warnings, ...shared.warnings],
  };
}

/** A null value leaves the choice to EC2. */
interface ChosenValue {
  readonly value: number | null;
  readonly warnings: readonly string[];
}

function chooseIops({ old, storageClass, attributes }: ShapeFacts, type: string, sizeGiB: number): ChosenValue {
  if (!takesIops(type)) return { value: null, warnings: [] };
  const requested = attributes === undefined ? null : getRequestedIops(attributes, sizeGiB);
  // EC2 also reports IOPS for types where they only follow from the size.
  const previous = old !== null && takesIops(old.type) ? old.iops : null;
  if (old?.type === type && previous !== null && previous >= (requested ?? 0)) return { value: previous, warnings: [] };
  const perGiB = number(parameterOf(storageClass, 'iopsPerGB'));
  const ofClass = number(parameterOf(storageClass, 'iops')) ?? (perGiB === null ? null : perGiB * sizeGiB);
  const wanted = requested ?? (old === null ? ofClass : previous);
  if (wanted === null) {
    if (!requiresIops(type)) return { value: null, warnings: [] };
    const least = acceptedIops(type, sizeGiB, 0);
    return {
      value: least,
      warnings: [`the IOPS of the old ${type} volume are unknown, so the new one gets the minimum, ${least}`],
    };
  }
  const value = acceptedIops(type, sizeGiB, wanted);
  if (value === wanted) return { value, warnings: [] };
  const [source, size] = [
    requested === null && old === null ? 'StorageClass' : 'PVC',
    `${type} volumes of ${sizeGiB} GiB`,
  ];
  return { value, warnings: [`the ${source} requests ${wanted} IOPS; the nearest that ${size} support is ${value}`] };
}

function chooseThroughput(facts: ShapeFacts, type: string, baseType: string, iops: number | null): ChosenValue {
  const { old, storageClass, attributes } = facts;
  const base = old === null ? number(parameterOf(storageClass, 'throughput')) : old.throughputMiBps;
  const inherited = type === baseType ? base : null;
  const wanted = attributes?.throughputMiBps;
  if (wanted === undefined || !takesThroughput(type) || (old !== null && (inherited ?? 0) >= wanted))
    return { value: inherited, warnings: [] };
  const value = acceptedThroughput(type, iops, wanted);
  const warning = `the PVC requests ${wanted} MiB/s; the nearest that this ${type} volume supports is ${value}`;
  return { value, warnings: value === wanted ? [] : [warning] };
}

/** The driver enables Multi-Attach for ReadWriteMany block PVCs, on io2 types only. */
function multiAttach({ old, claim }: ShapeFacts, type: string): { enabled: boolean; warnings: readonly string[] } {
  if (old?.multiAttach !== undefined) return { enabled: old.multiAttach, warnings: [] };
  const asked = claim.volumeMode === 'Block' && (claim.accessModes?.includes('ReadWriteMany') ?? false);
  if (!asked || type === 'io2' || type === 'io2a') return { enabled: asked, warnings: [] };
  return {
    enabled: false,
    warnings: [`the PVC requests multi-node access, which a ${type} volume does not support`],
  };
}

function number(text: string | null): number | null {
  return text === null || !Number.isFinite(Number(text)) ? null : Number(text);
}
