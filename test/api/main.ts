/**
 * `npm run conformance -- [cases]`: the HTTP API against `/openapi.json`, with so many generated cases a route and phase; default 270. Server, worker and
 * Temporal are real; of the cluster and of AWS nothing answers, so a recovery that is started gets no further than its first look. Most calls about a
 * recovery name one whose plan waits for an approval, since nobody finds an id by chance.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { progressQuery } from '../../contracts/recovery/messages.ts';
import type { Progress } from '../../contracts/recovery/progress.ts';
import { ensurePart } from '../../sandbox/parts/ensure-part.ts';
import { startWorkerProcess } from '../matrix/worker/worker-process.ts';
import { CliWorld } from '../workflow/cli/cli-world.ts';
import { startClaims, untilAsked } from '../worlds/awaiting-recoveries.ts';
import { startServerProcess, writeCallers } from '../worlds/server-process.ts';
import { startTemporal } from '../worlds/temporary-temporal.ts';

/**
 * What must hold of every answer. Left out are checks that want each valid input accepted, since there is one cluster here, and 405 for a method
 * that a route does not have: whoever shows no token learns of no route.
 */
const leftOut = ['positive_data_acceptance', 'unsupported_method'];
/** A caller may do 50; it is the server with its limits that is looked at. */
const callsPerSecond = 48;
/** The shortest name that a generator finds by itself: without it nothing would ever be started. */
const cluster = '0';

const waiting = 100;

const nowhere = 'http://127.0.0.1:9';
const outside = {
  ...{ KUBECONFIG: '/nowhere', AWS_ENDPOINT_URL: nowhere, AWS_REGION: 'us-east-1', AWS_EC2_METADATA_DISABLED: 'true' },
  ...{ AWS_ACCESS_KEY_ID: 'none', AWS_SECRET_ACCESS_KEY: 'none' },
};

async function conform(cases: number): Promise<number> {
  const { path } = await ensurePart('schemathesis', console.log);
  const folder = mkdtempSync(join(tmpdir(), 'rekindle-conformance-'));
  const temporal = await startTemporal();
  const world = await CliWorld.open(temporal.address, cluster);
  const ends: (() => Promise<void>)[] = [];
  try {
    const tokens = join(folder, 'tokens.json');
    const [token = ''] = writeCallers(tokens, 'admin', 1);
    const environment = { ...world.environment, ...outside };
    const worker = await startWorkerProcess(environment, join(folder, 'worker.log'));
    ends.push(worker.kill);
    const server = await startServerProcess({ ...environment, REKINDLE_API_TOKENS: tokens });
    ends.push(server.kill);
    writeFileSync(join(folder, 'schemathesis.toml'), await known(world));
    const header = `Authorization: Bearer ${token}`;
    const args = [
      'run',
      `${server.url}/openapi.json`,
      '-H',
      header,
      '-n',
      `${cases}`,
      '--rate-limit',
      `${callsPerSecond}/s`,
    ];
    const fixed = ['--seed', '1', '--generation-deterministic', '--exclude-checks', leftOut.join()];
    const checking = spawn(path, [...args, ...fixed, '--request-timeout', '30'], {
      cwd: folder,
      env: {
        ...process.env,
        ...{ PYTHONPATH: import.meta.dirname, PYTHONDONTWRITEBYTECODE: '1', SCHEMATHESIS_HOOKS: 'hooks' },
        WORKFLOW_ID_PREFIX: world.workflowId.replace(/[^/]+$/, ''),
      },
      stdio: 'inherit',
    });
    // Whoever has seen enough gets the summary, and nothing is left behind.
    process.once('SIGINT', () => checking.kill('SIGINT'));
    const [code] = (await once(checking, 'exit')) as [number | null];
    return code ?? 1;
  } finally {
    for (const end of ends.reverse()) await end();
    await world.close();
    await temporal.stop();
    rmSync(folder, { recursive: true });
  }
}

/** The settings by which most calls name a recovery that there is, and its plan. */
async function known(world: CliWorld): Promise<string> {
  world.ladder.approvalTimeoutSeconds = 86_400;
  await world.startWorker('asked');
  const claims = Array.from({ length: waiting }, (_, index) => `claim-${index}`);
  const ids = await startClaims(world, claims, 'asked');
  await untilAsked(world, ids.length);
  const { plan } = await world.client.workflow.getHandle(ids[0] ?? '').query<Progress>(progressQuery);
  // A stream of events goes on for as long as its recovery.
  return `max-stream-events = 2
[dictionaries]
recoveries = { values = ${JSON.stringify(claims)} }
plans = { values = ${JSON.stringify([plan?.hash])} }
[parameters]
"path.workflowId" = { dictionary = "recoveries", probability = 0.8 }
"body.planHash" = { dictionary = "plans", probability = 0.5 }
`;
}

const cases = Number(process.argv[2] ?? 270);
if (!Number.isInteger(cases) || cases < 1) throw new Error('expected a number of cases, such as 100');
process.exitCode = await conform(cases);
process.exit();
