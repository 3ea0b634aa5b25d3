import type { TimelineEntry } from '../../../contracts/recovery/progress.ts';
import type { RecoveryStatus } from '../../../contracts/recovery/result.ts';
import type { Foreseen } from '../../engine/preview-plan.ts';
import type { Layer } from './contract.ts';
import type { Part } from './parts.ts';

/** A recovery that a layer may need, and what it would do now. */
export interface SeenPart {
  readonly part: Part;
  readonly foreseen: Foreseen;
}

export type SeenLayer =
  | { readonly layer: Layer; readonly kind: 'seen'; readonly parts: readonly SeenPart[] }
  /** It cannot be asked yet, or would answer for what will soon be another state. */
  | { readonly layer: Layer; readonly kind: 'later' };

/** Everything that `decide` looks at; layers from the ground up. */
export interface ClusterFacts {
  readonly layers: readonly SeenLayer[];
  /** The critical namespaces of the inventory that the input includes. */
  readonly criticalNamespaces?: readonly string[];
}

/** What a layer is called in a plan. */
export const words: Readonly<Record<Layer, string>> = {
  'control-plane': 'control plane',
  nodes: 'nodes',
  data: 'claims and their volumes',
  applications: 'critical namespaces',
};

/** A recovery that is going to be started, and the plan that it had when the whole was planned. */
export interface PlannedPart {
  readonly part: Part;
  readonly planHash: string;
  readonly expectedSeconds: number;
}

/** What of a layer cannot be recovered: it is left as it is, and named in the result. */
export interface LeftPart {
  readonly part: Part;
  readonly workflowId: string;
  readonly code: string;
  readonly next: string;
}

export interface LayerWork {
  readonly layer: Layer;
  /** Null: planned once the layers below are back. */
  readonly parts: readonly PlannedPart[] | null;
  readonly left: readonly LeftPart[];
}

export interface ClusterWork {
  readonly cluster: string;
  /** Null: all. */
  readonly namespaces: readonly string[] | null;
  /** Layers with something to do, from the ground up. */
  readonly layers: readonly LayerWork[];
  /** Those that were looked at and are well. */
  readonly well: readonly Layer[];
  /** Who agrees: a person to each layer when its turn comes, a person to the plan of the whole, or the policy. */
  readonly approval: 'each' | 'whole' | 'policy';
  /** Namespaces whose checks of the inventory are run at the end, because everything on the cluster was restarted. */
  readonly checkedNamespaces: readonly string[];
}

/** How the recovery of a part ended, by its workflow id. */
export interface EndedPart {
  readonly layer: Layer;
  readonly status: RecoveryStatus | 'failed';
  readonly detail: string;
  readonly next?: string;
  /** What a cancelled one declared. */
  readonly undone?: readonly string[];
  readonly stays?: readonly string[];
  /** As `namespace/name`; absent where it is about no claim. */
  readonly claim?: string;
  /** What was restored as a whole. */
  readonly namespaces?: readonly string[];
  /** From its start to the proof; null where it never came to that. */
  readonly seconds: number | null;
  readonly recoveryPoint: { readonly seconds: number | null; readonly basis: string } | null;
}

/** Milliseconds since the epoch. */
export interface LayerTimes {
  readonly startedAt: number;
  readonly provedAt: number | null;
}

export interface ClusterMemory {
  readonly ended: Record<string, EndedPart>;
  /** Layers whose parts were all run to an end, or that needed none when their turn came. */
  readonly through: Layer[];
  readonly times: Partial<Record<Layer, LayerTimes>>;
  /** What happened in the parts, for the one report. */
  readonly timeline: TimelineEntry[];
}
