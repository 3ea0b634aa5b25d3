/**
 * Recommended dynamic configuration of the Temporal server (docs/sizing.md). It affects speed, not correctness. A test
 * keeps docker-compose.yml in sync.
 */
const serverSettings = {
  /** At the default of 20, each step of a recovery waits some 50 ms in the server's queue. */
  'history.transferProcessorMaxPollRPS': 2000,
  'history.timerProcessorMaxPollRPS': 2000,
  /** Minimum timer delay. At the default of 1 s, a killed worker's tasks are reassigned about a second later. */
  'history.timerProcessorMaxTimeShift': '100ms',
} as const;

/** As arguments of `temporal server start-dev`. */
export const serverSettingFlags: readonly string[] = Object.entries(serverSettings).flatMap(([name, value]) => [
  '--dynamic-config-value',
  `${name}=${JSON.stringify(value)}`,
]);

/**
 * The configuration file for a server that many clusters share. Without fairness, Temporal ignores priority and
 * fairness keys.
 */
export const dynamicConfiguration = Object.fromEntries(
  Object.entries({ ...serverSettings, 'matching.enableFairness': true }).map(([name, value]) => [name, [{ value }]]),
);
