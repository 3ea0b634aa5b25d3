import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { serverSettingFlags } from '../../temporal/server-settings.ts';
import type { SandboxContext } from '../context.ts';
import { binariesDirectory, linkParts } from '../parts/binaries-directory.ts';
import { ensureProcess, runningProcess, stopProcess, untilServing } from '../processes/detached-process.ts';
import { listens } from '../processes/listens.ts';
import { type ManagedPart, PartState } from '../processes/managed-part.ts';

const name = 'temporal';
const namespace = 'default';

interface TemporalPorts {
  readonly grpc: number;
  readonly ui: number;
  readonly metrics: number;
  readonly http: number;
}

async function choosePorts(context: SandboxContext): Promise<TemporalPorts> {
  return {
    grpc: await context.state.port('temporal'),
    // Behind the sandbox's own front, `ui-part.ts`.
    ui: await context.state.port('temporal-ui-server'),
    metrics: await context.state.port('temporal-metrics'),
    http: await context.state.port('temporal-http'),
  };
}

/** `RekindleScenario=Keyword` and so on: what the CLI calls the types that the SDK writes in capitals. */
async function searchAttributeFlags(): Promise<string[]> {
  const { recoveryAttributes } = await import('../../contracts/recovery/search-attributes.ts');
  return Object.values(recoveryAttributes).flatMap((key) => {
    const type = key.type.toLowerCase().replace(/^./, (letter) => letter.toUpperCase());
    return ['--search-attribute', `${key.name}=${type}`];
  });
}

async function namespaceAnswers(address: string): Promise<boolean> {
  const { Connection } = await import('@temporalio/client');
  const connection = await Connection.connect({ address, connectTimeout: '2s' });
  try {
    await connection.workflowService.describeNamespace({ namespace });
    return true;
  } finally {
    await connection.close();
  }
}

/**
 * The Temporal server with its UI, on a SQLite file, with the throttle of its task queues opened. The file is written ahead and not
 * synced: it survives the death of the server at any moment, and not that of the machine, as with the sandbox's etcd. Synced, with one
 * connection to the file, the server took four to five times as long for a hundred recoveries at once. `dynamicConfig`: further `name=value`.
 */
export const temporalPartWith = (dynamicConfig: readonly string[]): ManagedPart => ({
  name,
  dependsOn: [],

  async start(context) {
    const ports = await choosePorts(context);
    if (runningProcess(context, name) && (await listens(ports.grpc)) && (await listens(ports.ui))) return;
    await stopProcess(context, name);
    await linkParts(context, ['temporal']);
    mkdirSync(context.path('temporal'), { recursive: true });
    await ensureProcess(context, {
      name,
      command: join(binariesDirectory(context), 'temporal'),
      args: [
        ...['server', 'start-dev', '--disable-config-file', '--disable-config-env', '--log-level', 'warn'],
        ...['--ip', '127.0.0.1', '--port', `${ports.grpc}`, '--http-port', `${ports.http}`],
        ...['--ui-port', `${ports.ui}`, '--metrics-port', `${ports.metrics}`],
        ...['--db-filename', context.path('temporal', 'temporal.db')],
        ...['--sqlite-pragma', 'journal_mode=wal', '--sqlite-pragma', 'synchronous=0'],
        ...serverSettingFlags,
        ...dynamicConfig.flatMap((value) => ['--dynamic-config-value', value]),
        ...(await searchAttributeFlags()),
      ],
    });
    await untilServing(
      context,
      name,
      async () => (await listens(ports.grpc)) && namespaceAnswers(`127.0.0.1:${ports.grpc}`),
    );
  },

  async health(context) {
    const { temporal: grpc, 'temporal-ui-server': ui } = context.state.read().ports;
    const record = runningProcess(context, name);
    const ports = { ...(grpc === undefined ? {} : { grpc }), ...(ui === undefined ? {} : { ui }) };
    const mend = 'npm run sandbox -- up';
    if (!record) return { state: PartState.stopped, ports, mend };
    if (!(await listens(grpc))) {
      return { state: PartState.degraded, pid: record.pid, ports, detail: 'does not answer', mend };
    }
    return { state: PartState.running, pid: record.pid, ports };
  },

  stop: (context) => stopProcess(context, name, 5_000),

  async wipe(context) {
    rmSync(context.path('temporal'), { recursive: true, force: true });
  },
});

export const temporalPart = temporalPartWith([]);
