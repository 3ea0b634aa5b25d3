/** How often a worker heartbeats for each activity that it runs, milliseconds. */
export const heartbeatIntervalMs = 700;

/** A worker may stall for two seconds and keep its activities. Those of a killed one are running elsewhere within three. */
export const heartbeatTimeoutMs = heartbeatIntervalMs + 2_000;
