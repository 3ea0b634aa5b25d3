import { randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { inject, onTestFinished } from 'vitest';
import type { ListedRecovery } from '../../../client/recoveries/listed-recovery.ts';
import { Steering } from '../../../client/recoveries/steering.ts';
import { openSession, type Session } from '../../../client/session.ts';
import type { RecoveryInput } from '../../../contracts/recovery/input.ts';
import { scenarios } from '../../../workflows/scenarios/index.ts';
import { CliWorld } from '../cli/cli-world.ts';

export const operator = { actor: 'jo@example.com' };

export interface Clients extends Session {
  readonly steering: Steering;
}

/** A cluster and a task queue for one test, with clients that have the workers' keys (`team`) or other ones. */
export async function openWorld() {
  const world = await CliWorld.open(inject('temporalAddress'), `u-${randomBytes(3).toString('hex')}`);
  const settings = world.settings();
  const teamKeyFile = settings.codecKeyFile ?? '';
  const closers: (() => Promise<void>)[] = [];
  onTestFinished(async () => {
    const query = `TaskQueue = "${world.taskQueue}" AND ExecutionStatus = "Running"`;
    for (const { workflowId } of await team.recoveries.listExecutions(query, 100)) {
      await world.client.workflow
        .getHandle(workflowId)
        .terminate()
        .catch(() => {});
    }
    for (const close of closers) await close();
    await world.close();
  });
  const connect = async (codecKeyFile: string | null): Promise<Clients> => {
    const session = await openSession({ ...settings, codecKeyFile });
    closers.push(session.close);
    return { ...session, steering: new Steering(session.recoveries) };
  };
  /** A client that encrypts with a new key of that id. `alsoTeamKeys`: it can decrypt what the workers write. */
  const connectWithKey = (id: string, alsoTeamKeys = false): Promise<Clients> => {
    const file = join(dirname(teamKeyFile), `keys-${id}.json`);
    const others = alsoTeamKeys ? JSON.parse(readFileSync(teamKeyFile, 'utf8')).keys : [];
    const keys = [{ id, key: randomBytes(32).toString('base64') }, ...others];
    writeFileSync(file, JSON.stringify({ keys }), { mode: 0o600 });
    return connect(file);
  };
  const team = await connect(teamKeyFile);
  const scenario = scenarios.find(({ slug }) => slug === 'volume-rebind');
  if (scenario === undefined) throw new Error('volume-rebind is not in the catalogue');
  const start = async ({ recoveries }: Clients, more: object = {}): Promise<string> => {
    const input: RecoveryInput = { cluster: world.cluster, ...JSON.parse(world.input), ...more };
    return (await recoveries.start(scenario, input)).workflowId;
  };
  /** The latest run of that id, as a new `rekindle list` shows it. */
  const findListed = async (
    workflowId: string,
    keyFile: string | null = teamKeyFile,
  ): Promise<ListedRecovery | undefined> => {
    const { recoveries } = await connect(keyFile);
    return (await recoveries.list({ cluster: world.cluster, limit: 50 })).find((one) => one.workflowId === workflowId);
  };
  return { world, team, connectWithKey, start, findListed };
}
