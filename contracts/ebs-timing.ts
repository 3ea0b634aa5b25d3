/** How long EBS takes for data of a given size. docs/large-volumes.md has the source of each figure. Pure. */

import { groupBy } from '../lib/objects.ts';

/** MiB/s. */
export const initializationRates = { least: 100, most: 300, perRegion: 5_000 } as const;

/** AWS guarantees no speed for snapshots, standard copies and default initialization. Estimates assume 1 GiB a minute. */
const assumedSecondsPerGiB = 60;
/** Of a volume, between two snapshots. */
const assumedChangedShare = 0.01;
export const changesAssumption: string = `that ${assumedChangedShare * 100}% of the data changes meanwhile`;
const timeBasedMiBps = 500;
export const completionStepMinutes = 15;

/** The times that do not depend on size. */
export const typicalSeconds = { createVolume: 5, snapshot: 10, stopPod: 5, startPod: 15 } as const;

/** A snapshot, a standard copy or a default initialization of this much data. */
export function estimateTransferSeconds(gibibytes: number): number {
  return typicalSeconds.snapshot + Math.ceil(gibibytes * assumedSecondsPerGiB);
}

export function estimateChangedGiB(sizeGiB: number): number {
  return sizeGiB * assumedChangedShare;
}

/** An incremental snapshot of a volume of this size. */
export function estimateChangesSeconds(sizeGiB: number): number {
  return estimateTransferSeconds(estimateChangedGiB(sizeGiB));
}

/** With `completionMinutes` the copy is time-based. It takes longer if its data needs more than EBS's highest throughput. */
export function estimateCopySeconds(gibibytes: number, completionMinutes?: number): number {
  if (completionMinutes === undefined) return estimateTransferSeconds(gibibytes);
  return 60 * Math.max(completionMinutes, getShortestCompletionMinutes(gibibytes));
}

export function getShortestCompletionMinutes(gibibytes: number): number {
  return (
    Math.max(1, Math.ceil((gibibytes * 1024) / timeBasedMiBps / 60 / completionStepMinutes)) * completionStepMinutes
  );
}

export function getInitializationSeconds(sizeGiB: number, rateMiBps: number): number {
  return Math.ceil((sizeGiB * 1024) / rateMiBps);
}

/** A volume that loads its blocks from a snapshot. */
export interface ColdVolume {
  readonly sizeGiB: number;
  /** Null: no paid rate. */
  readonly rateMiBps: number | null;
}

/** When the new volumes of a plan reach full speed. Their applications start before that. */
export interface Initialization {
  readonly sizeGiB: number;
  readonly largestGiB: number;
  /** The size of the volumes that have a paid rate. AWS bills only the data in their snapshots, which may be less. */
  readonly billedGiB: number;
  /** From their creation, at most. Null if a volume has no rate. */
  readonly seconds: number | null;
}

export function describeColdVolume({ sizeGiB, rateMiBps }: ColdVolume): Initialization {
  const seconds = rateMiBps === null ? null : getInitializationSeconds(sizeGiB, rateMiBps);
  return { sizeGiB, largestGiB: sizeGiB, billedGiB: rateMiBps === null ? 0 : sizeGiB, seconds };
}

/** As a field that is absent if there are no volumes. */
export function mergeInitializations(all: readonly Initialization[]): { readonly initialization?: Initialization } {
  if (all.length === 0) return {};
  const initialization = all.reduce((one, other) => ({
    sizeGiB: one.sizeGiB + other.sizeGiB,
    largestGiB: Math.max(one.largestGiB, other.largestGiB),
    billedGiB: one.billedGiB + other.billedGiB,
    seconds: one.seconds === null || other.seconds === null ? null : Math.max(one.seconds, other.seconds),
  }));
  return { initialization };
}

/**
 * Lowers or removes the rates that exceed the region's quota. The lowest `priority` is served first. Within one priority the largest volume
 * comes first, and leaves the least rate for each of the others if it can.
 */
export function shareRegionalRate<Volume extends ColdVolume & { readonly priority: number }>(
  volumes: readonly Volume[],
): Volume[] {
  const { least, perRegion } = initializationRates;
  const wanting = volumes
    .filter(({ rateMiBps }) => rateMiBps !== null)
    .sort((one, other) => one.priority - other.priority || other.sizeGiB - one.sizeGiB);
  const granted = new Map<Volume, number>();
  let left: number = perRegion;
  for (const peers of groupBy(wanting, ({ priority }) => priority).values()) {
    for (const [index, volume] of peers.entries()) {
      const rate = Math.min(volume.rateMiBps ?? 0, Math.max(least, left - least * (peers.length - index - 1)));
      if (rate > left) continue;
      granted.set(volume, rate);
      left -= rate;
    }
  }
  return volumes.map((volume) => ({ ...volume, rateMiBps: granted.get(volume) ?? null }));
}
