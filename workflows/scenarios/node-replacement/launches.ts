/** Service comes before capacity: the pods of dead nodes wait for a launch only if they need it. */

import { isCancellation } from '@temporalio/workflow';
import { launchFixes } from '../../../contracts/waits.ts';
import { ownValue } from '../../../lib/objects.ts';
import { failureFacts } from '../../engine/failure.ts';
import { flags } from '../../engine/flags.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import { listWaveNodes, type ReplacementPlanData, type ReplacementStepState, type Wave } from './model.ts';
import { hasRoomElsewhere, waitReplacements } from './proxies.ts';

export interface WaveRun {
  readonly work: ReplacementPlanData;
  readonly wave: Wave;
  readonly memory: ReplacementStepState;
  readonly context: ScenarioContext;
}

/** Call after the groups were raised. */
export async function awaitRoom(run: WaveRun): Promise<string> {
  const { work, wave, memory, context } = run;
  if (wave.kind === 'drained') return waitForReplacements(work, wave.groups, context);
  if (await mayTerminateAtOnce(run)) {
    postponeWait(run);
    return 'other nodes have room for the pods while the replacements launch';
  }
  const hasFailedBefore = wave.groups.every(({ name }) => memory.shortfalls?.[name] !== undefined);
  if (hasFailedBefore && (await needsNoNode(run))) return 'other nodes have room for the pods';
  try {
    return await waitForReplacements(work, wave.groups, context);
  } catch (error) {
    if (!isLaunchFailure(error) || !(await needsNoNode(run))) throw error;
    return `other nodes have room for the pods; ${recordShortfall(memory, wave.groups, error)}`;
  }
}

/** A running instance keeps its volumes until it has ended, so each second of the launch would be downtime. */
async function mayTerminateAtOnce({ work: { cluster }, wave }: WaveRun): Promise<boolean> {
  const names = wave.nodes.map(({ node }) => node);
  if (isHung(wave)) return hasRoomElsewhere({ cluster, nodes: names });
  const impaired = wave.nodes.flatMap(({ node, isImpaired }) => (isImpaired ? node : []));
  if (impaired.length === 0) return false;
  // The pods of a hung node may still serve, so all of them need a place. Those of an impaired one are down already.
  if (wave.nodes.some((node) => node.isHung)) return hasRoomElsewhere({ cluster, nodes: names });
  return hasRoomElsewhere({ cluster, nodes: impaired, pods: 'any' });
}

function isHung({ nodes }: Wave): boolean {
  return nodes.every((node) => node.isHung) && flags.terminatesHungNodesEarly.isOn();
}

function needsNoNode({ work: { cluster }, wave }: WaveRun): Promise<boolean> {
  return hasRoomElsewhere({ cluster, nodes: wave.nodes.map(({ node }) => node), pods: 'with-displaced' });
}

function isLaunchFailure(error: unknown): boolean {
  if (isCancellation(error)) return false;
  return Object.hasOwn(launchFixes, failureFacts(error).code) && flags.continuesAfterFailedLaunch.isOn();
}

function postponeWait({ wave, memory }: WaveRun): void {
  const others = (memory.launching ?? []).filter(({ name }) => !wave.groups.some((one) => one.name === name));
  memory.launching = [...others, ...wave.groups];
}

/** Call once the pods of a wave are free. The last wave of dead nodes waits for every launch that was not awaited before. */
export async function awaitPostponedLaunches(run: WaveRun): Promise<string | null> {
  const { work, wave, memory, context } = run;
  if (wave.kind !== 'dead') return null;
  if (wave.keepsSize || isHung(wave)) postponeWait(run);
  if (!isHung(wave) && wave !== work.waves.findLast(({ kind }) => kind === 'dead')) return null;
  const groups = (memory.launching ?? []).filter(({ name }) => memory.shortfalls?.[name] === undefined);
  if (groups.length === 0) return null;
  let line: string;
  try {
    line = await waitForReplacements(work, groups, context, Date.now() - recentFailureMs);
  } catch (error) {
    if (!isLaunchFailure(error)) throw error;
    line = recordShortfall(memory, groups, error);
  }
  delete memory.launching;
  return line;
}

/** Auto Scaling backs off after a failed launch, so the last failure may precede a postponed wait. */
const recentFailureMs = 300_000;

/** The verification reads each group again, so one that has filled up after all is no problem. */
function recordShortfall(memory: ReplacementStepState, groups: Wave['groups'], error: unknown): string {
  const { code, message } = failureFacts(error);
  const shortfall = { cause: message, fix: ownValue<string>(launchFixes, code) ?? '' };
  memory.shortfalls = { ...memory.shortfalls, ...Object.fromEntries(groups.map(({ name }) => [name, shortfall])) };
  return message;
}

export function waitForReplacements(
  work: ReplacementPlanData,
  groups: Wave['groups'],
  { recoveryId }: ScenarioContext,
  launchedSince?: number,
): Promise<string> {
  const names = new Set(groups.map(({ name }) => name));
  // A live node that an earlier wave has kept may be NotReady.
  const live = work.lostVolumes === undefined ? [] : listWaveNodes(work, 'drained');
  const leftAlone = [...work.groups, ...(work.unresized ?? [])].flatMap((one) =>
    names.has(one.name) ? one.leftAlone : [],
  );
  return waitReplacements({
    cluster: work.cluster,
    region: work.region,
    recoveryId,
    groups: groups.map(({ name, ready }) => ({ name, ready })),
    deadIds: listWaveNodes(work, 'dead').flatMap(({ group, instanceId }) => (names.has(group) ? instanceId : [])),
    notReadyIds: [...leftAlone, ...live.map(({ instanceId }) => instanceId)],
    limitSeconds: work.joinTimeoutSeconds,
    patienceSeconds: work.launchPatienceSeconds,
    ...(launchedSince !== undefined && { launchedSince }),
  });
}
