/**
 * One span per activity attempt, with a child span per API call. The trace id is the Temporal run id, so workers and
 * agents share a trace without propagation, and no tracing code runs in workflows, where it could break replay.
 */
import { type Context, ROOT_CONTEXT, type Span, SpanKind, SpanStatusCode, TraceFlags, trace } from '@opentelemetry/api';
import { OTLPTraceExporter } from '@opentelemetry/exporter-trace-otlp-http';
import { detectResources, envDetector, resourceFromAttributes } from '@opentelemetry/resources';
import { BasicTracerProvider, BatchSpanProcessor } from '@opentelemetry/sdk-trace-base';
import type { ActivityInterceptorsFactory } from '@temporalio/worker';
import { activitySpans, type InSpan } from '../../activities/runtime/activity-runtime.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';

export interface Traces {
  readonly interceptors: readonly ActivityInterceptorsFactory[];
  /** Flushes pending spans. Never rejects, even if the collector is down. */
  close(): Promise<void>;
}

export function otlpTraces(url: string, service: string): Traces {
  const provider = new BasicTracerProvider({
    resource: resourceFromAttributes({ 'service.name': service }).merge(detectResources({ detectors: [envDetector] })),
    spanProcessors: [new BatchSpanProcessor(new OTLPTraceExporter({ url }))],
  });
  const tracer = provider.getTracer('rekindle');
  const interceptor: ActivityInterceptorsFactory = ({ info }) => ({
    inbound: {
      execute(input, next) {
        const { workflowId = '', runId = '' } = info.workflowExecution ?? {};
        const about = { 'temporal.workflow.id': workflowId, 'temporal.activity.attempt': info.attempt };
        const activity = tracer.startSpan(info.activityType, { attributes: about }, traceOf(runId));
        const parent = trace.setSpan(ROOT_CONTEXT, activity);
        const below: InSpan = (name, attributes, call) =>
          during(tracer.startSpan(name, { kind: SpanKind.CLIENT, attributes }, parent), call);
        return during(activity, () => activitySpans.run(below, () => next(input)));
      },
    },
  });
  return { interceptors: [interceptor], close: () => provider.shutdown().catch(() => {}) };
}

function traceOf(runId: string): Context {
  const traceId = runId.replaceAll('-', '');
  return trace.setSpanContext(ROOT_CONTEXT, {
    traceId,
    spanId: traceId.slice(16),
    traceFlags: TraceFlags.SAMPLED,
    isRemote: true,
  });
}

async function during<T>(span: Span, call: () => Promise<T>): Promise<T> {
  try {
    return await call();
  } catch (error) {
    const type = error instanceof RekindleError ? error.code : error instanceof Error ? error.name : 'unknown';
    span.setAttribute('error.type', type).setStatus({ code: SpanStatusCode.ERROR });
    throw error;
  } finally {
    span.end();
  }
}
