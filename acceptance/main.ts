/** `npm run acceptance`: tests an installation in the user's own account. See docs/acceptance.md. */
import { randomBytes } from 'node:crypto';
import { accessSync, constants, existsSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { resolveClusterName } from '../client/cli/complete-input.ts';
import { promptLine } from '../client/cli/prompt.ts';
import { printable } from '../client/cli/render/format.ts';
import { listCopyDestinations } from '../config/copy-destinations.ts';
import { readEnvironment } from '../config/environment/environment.ts';
import { clusterSchema } from '../config/schema/cluster.ts';
import type { Cluster, Inventory } from '../config/schema.ts';
import { loadSettings } from '../config/settings.ts';
import { listFeatures } from '../contracts/features.ts';
import { ownValue } from '../lib/objects.ts';
import { connectAdministrator } from './administrator.ts';
import { type Case, getPolicies, listCases, type Run } from './cases.ts';
import { cleanUp } from './clean-up.ts';
import { Database } from './database.ts';
import { namespacePrefix, type Options, parseOptions } from './options.ts';
import { describeError } from './processes.ts';
import { Rekindle } from './rekindle.ts';
import { buildRecord, type CaseResult, describeEffects, renderTable } from './report.ts';
import { requireStorageClass } from './storage.ts';

const print = (...lines: string[]): void => console.log(printable(lines).join('\n'));

/** The cluster's first destination, without its lock. */
function describeCopy(inventory: Inventory, name: string): object {
  const [first] = listCopyDestinations(inventory, name);
  if (first === undefined)
    throw new Error(`--offsite needs a backup policy of ${name} with \`copies\`. See docs/off-site-copies.md.`);
  const { region, role, bucket, kmsKeyId, shareKmsKeyId } = first;
  return Object.fromEntries(
    Object.entries({ region, ...role, bucket, kmsKeyId, shareKmsKeyId }).filter(([, value]) => value !== null),
  );
}

/** Keeps the cluster's access, and drops what concerns its applications and other clusters. */
function narrowCluster(cluster: Cluster, namespace: string, copy: object | null): Cluster {
  const { local, offsite } = getPolicies(namespace);
  const policy = { namespaces: [namespace], ttlHours: 24, keepLastGood: false };
  return clusterSchema.parse({
    ...cluster,
    approval: undefined,
    standbyFor: undefined,
    schedules: {},
    criticalNamespaces: [],
    policies: { backups: { [local]: policy, ...(copy && { [offsite]: { ...policy, copies: [copy] } }) } },
  });
}

/** Only reads. */
async function prepare(options: Options): Promise<Run> {
  const settings = loadSettings(
    readEnvironment({ ...process.env, ...(options.config && { REKINDLE_CONFIG: options.config }) }),
  );
  const { inventory } = settings;
  const name = resolveClusterName(inventory, options.cluster);
  const configured = ownValue(inventory.clusters, name);
  if (configured === undefined)
    throw new Error(`Pass --cluster with one of: ${Object.keys(inventory.clusters).join(', ')}.`);
  const namespace = options.cleanUp ?? `${namespacePrefix}${randomBytes(4).toString('hex')}`;
  const cluster = narrowCluster(configured, namespace, options.offsite ? describeCopy(inventory, name) : null);
  const admin = await connectAdministrator(inventory, name, cluster, options.context);
  const features = listFeatures(cluster);
  const usesVelero = features.includes('namespace-restore-existing') && features.includes('cluster-backup');
  return {
    options,
    settings,
    name,
    cluster,
    admin,
    storageClass: options.cleanUp ? '' : await requireStorageClass(admin, name, cluster, options.storageClass),
    hasVelero: usesVelero && (await admin.find('customresourcedefinition', 'backups.velero.io')) !== null,
    database: new Database(admin, namespace),
    rekindle: new Rekindle(),
  };
}

async function confirm(run: Run): Promise<void> {
  print(...describeEffects(run));
  if (run.options.yes || /^y(es)?$/i.test((await promptLine('Continue? [yes/no] ')) ?? '')) return;
  throw new Error('Nothing was changed. Answer yes in a terminal, or pass --yes.');
}

/** The listeners stay, so that a second signal does not interrupt the clean-up. */
function catchInterrupts(): AbortSignal {
  const controller = new AbortController();
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(name, () => controller.abort());
  // The terminal or a pipe's reader may be gone by then.
  process.stdout.on('error', () => {});
  controller.signal.addEventListener('abort', () => print('Interrupted. Wait for the clean-up.'));
  return controller.signal;
}

async function runCase(
  { title, perform }: Case,
  run: Run,
  interrupted = new AbortController().signal,
): Promise<CaseResult> {
  print(`${title} ...`);
  const began = Date.now();
  const finish = (outcome: CaseResult['outcome'], detail: string): CaseResult => ({
    title,
    outcome,
    seconds: Math.round((Date.now() - began) / 1000),
    detail,
  });
  const timeout = AbortSignal.timeout(run.options.timeout * 60_000);
  try {
    interrupted.throwIfAborted();
    const shown = await perform(run, AbortSignal.any([interrupted, timeout]));
    return typeof shown === 'string' ? finish('passed', shown) : finish('not run', shown.skipped);
  } catch (error) {
    if (interrupted.aborted) return finish('failed', 'interrupted');
    const cause = `${timeout.aborted ? '--timeout was reached: ' : ''}${describeError(error)}`;
    const warning = (await run.database.listWarnings().catch(() => [])).at(-1) ?? '';
    return finish('failed', cause.includes(warning) ? cause : `${cause}. Last warning event: ${warning}`);
  }
}

/** Returns the exit code. Each case starts from the outcome of the previous one, so none runs after a failure. */
async function execute(run: Run): Promise<number> {
  const { options, database, rekindle } = run;
  const file = resolve(options.output ?? `${database.namespace}.json`);
  if (!options.cleanUp && existsSync(file)) throw new Error(`${file} already exists. Choose another --output.`);
  accessSync(dirname(file), constants.W_OK);
  await confirm(run);
  const interrupted = catchInterrupts();
  const results: CaseResult[] = [];
  const count = (outcome: CaseResult['outcome']): number => results.filter((one) => one.outcome === outcome).length;
  for (const one of options.cleanUp ? [] : listCases(options)) {
    if (count('failed') === 0) results.push(await runCase(one, run, interrupted));
    else results.push({ title: one.title, outcome: 'not run', seconds: 0, detail: 'an earlier case failed' });
  }
  const events = await database.listWarnings().catch(() => []);
  results.push(await runCase({ title: 'clean-up', perform: cleanUp }, run));
  print('', ...renderTable(results), '');
  if (!options.cleanUp) {
    const record = buildRecord(
      options.size,
      results,
      [...rekindle.runs.values()],
      [rekindle.readLog(), ...events].join('\n'),
    );
    writeFileSync(file, `${JSON.stringify(record, null, 2)}\n`);
    print(`Timings and error codes, for a bug report: ${file}`);
  }
  print(`${count('passed')} passed, ${count('failed')} failed`);
  return interrupted.aborted ? 130 : Math.min(1, count('failed'));
}

// npm runs a script in the checkout, but paths are relative to where the user typed the command.
process.chdir(process.env.INIT_CWD ?? '.');
process.env.AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED ??= 'true';
try {
  const run = await prepare(parseOptions());
  process.exitCode = await execute(run).finally(() => run.rekindle.stop());
} catch (error) {
  print(...describeError(error).split('\n'), '0 passed, 1 failed');
  process.exitCode = 1;
}
