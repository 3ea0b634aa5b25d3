/**
 * Resolves `latest` to the newest usable backup of either tool. The plan names every newer one that was skipped, and
 * needs approval if that one might be repaired or if a tool could not be queried. Pure.
 */

import type { KastenSurvey } from '../../../../activities/kasten/contract.ts';
import type { Admitted } from '../../../../contracts/recovery/input.ts';
import type { Verdict } from '../../../../contracts/recovery/plan.ts';
import { ownValue } from '../../../../lib/objects.ts';
import { formatTime, plural } from '../../../../lib/text.ts';
import { refuse } from '../../../engine/scenario.ts';
import { prefersVelero } from '../../../shared/restore-points/kasten-points.ts';
import { listNeighbours } from '../../../shared/velero/as-of.ts';
import type { NamespaceRestoreInput } from '../contract.ts';
import { decide } from '../decide.ts';
import { describeSkippedBackups } from '../draft.ts';
import { decideKasten, describePoints, getOldestTime, listKastenNeighbours } from '../kasten/decide.ts';
import type { KastenPlanData, RestoreFacts, RestorePlanData, ToolFacts } from '../model.ts';

type ToolVerdict = Verdict<RestorePlanData | KastenPlanData>;

interface Note {
  readonly line: string;
  /** Whether the note requires approval. */
  readonly asks: boolean;
}

/** Refusals that mean a tool has no backup, rather than an unreachable one. */
const noBackupCodes: readonly string[] = [
  'no-backup',
  'as-of-too-early',
  'nothing-selected',
  'velero-not-installed',
  'kasten-not-installed',
];

export function chooseTool(admitted: Admitted<NamespaceRestoreInput>, facts: ToolFacts, now: number): ToolVerdict {
  const { velero, veleroFailure, kasten } = facts;
  const { input } = admitted;
  const against = findVeleroOnlyOptions(input);
  if (velero === undefined) {
    if (kasten === undefined)
      return refuse('option-not-supported', `${findKastenOnlyOptions(input)} needs K10, and ${against} needs Velero`);
    const failed =
      veleroFailure === undefined ? [] : [{ line: `Velero may have a newer backup: ${veleroFailure}`, asks: true }];
    return addNotes(decideKasten(admitted, kasten, now), [
      ...failed,
      ...noteSkippedPoints(kasten, getPointTime(kasten)),
    ]);
  }
  const kastenPoints = [
    ...(kasten === undefined ? [] : listKastenNeighbours(kasten)),
    ...(kasten?.kind === 'planned'
      ? [{ label: describePoints(kasten.points), dataAt: getOldestTime(kasten.points) }]
      : []),
  ];
  const { backup } = velero.found;
  const veleroPoints = [
    ...listNeighbours(velero.found),
    ...(backup === null ? [] : [{ label: `Velero backup ${backup.name}`, dataAt: backup.startedAt }]),
  ];
  const byVelero = decide(admitted, { ...velero, otherPoints: kastenPoints }, now);
  // K10's latest restore point has the same recreated volume.
  if (kasten === undefined || (byVelero.kind === 'refuse' && byVelero.code === 'claim-perhaps-emptied'))
    return byVelero;
  const ruledOut = kasten.kind === 'planned' && against !== null;
  const byKasten = ruledOut
    ? refuse('option-not-supported', `${against} needs Velero, which cannot restore ${describePoints(kasten.points)}`)
    : decideKasten(admitted, kasten, now, veleroPoints);
  if (byVelero.kind === 'refuse' && byKasten.kind === 'refuse') return mergeRefusals(byVelero, byKasten);

  const veleroAt = Date.parse(velero.found.backup?.startedAt ?? '') || 0;
  const kastenAt = getPointTime(kasten);
  const flaw = findVeleroFlaw(byVelero, velero);
  const obstacle = byKasten.kind === 'refuse' ? byKasten.message : null;
  if (prefersVelero({ at: veleroAt, doubt: flaw }, { at: kastenAt, obstacle })) {
    const notes = [
      ...noteKastenUnreachable(kasten),
      ...noteSkippedPoints(kasten, veleroAt),
      ...noteUnusedPoints(kasten, byKasten, veleroAt),
    ];
    return addNotes(
      byVelero,
      notes.map(({ line, asks }) => ({ line, asks: asks && against === null })),
    );
  }
  if ((input.backup ?? 'latest') !== 'latest') return byKasten;
  // An object that the newer restore point never contained may still be missing.
  if (byKasten.kind === 'nothing-to-do' && byVelero.kind === 'proceed') {
    return addNotes(byVelero, [{ line: `K10 finds nothing missing: ${byKasten.message}`, asks: true }]);
  }
  const behind = noteVeleroBackup(velero, byVelero, veleroAt > kastenAt || veleroAt === 0 ? flaw : null);
  const hasFindings = byKasten.kind === 'nothing-to-do' && byVelero.kind === 'nothing-to-do' && byVelero.notes;
  return addNotes(hasFindings ? byVelero : byKasten, [
    ...describeSkippedBackups(velero).map((line) => ({ line, asks: true })),
    ...noteSkippedPoints(kasten, kastenAt),
    ...behind,
    ...noteFewerClaims(byKasten, byVelero),
  ]);
}

function getPointTime(kasten: KastenSurvey): number {
  return kasten.kind === 'planned' ? Date.parse(getOldestTime(kasten.points)) : 0;
}

/** Why even an older K10 restore point is preferable to Velero's backup, or null. */
function findVeleroFlaw(verdict: Verdict<RestorePlanData>, { found, survey }: RestoreFacts): string | null {
  if (verdict.kind === 'refuse') return verdict.message;
  if (survey?.emptyNamespaces.length) return `it contains nothing from ${survey.emptyNamespaces.join(', ')}`;
  const empty = verdict.kind === 'proceed' ? verdict.work.emptyClaims : [];
  return empty.length > 0 ? `it has no data for ${empty.slice(0, 5).join(', ')}` : (found.lacks ?? null);
}

/** Uses the code of the tool that has a backup, and the messages of both. */
function mergeRefusals(velero: ReturnType<typeof refuse>, kasten: ReturnType<typeof refuse>): ToolVerdict {
  if (kasten.code === 'kasten-not-installed' || kasten.message === velero.message) return velero;
  if (kasten.code === 'as-of-too-early' && velero.code === 'no-backup') return kasten;
  const kastenFirst =
    velero.code === 'velero-not-installed' ||
    (noBackupCodes.includes(velero.code) && !noBackupCodes.includes(kasten.code));
  const [first, second] = kastenFirst ? [kasten, velero] : [velero, kasten];
  return { ...first, message: `${first.message}; also, ${second.message}` };
}

function noteKastenUnreachable(kasten: KastenSurvey): Note[] {
  const silent = kasten.kind === 'refused' && (kasten.code === 'kasten-down' || kasten.code === 'kasten-not-allowed');
  return silent ? [{ line: `K10 may have a newer restore point: ${kasten.message}`, asks: true }] : [];
}

/** An export of the same age as the chosen snapshot is listed, but needs no approval. */
function noteSkippedPoints({ passedOver }: KastenSurvey, chosenAt: number): Note[] {
  return passedOver.flatMap((point) => {
    const at = point.takenAt === null ? Number.POSITIVE_INFINITY : Date.parse(point.takenAt);
    const line = `Skipped ${describePoints([point])} (${formatTime(point.takenAt ?? 'age unknown')}): ${point.why}`;
    return at < chosenAt ? [] : { line, asks: at > chosenAt && point.code !== 'nothing-selected' };
  });
}

function noteUnusedPoints(kasten: KastenSurvey, verdict: ToolVerdict, chosenAt: number): Note[] {
  const why =
    verdict.kind === 'refuse'
      ? verdict.message
      : 'the restore point of another namespace is older; restore this namespace separately to use it';
  return (kasten.kind === 'planned' ? kasten.points : [])
    .filter(({ takenAt }) => Date.parse(takenAt) > chosenAt)
    .map((point) => ({
      line: `Skipped ${describePoints([point])} (${formatTime(point.takenAt)}): ${why}`,
      asks: true,
    }));
}

/** `flaw` is null if Velero's backup is known to be older. */
function noteVeleroBackup(
  { found: { backup, others } }: RestoreFacts,
  verdict: ToolVerdict,
  flaw: string | null,
): Note[] {
  const unfit = others.length === 0 ? [] : [{ line: `Skipped Velero backups: ${others.join('; ')}`, asks: false }];
  const code = verdict.kind === 'refuse' ? verdict.code : '';
  if (backup === null)
    return noBackupCodes.includes(code)
      ? unfit
      : [...unfit, { line: `Velero may have a newer backup: ${flaw}`, asks: true }];
  const name = `Velero backup ${backup.name} (${formatTime(backup.startedAt ?? 'age unknown')})`;
  if (flaw === null) return [...unfit, { line: `${name} is not newer`, asks: false }];
  return [...unfit, { line: `Skipped ${name}: ${flaw}`, asks: code !== 'nothing-selected' }];
}

/** A K10 policy may exclude PVCs without recording that in the restore point. */
function noteFewerClaims(chosen: ToolVerdict, other: ToolVerdict): Note[] {
  if (chosen.kind !== 'proceed' || other.kind !== 'proceed') return [];
  const [kasten, velero] = [chosen.work.claimsWithData, other.work.claimsWithData];
  return kasten < velero
    ? [{ line: `Velero would restore ${plural(velero, 'PVC')}, K10 only ${kasten}`, asks: true }]
    : [];
}

function addNotes(verdict: ToolVerdict, notes: readonly Note[]): ToolVerdict {
  if (notes.length === 0) return verdict;
  const doubts = notes.filter(({ asks }) => asks).map(({ line }) => line);
  if (verdict.kind !== 'proceed') {
    if (doubts.length === 0) return verdict;
    // "Nothing to restore" cannot be reported while a newer backup is unchecked.
    const message = [verdict.message, ...doubts].join('; ');
    const next = 'Nothing was changed. Fix the listed problem, or choose a source with `tool` or a backup name.';
    return verdict.kind === 'refuse' ? { ...verdict, message } : { ...refuse('backup-not-usable', message), next };
  }
  const { draft } = verdict;
  const approvalBecause = [draft.approvalBecause ?? [], doubts.slice(0, 3)].flat().join('; ');
  const warnings = [...draft.warnings, ...notes.map(({ line }) => line)];
  return { ...verdict, draft: { ...draft, warnings, ...(approvalBecause !== '' && { approvalBecause }) } };
}

/** The options that exclude Velero, or null. An unsupported option excludes a tool instead of being ignored. */
export function findKastenOnlyOptions({ tool, profile, transforms = [] }: NamespaceRestoreInput): string | null {
  return joinSetOptions({
    '`tool: kasten-k10`': tool === 'kasten-k10',
    '`profile`': profile !== undefined,
    '`transforms`': transforms.length > 0,
  });
}

/** The options that exclude K10, or null. */
export function findVeleroOnlyOptions(input: NamespaceRestoreInput): string | null {
  const { tool, namespaces, namespaceMapping = {}, existing = 'keep', engine = 'auto', modifiers = [] } = input;
  const targets = new Set(namespaces?.map((name) => ownValue(namespaceMapping, name) ?? name));
  return joinSetOptions({
    '`tool: velero`': tool === 'velero',
    'a restore without `namespaces`': namespaces === undefined,
    'a `namespaceMapping` that merges namespaces': targets.size < new Set(namespaces).size,
    // K10 overwrites by deleting, and its objects cannot be compared beforehand.
    [`\`existing: ${existing}\``]: existing !== 'keep',
    [`\`engine: ${engine}\``]: engine !== 'auto',
    '`verifyFiles`': input.verifyFiles === true,
    '`holdBackCustomResources`': input.holdBackCustomResources === true,
    '`neutralise`': input.neutralise === true,
    '`replaceVolumes`': input.replaceVolumes !== undefined,
    '`changedSecrets: revert`': input.changedSecrets === 'revert',
    '`snapshotsUntil`': input.snapshotsUntil !== undefined,
    '`validate`': input.validate !== undefined,
    '`modifiers`': modifiers.length > 0,
    '`restoreStatus`': input.restoreStatus !== undefined,
    '`includeFinished`': input.includeFinished !== undefined,
    '`onCancel: take-back`': input.onCancel === 'take-back',
  });
}

function joinSetOptions(options: Readonly<Record<string, boolean>>): string | null {
  return (
    Object.keys(options)
      .filter((name) => options[name])
      .join(', ') || null
  );
}
