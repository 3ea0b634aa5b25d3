/** An administrator with the installed package, the AWS CLI and kubectl, on EKS clusters that grant Rekindle nothing yet. */
import { execFile, spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { expect } from 'vitest';
import { featureNames } from '../../../contracts/features.ts';
import { query } from '../../../sandbox/controllers/postgres/wire.ts';
import { ensurePart } from '../../../sandbox/parts/ensure-part.ts';
import type { Sandbox } from '../../../sandbox/sandbox.ts';
import { openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { readOrders } from '../../../sandbox/seed/orders-table.ts';
import { podDatabase } from '../../../sandbox/seed/pod-database.ts';
import { deployDatabase } from '../../../sandbox/seed/workloads.ts';
import { clustersOf } from '../../../sandbox/topology.ts';
import { installPacked } from '../../worlds/packed-package.ts';
import { runShellInTerminal } from '../cli/run-rekindle.ts';

export type FirstUser = Awaited<ReturnType<typeof openFirstUser>>;

/** The commands that `init` has printed. */
export const listPrinted = (output: string) =>
  output.match(/(?<=^ {2})(aws|helm|kubectl|rekindle|REKINDLE_\S+) [^\r\n]+/gm);

export async function openFirstUser(sandbox: Sandbox, extras = ['eks', 'dr']) {
  const home = mkdtempSync(join(tmpdir(), 'rekindle-user-'));
  const [installed] = await Promise.all([installPacked(home), sandbox.up({ extras })]);
  const [bin, cwd] = ['bin', 'install'].map((name) => mkdirSync(join(home, name), { recursive: true }));
  symlinkSync(join(installed, 'bin', 'rekindle.js'), join(bin, 'rekindle'));
  const tools = [dirname((await ensurePart('aws')).path), dirname((await ensurePart('temporal')).path)];
  const env: NodeJS.ProcessEnv = {
    HOME: home,
    PATH: [bin, join(sandbox.dir, 'bin'), ...tools, process.env.PATH].join(delimiter),
    AWS_ENDPOINT_URL: sandbox.awsEndpoint,
    AWS_ACCESS_KEY_ID: 'administrator',
    AWS_SECRET_ACCESS_KEY: sandbox.env.AWS_SECRET_ACCESS_KEY,
    AWS_EC2_METADATA_DISABLED: 'true',
    REKINDLE_ACTOR: 'on-call',
  };
  const prod = await openCluster(sandbox.context);
  const database = (cluster = 'prod') => podDatabase(sandbox.context, { cluster, namespace: 'shop', name: 'db-0' });
  const kubectl = (args: string, cluster = 'prod') =>
    sh(`kubectl --kubeconfig ${sandbox.kubeconfigPath} --context ${cluster} ${args}`);
  let worker: ReturnType<typeof spawn> | undefined;

  async function sh(command: string, expected = 0) {
    const { code, output } = await runShellInTerminal(command, env, cwd);
    expect(code, `${command}\n${output.slice(-6_000)}`).toBe(expected);
    return output;
  }

  /** Deletes the bindings of every feature. */
  async function revokeAll(cluster = 'prod') {
    await kubectl(
      `delete clusterrolebindings --ignore-not-found ${featureNames.map((name) => `rekindle-${name}`).join(' ')}`,
      cluster,
    );
    const listed = await kubectl('get rolebindings --all-namespaces', cluster);
    for (const [, namespace, name] of listed.matchAll(/^(\S+) +(rekindle-\S+)/gm))
      await kubectl(`delete rolebinding -n ${namespace} ${name}`, cluster);
    expect(await kubectl('get clusterrolebindings,rolebindings -A -o wide', cluster)).not.toContain('rekindle:');
  }

  for (const { name } of clustersOf(sandbox.context)) {
    const { front, awsName } = await openCluster(sandbox.context, name);
    // Stands in for AmazonEKSClusterAdminPolicy.
    await front.setEksAccessEntry(awsName, 'arn:aws:iam::123456789012:user/administrator', ['system:masters']);
    await revokeAll(name);
  }
  const { table } = await deployDatabase(prod, { namespace: 'shop' });

  return {
    installed,
    cwd,
    env,
    prod,
    sh,
    kubectl,
    revokeAll,
    loseVolume: () => sandbox.break('volume-deleted', { namespace: 'shop', pvc: 'data-db-0' }),
    deleteRows: () => query(database(), 'DELETE FROM orders'),
    expectRows: async (cluster = 'prod') => expect(await readOrders(database(cluster))).toEqual(table),
    async runDoctor() {
      const { stdout } = await promisify(execFile)('rekindle', ['doctor', '-o', 'json'], { env, cwd }).catch(
        (error) => error,
      );
      return JSON.parse(stdout);
    },
    /** Replaces the running worker, if any. */
    async startWorker() {
      worker?.kill('SIGKILL');
      env.TEMPORAL_ADDRESS = sandbox.temporalAddress;
      worker = spawn('rekindle', ['worker'], { env, cwd, stdio: ['ignore', 'ignore', 'pipe'] });
      await new Promise((resolve) => worker.stderr.on('data', (text) => /worker ready/.test(text) && resolve(null)));
    },
    /** `start` does not prompt, and `init` requires an approval of everything. */
    async startAndApprove(command: string) {
      const [, workflowId] = /started (\S+)/.exec(await sh(command, 5));
      await sh(`rekindle approve ${workflowId}`);
      return sh(`rekindle watch ${workflowId}`);
    },
    close() {
      worker?.kill('SIGKILL');
      rmSync(home, { recursive: true, force: true });
    },
  };
}
