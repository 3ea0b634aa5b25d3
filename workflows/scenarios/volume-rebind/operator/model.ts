import type { DatabaseRef, In } from '../../../../activities/operators/core/contract.ts';
/** Members whose PVCs are deleted, so that the operator clones new ones. */
export interface Removal {
  readonly database: DatabaseRef;
  readonly instances: number;
  readonly removed: In<'removeMembers'>['removed'];
  /** The PVs among them that still have data. */
  readonly retained: readonly { readonly name: string; readonly uid: string }[];
}

export interface OnlyMember extends Removal, Pick<In<'makeOnlyPrimary'>, 'member' | 'archive'> {}

export interface CommonPlanData {
  readonly cluster: string;
  readonly region: string;
  readonly bucket: string;
  readonly namespace: string;
  /** A PVC of the database that works afterwards. */
  readonly claim: string;
}

export interface PeerPlanData extends CommonPlanData, Removal {
  readonly route: 'peers';
  readonly members: readonly string[];
  readonly peers: readonly string[];
  readonly hasPrimary: boolean;
}

export interface ArchivePlanData extends CommonPlanData {
  readonly route: 'archive';
  readonly database: DatabaseRef;
  readonly instances: number;
  /** Of the new Cluster. */
  readonly name: string;
  /** ISO 8601; null for the end of the archive. */
  readonly targetTime: string | null;
  /** The original has no member left, so its applications are down until they switch over. */
  readonly isOriginalLost: boolean;
}

/** A plan that restores no volume. */
export type DatabasePlanData = PeerPlanData | ArchivePlanData;
