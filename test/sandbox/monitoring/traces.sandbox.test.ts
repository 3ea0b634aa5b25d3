import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { openRecoveryGround } from '../../worlds/recovery-in-namespace.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

type Span = Readonly<Record<'name' | 'traceId' | 'spanId' | 'parentSpanId', string>>;
type Export = { resourceSpans: { scopeSpans: { spans: Span[] }[] }[] };

it('a run is one trace, with the calls to Kubernetes and AWS below their activities', async () => {
  const spans: Span[] = [];
  const collector = createServer(async (request, reply) => {
    const { resourceSpans } = (await json(request)) as Export;
    if (request.url === '/v1/traces')
      spans.push(...resourceSpans.flatMap((one) => one.scopeSpans).flatMap((one) => one.spans));
    reply.end('{}');
  });
  await once(collector.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void collector.close());
  const name = `traced-${randomUUID().slice(0, 6)}`;
  const ground = await openRecoveryGround(sharedSandbox(), name, {
    OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${(collector.address() as AddressInfo).port}`,
  });
  onTestFinished(ground.close);
  const input = { cluster: 'prod', namespace: 'production', pvc: 'data-db-0', dryRun: true, reason: 'not for traces' };
  const { firstExecutionRunId } = await ground.start('volumeRebind', `volume-rebind/prod/${name}`, input);
  await waitFor('the last span', () => spans.some((span) => span.name === 'saveReport'), { timeoutMs: 180_000 });
  const calls = spans.map((span) => `${spans.find(({ spanId }) => spanId === span.parentSpanId)?.name} > ${span.name}`);
  expect(calls).toEqual(
    expect.arrayContaining([
      'readClaimFacts > Kubernetes GET',
      'findSnapshots > EC2.DescribeSnapshots',
      'saveReport > S3.PutObject',
    ]),
  );
  expect(spans.find((span) => span.name === 'saveReport')?.traceId).toBe(firstExecutionRunId.replaceAll('-', ''));
  expect(JSON.stringify(spans)).not.toContain(input.reason);
});
