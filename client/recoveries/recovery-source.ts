import type { RecoveryHistory } from '../reports/recovery-history.ts';
import type { Recoveries } from './recoveries.ts';
import type { Steering } from './steering.ts';

/** Implemented directly on Temporal, and through `rekindle server`. */
export type RecoverySource = Pick<
  Recoveries,
  'start' | 'list' | 'describe' | 'progress' | 'report' | 'reportMarkdown' | 'result'
> &
  Partial<Pick<Recoveries, 'readLastStep'>>;

export type RunReader = Pick<Recoveries, 'progress' | 'report' | 'result'>;

/** Finished recoveries as well as running ones, also after Temporal has deleted them. */
export type HistorySource = Pick<
  RecoveryHistory,
  'list' | 'page' | 'describe' | 'progress' | 'report' | 'reportMarkdown' | 'result'
>;

export type Steerer = Pick<
  Steering,
  'approve' | 'decide' | 'pause' | 'resume' | 'cancel' | 'cancelThroughTemporal' | 'terminate'
>;
