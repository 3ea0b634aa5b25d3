/**
 * `latest` over both tools: the newest that can be used. The plan names every newer one that was passed over; where that one might be
 * repaired, or nobody can say what a tool has, a person decides whether to lose the data in between. Pure.
 */
import type { KastenSurvey } from '../../../../activities/kasten/contract.ts';
import type { Admitted } from '../../../../contracts/recovery/input.ts';
import type { Verdict } from '../../../../contracts/recovery/plan.ts';
import { ownValue } from '../../../../lib/objects.ts';
import { refuse } from '../../../engine/scenario.ts';
import type { NamespaceRestoreInput } from '../contract.ts';
import { decide } from '../decide.ts';
import { decideKasten, namesOf, oldestOf } from '../kasten/decide.ts';
import type { KastenWork, RestoreFacts, RestoreWork, ToolFacts } from '../model.ts';

type Either = Verdict<RestoreWork | KastenWork>;

interface Note {
  readonly line: string;
  /** Whether a person must agree. */
  readonly asks: boolean;
}

/** Refusals that say a tool has nothing, not that what it has is out of reach. */
const hasNothing: readonly string[] = ['no-backup', 'nothing-selected', 'velero-not-installed', 'kasten-not-installed'];

export function chooseTool(admitted: Admitted<NamespaceRestoreInput>, facts: ToolFacts, now: number): Either {
  const { velero, veleroFailure, kasten } = facts;
  const { input } = admitted;
  const against = againstKasten(input);
  if (velero === undefined) {
    if (kasten === undefined)
      return refuse('option-not-supported', `${againstVelero(input)} needs K10, and ${against} needs Velero`);
    const failed =
      veleroFailure === undefined ? [] : [{ line: `Velero may have a newer backup: ${veleroFailure}`, asks: true }];
    return noted(decideKasten(admitted, kasten, now), [...failed, ...passedPoints(kasten, timeOf(kasten))]);
  }
  const byVelero = decide(admitted, velero, now);
  const unreadable = (velero.unreadable ?? []).map((name) => ({
    line: `Velero backup ${name} cannot be read`,
    asks: true,
  }));
  if (kasten === undefined) return noted(byVelero, unreadable);
  const ruledOut = kasten.kind === 'planned' && against !== null;
  const byKasten = ruledOut
    ? refuse('option-not-supported', `${against} needs Velero, which cannot restore ${namesOf(kasten.points)}`)
    : decideKasten(admitted, kasten, now);
  if (byVelero.kind === 'refuse' && byKasten.kind === 'refuse') return bothRefuse(byVelero, byKasten);

  const veleroAt = Date.parse(velero.found.backup?.startedAt ?? '') || 0;
  const kastenAt = timeOf(kasten);
  const flaw = flawOf(byVelero, velero);
  if (byKasten.kind === 'refuse' || (flaw === null && veleroAt >= kastenAt)) {
    const notes = [
      ...silenceOf(kasten),
      ...passedPoints(kasten, veleroAt),
      ...unusedPoints(kasten, byKasten, veleroAt),
    ];
    return noted(byVelero, [
      ...unreadable,
      ...notes.map(({ line, asks }) => ({ line, asks: asks && against === null })),
    ]);
  }
  if (input.backup !== 'latest') return byKasten;
  // What the newer point never held may still be missing.
  if (byKasten.kind === 'nothing-to-do' && byVelero.kind === 'proceed') {
    return noted(byVelero, [...unreadable, { line: `K10 finds nothing missing: ${byKasten.message}`, asks: true }]);
  }
  const behind = aboutVelero(velero, byVelero, veleroAt > kastenAt || veleroAt === 0 ? flaw : null);
  return noted(byKasten, [
    ...unreadable,
    ...passedPoints(kasten, kastenAt),
    ...behind,
    ...fewerClaims(byKasten, byVelero),
  ]);
}

function timeOf(kasten: KastenSurvey): number {
  return kasten.kind === 'planned' ? Date.parse(oldestOf(kasten.points)) : 0;
}

/** Why a usable point of K10 is better than Velero's backup, even an older point; null: it is not. */
function flawOf(verdict: Verdict<RestoreWork>, { found, survey }: RestoreFacts): string | null {
  if (verdict.kind === 'refuse') return verdict.message;
  if (survey?.emptyNamespaces.length) return `it holds nothing of ${survey.emptyNamespaces.join(', ')}`;
  const empty = verdict.kind === 'proceed' ? verdict.work.emptyClaims : [];
  return empty.length > 0 ? `it has no data of ${empty.slice(0, 5).join(', ')}` : (found.lacks ?? null);
}

/** The code of the tool that has something, and the words of both. */
function bothRefuse(velero: ReturnType<typeof refuse>, kasten: ReturnType<typeof refuse>): Either {
  if (kasten.code === 'kasten-not-installed' || kasten.message === velero.message) return velero;
  const kastenFirst =
    velero.code === 'velero-not-installed' || (hasNothing.includes(velero.code) && !hasNothing.includes(kasten.code));
  const [first, second] = kastenFirst ? [kasten, velero] : [velero, kasten];
  return refuse(first.code, `${first.message}; also, ${second.message}`);
}

function silenceOf(kasten: KastenSurvey): Note[] {
  const silent = kasten.kind === 'refused' && (kasten.code === 'kasten-down' || kasten.code === 'kasten-not-allowed');
  return silent ? [{ line: `K10 may have a newer restore point: ${kasten.message}`, asks: true }] : [];
}

/** An export that is as old as the chosen snapshot is named, and loses nothing. */
function passedPoints({ passedOver }: KastenSurvey, chosenAt: number): Note[] {
  return passedOver.flatMap((point) => {
    const at = point.takenAt === null ? Number.POSITIVE_INFINITY : Date.parse(point.takenAt);
    const line = `Passed over: ${namesOf([point])} (${point.takenAt ?? 'age unknown'}): ${point.why}`;
    return at < chosenAt ? [] : { line, asks: at > chosenAt && point.code !== 'nothing-selected' };
  });
}

function unusedPoints(kasten: KastenSurvey, verdict: Either, chosenAt: number): Note[] {
  const why =
    verdict.kind === 'refuse'
      ? verdict.message
      : 'that of another namespace is older: restore this one by itself to use it';
  return (kasten.kind === 'planned' ? kasten.points : [])
    .filter(({ takenAt }) => Date.parse(takenAt) > chosenAt)
    .map((point) => ({ line: `Passed over: ${namesOf([point])} (${point.takenAt}): ${why}`, asks: true }));
}

/** `flaw`: of a backup that is not known to be older. */
function aboutVelero({ found: { backup, others } }: RestoreFacts, verdict: Either, flaw: string | null): Note[] {
  const unfit =
    others.length === 0 ? [] : [{ line: `Velero backups that were passed over: ${others.join('; ')}`, asks: false }];
  const code = verdict.kind === 'refuse' ? verdict.code : '';
  if (backup === null)
    return hasNothing.includes(code)
      ? unfit
      : [...unfit, { line: `Velero may have a newer backup: ${flaw}`, asks: true }];
  const name = `Velero backup ${backup.name} (${backup.startedAt ?? 'age unknown'})`;
  if (flaw === null) return [...unfit, { line: `${name} is no newer`, asks: false }];
  return [...unfit, { line: `Passed over: ${name}: ${flaw}`, asks: code !== 'nothing-selected' }];
}

/** A policy of K10 may leave claims out, and its restore point does not say so. */
function fewerClaims(chosen: Either, other: Either): Note[] {
  if (chosen.kind !== 'proceed' || other.kind !== 'proceed') return [];
  const [kasten, velero] = [chosen.work.claimsWithData, other.work.claimsWithData];
  return kasten < velero ? [{ line: `Velero would bring back ${velero} claims, K10 only ${kasten}`, asks: true }] : [];
}

function noted(verdict: Either, notes: readonly Note[]): Either {
  if (notes.length === 0) return verdict;
  const doubts = notes.filter(({ asks }) => asks).map(({ line }) => line);
  if (verdict.kind !== 'proceed') {
    if (doubts.length === 0) return verdict;
    // "Nothing is missing" needs a complete look, and a newer backup was not looked into.
    const message = [verdict.message, ...doubts].join('; ');
    const next = 'Repair what is named, or choose with `tool` or the name of a backup; nothing was changed.';
    return verdict.kind === 'refuse' ? { ...verdict, message } : { ...refuse('backup-not-usable', message), next };
  }
  const { draft } = verdict;
  const approvalBecause = [draft.approvalBecause ?? [], doubts.slice(0, 3)].flat().join('; ');
  const warnings = [...draft.warnings, ...notes.map(({ line }) => line)];
  return { ...verdict, draft: { ...draft, warnings, ...(approvalBecause !== '' && { approvalBecause }) } };
}

// Which tool can do what the input asks for. An option is never ignored: it rules the other tool out. Pure.

/** What rules Velero out; null: nothing does. */
export function againstVelero({ tool, profile, transforms = [] }: NamespaceRestoreInput): string | null {
  return named({
    '`tool: kasten-k10`': tool === 'kasten-k10',
    '`profile`': profile !== undefined,
    '`transforms`': transforms.length > 0,
  });
}

/** What rules K10 out; null: nothing does. */
export function againstKasten(input: NamespaceRestoreInput): string | null {
  const { tool, namespaces, namespaceMapping = {}, existing = 'keep', engine = 'auto', modifiers = [] } = input;
  const targets = new Set(namespaces?.map((name) => ownValue(namespaceMapping, name) ?? name));
  return named({
    '`tool: velero`': tool === 'velero',
    'a restore without `namespaces`': namespaces === undefined,
    'a `namespaceMapping` that merges namespaces': targets.size < new Set(namespaces).size,
    // K10 overwrites by deleting, and what it would delete cannot be compared beforehand.
    [`\`existing: ${existing}\``]: existing !== 'keep',
    [`\`engine: ${engine}\``]: engine !== 'auto',
    '`verifyFiles`': input.verifyFiles === true,
    '`holdBackCustomResources`': input.holdBackCustomResources === true,
    '`replaceVolumes`': input.replaceVolumes !== undefined,
    '`validate`': input.validate !== undefined,
    '`modifiers`': modifiers.length > 0,
    '`restoreStatus`': input.restoreStatus !== undefined,
    '`includeFinished`': input.includeFinished !== undefined,
    '`onCancel: take-back`': input.onCancel === 'take-back',
  });
}

function named(options: Readonly<Record<string, boolean>>): string | null {
  return (
    Object.keys(options)
      .filter((name) => options[name])
      .join(', ') || null
  );
}
