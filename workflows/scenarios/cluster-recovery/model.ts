import type { FailingObject } from '../../../activities/kubernetes/health/contract.ts';
import type { ImpairedZones } from '../../../activities/kubernetes/lost-volumes/contract.ts';
import type { Advice } from '../../../contracts/recovery/advice.ts';
import type { TimelineEntry } from '../../../contracts/recovery/progress.ts';
import type { RecoveryStatus, Remarks } from '../../../contracts/recovery/result.ts';
import type { PlanPreview } from '../../engine/preview-plan.ts';
import type { ChildSpec } from './children.ts';
import type { Layer } from './contract.ts';

/** A candidate child recovery and its plan preview. */
export interface ChildPreview {
  readonly part: ChildSpec;
  readonly foreseen: PlanPreview;
}

export type LayerAssessment =
  | { readonly layer: Layer; readonly kind: 'seen'; readonly parts: readonly ChildPreview[] }
  /** The layer can be assessed only after the control plane is restored. */
  | { readonly layer: Layer; readonly kind: 'later' };

/** The input of `decide`, bottom layer first. */
export interface ClusterFacts {
  /** Zones whose volumes are stranded unless a replacement node launches there; absent: none. */
  readonly zonesAtRisk?: readonly string[];
  readonly layers: readonly LayerAssessment[];
  /** The critical namespaces of the inventory that the input includes. */
  readonly criticalNamespaces?: readonly string[];
  /** Why deleted critical namespaces may have been missed. */
  readonly selectionProblem?: string;
  /** The namespaces to restore that neither the inventory nor the input names. */
  readonly unnamed?: readonly string[];
  readonly failingBefore?: readonly FailingObject[];
  /** Present if a layer has an evacuation. */
  readonly impaired?: ImpairedZones;
}

export function hasEvacuation({ parts }: LayerPlanData): boolean {
  return parts?.some(({ part }) => part.slug === 'zone-evacuation') ?? false;
}

/** The display name of each layer. */
export const layerNames: Readonly<Record<Layer, string>> = {
  'control-plane': 'control plane',
  nodes: 'nodes',
  data: 'PVCs and their volumes',
  applications: 'critical namespaces',
};

/** A child recovery that will run, with its plan hash at planning time. */
export interface PlannedChild {
  readonly part: ChildSpec;
  readonly planHash: string;
  readonly expectedSeconds: number;
}

/** A child recovery that would be refused. Its target stays unchanged and is named in the result. */
export interface RefusedChild extends Advice {
  readonly part: ChildSpec;
  readonly workflowId: string;
  readonly code: string;
}

export interface LayerPlanData {
  readonly layer: Layer;
  /** Null if the layer is planned after the lower layers are recovered. */
  readonly parts: readonly PlannedChild[] | null;
  readonly left: readonly RefusedChild[];
}

export interface ClusterPlanData {
  /** As in the facts. */
  readonly zonesAtRisk?: readonly string[];
  readonly cluster: string;
  /** Null means all. */
  readonly namespaces: readonly string[] | null;
  readonly pvcs?: readonly string[];
  /** The input's `layers`. */
  readonly onlyLayers?: readonly Layer[];
  readonly asOf?: string;
  /** The layers to recover, bottom layer first. */
  readonly layers: readonly LayerPlanData[];
  /** The layers that were assessed and are healthy. */
  readonly well: readonly Layer[];
  /** Who approves: an operator for each layer, an operator for the whole plan, or the policy. */
  readonly approval: 'each' | 'whole' | 'policy';
  /** Namespaces whose configured checks run at the end, because all workloads were restarted. */
  readonly checkedNamespaces: readonly string[];
}

/** The result of a child recovery. */
export interface ChildOutcome extends Remarks {
  readonly layer: Layer;
  readonly status: RecoveryStatus | 'failed';
  /** The code with which the child or its approver refused. */
  readonly refusal?: string;
  readonly detail: string;
  readonly next?: string;
  /** What a cancelled child rolled back and left in place. */
  readonly undone?: readonly string[];
  readonly stays?: readonly string[];
  /** `namespace/name` of the PVC, if the child recovered one. */
  readonly claim?: string;
  /** The zone, if the child evacuated one. */
  readonly zone?: string;
  /** The namespaces that were fully restored. */
  readonly namespaces?: readonly string[];
  /** From its start to its verification; null if it was not verified. */
  readonly seconds: number | null;
  readonly recoveryPoint: { readonly seconds: number | null; readonly basis: string } | null;
}

/** Milliseconds since the epoch. */
export interface LayerTimes {
  readonly startedAt: number;
  readonly provedAt: number | null;
}

export interface ClusterStepState {
  readonly ended: Record<string, ChildOutcome>;
  /** Layers whose child recoveries have all ended, or that needed none. */
  readonly through: Layer[];
  readonly times: Partial<Record<Layer, LayerTimes>>;
  /** The children's events, for the combined report. */
  readonly timeline: TimelineEntry[];
}
