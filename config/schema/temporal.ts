import { z } from 'zod';
import {
  maxHeartbeatIntervalMs,
  maxHeartbeatTimeoutMs,
  minHeartbeatIntervalMs,
  minHeartbeatTimeoutMs,
  resolveHeartbeat,
} from '../../contracts/heartbeat.ts';
import { hostAndPort, label, line } from '../../contracts/name-schemas.ts';
import { path } from './names.ts';

/** mTLS or server TLS. `{}` alone means TLS with the system's certificate authorities. */
const tls = z
  .strictObject({
    serverName: line(253)
      .optional()
      .describe('Name to verify in the server certificate. Default: the host in `address`.'),
    caFile: path.optional().describe('CA certificate of the server. Default: the system’s CAs.'),
    certFile: path.optional().describe('Client certificate (mTLS); needs keyFile.'),
    keyFile: path.optional().describe('Key of the client certificate; needs certFile.'),
  })
  .refine((value) => (value.certFile === undefined) === (value.keyFile === undefined), {
    message: 'certFile and keyFile together, or neither',
  });

function seconds(minMs: number, maxMs: number) {
  const range = `${minMs / 1000} to ${maxMs / 1000} seconds`;
  return z
    .number()
    .min(minMs / 1000, range)
    .max(maxMs / 1000, range)
    .optional();
}

/** `TEMPORAL_ADDRESS` and `TEMPORAL_NAMESPACE` override these fields. */
export const temporalSchema = z
  .strictObject({
    address: hostAndPort.default('127.0.0.1:7233').describe('Frontend of the Temporal service, host:port.'),
    namespace: line(255).default('default').describe('Temporal namespace.'),
    taskQueue: line(255).default('rekindle').describe('Task queue of the workers.'),
    ownQueues: z
      .array(label('the name of a cluster'))
      .optional()
      .describe('Clusters with a dedicated task queue, `<taskQueue>/<cluster>`, for `rekindle worker --clusters`.'),
    tls: tls.optional().describe('TLS settings. `{}` uses the system’s CAs; omit for plain text.'),
    apiKeyFile: path.optional().describe('File with the API key (mode 0600).'),
    heartbeatIntervalSeconds: seconds(minHeartbeatIntervalMs, maxHeartbeatIntervalMs).describe(
      'Time between the heartbeats of a running activity; at most a third of the timeout. Default: 5, or a quarter of a timeout below 20.',
    ),
    heartbeatTimeoutSeconds: seconds(minHeartbeatTimeoutMs, maxHeartbeatTimeoutMs).describe(
      'Time without a heartbeat after which Temporal retries an activity on another worker. Default: 20.',
    ),
  })
  .superRefine((temporal, context) => {
    const { intervalMs, timeoutMs } = resolveHeartbeat(temporal);
    if (3 * intervalMs <= timeoutMs) return;
    const message = `at most a third of heartbeatTimeoutSeconds (${timeoutMs / 1000}), so that one lost heartbeat does not time out an activity`;
    context.addIssue({ code: 'custom', path: ['heartbeatIntervalSeconds'], message });
  });

export function refuseQueuesWithoutCluster(
  { temporal, clusters }: { readonly temporal: z.infer<typeof temporalSchema>; readonly clusters: object },
  context: z.RefinementCtx,
): void {
  const message = `a cluster of the inventory: ${Object.keys(clusters).join(', ')}`;
  for (const [index, name] of (temporal.ownQueues ?? []).entries()) {
    if (!Object.hasOwn(clusters, name))
      context.addIssue({ code: 'custom', path: ['temporal', 'ownQueues', index], message });
  }
}

/** Without a key file, inputs, results and failures are stored in the history in plain text. */
export const codecSchema = z.strictObject({
  keyFile: path.describe(
    'JSON file `{"keys":[{"id","key"}]}` (mode 0600) with base64 keys of 32 bytes. The first key encrypts.',
  ),
});
