/** Lets the volume of a PostgreSQL or Redis replica take the place of its primary's. */

import { RekindleError } from '../../errors/rekindle-error.ts';
import { kinds } from '../kubernetes/api/kinds.ts';
import { hasPodFinished, listPvcNames, type Pod } from '../kubernetes/api/objects.ts';
import type { KubernetesPort } from '../kubernetes/api/port.ts';
import type { ActivityRuntime } from '../runtime/activity-runtime.ts';
import { poll } from '../runtime/polling.ts';
import { withConnection } from './connection.ts';
import type { CheckKind, ReplicaState, ServerInput } from './contract.ts';
import { detectDatabaseCheck } from './locate.ts';
import { joinScripts } from './run-in-pod.ts';
import { parseDecimal, ScriptOutput } from './script-output.ts';

const scripts: Partial<Record<CheckKind, string>> = {
  postgresql: joinScripts('postgresql-login', 'postgresql-replica'),
  redis: joinScripts('redis-login', 'redis-replica'),
};

/** The API server closes an exec that is idle for 5 minutes. */
const maxExecSeconds = 280;

/** The output is empty if no server answers, for example while its container restarts. */
async function runScript(
  port: KubernetesPort,
  { namespace, claim, limitSeconds }: ServerInput,
  action: 'read' | 'flush' | 'promote',
  signal: AbortSignal,
): Promise<ScriptOutput> {
  const pods = await port.list<Pod>(kinds.pod, { namespace }, signal);
  const server = pods
    .filter((pod) => !pod.metadata.deletionTimestamp && !hasPodFinished(pod) && listPvcNames(pod).includes(claim))
    .filter(({ status }) => status?.phase === 'Running')
    .map(detectDatabaseCheck)
    .find((one) => one?.claims.includes(claim));
  const script = server && scripts[server.kind];
  if (!server?.pod || !script) return new ScriptOutput('');
  const { pod, container, connection } = server;
  const command = ['sh', '-c', withConnection(script, connection), 'rekindle', '', '', action];
  try {
    const outcome = await port.exec({
      namespace,
      pod,
      container,
      command,
      limitSeconds: Math.min(limitSeconds, maxExecSeconds),
      signal,
    });
    return new ScriptOutput(outcome.status === 'success' ? outcome.stdout : '');
  } catch (error) {
    if (!(error instanceof RekindleError) || !(error.retryable || error.code === 'not-found')) throw error;
    return new ScriptOutput('');
  }
}

export async function readReplica(
  port: KubernetesPort,
  input: ServerInput,
  pace: ActivityRuntime,
): Promise<ReplicaState | null> {
  const output = await runScript(port, input, 'read', pace.signal());
  if (output.first('role')?.[0] !== 'replica') return null;
  const ageSeconds = parseDecimal(output.first('age')?.[0] ?? '');
  const dataAt = ageSeconds === null || ageSeconds < 0 ? null : Math.max(0, pace.now() - ageSeconds * 1000);
  return {
    dataAt: dataAt === null ? null : new Date(dataAt).toISOString(),
    position: parseDecimal(output.first('position')?.[0] ?? ''),
    obstacle: output.first('obstacle')?.[0]?.slice(0, 100) ?? null,
  };
}

export function flushReplica(port: KubernetesPort, input: ServerInput, pace: ActivityRuntime): Promise<string> {
  const server = `the replica on PVC ${input.namespace}/${input.claim}`;
  return poll(pace, input.limitSeconds, 'database-role', async () => {
    const output = await runScript(port, input, 'flush', pace.signal());
    const [role] = output.first('role') ?? [];
    if (role === undefined) return { missing: `${server} does not answer` };
    const obstacle = role === 'primary' ? 'it has become a primary' : output.first('obstacle')?.[0]?.slice(0, 100);
    if (obstacle !== undefined) throw new RekindleError('drifted', `${server} has changed since planning: ${obstacle}`);
    if (output.first('flushed') !== undefined) return { done: 'its data is on its volume' };
    throw new RekindleError('precondition-unmet', `${server} could not run BGSAVE and BGREWRITEAOF`, {
      advice:
        'Check its free space and that it allows both commands, then decide `retry`. If it and its primary have `appendonly yes`, decide `skip`.',
    });
  });
}

export function promoteStandby(port: KubernetesPort, input: ServerInput, pace: ActivityRuntime): Promise<string> {
  const server = `the server on PVC ${input.namespace}/${input.claim}`;
  return poll(pace, input.limitSeconds, 'database-role', async () => {
    const [role] = (await runScript(port, input, 'promote', pace.signal())).first('role') ?? [];
    if (role === 'primary') return { done: 'it accepts writes' };
    const state =
      role === undefined
        ? 'does not answer yet'
        : 'is still a standby; if its user may not promote it, run `pg_ctl promote` in its pod';
    return { missing: `${server} ${state}` };
  });
}
