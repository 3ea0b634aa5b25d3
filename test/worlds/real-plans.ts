/** Plans that the scenarios' own code produced, for tests of how a plan is shown. */
import type { Plan } from '../../contracts/recovery/plan.ts';
import { listConsequences } from '../../contracts/recovery/plan-summary.ts';
import { buildPlan, buildScenarioPlan } from '../../workflows/engine/build-plan.ts';
import type { PlanPreview } from '../../workflows/engine/preview-plan.ts';
import type { ScenarioContext } from '../../workflows/engine/scenario.ts';
import { decide } from '../../workflows/scenarios/cluster-recovery/decide.ts';
import type { ChildPreview, LayerAssessment } from '../../workflows/scenarios/cluster-recovery/model.ts';
import { scenario as clusterRecovery } from '../../workflows/scenarios/cluster-recovery/workflow.ts';
import { decide as decideNodes } from '../../workflows/scenarios/node-replacement/decide.ts';
import { scenario as nodeReplacement } from '../../workflows/scenarios/node-replacement/workflow.ts';
import type { ZoneFacts } from '../../workflows/scenarios/zone-evacuation/model.ts';
import { scenario as zoneEvacuation } from '../../workflows/scenarios/zone-evacuation/workflow.ts';
import { findReport } from '../replay/probed-replay.ts';
import { listScheduledActivities, readReleaseRuns } from '../replay/release-histories.ts';
import { admittedOf, deadNode, factsOf, livingNodes } from '../unit/workflows/scenarios/node-replacement/facts-of.ts';
import { runSettings } from './run-settings.ts';

const context = { settings: runSettings } as ScenarioContext;

/** The reports that release 8235c086 saved, one per scenario. */
export function listStoredReports() {
  return readReleaseRuns('8235c086')
    .filter(({ name }) => name.endsWith('-dry-run'))
    .flatMap((run) => findReport(listScheduledActivities(run)) ?? []);
}

export function planNodeReplacement(deadNodes: number): Plan {
  const dead = Array.from({ length: deadNodes }, (_, index) => deadNode(`i-0a1b2c3d4e5f6${1000 + index}`));
  const facts = factsOf([...dead, ...livingNodes(4 * deadNodes + 4)], { max: 1_000 });
  const verdict = decideNodes(admittedOf({ approval: 'required' }), facts);
  if (verdict.kind !== 'proceed') throw new Error(verdict.message);
  const { work, draft, reason } = verdict;
  const plan = buildPlan(
    'node-replacement',
    work,
    draft,
    nodeReplacement.steps(work, nodeReplacement.memory(work), context),
  );
  return { ...plan, scenario: 'node-replacement', problem: reason };
}

function toPreview(plan: Plan): PlanPreview {
  return { kind: 'planned', plan, consequences: listConsequences(plan) };
}

function planClusterRecovery(layers: readonly LayerAssessment[]): Plan {
  const input = { cluster: 'prod', dryRun: false, approval: 'required' } as const;
  const verdict = decide({ input, settings: runSettings }, { layers });
  if (verdict.kind !== 'proceed') throw new Error(verdict.message);
  const { work, draft, reason } = verdict;
  const memory = { ended: {}, through: [], times: {}, timeline: [] };
  const plan = buildPlan('cluster-recovery', work, draft, clusterRecovery.steps(work, memory, context));
  return { ...plan, scenario: 'cluster-recovery', problem: reason };
}

/** A cluster recovery whose upper layers cannot be planned yet. */
export function planLostControlPlane(etcd: Plan): Plan {
  const part = { slug: 'etcd-restore', rank: 0, input: { cluster: 'prod' } } as const;
  return planClusterRecovery([
    { layer: 'control-plane', kind: 'seen', parts: [{ part, foreseen: toPreview(etcd) }] },
    ...(['nodes', 'data', 'applications'] as const).map((layer) => ({ layer, kind: 'later' as const })),
  ]);
}

/** A cluster recovery of dead nodes and of one PVC for each name. */
export function planLostNodesAndVolumes(nodes: Plan, volume: Plan, pvcs: readonly string[]): Plan {
  const volumes = pvcs.map((pvc): ChildPreview => {
    const own = volume.steps.map((step) => ({ ...step, target: `${step.target}-${pvc}` }));
    const part = { slug: 'volume-rebind', rank: 1, input: { cluster: 'prod', namespace: 'shop', pvc } } as const;
    return { part, foreseen: toPreview({ ...volume, steps: own }) };
  });
  const part = { slug: 'node-replacement', rank: 0, input: { cluster: 'prod' } } as const;
  return planClusterRecovery([
    { layer: 'nodes', kind: 'seen', parts: [{ part, foreseen: toPreview(nodes) }] },
    { layer: 'data', kind: 'seen', parts: volumes },
  ]);
}

/** The evacuation of a zone with twelve dead nodes and one PVC for each name. */
export function planZoneEvacuation(pvcs: readonly string[]): Plan {
  const [zone, targetZone] = ['us-east-1a', 'us-east-1b'];
  const now = Date.UTC(2026, 11, 27, 3, 12);
  const toVolumeId = (index: number) => `vol-0a1b2c3d4e5f6${1000 + index}`;
  const facts: ZoneFacts = {
    status: { zones: [], zonesUnread: null, zonalShift: { kind: 'disabled' } },
    groups: [],
    volumes: pvcs.map((_, index) => ({
      ...{ volumeId: toVolumeId(index), shape: null, tags: {} },
      snapshot: {
        ...{ snapshotId: `snap-0a1b2c3d4e5f6${1000 + index}`, sizeGiB: 20, encrypted: false, kmsKeyId: null },
        startedAt: new Date(now - 2_400_000).toISOString(),
      },
    })),
    survey: {
      ...{ zones: [zone, targetZone], healthyZones: [targetZone], failedAt: now - 300_000, podCount: 140 },
      ...{ storageClasses: [], owners: [], protectedPods: [] },
      nodes: Array.from({ length: 12 }, (_, index) => ({
        ...{ name: `ip-10-0-1-${index}.ec2.internal`, instanceId: `i-${index}` },
        ...{ isReady: false, isFenced: false, isKarpenter: false },
      })),
      pvcs: pvcs.map((name, index) => ({
        ...{ namespace: 'shop', name, set: name, selfReplicating: null, replicas: 1 },
        volume: {
          ...{ volumeId: toVolumeId(index), claimUid: name, pvUid: name, targetZone, requestBytes: null },
          ...{ pv: { metadata: { name: `pvc-${index}` }, spec: {} } as never, isInUse: true, isDatabase: false },
        },
      })),
    },
  };
  const input = { cluster: 'prod', zone, dryRun: false, approval: 'required' } as const;
  const verdict = zoneEvacuation.decide({ input, settings: runSettings }, facts, now);
  if (verdict.kind !== 'proceed') throw new Error(verdict.message);
  return buildScenarioPlan(zoneEvacuation, verdict, { input, facts }, context).plan;
}
