/** A checkout of a release, run from the outside: its own command line against its own sandbox. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { parseEnv } from 'node:util';
import { Connection, type WorkflowService } from '@temporalio/client';

export class Release {
  readonly checkout: string;
  readonly sandboxDir: string;
  readonly #services: ChildProcess[] = [];

  constructor(checkout: string, sandboxDir: string) {
    this.checkout = checkout;
    this.sandboxDir = sandboxDir;
  }

  /** The variables of the running sandbox. */
  get environment(): NodeJS.ProcessEnv {
    const variables = parseEnv(readFileSync(join(this.sandboxDir, 'env'), 'utf8'));
    return { ...process.env, ...variables, PATH: `${join(this.sandboxDir, 'bin')}:${process.env.PATH}` };
  }

  /** Whether the release has one of these files or folders, and so the feature in it. Modules move between releases. */
  has(...paths: string[]): boolean {
    return paths.some((path) => existsSync(join(this.checkout, path)));
  }

  sandbox(...args: string[]): Promise<string> {
    const env = { ...process.env, REKINDLE_SANDBOX_DIR: this.sandboxDir };
    return this.#run('npm', ['run', '--silent', 'sandbox', '--', ...args], env);
  }

  rekindle(...args: string[]): Promise<string> {
    return this.#run(process.execPath, ['bin/rekindle.js', ...args], this.environment);
  }

  /** Runs a scenario to its end, and approves its plan if the release asks for that. */
  async recover(scenario: string, input: object = {}, cluster = 'prod'): Promise<void> {
    const started = await this.rekindle('start', scenario, '-c', cluster, '-i', JSON.stringify(input), '-o', 'json');
    const { workflowId } = JSON.parse(started) as { workflowId: string };
    await this.withTemporal(async (service) => {
      for (;;) {
        const described = await service.describeWorkflowExecution({ namespace: 'default', execution: { workflowId } });
        const { closeTime, searchAttributes } = described.workflowExecutionInfo ?? {};
        if (closeTime) return;
        const phase = Buffer.from(searchAttributes?.indexedFields?.RekindlePhase?.data ?? []).toString();
        if (phase.includes('needs-operator')) throw new Error(await this.rekindle('show', workflowId));
        if (phase.includes('awaiting-approval')) {
          const { plan } = JSON.parse(await this.rekindle('show', workflowId, '-o', 'json'));
          await this.rekindle('approve', workflowId, '--plan', plan.hash);
        }
        await setTimeout(2_000);
      }
    });
  }

  /** Temporal's API without a codec: payloads are as Temporal stores them. */
  async withTemporal<T>(use: (service: WorkflowService) => Promise<T>): Promise<T> {
    const connection = await Connection.connect({ address: String(this.environment.TEMPORAL_ADDRESS) });
    try {
      return await use(connection.workflowService);
    } finally {
      await connection.close();
    }
  }

  /** Starts a worker, an agent or a server, which runs until `stopServices`. */
  startService(args: string[], variables: NodeJS.ProcessEnv = {}): void {
    const env = { ...this.environment, ...variables };
    this.#services.push(
      spawn(process.execPath, ['bin/rekindle.js', ...args], { cwd: this.checkout, env, stdio: 'ignore' }),
    );
  }

  async stopServices(): Promise<void> {
    const running = this.#services.splice(0).filter(({ exitCode }) => exitCode === null);
    for (const service of running) service.kill();
    await Promise.all(running.map((service) => once(service, 'exit')));
  }

  async #run(command: string, args: string[], env: NodeJS.ProcessEnv): Promise<string> {
    console.log(args.join(' '));
    const child = spawn(command, args, { cwd: this.checkout, env, stdio: ['ignore', 'pipe', 'inherit'] });
    const [output, [code]] = await Promise.all([text(child.stdout), once(child, 'exit')]);
    if (code !== 0) throw new Error(`${args.join(' ')} exited with ${code}:\n${output}`);
    return output;
  }
}
