import type { KastenPolicyFacts } from '../../../../activities/kasten/contract.ts';
import type { Admitted } from '../../../../contracts/recovery/input.ts';
import type { Precondition, Verdict } from '../../../../contracts/recovery/plan.ts';
import { formatTime } from '../../../../lib/text.ts';
import { isUsablePoint } from '../../../shared/restore-points/kasten-points.ts';
import type { ClusterBackupInput } from '../contract.ts';
import type { KastenFacts, KastenPlanData, KastenRun } from '../model.ts';

/** Plans the backup if the K10 policies have the expected actions and no others. Pure. */
export function decideKasten(
  { input }: Pick<Admitted<ClusterBackupInput>, 'input'>,
  facts: KastenFacts,
  now: number,
): Verdict<KastenPlanData> {
  const { name, ttlHours } = facts.policy;
  const namespaces = facts.policy.namespaces ?? [];
  if (input.restoreTest !== undefined)
    return {
      kind: 'refuse',
      code: 'option-not-supported',
      message: `restoreTest needs Velero, but policy ${name} uses K10`,
    };
  const runs: KastenRun[] = [];
  const preconditions: Precondition[] = [];
  for (const [index, { cluster, policy, seen }] of facts.runs.entries()) {
    if (seen.kind === 'silence')
      return { kind: 'refuse', code: 'kasten-down', message: `K10 in ${cluster} could not be read (${seen.because})` };
    const { policies = [] } = seen.answer;
    const found = policies.find((one) => one.name === policy);
    const needed = index > 0 ? ['import'] : ['backup', ...(facts.runs.length > 1 ? ['export'] : [])];
    const flaw =
      found === undefined
        ? `does not exist; existing policies: ${
            policies
              .slice(0, 10)
              .map((one) => one.name)
              .join(', ') || 'none'
          }`
        : flawOf(found, needed);
    if (found === undefined || flaw !== null)
      return { kind: 'refuse', code: 'kasten-policy-unusable', message: `K10 policy ${policy} in ${cluster} ${flaw}` };
    runs.push({ cluster, policy, digest: found.digest, actions: found.actions });
    if (found.overdueSince !== null)
      preconditions.push({
        name: `K10 policy ${policy} runs on schedule`,
        problem: `K10 policy ${policy} does not run on schedule`,
        blocking: false,
        fix: `Check in Kasten K10 whether policy ${policy} is paused or its runs fail.`,
        met: false,
        detail: `overdue since ${formatTime(found.overdueSince)}`,
      });
  }
  const seconds = oldestAge(facts, namespaces, now);
  return {
    kind: 'proceed',
    reason: 'K10 is running and has validated its policies',
    work: { policy: name, namespaces, ttlHours, runs },
    draft: {
      summary: `Back up ${namespaces.join(', ')} with K10 (${runs.map(({ actions, cluster }) => `${actions.join(' and ')} in ${cluster}`).join(', then ')}), retained for ${ttlHours} h`,
      recoveryPoint: {
        ifLostNow: true,
        seconds,
        basis:
          seconds === null
            ? 'a namespace has no restore point yet'
            : 'the age of the least recently backed-up namespace',
      },
      preconditions,
      warnings: [
        ...(runs[0]?.actions.includes('export')
          ? []
          : ["The policy has no export action, so its restore points are lost with the cluster's storage."]),
        'A K10 run cannot be cancelled once it has started.',
      ],
    },
  };
}

function flawOf({ valid, actions }: KastenPolicyFacts, needed: readonly string[]): string | null {
  if (!valid) return 'has not been validated by K10';
  const lacking = needed.find((action) => !actions.includes(action));
  if (lacking !== undefined) return `has no ${lacking} action`;
  // An import policy may also have a restore action, which would overwrite running workloads.
  const other = actions.find((action) => !needed.includes(action) && action !== 'export');
  return other === undefined ? null : `also has a ${other} action, which a backup must not start`;
}

function oldestAge({ runs: [own] }: KastenFacts, namespaces: readonly string[], now: number): number | null {
  const points =
    own?.seen.kind === 'answer' ? own.seen.answer.points.filter((one) => isUsablePoint(one) && !one.imported) : [];
  const oldest = Math.min(
    ...namespaces.map((name) => Date.parse(points.find(({ namespace }) => namespace === name)?.takenAt ?? '')),
  );
  return Number.isFinite(oldest) ? Math.max(0, Math.round((now - oldest) / 1000)) : null;
}
