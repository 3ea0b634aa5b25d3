import type { OverwrittenObjects, RecordedVolume } from '../../../activities/undo/contract.ts';
import type { Admitted } from '../../../contracts/recovery/input.ts';
import { parseWorkflowId } from '../../../contracts/recovery/stored-report.ts';
import { describeObject } from '../../../lib/text.ts';
import { runLimited } from '../../engine/concurrency.ts';
import { findFailingWorkloads } from '../../engine/outcome.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import { readVeleroSettings } from '../../shared/velero/proxies.ts';
import type { RebindRequest } from '../volume-rebind/model.ts';
import { scenario as rebind } from '../volume-rebind/workflow.ts';
import type { UndoInput } from './contract.ts';
import type { AssessedPvc, UndoFacts } from './model.ts';
import { findOverwrittenObjects, findUndoRecord } from './proxies.ts';

/** Each assessment makes about ten calls. */
const pvcsAtOnce = 8;

const noObjects: OverwrittenObjects = { objects: [], lost: [], releases: [], clients: { workloads: [], doubts: [] } };

export async function assess(admitted: Admitted<UndoInput>, context: ScenarioContext): Promise<UndoFacts> {
  const { cluster, recovery, run } = admitted.input;
  const place = { cluster, region: admitted.settings.region, bucket: admitted.settings.artefactBucket };
  // Clusters may share a bucket.
  const isOwn = parseWorkflowId(recovery)?.cluster === cluster;
  const record = isOwn ? await findUndoRecord({ ...place, recovery, run }) : null;
  const offered = record?.volumes.filter(({ isOffered }) => isOffered) ?? [];
  if (record === null || offered.length === 0) return { record, pvcs: [], overwritten: noObjects };

  const { veleroNamespace } = await readVeleroSettings({ cluster });
  const namespaces = [...new Set(offered.map(({ namespace }) => namespace))];
  const overwritten = await findOverwrittenObjects({ ...place, sources: record.sources, namespaces, veleroNamespace });
  const pvcs: AssessedPvc[] = [];
  await runLimited([...offered.entries()], pvcsAtOnce, async ([index, recorded]) => {
    const request = toRebindRequest(admitted, recorded, offered, overwritten);
    pvcs[index] = { recorded, request, facts: await rebind.assess(request, context) };
  });
  if (overwritten.objects.length === 0) return { record, pvcs, overwritten };
  // What the undo restarts must work afterwards, even if the recovery has broken it.
  const restarted = [
    ...overwritten.clients.workloads.map(({ workload }) => workload),
    ...pvcs.flatMap(({ facts }) => facts.cluster.consumers),
  ].map(describeObject);
  const failing = await findFailingWorkloads({ cluster, namespaces, age: 'any' });
  return { record, pvcs, overwritten, failingBefore: failing.filter(({ target }) => !restarted.includes(target)) };
}

function toRebindRequest(
  { input: { cluster, dryRun, approval, changedSecrets }, settings }: Admitted<UndoInput>,
  { namespace, pvc, oldVolumeId = '' }: RecordedVolume,
  all: readonly RecordedVolume[],
  { objects, lost }: OverwrittenObjects,
): RebindRequest {
  return {
    input: {
      cluster,
      dryRun,
      approval,
      namespace,
      pvc,
      volumeId: oldVolumeId,
      force: true,
      ...(changedSecrets && { changedSecrets }),
    },
    settings,
    returnedSecrets: [...objects, ...lost].flatMap((one) =>
      one.kind === 'Secret' && one.namespace === namespace ? one.name : [],
    ),
    returnsWith: all.flatMap((one) => (one.namespace === namespace ? one.pvc : [])),
  };
}
