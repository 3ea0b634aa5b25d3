import type { Environment } from '../../config/environment/environment.ts';
import type { Traces } from './otlp.ts';

/** OpenTelemetry is loaded only if a collector is configured. */
export async function openTraces({ tracesUrl }: Pick<Environment, 'tracesUrl'>, service: string): Promise<Traces> {
  if (tracesUrl === null) return { interceptors: [], close: async () => {} };
  return (await import('./otlp.ts')).otlpTraces(tracesUrl, service);
}
