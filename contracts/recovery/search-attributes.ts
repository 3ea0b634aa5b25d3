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

/** Characters: the width of a keyword's column in Temporal's SQL stores. A value of more than 2 KiB is refused by any store. */
export const longestKeyword = 255;

/** A memo is limited like any payload, and each list of recoveries carries it. Characters of a target of 1,000 namespaces, and of a key. */
export const memoLimits = { target: 66_000, points: 2_000, key: 1_024 } as const;

/** What a recovery adds to its memo, which is listed with it, encrypted, and not limited as a search attribute is. */
export interface ListedMemo {
  /** The whole target, where the search attribute has only its beginning. */
  readonly target?: string;
  /** Keys of the restore points that it read (`contracts/restore-point-key.ts`); written once everything was proved. */
  readonly restoredFrom?: readonly string[];
}
