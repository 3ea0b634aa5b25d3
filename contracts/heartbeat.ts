/** The heartbeat fields of `temporal` in the inventory. */
export interface HeartbeatSettings {
  readonly heartbeatIntervalSeconds?: number | undefined;
  readonly heartbeatTimeoutSeconds?: number | undefined;
}

export interface Heartbeat {
  readonly intervalMs: number;
  readonly timeoutMs: number;
}

/** For a Temporal on the same machine or network: the activities of a killed worker run elsewhere within 3 s. */
export const localHeartbeat = { heartbeatIntervalSeconds: 0.7, heartbeatTimeoutSeconds: 2.7 } as const;

/** Longer than a confirmation is valid. A workflow uses this timeout until a worker has reported the configured one. */
export const minHeartbeatTimeoutMs = 2_700;
export const maxHeartbeatTimeoutMs = 120_000;

/** Also the SDK's throttle on our workers. Its own default, 80 % of the timeout, would leave no time for a late heartbeat. */
export const minHeartbeatIntervalMs = 500;
export const maxHeartbeatIntervalMs = 30_000;

/** Applies the defaults, which suit a Temporal across a WAN that bills each heartbeat. */
export function resolveHeartbeat({
  heartbeatTimeoutSeconds = 20,
  heartbeatIntervalSeconds = Math.min(5, heartbeatTimeoutSeconds / 4),
}: HeartbeatSettings): Heartbeat {
  return {
    intervalMs: Math.round(heartbeatIntervalSeconds * 1000),
    timeoutMs: Math.round(heartbeatTimeoutSeconds * 1000),
  };
}

/** The interval for one activity, whose own timeout may come from an earlier release or from a worker with other settings. */
export function getHeartbeatIntervalMs({ intervalMs, timeoutMs }: Heartbeat, activityTimeoutMs = 0): number {
  const isShorter = activityTimeoutMs > 0 && activityTimeoutMs < timeoutMs;
  return isShorter ? Math.min(intervalMs, activityTimeoutMs / 4) : intervalMs;
}

/** In an activity's result: the configured timeout in milliseconds, if the activity was scheduled with another. */
export const heartbeatTimeoutField = 'rekindle.io/heartbeat-timeout-ms';

/** How long after asking Temporal whether it is still current an attempt may send a change. */
export const confirmationValidityMs = 1_500;

/** Set to true in the result, or in the cancellation details, of an attempt whose predecessor may have timed out. */
export const followsTimeoutField = 'rekindle.io/follows-timeout';
