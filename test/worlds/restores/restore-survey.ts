import type { PlannedAction, RestoreSurvey } from '../../../activities/restore/core/contract.ts';
import { nightlyBackup } from './nightly-backup.ts';

const none = { create: 0, same: 0, update: 0, recreate: 0, keep: 0, conflict: 0, unserved: 0, leave: 0 };
export const samples = Object.fromEntries(
  Object.keys(none).map((action) => [action, []]),
) as unknown as RestoreSurvey['samples'];

/** What was planned, by counts; everything else is as in a namespace that is to be created. */
export function surveyOf(
  counts: Partial<Record<PlannedAction, number>>,
  more: Partial<RestoreSurvey> = {},
): RestoreSurvey {
  return {
    backup: nightlyBackup,
    backupErrors: [],
    counts: { ...none, ...counts },
    samples,
    list: { bucket: 'artefacts', key: 'reports/plan.json', sha256: 'abc', objects: 3 },
    namespaces: [{ from: 'production', name: 'production', state: 'absent', held: [], changes: counts.create ?? 0 }],
    excludedResources: ['pods'],
    includedResources: null,
    labelSelector: null,
    unservedKinds: [],
    definitions: 0,
    nodePorts: { services: 0, taken: [] },
    emptyNamespaces: [],
    silences: [],
    webhooks: [],
    claims: [],
    claimsWithData: 0,
    expected: { claims: 1, workloads: 1 },
    ...more,
  };
}
