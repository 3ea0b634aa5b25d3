/** The plan that an outage of a zone would get, if no fresh snapshot completes. Part of a planner. */

import type { Admitted } from '../../../contracts/recovery/input.ts';
import { entryOf } from '../../../errors/codes.ts';
import { admitRecovery } from '../../engine/retries.ts';
import { addNodesAdvice, describeUnplaced } from '../../shared/volumes/placement.ts';
import { assess } from './assess.ts';
import type { ZoneEvacuationInput } from './contract.ts';
import { decide } from './decide.ts';
import { keyOf } from './model.ts';

export interface ZoneLoss {
  /** Why the evacuation would be refused. */
  readonly refusal?: { readonly cause: string; readonly next: string };
  /** The PVCs that would move, as `namespace/name`. `dataAt` is null without a snapshot. */
  readonly moved: readonly { readonly pvc: string; readonly dataAt: string | null }[];
  /** `hasReplicas`: its data is in other zones too. */
  readonly left: readonly {
    readonly pvc: string;
    readonly cause: string;
    readonly next: string;
    readonly hasReplicas: boolean;
  }[];
  /** Workloads without a volume that would have no node. */
  readonly unplaced: readonly { readonly cause: string; readonly next: string }[];
  readonly doubts: readonly string[];
}

export async function previewZoneLoss({ cluster, zone }: ZoneEvacuationInput): Promise<ZoneLoss> {
  const request = { slug: 'zone-evacuation', input: { cluster, zone, dryRun: true } } as const;
  const admitted = (await admitRecovery(request)) as Admitted<ZoneEvacuationInput>;
  const facts = await assess(admitted);
  const { pvcs, nodes, stateless } = facts.survey;
  const survey = { ...facts.survey, nodes: nodes.map((node) => ({ ...node, isReady: false })) };
  const verdict = decide(admitted, { ...facts, survey }, Date.now());
  const { moves = [], left = [] } = verdict.kind === 'proceed' && verdict.work.kind === 'evacuate' ? verdict.work : {};
  const replicated = new Set(pvcs.filter((one) => one.selfReplicating !== null || one.sourceReplica).map(keyOf));
  return {
    ...(verdict.kind === 'refuse' && {
      refusal: { cause: verdict.message, next: verdict.next ?? entryOf(verdict.code).next },
    }),
    moved: moves.map((move) => ({ pvc: keyOf(move), dataAt: move.snapshot?.startedAt ?? null })),
    left: left.map(({ pvc, cause, next }) => ({ pvc, cause, next, hasReplicas: replicated.has(pvc) })),
    unplaced: (stateless?.unplaced ?? []).map((one) => ({ cause: describeUnplaced(one), next: addNodesAdvice })),
    doubts: stateless?.doubts ?? [],
  };
}
