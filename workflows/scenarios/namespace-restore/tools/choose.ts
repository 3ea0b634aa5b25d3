/**
 * Resolves `latest` to the newest usable backup of either tool. The plan names every newer one that was skipped, and
 * needs approval if that one might be repaired or if a tool could not be queried. Pure.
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
  /** Whether the note requires approval. */
  readonly asks: boolean;
}

/** Refusals that mean a tool has no backup, rather than an unreachable one. */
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
  // An object that the newer restore point never contained may still be missing.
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

/** Why even an older K10 restore point is preferable to Velero's backup, or null. */
function flawOf(verdict: Verdict<RestoreWork>, { found, survey }: RestoreFacts): string | null {
  if (verdict.kind === 'refuse') return verdict.message;
  if (survey?.emptyNamespaces.length) return `it holds nothing of ${survey.emptyNamespaces.join(', ')}`;
  const empty = verdict.kind === 'proceed' ? verdict.work.emptyClaims : [];
  return empty.length > 0 ? `it has no data of ${empty.slice(0, 5).join(', ')}` : (found.lacks ?? null);
}

/** Uses the code of the tool that has a backup, and the messages of both. */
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

/** An export of the same age as the chosen snapshot is listed, but needs no approval. */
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

/** `flaw` is null if Velero's backup is known to be older. */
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

/** A K10 policy may exclude PVCs without recording that in the restore point. */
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
    // "Nothing to restore" cannot be reported while a newer backup is unchecked.
    const message = [verdict.message, ...doubts].join('; ');
    const next = 'Repair what is named, or choose with `tool` or the name of a backup; nothing was changed.';
    return verdict.kind === 'refuse' ? { ...verdict, message } : { ...refuse('backup-not-usable', message), next };
  }
  const { draft } = verdict;
  const approvalBecause = [draft.approvalBecause ?? [], doubts.slice(0, 3)].flat().join('; ');
  const warnings = [...draft.warnings, ...notes.map(({ line }) => line)];
  return { ...verdict, draft: { ...draft, warnings, ...(approvalBecause !== '' && { approvalBecause }) } };
}

/** The options that exclude Velero, or null. An unsupported option excludes a tool instead of being ignored. */
export function againstVelero({ tool, profile, transforms = [] }: NamespaceRestoreInput): string | null {
  return named({
    '`tool: kasten-k10`': tool === 'kasten-k10',
    '`profile`': profile !== undefined,
    '`transforms`': transforms.length > 0,
  });
}

/** The options that exclude K10, or null. */
export function againstKasten(input: NamespaceRestoreInput): string | null {
  const { tool, namespaces, namespaceMapping = {}, existing = 'keep', engine = 'auto', modifiers = [] } = input;
  const targets = new Set(namespaces?.map((name) => ownValue(namespaceMapping, name) ?? name));
  return named({
    '`tool: velero`': tool === 'velero',
    'a restore without `namespaces`': namespaces === undefined,
    'a `namespaceMapping` that merges namespaces': targets.size < new Set(namespaces).size,
    // K10 overwrites by deleting, and its objects cannot be compared beforehand.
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
