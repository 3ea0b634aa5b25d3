/** Finds and removes what finished recoveries have left behind. */

import { z } from 'zod';
import type { Input } from '../runtime/checked-inputs.ts';
import { name, objectName, ofCluster, store, text, texts } from '../runtime/input-fields.ts';

const leftover = z.strictObject({
  /**
   * - `volume`: an old volume, with its Released PVs
   * - `snapshot`: an EBS snapshot that a recovery took or copied
   * - `policy`: the PV of this volume has the reclaim policy Retain only because of a recovery
   * - `exclusion`: the PV of this old volume is in use again, and still excluded from backups
   */
  kind: z.enum(['volume', 'snapshot', 'policy', 'exclusion']),
  id: text,
  namespace: name,
  pvc: objectName,
});

const place = {
  ...ofCluster,
  ...store,
  /** The cluster's names in tags, that of EKS first. */
  ownNames: texts.optional(),
};

export const leftoverInputs = {
  findLeftovers: z.strictObject({ ...place, namespaces: z.array(name).optional() }),
  removeLeftovers: z.strictObject({ ...place, leftovers: z.array(leftover) }),
};

export type LeftoverRef = Input<typeof leftover>;
export type FindInput = Input<typeof leftoverInputs.findLeftovers>;
export type RemoveInput = Input<typeof leftoverInputs.removeLeftovers>;

/** Times are in ISO 8601. */
export interface Leftover extends LeftoverRef {
  readonly leftAt: string;
  /** The end of the PVC's last recovery. */
  readonly recoveredAt: string;
  /** That recovery did not end as `recovered`. */
  readonly isUnverified: boolean;
  /** Absent if nothing is billed. */
  readonly sizeGiB?: number;
  readonly pvs: readonly string[];
  /** Why it must stay, whatever its age. */
  readonly obstacle?: string | undefined;
  /** Why a dry run of its removal was rejected, with the command that would allow it. */
  readonly denial?: string | undefined;
  /** It may hold the only copy of the writes after this time, or with null, of all its data. */
  readonly unsavedSince?: string | null;
}

export interface LeftoverSurvey {
  /** Oldest first. */
  readonly leftovers: readonly Leftover[];
  /** The reports that were skipped, with the reason. */
  readonly unread: readonly string[];
  readonly mayDelete: boolean;
}

export interface LeftoverActivities {
  findLeftovers(input: FindInput): Promise<LeftoverSurvey>;
  removeLeftovers(input: RemoveInput): Promise<string>;
}
