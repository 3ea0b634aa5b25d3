/** A backup, check, drill or cleanup never blocks a recovery. */

import type { Slug } from '../catalogue.ts';

/**
 * What a recovery does with a run whose scopes overlap its own:
 * - `ignore`: the run changes nothing that a recovery needs, so both continue.
 * - `cancel`: the run is cancelled. It cleans up only its own namespaces, so the recovery does not wait for that.
 * - `cancel-and-wait`: the run deletes what the recovery may need.
 */
export type GivingWay = 'ignore' | 'cancel' | 'cancel-and-wait';

const routineRuns: Readonly<Partial<Record<Slug, GivingWay>>> = {
  'cluster-backup': 'ignore',
  'etcd-backup': 'ignore',
  'consistency-check': 'ignore',
  'recovery-drill': 'cancel',
  cleanup: 'cancel-and-wait',
};

/** Null for a recovery. A workflow id begins with its scenario. */
export function findGivingWay(workflowId: string): GivingWay | null {
  const [slug = ''] = workflowId.split('/');
  return Object.hasOwn(routineRuns, slug) ? (routineRuns[slug as Slug] ?? null) : null;
}
