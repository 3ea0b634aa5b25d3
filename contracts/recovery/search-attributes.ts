import { defineSearchAttributeKey, SearchAttributeType } from '@temporalio/common';

/** Typed search attributes of every recovery. Never a secret: they are not encrypted. SQL visibility has ten keyword slots. */
export const recoveryAttributes = {
  scenario: defineSearchAttributeKey('RekindleScenario', SearchAttributeType.KEYWORD),
  cluster: defineSearchAttributeKey('RekindleCluster', SearchAttributeType.KEYWORD),
  target: defineSearchAttributeKey('RekindleTarget', SearchAttributeType.KEYWORD),
  phase: defineSearchAttributeKey('RekindlePhase', SearchAttributeType.KEYWORD),
  waitingFor: defineSearchAttributeKey('RekindleWaitingFor', SearchAttributeType.KEYWORD),
  result: defineSearchAttributeKey('RekindleResult', SearchAttributeType.KEYWORD),
  incident: defineSearchAttributeKey('RekindleIncident', SearchAttributeType.KEYWORD),
} as const;

/** The width of a keyword column in Temporal's SQL stores, in characters. Every store rejects values over 2 KiB. */
export const longestKeyword = 255;

/**
 * A memo has the payload size limit and is returned in every listing. `target` (enough for 1,000 namespaces) and `key`
 * are in characters.
 */
export const memoLimits = { target: 66_000, points: 2_000, key: 1_024 } as const;

/** A recovery's memo. Unlike search attributes, it is encrypted and can be long. */
export interface ListedMemo {
  /** The full target, if the search attribute is truncated. */
  readonly target?: string;
  /**
   * Keys of the restore points that were used (`contracts/restore-point-key.ts`). Written after all checks have
   * passed.
   */
  readonly restoredFrom?: readonly string[];
  /** What its plan would change, for the plans of other runs. Not set in a child recovery. */
  readonly planned?: { readonly scopes: readonly string[]; readonly summary: string };
}
