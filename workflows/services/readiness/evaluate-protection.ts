/** Turns the answers that make up the score into each application's state, and one finding per cause. Pure. */

import { excludeFromBackupLabel } from '../../../contracts/marks.ts';
import { causes } from '../../../contracts/protection/causes.ts';
import type {
  ApplicationProtection,
  ClusterProtection,
  Finding,
  ProtectionState,
} from '../../../contracts/protection/contract.ts';
import { groupBy } from '../../../lib/objects.ts';
import { capitalize, formatList, plural } from '../../../lib/text.ts';
import { type Answer, type AnsweredTarget, type Cause, listAnswers, unread } from './answer.ts';
import type { RemedyFormatter } from './commands.ts';
import { describeTarget } from './contract.ts';
import { unprotectedAdvice } from './evaluate-disasters.ts';
import { explainKey, listBadKeys, toNotice } from './evaluate-keys.ts';
import type { BackupPreviews, OffsiteFacts, ReadinessFacts } from './facts.ts';
import { byPriority, createRpoLookup, namespaceOf } from './objectives.ts';
import { getOutcome } from './score.ts';

/** Keep the result below Temporal's payload limit. Further subjects of a cause share one finding. */
const mostSubjects = 100;
const mostDetails = 20;
const mostCommands = 5;

interface Occurrence extends Answer {
  readonly cause: Cause;
  readonly application: string | null;
  /** Such as `PVC shop/data`. */
  readonly label: string;
}

/** A late or missing backup gets the cause and the advice of whatever stopped its namespace's backups. */
export function explainSymptoms(targets: readonly AnsweredTarget[]): readonly AnsweredTarget[] {
  const deepest = new Map(
    targets.flatMap((target) => (target.kind === 'namespace' ? [[target.name, findDeepest(target)] as const] : [])),
  );
  return targets.map((target) => {
    const reason = deepest.get(namespaceOf(target.name));
    if (reason?.cause === undefined) return target;
    const { cause } = reason;
    const explain = (answer: Answer): Answer => {
      if (!answer.cause?.isSymptom) return answer;
      // Once the RPO is missed, even a cause that was known for weeks is urgent.
      const urgent = answer.cause.urgent !== false || isUrgent(cause);
      return { ...reason, outcome: answer.outcome, detail: answer.detail, cause: { ...cause, urgent } };
    };
    const { recoverable, fresh, proved } = target.answers;
    return {
      ...target,
      answers: { recoverable: explain(recoverable), fresh: fresh && explain(fresh), proved },
      further: (target.further ?? []).map(({ question, answer }) => ({ question, answer: explain(answer) })),
    };
  });
}

function isUrgent({ code, urgent = causes[code].urgent }: Cause): boolean {
  return urgent;
}

function findDeepest(namespace: AnsweredTarget): Answer | undefined {
  const answers = listAnswers(namespace).map(({ answer }) => answer);
  const stopping = answers.filter(({ cause }) => cause !== undefined && causes[cause.code].stopsBackups);
  return stopping.find(({ cause }) => cause !== undefined && isUrgent(cause)) ?? stopping[0];
}

export function evaluateProtection(
  targets: readonly AnsweredTarget[],
  facts: ReadinessFacts,
  formatRemedy: RemedyFormatter,
): ClusterProtection {
  const seen = facts.backups.kind === 'answer' ? facts.backups.answer : null;
  const ofTargets = targets.flatMap(listOccurrences);
  const others = [
    ...(seen === null ? [] : [...listUnprotected(seen), ...listOtherKeys(seen, ofTargets)]),
    ...listSelectionProblems(facts),
  ];
  const getRpo = createRpoLookup(facts);
  const byApplication = groupBy(targets, ({ name }) => namespaceOf(name));
  const expiries = new Map(seen?.standing.backups.map(({ name, expiresAt }) => [name, expiresAt]));
  const copied = listCopyTimes(seen?.offsite?.kind === 'answer' ? seen.offsite.answer.copies : []);
  const applications = byPriority(facts.controlPlane.criticalNamespaces).map((name): ApplicationProtection => {
    const own = byApplication.get(name) ?? [];
    const known = own.flatMap(({ lastGood }) => (lastGood === undefined ? [] : [lastGood]));
    const lastGoodBackupAt = findEarliest(known.map((one) => one?.at ?? null));
    const expiresAt = findEarliest(known.flatMap((one) => expiries.get(one?.backup ?? '') ?? []));
    const withData = own.filter(({ kind, lastGood }) => kind === 'namespace' || lastGood !== undefined);
    return {
      name,
      state: getState(own),
      rpoSeconds: getRpo(name),
      lastGoodBackupAt,
      lastGoodBackupExpiresAt: lastGoodBackupAt === null ? null : expiresAt,
      lastGoodCopyAt: findEarliest(withData.map((one) => copied.get(one.name) ?? null)),
      ...findLastTest(withData, seen?.tests),
    };
  });
  return { applications, findings: toFindings([...ofTargets, ...others], formatRemedy) };
}

function findLastTest(
  targets: readonly AnsweredTarget[],
  stored: BackupPreviews['tests'],
): Pick<ApplicationProtection, 'lastTest'> {
  const pvcs = new Set(targets.flatMap(({ kind, name }) => (kind === 'claim' ? name : [])));
  const passed = (stored?.kind === 'answer' ? stored.answer : []).flatMap((one) =>
    'claim' in one && pvcs.has(one.claim) && one.measured ? { at: one.at, ...one.measured } : [],
  );
  const at = findEarliest(passed.map((one) => one.at));
  if (at === null || passed.length < pvcs.size) return {};
  const seconds = Math.max(...passed.map((one) => one.seconds));
  return { lastTest: { at, seconds, dataLossSeconds: Math.max(...passed.map((one) => one.dataLossSeconds)) } };
}

/** `unknown` comes first, because it keeps the application's earlier findings open. */
function getState(targets: readonly AnsweredTarget[]): ProtectionState {
  const problems = targets.flatMap(listOccurrences);
  if (problems.some(({ outcome, cause }) => outcome === 'unknown' || causes[cause.code].isUnchecked)) return 'unknown';
  if (problems.length === 0) return 'protected';
  return targets.some((one) => one.missesRpo || getOutcome(one, 'recoverable') === 'no') ? 'unprotected' : 'at-risk';
}

/** Null if there is no time, or one of them is null. */
function findEarliest(times: readonly (string | null)[]): string | null {
  const known = times.filter((time) => time !== null);
  if (known.length < times.length) return null;
  return known.sort((one, other) => Date.parse(one) - Date.parse(other))[0] ?? null;
}

/** The time of the newest intact copy, by namespace and by `namespace/name` of a PVC. */
function listCopyTimes(copies: OffsiteFacts['copies']): ReadonlyMap<string, string> {
  const oldestFirst = copies.toSorted((one, other) => Date.parse(one.takenAt) - Date.parse(other.takenAt));
  return new Map(
    oldestFirst.flatMap(({ takenAt, namespaces, claims }) =>
      [...namespaces, ...claims].map((name) => [name, takenAt] as const),
    ),
  );
}

function toOccurrences(answers: readonly Answer[], application: string | null, label: string): Occurrence[] {
  return answers.flatMap(({ cause, ...answer }) =>
    cause === undefined ? [] : { ...answer, cause, application, label },
  );
}

function listOccurrences(target: AnsweredTarget): Occurrence[] {
  const application = target.kind === 'etcd' || target.name === '*' ? null : namespaceOf(target.name);
  return toOccurrences(
    listAnswers(target).map(({ answer }) => answer),
    application,
    describeTarget(target),
  );
}

/** The PVCs outside the critical namespaces. */
function listUnprotected({ others }: BackupPreviews): Occurrence[] {
  if (others === undefined) return [];
  const { unprotected } = others;
  const label = 'PVCs outside the critical namespaces';
  if (unprotected.kind === 'silence')
    return toOccurrences([toNotice(unread('their copies could not be read', unprotected), label)], null, label);
  const [awaited, excluded] = [new Set(others.awaited), new Set(others.excluded)];
  const pvcs = unprotected.answer.filter((pvc) => !awaited.has(pvc));
  const summary = `no usable backup or snapshot exists of PVC ${formatList(pvcs, 3)}, outside the critical namespaces`;
  return pvcs.map((pvc) => ({
    outcome: 'no',
    detail: excluded.has(pvc)
      ? `it has no copy, because of the label ${excludeFromBackupLabel}`
      : 'no tool has a usable copy',
    next: `${excluded.size > 0 ? `Remove the label ${excludeFromBackupLabel}. ` : ''}${unprotectedAdvice}`,
    ...(!excluded.has(pvc) && { remedy: 'schedule' }),
    cause: { code: 'pvc-unprotected', subject: '', summary },
    application: namespaceOf(pvc),
    label: describeTarget({ kind: 'claim', name: pvc }),
  }));
}

/** Without the record of matched namespaces, one that is deleted stops being critical unnoticed. */
function listSelectionProblems({ controlPlane: { recordProblem } }: ReadinessFacts): Occurrence[] {
  if (recordProblem === undefined) return [];
  const label = 'critical namespaces';
  const next = 'Allow the worker to read and write `reports/` in the artefact bucket.';
  const answer = unread('the record of matched namespaces is not up to date', { because: recordProblem, next });
  return toOccurrences([toNotice(answer, label)], null, label);
}

/** Unusable keys that no critical namespace depends on. */
function listOtherKeys(seen: BackupPreviews, reported: readonly Occurrence[]): Occurrence[] {
  const subjects = new Set(reported.map(({ cause }) => cause.subject));
  const keys = listBadKeys(seen).filter(({ key }) => !subjects.has(key));
  const answers = keys
    .flatMap((key) => explainKey(key, formatList(key.users, 3), true))
    .filter(({ outcome }) => outcome === 'no');
  return toOccurrences(
    answers.map((one) => toNotice(one, one.cause?.subject)),
    null,
    'outside the critical namespaces',
  );
}

function toFindings(occurrences: readonly Occurrence[], formatRemedy: RemedyFormatter): Finding[] {
  const findings = [...groupBy(occurrences, ({ cause }) => cause.code).values()].flatMap((ofCode) => {
    const subjects = new Set([...new Set(ofCode.map(({ cause }) => cause.subject))].slice(0, mostSubjects));
    const bySubject = groupBy(ofCode, ({ cause }) => (subjects.has(cause.subject) ? cause.subject : ''));
    return [...bySubject].map(([subject, same]) => toFinding(subject, same, formatRemedy));
  });
  return findings.sort((one, other) => Number(other.urgent) - Number(one.urgent));
}

function toFinding(subject: string, same: readonly Occurrence[], formatRemedy: RemedyFormatter): Finding {
  const { cause, next } = same[0] as Occurrence;
  const details = [...groupBy(same, ({ detail }) => detail)]
    .filter(([detail]) => detail !== cause.summary || same.some(({ label }) => label.startsWith('PVC')))
    .map(([detail, own]) => `${formatList([...new Set(own.map(({ label }) => label))])}: ${detail}`);
  const more = details.length - mostDetails;
  const command = joinCommands(same, formatRemedy);
  return {
    cause: cause.code,
    subject,
    applications: [...new Set(same.flatMap(({ application }) => application ?? []))],
    summary: /^(etcd|namespace) /.test(cause.summary) ? cause.summary : capitalize(cause.summary),
    details: more > 0 ? [...details.slice(0, mostDetails), `and ${plural(more, 'more line')}`] : details,
    next,
    ...(command !== '' && { command }),
    urgent: same.some((one) => isUrgent(one.cause)),
  };
}

/** Empty if there is none. After the first few, the next check gives the others. */
function joinCommands(same: readonly Occurrence[], formatRemedy: RemedyFormatter): string {
  const commands = [...groupBy(same, ({ remedy }) => remedy)].flatMap(([remedy, own]) =>
    remedy === undefined
      ? own.flatMap(({ command }) => command ?? [])
      : formatRemedy(
          remedy,
          own.flatMap(({ application }) => application ?? []),
        ),
  );
  return [...new Set(commands)].slice(0, mostCommands).join('; ');
}
