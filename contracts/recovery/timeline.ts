/** Reads a timeline of any release. Pure. */

import type { TimelineEntry, TimelineFacts } from './progress.ts';

/** The wording of the releases up to 0.3.0, which recorded no events, and 12 characters of a plan's hash. */
const releasedWordings: readonly (readonly [NonNullable<TimelineFacts['event']>, RegExp])[] = [
  ['planned', /^Plan (\w+):/],
  ['approved', /^Approved plan (\w+)/],
  ['rejected', /^Rejected plan (\w+)/],
  ['failed', /^Failed: /],
  ['blocked', / needs an operator: /],
];

/** Adds the events to the entries of earlier releases. In a run that was upgraded, those precede the first event. */
export function readTimeline(timeline: readonly TimelineEntry[]): TimelineEntry[] {
  const first = timeline.findIndex(({ event }) => event !== undefined);
  return timeline.map((entry, index) => (first === -1 || index < first ? migrateEntry(entry) : entry));
}

export function isAboutPlan({ planHash }: TimelineFacts, hash: string): boolean {
  return planHash !== undefined && hash.startsWith(planHash);
}

/** For a plan of a release that had no `Plan.problem`, and noted the reason directly after the plan. */
export function findNotedReason(timeline: readonly TimelineEntry[], hash: string): string | undefined {
  const index = readTimeline(timeline).findLastIndex((entry) => entry.event === 'planned' && isAboutPlan(entry, hash));
  return index === -1 ? undefined : /^Reason: (.+)/s.exec(timeline[index + 1]?.what ?? '')?.[1];
}

function migrateEntry(entry: TimelineEntry): TimelineEntry {
  for (const [event, pattern] of releasedWordings) {
    const match = pattern.exec(entry.what);
    if (match !== null) return { ...entry, event, ...(match[1] && { planHash: match[1] }) };
  }
  return entry;
}
