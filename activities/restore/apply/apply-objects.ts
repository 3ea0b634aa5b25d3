import { plural } from '../../../lib/text.ts';
import { kinds } from '../../kubernetes/api/kinds.ts';
import type { PersistentVolume } from '../../kubernetes/api/objects.ts';
import type { RestoreDependencies } from '../archive/dependencies.ts';
import type { AppliedChunk, AppliedObject, ApplyInput, PlannedObject } from '../core/contract.ts';
import { storeList } from '../core/stored-list.ts';
import { crdResource } from '../plan/definitions.ts';
import { readModifiers } from '../transform/modifiers.ts';
import { prepareObject } from '../transform/prepare-object.ts';
import { applyObject } from './apply-object.ts';
import type { ApplySources } from './opened-plan.ts';
import { openPlan } from './opened-plan.ts';
import { sliceWaves } from './order.ts';
import { ServedKinds } from './served-kinds.ts';
import { AdaptiveWritePool } from './write-pool.ts';

const reportEveryMs = 1_000;

/**
 * Applies a chunk of the plan, wave by wave. On cancellation, requests in flight finish and the result covers what was
 * done.
 */
export async function applyObjects(deps: RestoreDependencies, input: ApplyInput): Promise<AppliedChunk> {
  const { clusters, pace } = deps;
  const { waves, savedOf, volumes } = await openPlan(deps, input);
  const { made = {} } = input;
  const port = clusters.cluster(input.cluster);
  const context = {
    ...{ recoveryId: input.recoveryId, workflowId: input.workflowId },
    ...{ backup: input.backup, restoreName: input.restoreName, mapping: input.namespaceMapping },
    modifiers: readModifiers(input.modifiers),
    keepNodePorts: input.keepNodePorts,
    restoreStatus: input.restoreStatus ?? [],
    volumes: { ...volumes, made },
  };
  const lanes = new AdaptiveWritePool(pace);
  const sources: ApplySources = {
    ...{ port, lanes, pace },
    bulk: clusters.bulk(input.cluster),
    kinds: await ServedKinds.of(port, pace),
    recoveryId: input.recoveryId,
    existing: input.existing,
    mapping: input.namespaceMapping,
    prepare: (saved) => prepareObject(saved, context),
  };
  const done: AppliedObject[] = [];
  let reportedAt = 0;
  for (const objects of sliceWaves(waves, input.from, input.count)) {
    const whole = await lanes.each(objects, async (planned) => {
      done.push(await applyObject(planned, savedOf(planned), sources));
      if (pace.now() - reportedAt < reportEveryMs) return;
      reportedAt = pace.now();
      pace.report(`${plural(input.from + done.length, 'object')} processed, last: ${planned.kind} ${planned.name}`);
    });
    if (!whole) break;
    if (objects.some(({ resource }) => resource === crdResource)) await sources.kinds.established(objects);
    await waitVolumesObserved(objects, sources);
  }
  return summarizeChunk(deps, input, done);
}

/** An idle PV controller needs milliseconds. If it is down, the restore continues without it. */
const volumeControllerMs = 3_000;

/** A PVC that the PV controller sees before its PV is bound only at the next resync, up to 15 s later. */
async function waitVolumesObserved(
  objects: readonly PlannedObject[],
  { port, pace, lanes }: ApplySources,
): Promise<void> {
  const names = new Set(objects.filter(({ resource }) => resource === kinds.volume.plural).map(({ name }) => name));
  const until = pace.now() + volumeControllerMs;
  while (names.size > 0 && pace.now() < until && !lanes.stopped) {
    // The wait only saves time, so neither an error nor a cancel may lose the record of this chunk.
    const volumes = await port.list<PersistentVolume>(kinds.volume).catch(() => []);
    if (!volumes.some(({ metadata, status }) => names.has(metadata.name) && status?.phase === 'Pending')) return;
    await pace.sleep(100).catch(() => {});
  }
}

async function summarizeChunk(
  { regions }: RestoreDependencies,
  input: ApplyInput,
  done: readonly AppliedObject[],
): Promise<AppliedChunk> {
  const countOf = (outcome: AppliedObject['outcome']) => done.filter((one) => one.outcome === outcome).length;
  return {
    done: done.length,
    created: countOf('created'),
    changed: countOf('changed'),
    there: countOf('there'),
    left: countOf('left'),
    failed: countOf('failed'),
    list: done.length === 0 ? null : await storeList(regions, input.lists, input, 'applied', done),
  };
}
