import type { Precondition } from '../../../contracts/recovery/plan.ts';
import { formatTime } from '../../../lib/text.ts';
import { tryRead } from '../../engine/retries.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import { findFailedTests } from './proxies.ts';

export interface RestoredData {
  readonly cluster: string;
  readonly dataFrom: string | 'now' | 'unknown';
  /** By their names in the backup. Null: all. */
  readonly namespaces: readonly string[] | null;
  /** As `namespace/name`. Default: all of those namespaces. */
  readonly pvcs?: readonly string[];
}

/** Warns of a restore point whose restore test failed. It may still be the best data, and no recovery depends on the bucket. */
export async function checkRestoreTests(
  { cluster, dataFrom, namespaces, pvcs }: RestoredData,
  { settings: { region, artefactBucket: bucket }, isPreview }: ScenarioContext,
): Promise<Precondition[]> {
  if (isPreview || dataFrom === 'now' || dataFrom === 'unknown') return [];
  const found = await tryRead(() => findFailedTests({ cluster, region, bucket, namespaces, dataFrom }));
  const failed = found.kind === 'answer' ? found.answer.filter(({ pvc }) => pvcs?.includes(pvc) ?? true) : [];
  return failed.slice(0, 5).map(({ pvc, testedAt, detail }) => ({
    name: `the restore point of PVC ${pvc} passed its restore test`,
    problem: `the restore point of PVC ${pvc} failed its restore test`,
    blocking: false,
    met: false,
    detail: `at ${formatTime(testedAt)}, ${detail}`,
    fix: `To use earlier data, re-run with asOf ${new Date(Date.parse(dataFrom) - 60_000).toISOString()}.`,
  }));
}
