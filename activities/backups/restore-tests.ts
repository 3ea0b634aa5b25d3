/** The last restore test of each claim, in a ConfigMap beside Velero: it outlasts the retention of Temporal. */
import { z } from 'zod';
import type { KeyRing } from '../../config/keys/key-ring.ts';
import { authenticityOf, signedRecord } from '../../config/keys/signed-record.ts';
import { fieldsOf } from '../../contracts/plain-objects.ts';
import { vendorWords } from '../../contracts/vendor-words.ts';
import { kinds } from '../kubernetes/kinds.ts';
import { recoveryMarks } from '../kubernetes/marks.ts';
import type { KubernetesObject, KubernetesPort } from '../kubernetes/port.ts';
import type { BackupActivities, RestoreTest } from './contract.ts';

const name = 'rekindle-restore-tests';
/** A ConfigMap holds 1 MiB. */
const mostTests = 800;

const words = z.string().transform((text) => vendorWords(text, 320));
export const restoreTest = z.object({
  claim: words,
  backup: words,
  at: z.iso.datetime(),
  outcome: z.enum(['proved', 'disproved', 'unknown']),
  detail: words,
});

export interface TestStore {
  readonly cluster: KubernetesPort;
  readonly keys: KeyRing | null;
}

const placeOf = ({ cluster }: TestStore) => `restore-tests/${cluster.cluster}`;

/** One line of JSON each, newest first. A line that cannot be read is no test; with codec keys, neither is one that they did not sign. */
function testsOf(store: TestStore, record: KubernetesObject | null): RestoreTest[] {
  return String(fieldsOf(record?.data).tests)
    .split('\n', mostTests)
    .flatMap((line) => {
      try {
        const stored = JSON.parse(line);
        const trusted = store.keys === null || authenticityOf(store.keys, placeOf(store), stored) === 'authentic';
        return trusted ? restoreTest.parse(stored) : [];
      } catch {
        return [];
      }
    });
}

export async function readTests(store: TestStore, namespace: string, signal: AbortSignal): Promise<RestoreTest[]> {
  return testsOf(store, await store.cluster.read(kinds.configMap, { namespace, name }, signal));
}

export async function recordTest(
  store: TestStore,
  input: Parameters<BackupActivities['recordRestoreTest']>[0],
): Promise<void> {
  const { cluster, keys } = store;
  const { test, veleroNamespace: namespace } = input;
  const metadata = { namespace, name, annotations: recoveryMarks(input) };
  const record = await cluster.read(kinds.configMap, metadata);
  const tests = [test, ...testsOf(store, record).filter(({ claim }) => claim !== test.claim)].slice(0, mostTests);
  const lines = tests.map((one) => JSON.stringify(signedRecord(keys, placeOf(store), one)));
  const body = { metadata, data: { tests: lines.join('\n') } };
  if (record === null) await cluster.create(kinds.configMap, body);
  else await cluster.patch(kinds.configMap, metadata, body, { resourceVersion: record.metadata.resourceVersion ?? '' });
}
