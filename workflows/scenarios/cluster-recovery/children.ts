import type { RunSettings } from '../../../contracts/recovery/input.ts';
import { type PlanPreview, previewPlan } from '../../engine/preview-plan.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import * as etcdContract from '../etcd-restore/contract.ts';
import { scenario as etcdRestore } from '../etcd-restore/workflow.ts';
import * as namespaceContract from '../namespace-restore/contract.ts';
import { scenario as namespaceRestore } from '../namespace-restore/workflow.ts';
import * as nodeContract from '../node-replacement/contract.ts';
import { scenario as nodeReplacement } from '../node-replacement/workflow.ts';
import * as volumeContract from '../volume-rebind/contract.ts';
import { scenario as volumeRebind } from '../volume-rebind/workflow.ts';
import * as zoneContract from '../zone-evacuation/contract.ts';
import { scenario as zoneEvacuation } from '../zone-evacuation/workflow.ts';

/** A child recovery. Lower ranks start first. */
export type ChildSpec = { readonly rank: number } & (
  | { readonly slug: 'etcd-restore'; readonly input: etcdContract.EtcdRestoreInput }
  | { readonly slug: 'node-replacement'; readonly input: nodeContract.NodeReplacementInput }
  | { readonly slug: 'zone-evacuation'; readonly input: zoneContract.ZoneEvacuationInput }
  | { readonly slug: 'volume-rebind'; readonly input: volumeContract.VolumeRebindInput }
  | { readonly slug: 'namespace-restore'; readonly input: namespaceContract.NamespaceRestoreInput }
);

export const maxConcurrentPreviews = 50;

/** The rank of a namespace that is not critical. */
export const unlistedRank = Number.MAX_SAFE_INTEGER;

/** Passes the parent's option on to a child that creates volumes. */
export function withInitializationRate<Child extends ChildSpec>(part: Child, { initialization }: RunSettings): Child {
  const rate = initialization?.requestedMiBps;
  if (rate === undefined || part.slug === 'etcd-restore' || part.slug === 'node-replacement') return part;
  return { ...part, input: { ...part.input, initializationRateMiBps: rate } };
}

export function previewChild(part: ChildSpec, context: ScenarioContext): Promise<PlanPreview> {
  switch (part.slug) {
    case 'etcd-restore':
      return previewPlan(etcdRestore, part.input, context);
    case 'node-replacement':
      return previewPlan(nodeReplacement, part.input, context);
    case 'zone-evacuation':
      return previewPlan(zoneEvacuation, part.input, context);
    case 'volume-rebind':
      return previewPlan(volumeRebind, part.input, context);
    case 'namespace-restore':
      return previewPlan(namespaceRestore, part.input, context);
  }
}

/** The PVC, zone or namespaces that a child recovers. */
export function subjectOf(part: ChildSpec): {
  readonly claim?: string;
  readonly zone?: string;
  readonly namespaces?: readonly string[];
} {
  if (part.slug === 'zone-evacuation') return { zone: part.input.zone };
  if (part.slug === 'volume-rebind') return { claim: `${part.input.namespace}/${part.input.pvc}` };
  return part.slug === 'namespace-restore' ? { namespaces: part.input.namespaces ?? [] } : {};
}

/** The workflow type and id that a client would use. */
export function startOf(part: ChildSpec): { readonly workflowType: string; readonly workflowId: string } {
  switch (part.slug) {
    case 'etcd-restore':
      return { workflowType: etcdContract.workflowType, workflowId: etcdContract.workflowId(part.input) };
    case 'node-replacement':
      return { workflowType: nodeContract.workflowType, workflowId: nodeContract.workflowId(part.input) };
    case 'zone-evacuation':
      return { workflowType: zoneContract.workflowType, workflowId: zoneContract.workflowId(part.input) };
    case 'volume-rebind':
      return { workflowType: volumeContract.workflowType, workflowId: volumeContract.workflowId(part.input) };
    case 'namespace-restore':
      return { workflowType: namespaceContract.workflowType, workflowId: namespaceContract.workflowId(part.input) };
  }
}
