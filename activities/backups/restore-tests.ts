/** The last restore test of each claim, in a ConfigMap beside Velero: it outlasts the retention of Temporal. */
import { z } from 'zod';
import { fieldsOf } from '../../contracts/plain-objects.ts';
import { vendorWords } from '../../contracts/vendor-words.ts';
import { kinds } from '../kubernetes/kinds.ts';
import { recoveryMarks } from '../kubernetes/marks.ts';
import type { KubernetesObject, KubernetesPort } from '../kubernetes/port.ts';
import type { BackupActivities, RestoreTest } from './contract.ts';

const name = 'rekindle-restore-tests';
/** A ConfigMap holds 1 MiB. */
const mostTests = 1_000;

const words = z.string().transform((text) => vendorWords(text, 320));
export const restoreTest = z.object({
  claim: words,
  backup: words,
  at: z.iso.datetime(),
  outcome: z.enum(['proved', 'disproved', 'unknown']),
  detail: words,
});

/** One line of JSON each, newest first. A line that cannot be read is no test. */
function testsOf(record: KubernetesObject | null): RestoreTest[] {
  return String(fieldsOf(record?.data).tests)
    .split('\n', mostTests)
    .flatMap((line) => {
      try {
        return restoreTest.parse(JSON.parse(line));
      } catch {
        return [];
      }
    });
}

export async function readTests(
  cluster: KubernetesPort,
  namespace: string,
  signal: AbortSignal,
): Promise<RestoreTest[]> {
  return testsOf(await cluster.read(kinds.configMap, { namespace, name }, signal));
}

export async function recordTest(
  cluster: KubernetesPort,
  input: Parameters<BackupActivities['recordRestoreTest']>[0],
): Promise<void> {
  const { test, veleroNamespace: namespace } = input;
  const metadata = { namespace, name, annotations: recoveryMarks(input) };
  const record = await cluster.read(kinds.configMap, metadata);
  const tests = [test, ...testsOf(record).filter(({ claim }) => claim !== test.claim)].slice(0, mostTests);
  const body = { metadata, data: { tests: tests.map((one) => JSON.stringify(one)).join('\n') } };
  if (record === null) await cluster.create(kinds.configMap, body);
  else await cluster.patch(kinds.configMap, metadata, body, { resourceVersion: record.metadata.resourceVersion ?? '' });
}
