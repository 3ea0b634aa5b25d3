import type { Precondition } from '../../../contracts/recovery/plan.ts';
import { formatTime } from '../../../lib/text.ts';
import { tryRead } from '../../engine/retries.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import { findFailedTests } from './proxies.ts';

export interface RestoredData {
  /** The cluster that was backed up. */
  readonly cluster: string;
  /** Of its artefact bucket. Default: that of this recovery. */
  readonly region?: string;
  readonly bucket?: string;
  /** One time for all PVCs, or the times of some by `namespace/name`. */
  readonly dataFrom: string | 'now' | 'unknown' | Readonly<Record<string, string>>;
  /** By their names in the backup. Null: all. */
  readonly namespaces: readonly string[] | null;
}

/** Warns of a restore point whose restore test failed. It may still be the best data, and no recovery depends on the bucket. */
export async function checkRestoreTests(
  data: RestoredData,
  { settings, isPreview }: ScenarioContext,
  advise = (_pvc: string, asOf: string): string => `To use earlier data, re-run with asOf ${asOf}.`,
): Promise<Precondition[]> {
  const { cluster, dataFrom, namespaces, region = settings.region, bucket = settings.artefactBucket } = data;
  const times = typeof dataFrom === 'string' ? [dataFrom] : Object.values(dataFrom);
  if (isPreview || times.every((time) => time === 'now' || time === 'unknown')) return [];
  const found = await tryRead(() => findFailedTests({ cluster, region, bucket, namespaces, dataFrom }));
  return (found.kind === 'answer' ? found.answer : []).slice(0, 5).map(({ pvc, testedAt, detail }) => {
    const time = Date.parse(typeof dataFrom === 'string' ? dataFrom : (dataFrom[pvc] ?? ''));
    return {
      name: `the restore point of PVC ${pvc} passed its restore test`,
      problem: `the restore point of PVC ${pvc} failed its restore test`,
      blocking: false,
      met: false,
      detail: `at ${formatTime(testedAt)}, ${detail}`,
      fix: advise(pvc, new Date(time - 60_000).toISOString()),
    };
  });
}
