import { z } from 'zod';
import packageFile from '../../../package.json' with { type: 'json' };
import { buildOpenApi } from '../openapi.ts';
import { type Operation, operation } from '../operation.ts';
import { alerts } from './alerts.ts';
import { backups } from './backups.ts';
import { events } from './events.ts';
import { readiness } from './readiness.ts';
import { readOperations } from './reading.ts';
import { startOperations } from './starting.ts';
import { controlOperations } from './steering.ts';

/** All authenticated operations. */
export const operations: readonly Operation[] = [
  ...startOperations,
  ...readOperations,
  readiness,
  backups,
  ...events,
  ...controlOperations,
  ...alerts,
  operation({
    id: 'metrics',
    method: 'GET',
    path: '/metrics',
    summary: 'Get Prometheus metrics on requests, recoveries, schedules and readiness',
    role: 'viewer',
    everywhere: true,
    answers: { 'text/plain': z.string() },
    handle: async ({ metrics, standing }) => ({
      body: `${await metrics.text()}${await standing.text()}`,
      type: 'text/plain; version=0.0.4; charset=utf-8',
    }),
  }),
  operation({
    id: 'describe',
    method: 'GET',
    path: '/openapi.json',
    summary: 'Get this OpenAPI document',
    role: 'viewer',
    answers: z.looseObject({ openapi: z.string() }),
    handle: async () => ({ body: description() }),
  }),
];

/** Published as `config/rekindle.openapi.json`. */
export function description(): Record<string, unknown> {
  return buildOpenApi(operations, packageFile.version);
}
