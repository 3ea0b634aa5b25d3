/**
 * The dynamic configuration that a Temporal server should have for Rekindle (docs/sizing.md). Every server that we start has it, and a test
 * holds docker-compose.yml to it. Recoveries are correct without it, only slower.
 */
const serverSettings = {
  /** At the default of 20, each step of a recovery waits some 50 ms in the server's queue. */
  'history.transferProcessorMaxPollRPS': 2000,
  'history.timerProcessorMaxPollRPS': 2000,
  /** No timer fires sooner than this. At the default of a second, the work of a killed worker is handed on about a second later. */
  'history.timerProcessorMaxTimeShift': '100ms',
} as const;

/** As arguments of `temporal server start-dev`. */
export const serverSettingFlags: readonly string[] = Object.entries(serverSettings).flatMap(([name, value]) => [
  '--dynamic-config-value',
  `${name}=${JSON.stringify(value)}`,
]);

/** As the file of a server that many clusters share. Without fairness it ignores priority and fairness keys. */
export const dynamicConfiguration = Object.fromEntries(
  Object.entries({ ...serverSettings, 'matching.enableFairness': true }).map(([name, value]) => [name, [{ value }]]),
);
