/** EC2 instances as Auto Scaling activities report them. The adapter in this folder reads and changes Auto Scaling groups and their instances. */
import type { instanceStates } from '../../../contracts/aws-states.ts';

/**
 * `missing`: EC2 answered a query by ID with `InvalidInstanceID.NotFound`. `unknown`: EC2 did not return the instance, or reported a state
 * that this release does not know. An unknown instance may be running.
 */
export type MachineState = keyof typeof instanceStates | 'missing' | 'unknown';

/** An instance as EC2 reports it. */
export interface Machine {
  readonly instanceId: string;
  readonly state: MachineState;
  readonly zone: string;
  /** Auto Scaling group that launched it, also after it left the group. */
  readonly group: string | null;
  /** Both status checks together; `unknown` where EC2 has none, as for an instance that does not run. */
  readonly checks: 'ok' | 'impaired' | 'initializing' | 'unknown';
  /** Recovery that stopped it because nobody reached it; null: none. */
  readonly fencedBy: string | null;
}
