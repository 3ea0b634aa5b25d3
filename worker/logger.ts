import { DefaultLogger, type LogLevel as TemporalLevel, type Logger as TemporalLogger } from '@temporalio/worker';
import { type Logger, pino } from 'pino';
import type { LogLevel } from '../config/environment/environment.ts';
import { vendorMessage, withoutSecrets } from '../lib/vendor-message.ts';

export type { Logger };

/** Logs JSON lines to standard error or to a file. Fields that may contain secrets are redacted. */
export function createLogger(level: LogLevel, file: string | null = null): Logger {
  return pino(
    {
      level,
      base: null,
      timestamp: pino.stdTimeFunctions.isoTime,
      formatters: { level: (label) => ({ level: label }), log: redactFields },
    },
    pino.destination({ dest: file ?? 2, sync: true }),
  );
}

/** Redacts at any depth. Errors are reduced by `describeError`. */
export function redactFields(fields: Record<string, unknown>): Record<string, unknown> {
  return Object.fromEntries(
    Object.entries(fields).map(([name, value]) => {
      if (value instanceof Error) return [name, describeError(value)];
      return Object.entries(withoutSecrets({ [name]: value }) as object)[0] ?? [name, null];
    }),
  );
}

/** Forwards the SDK's log, except `trace`, which contains whole activations. */
export function temporalLogger(logger: Logger): TemporalLogger {
  const write = (level: TemporalLevel, message: string, meta?: Record<string | symbol, unknown>) => {
    if (level === 'TRACE') return;
    logger[levels[level]](meta ?? {}, message);
  };
  return new DefaultLogger('DEBUG', (entry) => write(entry.level, entry.message, entry.meta));
}

const levels = { DEBUG: 'debug', INFO: 'info', WARN: 'warn', ERROR: 'error' } as const;

/** Name, code, first line and causes of an error. Other properties may quote requests and responses. */
export function describeError(error: unknown): unknown {
  if (!(error instanceof Error))
    return typeof error === 'string' ? vendorMessage(error.split('\n')[0] ?? '') : typeof error;
  const { type, code, cause, stack } = error as Error & { type?: unknown; code?: unknown };
  return {
    name: error.name,
    message: vendorMessage(error.message.split('\n')[0] ?? ''),
    ...(typeof type === 'string' && { type }),
    ...((typeof code === 'string' || typeof code === 'number') && { code }),
    ...(cause !== undefined && { cause: describeError(cause) }),
    at: stack
      ?.split('\n')
      .find((line) => /^\s+at /.test(line))
      ?.trim(),
  };
}
