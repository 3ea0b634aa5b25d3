import { marks } from '../../../contracts/marks.ts';
import { checkFormatPrefix, formats } from '../../../errors/formats.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import type { Group } from '../../aws/autoscaling/port.ts';

/** Tags that record which recovery holds a group, and the group's previous settings. */
export const holdTags = {
  recovery: marks.recovery,
  workflow: marks.workflow,
  former: 'rekindle.io/former',
} as const;

/** Processes that would replace, move or terminate instances during a recovery. */
export const conflictingProcesses = [
  'AZRebalance',
  'AlarmNotification',
  'InstanceRefresh',
  'ReplaceUnhealthy',
  'ScheduledActions',
] as const;

export interface FormerGroup {
  readonly min: number;
  readonly max: number;
  readonly desired: number;
  /** Processes that the recovery does not resume: they were suspended already, or belong to EKS. */
  readonly suspended: readonly string[];
}

/** This recovery's share of a group's size. The rest belongs to other controllers and is never reverted. */
export interface Surge {
  /** Desired capacity that this recovery added and has not removed yet. */
  readonly added: number;
  /** The maximum size that this recovery set; 0 if it set none. */
  readonly max: number;
}

export const noSurge: Surge = { added: 0, max: 0 };

/** A change of the desired capacity that was recorded before the call, and may not have taken effect. */
export interface PendingChange extends Surge {
  readonly from: number;
  readonly to: number;
}

export interface GroupHold {
  readonly recoveryId: string;
  readonly former: FormerGroup;
  /** Absent from format version 1. */
  readonly surge?: Surge;
  readonly pending?: PendingChange;
}

/** The value of the tag: at most 256 of the characters that AWS accepts. */
export function formatHoldTag(former: FormerGroup, surge: Surge = noSurge, pending?: PendingChange): string {
  const { min, max, desired, suspended } = former;
  return [
    `version=${formats['group-hold'].current}`,
    `min=${min} max=${max} desired=${desired} suspended=${suspended.join('+')}`,
    `surge=${surge.added}/${surge.max}`,
    ...(pending === undefined ? [] : [`pending=${pending.added}/${pending.max}/${pending.from}/${pending.to}`]),
  ].join(' ');
}

const tagPattern =
  /^min=(\d+) max=(\d+) desired=(\d+) suspended=([\w+]*)(?: surge=(\d+\/\d+)(?: pending=(\d+\/\d+\/\d+\/\d+))?)?$/;

/** The hold on the group; null if no recovery holds it. */
export function readGroupHold(group: Group): GroupHold | null {
  const recoveryId = group.tags[holdTags.recovery];
  if (recoveryId === undefined) return null;
  const location = `tag ${holdTags.former} of Auto Scaling group ${group.name}`;
  const match = tagPattern.exec(checkFormatPrefix('group-hold', location, group.tags[holdTags.former] ?? ''));
  if (match === null) {
    throw new RekindleError(
      'group-hold-damaged',
      `Auto Scaling group ${group.name} is paused by recovery ${recoveryId}, but its previous settings are not recorded`,
    );
  }
  const [, min, max, desired, suspended = '', surge, pending] = match;
  return {
    recoveryId,
    former: {
      min: Number(min),
      max: Number(max),
      desired: Number(desired),
      suspended: suspended === '' ? [] : suspended.split('+'),
    },
    ...(surge !== undefined && { surge: parseSurge(surge) }),
    ...(pending !== undefined && { pending: parsePending(pending) }),
  };
}

function parseSurge(text: string): Surge {
  const [added = 0, max = 0] = text.split('/').map(Number);
  return { added, max };
}

function parsePending(text: string): PendingChange {
  const [, , from = 0, to = 0] = text.split('/').map(Number);
  return { ...parseSurge(text), from, to };
}

/** The group's previous settings if this recovery holds it. Throws `group-held` if another recovery does. */
export function ownHold(group: Group, recoveryId: string): FormerGroup | null {
  const held = readGroupHold(group);
  if (held === null) return null;
  if (held.recoveryId === recoveryId) return held.former;
  throw new RekindleError('group-held', `Auto Scaling group ${group.name} is paused by recovery ${held.recoveryId}`);
}

/** The processes that this recovery suspended and must resume. */
export function ownSuspensions({ suspended }: FormerGroup): readonly string[] {
  return conflictingProcesses.filter((process) => !suspended.includes(process));
}
