/** Whether the critical namespaces would start in each standby today, with the checks of a failover. */

import type { Requirement } from '../../../activities/restore/core/contract.ts';
import { describeObject, formatList } from '../../../lib/text.ts';
import type { ReadResult } from '../../engine/retries.ts';
import { tryRead } from '../../engine/retries.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import { surveyFailover } from '../../scenarios/cross-cluster-restore/assess.ts';
import { listNeutralised, readBackupStore, surveyWriters } from '../../scenarios/cross-cluster-restore/proxies.ts';
import type { StandbyOutlook } from './contract.ts';

/** Part of a planner. */
export async function previewStandbys(
  source: string,
  namespaces: readonly string[],
  context: ScenarioContext,
): Promise<readonly StandbyOutlook[]> {
  const { standbys = [] } = namespaces.length === 0 ? {} : await readBackupStore({ cluster: source });
  const outlooks: StandbyOutlook[] = [];
  for (const cluster of standbys) {
    context.report(`standby ${cluster}`);
    const [requirements, active] = await Promise.all([
      tryRead(() => surveyFailover({ fromCluster: source, toCluster: cluster, namespaces }, context)),
      tryRead(() => listActiveInBoth(source, cluster, namespaces)),
    ]);
    outlooks.push(evaluateStandby({ source, cluster }, requirements, active));
  }
  return outlooks;
}

/** A restore that waits for its promotion is not active yet. */
async function listActiveInBoth(source: string, cluster: string, namespaces: readonly string[]): Promise<string[]> {
  const [here, there, neutralised] = await Promise.all([
    surveyWriters({ cluster: source, namespaces }),
    surveyWriters({ cluster, namespaces }),
    listNeutralised({ cluster, fromCluster: source, namespaces }),
  ]);
  const unpromoted = new Set(neutralised.map(({ namespace }) => namespace));
  const running = new Set(here.workloads.filter(({ isRunning }) => isRunning).map(describeObject));
  return there.workloads
    .filter((one) => one.isRunning && one.isRestored && !unpromoted.has(one.namespace))
    .map(describeObject)
    .filter((name) => running.has(name));
}

/** Pure. */
export function evaluateStandby(
  { source, cluster }: { readonly source: string; readonly cluster: string },
  requirements: ReadResult<readonly Requirement[]>,
  active: ReadResult<readonly string[]>,
): StandbyOutlook {
  const found = requirements.kind === 'answer' ? requirements.answer : [];
  const targets = active.kind === 'answer' ? active.answer : [];
  const silences = [requirements, active].filter((one) => one.kind === 'silence');
  const unmapped = [...new Set(found.flatMap((one) => one.unmapped ?? []))];
  const both = {
    detail: `${source} and ${cluster} are both active: ${formatList(targets)} runs in both`,
    next: `After a failover, scale the workloads in ${source} to 0, and fail back with \`move\`. After a rehearsal, delete them in ${cluster}.`,
  };
  const lines = [
    ...(targets.length === 0 ? [] : [both]),
    ...silences.map(({ because, next }) => ({ detail: `${cluster} could not be checked (${because})`, next })),
    ...found,
  ];
  const isGap = targets.length > 0 || found.some(({ isUnmet }) => isUnmet);
  const isUnknown = silences.length > 0 || found.some(({ isUnchecked }) => isUnchecked);
  return {
    cluster,
    state: isGap ? 'gap' : isUnknown ? 'unknown' : 'ok',
    detail:
      lines.map(({ detail }) => detail).join('; ') ||
      `${cluster} has the images, roles and cluster-scoped objects that the latest backup needs`,
    next: [...new Set(lines.map(({ next }) => next))].join(' '),
    ...{ targets: targets.slice(0, 200), count: targets.length, unmapped },
  };
}
