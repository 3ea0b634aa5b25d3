/** Reports PVCs that exist without the saved data, with the command that brings the data back. Pure. */
import type { ClaimDataSurvey, MismatchedClaim } from '../../../activities/restores/contract.ts';
import type { RecoveryInput } from '../../../contracts/recovery/input.ts';
import type { Verdict } from '../../../contracts/recovery/plan.ts';
import { formatStartCommand } from '../../../contracts/start-command.ts';
import type { RestoreSelection } from '../../velero/selection.ts';
import type { MismatchProblem } from './work.ts';

/** How the operator started this restore. */
export interface Restart {
  readonly slug: 'namespace-restore' | 'cross-cluster-restore';
  readonly input: RecoveryInput & RestoreSelection;
}

/** They belong to one run, and are not repeated. */
const runFields: ReadonlySet<string> = new Set([
  ...['cluster', 'dryRun', 'approval', 'reason'],
  ...['planHash', 'discardCheckpoint', 'requestedBy', 'requestProof', 'requesterAccount'],
]);

export function listMismatchProblems(
  restart: Restart,
  found: Pick<ClaimDataSurvey<unknown>, 'mismatched' | 'mismatchedCount'> | undefined,
  backupOf: (namespace: string) => string,
): MismatchProblem[] {
  const { mismatched = [], mismatchedCount = 0 } = found ?? {};
  const replaceVolumes = mismatched.flatMap(({ claim, remedy }) => (remedy === 'replace' ? claim : []));
  const advise = ({ claim, remedy }: MismatchedClaim) => {
    const [namespace = '', pvc] = claim.split('/');
    const backup = backupOf(namespace);
    const { slug, input } = restart;
    const start = (scenario: string, fields: object) => formatStartCommand(scenario, input.cluster, fields);
    const intro = 'To put the saved data in and keep the current PV, run';
    const selection = Object.fromEntries(Object.entries(input).filter(([name]) => !runFields.has(name)));
    if (remedy === 'replace') return `${intro}: ${start(slug, { ...selection, backup, replaceVolumes })}`;
    const isInPlace = slug === 'namespace-restore' && !Object.values(input.namespaceMapping ?? {}).includes(namespace);
    if (remedy === 'rebind' && isInPlace)
      return `${intro}: ${start('volume-rebind', { namespace, pvc, backup, force: true })}`;
    const recreate = `set the reclaim policy of the current PV to Retain, delete the PVC and its workload, and restore`;
    return remedy === 'rebind'
      ? `To put the saved data in, ${recreate} again.`
      : `The backup has no data of this PVC. If another backup has, ${recreate} that one.`;
  };
  const problems = mismatched.map((one) => ({ target: `PVC ${one.claim}`, detail: one.detail, next: advise(one) }));
  const rest = mismatchedCount - mismatched.length;
  const next = 'Start the restore again once the named PVCs have their data.';
  return rest === 0 ? problems : [...problems, { target: `${rest} more PVCs`, detail: 'lack the saved data', next }];
}

export function describeMismatch({ target, detail }: MismatchProblem): string {
  return `${target} ${detail}. This restore does not change the PVC, and its result will be partial`;
}

/** For a restore that would change nothing else. */
export function refuseMismatch(problems: readonly MismatchProblem[]): Verdict<never> & { kind: 'refuse' } {
  return {
    kind: 'refuse',
    code: 'pvc-holds-other-data',
    message: problems.map(({ target, detail }) => `${target} ${detail}`).join('; '),
    next: [...new Set(problems.map(({ next }) => next))].join('\n'),
  };
}
