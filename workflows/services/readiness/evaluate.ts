import { formatList, plural } from '../../../lib/text.ts';
import { claimsWithData } from '../../shared/restore-points/exposed-claims.ts';
import type { Answer, AnsweredTarget } from './answer.ts';
import {
  about,
  adviseBackup,
  checkFreshness,
  checkPlan,
  checkPlanAndPreconditions,
  checkRecentRestore,
  incomplete,
  no,
  secondsSince,
  withCause,
  yes,
} from './answer.ts';
import { createRemedyFormatter } from './commands.ts';
import type { ClusterReadiness } from './contract.ts';
import { withCopies } from './evaluate-copies.ts';
import { withExpiry } from './evaluate-expiry.ts';
import { withKeys } from './evaluate-keys.ts';
import { evaluateNamespaces } from './evaluate-namespaces.ts';
import { evaluateProtection, explainSymptoms } from './evaluate-protection.ts';
import { evaluatePvcs } from './evaluate-pvcs.ts';
import type { BackupPreviews, EtcdPreview, ReadinessFacts } from './facts.ts';
import { listNamespaceScopes } from './namespace-scope.ts';
import { createRpoLookup } from './objectives.ts';
import { scoreOf } from './score.ts';

/** Scores a cluster from the collected facts. `now` is in milliseconds since the epoch. */
export function evaluateReadiness(cluster: string, facts: ReadinessFacts, now: number): ClusterReadiness {
  const { etcd, backups } = facts;
  const scopes = listNamespaceScopes(cluster, facts, now);
  const namespaces = evaluateNamespaces(facts, scopes, now);
  const claims = evaluatePvcs(facts, scopes, namespaces, now);
  const ofBackups = [
    ...(etcd === null ? [] : [evaluateEtcd(etcd, facts, now)]),
    ...withOtherTools([...namespaces, ...claims], facts, now),
  ];
  const targets = explainSymptoms(withExpiry(withCopies(withKeys(ofBackups, facts), scopes, now), scopes, now));
  const formatRemedy = createRemedyFormatter(cluster, facts, now);
  const { others, keys, backups: previews = [] } = backups.kind === 'answer' ? backups.answer : {};
  const unplanned = previews.flatMap(({ plan, namespaces: own }) => (plan === undefined ? own : []));
  return {
    version: 1,
    cluster,
    madeAt: new Date(now).toISOString(),
    ...scoreOf(targets, formatRemedy),
    protection: evaluateProtection(targets, facts, formatRemedy),
    excluded: [
      ...(unplanned.length > 0
        ? [`the restore plans of ${formatList(unplanned, 3)}: only their backups' files and snapshots were checked`]
        : []),
      ...(keys?.kind === 'answer' ? keys.answer.skipped : []),
      ...(others ? [`${plural(others.count, 'PVC')} outside the critical namespaces: not part of the score`] : []),
      ...(etcd === null ? ['etcd: AWS manages the EKS control plane'] : []),
      ...(claims.length === 0 && facts.backups.kind === 'answer' ? ['PVCs: the critical namespaces have none'] : []),
    ],
  };
}

function evaluateEtcd(etcd: EtcdPreview, facts: ReadinessFacts, now: number): AnsweredTarget {
  const { controlPlane, recoveryPointTargetSeconds } = facts;
  const { plan, snapshot } = etcd;
  const takenAt = snapshot?.takenAt ?? null;
  const ageSeconds = takenAt === null ? null : Math.max(0, Math.round((now - Date.parse(takenAt)) / 1000));
  const interval = controlPlane.snapshotIntervalSeconds ?? null;
  const provedAt = { now: new Date(now).toISOString(), 'when it was taken': takenAt, never: null }[
    snapshot?.tried ?? 'never'
  ];
  return {
    kind: 'etcd',
    name: '',
    source: snapshot?.key ?? null,
    ageSeconds,
    provedAt,
    answers: {
      recoverable: checkEtcdPlan(plan),
      fresh: checkFreshness(ageSeconds, {
        scenario: 'etcd-backup',
        targetSeconds: recoveryPointTargetSeconds,
        intervalSeconds: interval,
        overdueSince: null,
        scheduled: interval !== null,
      }),
      proved: checkRecentRestore(
        provedAt,
        { scenario: 'etcd-backup', next: 'Run `rekindle start etcd-backup`, which test-restores its snapshot.' },
        now,
      ),
    },
  };
}

function checkEtcdPlan(plan: EtcdPreview['plan']): Answer {
  const answer = checkPlanAndPreconditions(plan);
  if (answer.cause?.code !== 'restore-refused') return answer;
  return withCause(answer, 'etcd-snapshot-unusable', `etcd cannot be restored: ${answer.detail}`);
}

/** Adjusts the Velero-based answers for Kasten K10 restore points and for restore tests. */
function withOtherTools(
  targets: readonly AnsweredTarget[],
  facts: ReadinessFacts,
  now: number,
): readonly AnsweredTarget[] {
  if (facts.backups.kind === 'silence') return targets;
  const seen = facts.backups.answer;
  const getRpo = createRpoLookup(facts);
  return targets.map((one) => withTest(withKasten(one, seen, getRpo(one.name), now), seen, now));
}

function withKasten(
  target: AnsweredTarget,
  { kasten = [], standing }: BackupPreviews,
  targetSeconds: number | null,
  now: number,
): AnsweredTarget {
  const { kind, name, source, answers, provedAt } = target;
  const seen = kasten.find(({ namespace }) => namespace === name.split('/')[0]);
  if (seen === undefined) return target;
  const { point, takenAt, intervalSeconds } = seen;
  const plan = checkPlan(seen.plan);
  if (plan.outcome !== 'yes')
    return source === null ? { ...target, further: [], answers: { ...answers, recoverable: plan } } : target;
  const ageSeconds = takenAt === null ? null : secondsSince(takenAt, now);
  const by = (changed: Partial<typeof answers>): AnsweredTarget => ({
    ...target,
    source: point,
    ageSeconds,
    // K10 protects it, whatever is wrong with Velero.
    further: [],
    lastGood: { at: takenAt },
    missesRpo: (ageSeconds ?? 0) > (targetSeconds ?? Infinity),
    answers: { ...answers, ...changed },
  });
  const byVelero = answers.recoverable.outcome === 'yes';
  if (kind === 'namespace') {
    // A newer backup is passed over only if it lacks data, so it is no fallback.
    const hasFallback = byVelero && (target.ageSeconds ?? Infinity) >= (ageSeconds ?? Infinity);
    const wanted = {
      scenario: 'cluster-backup',
      targetSeconds,
      intervalSeconds,
      overdueSince: null,
      scheduled: intervalSeconds !== null,
    } as const;
    return by({
      recoverable:
        seen.exported || hasFallback
          ? yes
          : incomplete(
              'Kasten K10 export',
              "K10 has no usable export of it, and its snapshots are lost with the cluster's storage",
              'Add an export action with a valid profile to its K10 policy.',
            ),
      fresh: hasFallback && answers.fresh?.outcome === 'yes' ? yes : checkFreshness(ageSeconds, wanted),
    });
  }
  if (byVelero) return target;
  const live = claimsWithData(standing.claims).filter(({ namespace }) => namespace === seen.namespace);
  if (
    seen.claims < live.length ||
    live.some(({ createdAt }) => Date.parse(createdAt ?? '') > Date.parse(takenAt ?? ''))
  ) {
    const detail = `K10 restore point ${point} does not contain all PVCs of its namespace`;
    const lacking = no(detail, 'Check the filters of its K10 policy, then run it.');
    return {
      ...by({ recoverable: withCause(lacking, 'pvc-skipped', detail, { subject: 'Kasten K10' }) }),
      lastGood: null,
    };
  }
  const untried = incomplete(
    'Kasten K10',
    'K10 does not report whether its restore point contains the data',
    'Restore the namespace under another name (namespace-restore with `namespaceMapping`).',
  );
  return by({ recoverable: provedAt === null ? untried : yes });
}

function withTest(target: AnsweredTarget, { tests }: BackupPreviews, now: number): AnsweredTarget {
  const { kind, name, answers, provedAt } = target;
  if (kind !== 'claim' || tests === undefined) return target;
  const amended = (answer: Answer) => ({
    ...target,
    further: [...(target.further ?? []), ...about('recoverable', [answer])],
  });
  const isGood = answers.recoverable.outcome === 'yes';
  if (tests.kind === 'silence')
    return isGood
      ? amended(incomplete('restore tests', `its restore tests could not be read (${tests.because})`, tests.next))
      : target;
  const retestCommand = '`rekindle start cluster-backup --restore-test NAMESPACE/PVC`';
  const test = tests.answer
    .filter((one) => 'claim' in one)
    .find(({ claim, at }) => claim === name && Date.parse(at) <= now);
  if (test === undefined) {
    const problem = tests.answer.find((one) => 'unreadable' in one);
    if (problem === undefined || !isGood) return target;
    const retest = adviseBackup(`Run ${retestCommand}.`);
    return amended(incomplete('restore tests', `a restore test result cannot be read (${problem.unreadable})`, retest));
  }
  if (test.outcome === 'proved') return { ...target, provedAt: test.at > (provedAt ?? '') ? test.at : provedAt };
  const next = adviseBackup(`Fix the cause, then run ${retestCommand}.`);
  if (test.outcome === 'disproved') {
    const failed = no(`its restore test from ${test.backup} failed (${test.detail})`, next);
    return amended(
      withCause(failed, 'restore-test-failed', `the restore test of PVC ${name} failed`, { subject: name }),
    );
  }
  return isGood
    ? amended(incomplete('restore tests', `its restore test could not be completed (${test.detail})`, next))
    : target;
}
