import type { KeyRing } from '../../config/keys/key-ring.ts';
import { forEachLimited } from '../../lib/concurrency.ts';
import { formatList } from '../../lib/text.ts';
import type { Ec2Regions } from '../aws/ec2/port.ts';
import type { S3Regions } from '../aws/s3/port.ts';
import { findMissingPermissions } from '../kubernetes/api/permissions.ts';
import type { KubernetesClusters } from '../kubernetes/api/port.ts';
import { type ActivityRuntime, activityRuntime } from '../runtime/activity-runtime.ts';
import type { FindInput, Leftover, LeftoverActivities, LeftoverSurvey } from './contract.ts';
import { findDenial } from './dry-run.ts';
import { listLeftovers } from './inspect.ts';
import { readStorage } from './read-storage.ts';
import { readReplacements } from './records.ts';
import { catchRejection, type RemovalContext, removeLeftover } from './remove.ts';

export interface LeftoverDependencies {
  readonly clusters: KubernetesClusters;
  readonly regions: Ec2Regions;
  readonly stores: S3Regions;
  readonly keys: () => KeyRing | null;
  readonly pace?: ActivityRuntime;
}

/** No such resource exists. Recoveries may delete PVs too, so this tells the two permissions apart. */
const permission = { verb: 'delete', group: 'rekindle.io', resource: 'leftovers' };
/** Dry runs count towards EC2's request limit, which recoveries share. */
const dryRunsAtOnce = 2;

export function createLeftoverActivities({
  clusters,
  regions,
  stores,
  keys,
  pace = activityRuntime,
}: LeftoverDependencies): LeftoverActivities {
  async function survey(place: FindInput): Promise<LeftoverSurvey & { readonly context: RemovalContext }> {
    const { cluster, region, bucket, namespaces, ownNames } = place;
    const port = clusters.cluster(cluster);
    const ec2 = regions.region(region);
    const { replacements, unread } = await readReplacements(
      { s3: stores.region(region), bucket, keys: keys() },
      cluster,
    );
    const storage = await readStorage(port, ec2, replacements, pace.signal());
    const leftovers = listLeftovers(replacements, storage, ownNames).filter(
      ({ namespace }) => namespaces?.includes(namespace) ?? true,
    );
    const missing = await findMissingPermissions(port, [permission]);
    return { leftovers, unread, mayDelete: missing.length === 0, context: { port, ec2, place, storage } };
  }

  return {
    /** Safe to retry: only reads and dry runs. */
    async findLeftovers(input) {
      const { context, ...found } = await survey(input);
      if (!found.mayDelete) return found;
      const denials = new Map<Leftover, string | undefined>();
      await forEachLimited(found.leftovers.filter(isUnused), dryRunsAtOnce, async (one) => {
        pace.signal().throwIfAborted();
        denials.set(one, await findDenial(context, one));
      });
      return { ...found, leftovers: found.leftovers.map((one) => ({ ...one, denial: denials.get(one) })) };
    },

    /**
     * Safe to retry: removes only what a report still records, still exists, and nothing uses. A rejection is returned and not
     * thrown, because a cleanup that waits for an operator would keep its lease.
     */
    async removeLeftovers({ leftovers: approved, ...place }) {
      const { leftovers, mayDelete, context } = await survey(place);
      if (!mayDelete) return `0 of ${approved.length}; the worker lacks the permissions of deploy/rbac/cleanup.yaml`;
      const due = leftovers.filter(
        (one) => isUnused(one) && approved.some(({ kind, id }) => kind === one.kind && id === one.id),
      );
      const kept: string[] = [];
      for (const [index, one] of due.entries()) {
        pace.signal().throwIfAborted();
        pace.report(`${one.id}, ${index + 1} of ${due.length}`);
        const reason = await tryRemoval(context, one);
        if (reason !== undefined) kept.push(`${one.id}: ${reason}`);
      }
      const count = `${due.length - kept.length} of ${approved.length}`;
      return kept.length === 0 ? count : `${count}; kept ${formatList(kept)}`;
    },
  };
}

function isUnused({ obstacle }: Leftover): boolean {
  return obstacle === undefined;
}

/** Returns the reason if the leftover stays. */
async function tryRemoval(context: RemovalContext, leftover: Leftover): Promise<string | undefined> {
  const denial = await findDenial(context, leftover);
  return denial ?? (await catchRejection(removeLeftover(context, leftover)))?.message;
}
