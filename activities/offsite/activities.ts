import { type CopyDestination, listCopyDestinations } from '../../config/copy-destinations.ts';
import type { Inventory } from '../../config/schema.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { findCluster } from '../admission/admission.ts';
import type { OffsiteActivities, OffsiteCopy, OffsiteCopySummary } from './contract.ts';
import type { SiteOpener } from './port.ts';
import { newestFirst, openDestination, readCopies } from './stored-copies.ts';

export interface OffsiteDependencies {
  readonly inventory: Inventory;
  readonly openSite: SiteOpener;
}

/** Keep a result below Temporal's payload limit. */
const maxCopies = 1_000;
const maxMessages = 20;

export function createOffsiteActivities({ inventory, openSite }: OffsiteDependencies): OffsiteActivities {
  function listDestinations(cluster: string): CopyDestination[] {
    findCluster(inventory, cluster);
    return listCopyDestinations(inventory, cluster);
  }

  function open({ cluster, destination, policy }: { cluster: string; destination: string; policy?: string }) {
    const found = listDestinations(cluster).find(
      (one) => one.id === destination && one.policy === (policy ?? one.policy),
    );
    if (found !== undefined) return openDestination(openSite, found);
    throw new RekindleError('invalid-input', `The inventory has no off-site destination ${destination} for ${cluster}`);
  }

  /** An unreachable destination must not hide the others. */
  async function readAll(cluster: string) {
    const destinations = [...new Map(listDestinations(cluster).map((one) => [one.id, one])).values()];
    const copies: OffsiteCopy[] = [];
    const unread: string[] = [];
    await Promise.all(
      destinations.map(async (settings) => {
        try {
          const found = await readCopies(await openDestination(openSite, settings));
          copies.push(...found.copies);
          unread.push(...found.unread.slice(0, maxMessages).map(({ message }) => message));
        } catch (error) {
          if (!(error instanceof RekindleError)) throw error;
          unread.push(`off-site destination ${settings.id}: ${error.message}`);
        }
      }),
    );
    return { destinations: destinations.length, copies: copies.sort(newestFirst), unread };
  }

  return {
    /** Safe to retry: reads only. */
    async listOffsiteCopies({ cluster, namespaces = [] }) {
      const { copies, ...rest } = await readAll(cluster);
      const matching = copies.filter((copy) => namespaces.every((name) => copy.namespaces.includes(name)));
      return { ...rest, copies: matching.slice(0, maxCopies).map(summarize) };
    },

    /** Safe to retry: reads only. */
    async readOffsiteCopy(input) {
      const [copy] = (await readCopies(await open(input), input.backup)).copies;
      if (copy !== undefined) return copy;
      throw new RekindleError('not-found', `${input.destination} has no finished copy of backup ${input.backup}`);
    },
  };
}

function summarize(copy: OffsiteCopy): OffsiteCopySummary {
  const { location, policy, backup, phase, takenAt, copiedAt, lockedUntil, volumes, omitted, damage } = copy;
  const newest = volumes.reduce((time, volume) => Math.max(time, Date.parse(volume.takenAt)), Date.parse(takenAt));
  return {
    ...{ location, policy, backup, phase, takenAt, copiedAt, lockedUntil },
    volumeCount: volumes.length,
    omittedCount: omitted.length,
    newestDataAt: new Date(newest).toISOString(),
    isIntact: damage.length === 0,
  };
}
