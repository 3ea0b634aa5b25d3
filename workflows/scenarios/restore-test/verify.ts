/** Turns what the steps have found into the checks and notes of the result. Pure. */
import type { Finding } from '../../../contracts/recovery/result.ts';
import { getCopyPod, getScratchNamespace, getVolumePath, workDirectory } from '../../../contracts/restore-test.ts';
import { formatTime } from '../../../lib/text.ts';
import type { Check } from '../../engine/scenario.ts';
import { judgePvc } from './check-copies.ts';
import { listPvcs } from './decide.ts';
import { type Copy, listCopies, type Test } from './steps.ts';

export function listPvcChecks(test: Test): Check[] {
  const { namespace, untested } = test.plan;
  const toCheck = (pvc: string, finding: Finding): Check => {
    const about = { claim: 'consistent', target: `PVC ${namespace}/${pvc}`, source: 'a restore test' } as const;
    return { ...about, run: async () => ({ ...about, ...finding }) };
  };
  const advice = {
    proved: {},
    disproved: {
      next:
        `Check that production keeps its data on this PVC and is healthy, take a new backup, and re-run the test. If the data was deleted on purpose, ` +
        'first run consistency-check with `baseline: record` and `acceptLoss`.',
    },
    unknown: { next: 'Fix the cause and re-run the test, or test this application with a drill.' },
  };
  return [
    ...listCopies(test).flatMap((copy) =>
      listPvcs(copy).map((pvc) => {
        const result = judgePvc(copy, pvc);
        return toCheck(pvc, { ...result, ...advice[result.outcome] });
      }),
    ),
    ...untested.map(({ pvc, why }) =>
      toCheck(pvc, { outcome: 'unknown', detail: `not tested: ${why}`, ...advice.unknown }),
    ),
  ];
}

/** How to fetch data from the copies that are kept. */
export function listKeptNotes(test: Test): string[] {
  const { keptUntil } = test.state;
  if (keptUntil === undefined) return [];
  const namespace = getScratchNamespace(test.place.recoveryId);
  return [
    ...listCopies(test).flatMap((copy) =>
      copy.state.start?.outcome === 'untested' ? [] : listCommands(namespace, copy),
    ),
    `The copy runs in cluster ${test.plan.cluster} until ${formatTime(keptUntil)}. Delete it earlier: \`kubectl delete namespace ${namespace}\``,
  ];
}

function listCommands(namespace: string, copy: Copy): string[] {
  const pod = getCopyPod(copy.index);
  const files = listPvcs(copy).map(
    (pvc) => `Copy a file of ${pvc}: \`kubectl -n ${namespace} cp ${pod}:${getVolumePath(pvc)}/FILE FILE\``,
  );
  const { database } = copy.subject;
  if (database === null || copy.state.start?.outcome !== 'started') return files;
  const { kind, check } = database;
  const query = `Query ${check.name}: \`kubectl -n ${namespace} exec -it ${pod} -- sh ${workDirectory}/client\``;
  if (kind === 'redis') return [query, ...files];
  const [unit, operands] =
    kind === 'mongodb' ? ['collection', 'COLLECTION > dump.archive'] : ['table', 'TABLE > dump.sql'];
  const dump = `Dump a ${unit} of ${check.name}: \`kubectl -n ${namespace} exec ${pod} -- sh ${workDirectory}/dump DATABASE ${operands}\``;
  return [dump, query, ...files];
}
