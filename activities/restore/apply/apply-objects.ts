import { plural } from '../../../lib/text.ts';
import type { RestoreDependencies } from '../archive/dependencies.ts';
import type { AppliedChunk, AppliedObject, ApplyInput } from '../core/contract.ts';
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
  }
  return summarizeChunk(deps, input, done);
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
