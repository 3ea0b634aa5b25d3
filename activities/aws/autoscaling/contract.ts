/**
 * Reads and changes Auto Scaling groups and their EC2 instances. The activities that use this adapter are in
 * `kubernetes/node-groups`.
 */
import type { instanceStates } from '../../../contracts/aws-states.ts';

/**
 * `missing`: EC2 answered a query by ID with `InvalidInstanceID.NotFound`. `unknown`: EC2 did not return the instance, or reported a state
 * that this release does not know. An unknown instance may be running.
 */
export type MachineState = keyof typeof instanceStates | 'missing' | 'unknown';

export interface Machine {
  readonly instanceId: string;
  readonly state: MachineState;
  readonly zone: string;
  /** The Auto Scaling group that launched it, even after it left the group. */
  readonly group: string | null;
  /** The system and instance status checks combined. `unknown` if EC2 has none, as for a stopped instance. */
  readonly checks: 'ok' | 'impaired' | 'initializing' | 'unknown';
  /** The recovery that stopped the instance because it was unreachable. */
  readonly fencedBy: string | null;
  /** When it was last started, in epoch milliseconds. */
  readonly launchedAt?: number;
}
