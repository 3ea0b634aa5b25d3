import type { Code } from '../../errors/codes.ts';

/** A named thing that is not as it should be, and what a person does about it. */
export interface Problem {
  readonly code: Code | string;
  readonly target: string;
  readonly message: string;
  readonly next: string;
}

/**
 * How a recovery ended. `planned` is the end of a dry run whose plan could be executed; `nothing-to-do` that of a run that looked at
 * everything and found nothing wrong or missing.
 */
export type RecoveryResult =
  | { readonly status: 'recovered'; readonly summary: string }
  | { readonly status: 'planned'; readonly planHash: string; readonly summary: string }
  | {
      readonly status: 'nothing-to-do';
      readonly reason: Code | string;
      readonly message: string;
      readonly next: string;
    }
  | { readonly status: 'refused'; readonly reason: Code | string; readonly message: string; readonly next: string }
  | { readonly status: 'partial'; readonly problems: readonly Problem[] }
  | {
      readonly status: 'cancelled';
      readonly reason: string;
      readonly undone: readonly string[];
      readonly left: readonly string[];
    };

/** What a recovery that ended says of it, without its status. Pure. */
export function detailOf(result: RecoveryResult): string {
  switch (result.status) {
    case 'recovered':
    case 'planned':
      return result.summary;
    case 'nothing-to-do':
      return result.message;
    case 'refused':
      return `${result.reason}: ${result.message}`;
    case 'partial':
      return result.problems.map(({ target, message }) => `${target}: ${message}`).join('; ');
    case 'cancelled':
      return result.reason;
  }
}

export type RecoveryStatus = RecoveryResult['status'];

/** Exit codes of `rekindle start --wait` and `watch` that left a recovery which still runs. */
export const leftRunning = { person: 5, timeout: 6 } as const;

/** Exit codes of `rekindle start --wait` and `watch`; 1 is a failure of the run or of the tool. */
export const exitCodes: Readonly<Record<RecoveryStatus, number>> = {
  recovered: 0,
  planned: 0,
  'nothing-to-do': 0,
  refused: 2,
  partial: 3,
  cancelled: 4,
};

/**
 * Different claims; none implies the next. The last three are those of a drill: production was out of reach, the targets were met, nothing is
 * left of it.
 */
export type Claim = 'restored' | 'bound' | 'ready' | 'consistent' | 'isolated' | 'in-time' | 'cleaned-up';

/** One checked claim. `unknown` is not success: a check without an answer leaves the claim unproved. */
export interface Evidence {
  readonly claim: Claim;
  readonly target: string;
  readonly outcome: 'proved' | 'disproved' | 'unknown';
  /** What was seen, with ids, counts and versions; never a value of a Secret. */
  readonly detail: string;
  /** The call that showed it, e.g. `GET persistentvolumeclaims`, `exec pg_isready`. */
  readonly source: string;
  /** What a person does about it where it is not proved; default: check it by hand. */
  readonly next?: string;
}

/** What a check came to, before it is said of which claim. */
export type Judgement = Pick<Evidence, 'outcome' | 'detail' | 'next'>;
