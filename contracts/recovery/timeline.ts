/** Reads a timeline of any release. Pure. */

import { addEvent, parseReason } from './earlier-releases.ts';
import type { TimelineEntry, TimelineFacts } from './progress.ts';

/** Adds the events to the entries of earlier releases. In a run that was upgraded, those precede the first event. */
export function readTimeline(timeline: readonly TimelineEntry[]): TimelineEntry[] {
  const first = timeline.findIndex(({ event }) => event !== undefined);
  return timeline.map((entry, index) => (first === -1 || index < first ? addEvent(entry) : entry));
}

export function isAboutPlan({ planHash }: TimelineFacts, hash: string): boolean {
  return planHash !== undefined && hash.startsWith(planHash);
}

/** For a plan of a release that had no `Plan.problem`, and noted the reason directly after the plan. */
export function findNotedReason(timeline: readonly TimelineEntry[], hash: string): string | undefined {
  const index = readTimeline(timeline).findLastIndex((entry) => entry.event === 'planned' && isAboutPlan(entry, hash));
  return index === -1 ? undefined : parseReason(timeline[index + 1]?.what ?? '');
}
