/** Stores each PVC's last restore test in a ConfigMap in Velero's namespace, which outlasts Temporal's retention. */

import type { KeyRing } from '../../../config/keys/key-ring.ts';
import { checkAuthenticity, signRecord } from '../../../config/keys/signed-record.ts';
import { checkFormat, formats, isUnsupportedFormat } from '../../../errors/formats.ts';
import { fieldsOf } from '../../../lib/objects.ts';
import { truncate } from '../../../lib/text.ts';
import { recoveryAnnotations } from '../../kubernetes/api/annotations.ts';
import { kinds } from '../../kubernetes/api/kinds.ts';
import type { KubernetesObject, KubernetesPort } from '../../kubernetes/api/port.ts';
import { type BackupActivities, type RestoreTest, restoreTest, type StoredRestoreTest } from './contract.ts';

const name = 'rekindle-restore-tests';
/** A ConfigMap holds 1 MiB. */
const maxTests = 800;

export interface TestStore {
  readonly cluster: KubernetesPort;
  readonly keys: KeyRing | null;
}

const placeOf = ({ cluster }: TestStore) => `restore-tests/${cluster.cluster}`;

interface StoredTests {
  readonly tests: RestoreTest[];
  /** The distinct reasons why lines cannot be read. */
  readonly problems: Set<string>;
  /** The lines that a newer release wrote, unchanged. */
  readonly newerLines: string[];
}

/** One JSON line per test, newest first. With codec keys, unsigned lines are ignored. */
function parseTests(store: TestStore, namespace: string, record: KubernetesObject | null): StoredTests {
  const location = `ConfigMap ${namespace}/${name}`;
  const found: StoredTests = { tests: [], problems: new Set(), newerLines: [] };
  const lines = String(fieldsOf(record?.data).tests ?? '').split('\n', maxTests);
  for (const line of lines.filter((one) => one.trim() !== '')) {
    try {
      const stored = JSON.parse(line);
      checkFormat('restore-test', location, stored);
      const trusted = store.keys === null || checkAuthenticity(store.keys, placeOf(store), stored) === 'authentic';
      if (trusted) found.tests.push(restoreTest.parse(stored));
    } catch (error) {
      if (isUnsupportedFormat(error)) found.newerLines.push(line);
      found.problems.add(isUnsupportedFormat(error) ? error.message : `${location} has a damaged line`);
    }
  }
  return found;
}

export async function readTests(
  store: TestStore,
  namespace: string,
  signal: AbortSignal,
): Promise<StoredRestoreTest[]> {
  const record = await store.cluster.read(kinds.configMap, { namespace, name }, signal);
  const { tests, problems } = parseTests(store, namespace, record);
  return [...tests, ...[...problems].map((unreadable) => ({ unreadable }))];
}

const notRepeated = 'Not checked since: ';

/** Data that has failed a test stays failed until a test has read it again. Pure. */
function findUnclearedFailure(earlier: RestoreTest | undefined, test: RestoreTest): RestoreTest | null {
  if (earlier?.outcome !== 'disproved' || !earlier.hasReadData || test.hasReadData) return null;
  const failure = truncate(earlier.detail.split(`. ${notRepeated}`)[0] ?? '', 160);
  return restoreTest.parse({ ...earlier, at: test.at, detail: `${failure}. ${notRepeated}${test.detail}` });
}

/** Keeps the lines of a newer release, and drops damaged ones. */
export async function recordTest(
  store: TestStore,
  input: Parameters<BackupActivities['recordRestoreTest']>[0],
): Promise<RestoreTest | null> {
  const { cluster, keys } = store;
  const { test, veleroNamespace: namespace } = input;
  const metadata = { namespace, name, annotations: recoveryAnnotations(input) };
  const record = await cluster.read(kinds.configMap, metadata);
  const { tests: earlier, newerLines } = parseTests(store, namespace, record);
  const previous = earlier.find(({ claim }) => claim === test.claim);
  const failure = findUnclearedFailure(previous, test);
  const others = earlier.filter(({ claim }) => claim !== test.claim);
  const tests = [failure ?? test, ...others].slice(0, maxTests - newerLines.length);
  const version = formats['restore-test'].current;
  const lines = [
    ...tests.map((one) => JSON.stringify(signRecord(keys, placeOf(store), { version, ...one }))),
    ...newerLines,
  ];
  const body = { metadata, data: { tests: lines.join('\n') } };
  if (record === null) await cluster.create(kinds.configMap, body);
  else await cluster.patch(kinds.configMap, metadata, body, { resourceVersion: record.metadata.resourceVersion ?? '' });
  return failure;
}
