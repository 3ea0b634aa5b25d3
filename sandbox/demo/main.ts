/** `npm run demo`: deletes a database's volume, recovers it, and then protects the cluster. The sandbox keeps running afterwards. */
import { duration } from '../../lib/text.ts';
import { sandboxDirectory } from '../environment.ts';
import { openSandbox, type Sandbox } from '../sandbox.ts';
import { openCluster } from '../seed/cluster-access.ts';
import { productionDatabase } from '../seed/production.ts';
import { removeNamespace } from '../seed/remove-namespace.ts';
import { installComponents } from './install-components.ts';
import { describeTable, isIntact, readProduction } from './production-database.ts';
import { buildRekindle, runRekindle, startAgents, startWorker } from './rekindle-processes.ts';
import { startConsole } from './start-console.ts';

const { namespace, claim, pod } = productionDatabase;
const workflowId = `volume-rebind/prod/${namespace}/${claim}`;
const approved = ['--approval', 'automatic'];
let phase = 0;

function announce(title: string): void {
  phase += 1;
  console.log(`\n== ${phase}. ${title} [${duration(process.uptime())}]`);
}

/** Does what docs/protect.md describes, until the readiness check passes. */
async function protectCluster(sandbox: Sandbox): Promise<void> {
  announce('Install Velero and the etcd agent (the first run compiles Velero)');
  await sandbox.up({ extras: ['schedules'] });
  await Promise.all([startWorker(sandbox), startAgents(sandbox)]);

  announce('Back up the cluster, and schedule further backups');
  await runRekindle(sandbox, ['start', 'etcd-backup', '--wait']);
  await runRekindle(sandbox, ['start', 'cluster-backup', '--wait']);
  await runRekindle(sandbox, ['schedules', 'apply']);

  announce('Restore a copy of the namespace from that backup');
  const copy = `${namespace}-copy`;
  await runRekindle(sandbox, [
    'recover',
    'namespace',
    namespace,
    '--namespace-mapping',
    `${namespace}=${copy}`,
    ...approved,
  ]);
  await removeNamespace(await openCluster(sandbox.context), copy);

  announce('Check that the cluster can be recovered');
  await runRekindle(sandbox, ['readiness']);
}

async function demo(sandbox: Sandbox): Promise<void> {
  announce('Get the components (only the first run installs them)');
  await installComponents((line) => console.log(line));

  announce('Start a local cluster and build Rekindle');
  await Promise.all([sandbox.up({ etcdTools: false }), buildRekindle()]);
  if (!isIntact(await readProduction(sandbox))) {
    console.log('an earlier run changed the database; resetting the sandbox');
    await sandbox.reset();
  }

  announce(`Read the PostgreSQL database ${namespace}/${pod} on PVC ${claim}`);
  console.log(`before  ${describeTable(await readProduction(sandbox))}`);

  announce('Delete its EBS volume');
  console.log(await sandbox.break('volume-deleted', { namespace, pvc: claim }));
  console.log(`now     ${describeTable(await readProduction(sandbox))}`);

  announce('Recover the PVC');
  await startWorker(sandbox);
  const started = Date.now();
  await runRekindle(sandbox, [
    'recover',
    'pvc',
    claim,
    '-n',
    namespace,
    ...approved,
    '--reason',
    'its volume was deleted',
  ]);
  const seconds = ((Date.now() - started) / 1000).toFixed(1);

  announce('Verify the data');
  const after = await readProduction(sandbox);
  console.log(`after   ${describeTable(after)}`);
  if (!isIntact(after)) throw new Error('the restored rows differ from the original');

  await protectCluster(sandbox);

  const { link, linkMinutes, tokenFile } = await startConsole(sandbox);
  announce('Result');
  console.log(`Recovered ${namespace}/${claim}: all rows restored ${seconds} s after the command.\n`);
  console.log(`console          ${link}`);
  console.log(
    `                 the link logs you in for the next ${linkMinutes} min; after that, use the token in ${tokenFile}`,
  );
  console.log(`Temporal UI      ${sandbox.temporalUiUrl}/namespaces/default/workflows`);
  console.log(`CLI              set -a; . ${sandbox.dir}/env; set +a; npx rekindle list`);
  console.log(`full report      npx rekindle --env-file ${sandbox.dir}/env report ${workflowId}`);
  console.log('inject a fault   npm run sandbox -- break');
  console.log('stop everything  npm run sandbox -- down');
}

try {
  await demo(openSandbox(sandboxDirectory(), (line) => console.log(`sandbox: ${line}`)));
} catch (error) {
  console.error(`\nThe demo failed: ${error instanceof Error ? error.message : String(error)}`);
  console.error(
    'The sandbox is still running. Check it with `npm run sandbox -- status`, or stop it with `npm run sandbox -- down`.',
  );
  process.exitCode = 1;
}
