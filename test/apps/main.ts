/** `npm run test:apps`: installs applications with Helm, recovers them from each disaster, and prints a table of verdicts. */

import { resolve } from 'node:path';
import pLimit from 'p-limit';
import { listRbac } from '../../config/rbac.ts';
import { applyObjects } from '../../sandbox/cluster/apply-objects.ts';
import { temporarySandbox } from '../../sandbox/temporary-sandbox.ts';
import bringUpToDate from '../built.ts';
import { readOptions } from '../read-options.ts';
import { findDisagreements } from './agreement.ts';
import { cases } from './cases.ts';
import { deployers } from './deployers.ts';
import { enlargeNodes, openGround } from './ground.ts';
import { builtInFolder, listApplications, readManifest } from './manifests.ts';
import { runCases } from './trial.ts';

const allCases = Object.keys(cases);
const usage = `npm run test:apps [-- [DIR] options]

  DIR               a folder with one file per application (default: test/apps/applications), rendered with
                    helm template RELEASE CHART --include-crds -n placeholder-ns > RELEASE.yaml
  --only A,B        only these applications
  --cases A,B       run these on every application: ${allCases.join(', ')}
                    By default, five applications get all of them, the others the first five,
                    and a file RELEASE+VARIANT.yaml is only tested and loses a volume.
  --agreement       instead, compare each recovery with what readiness and a dry run predicted
  --deploy TOOL     helm4 (default), helm3, or apply for kubectl apply --server-side
  --parallel N      applications at once (default 4)
  --sandbox DIR     use this sandbox, and leave it running`;

const text = { type: 'string' };
const { values, positionals } = readOptions(
  {
    allowPositionals: true,
    options: {
      only: text,
      cases: text,
      sandbox: text,
      agreement: { type: 'boolean' },
      deploy: { ...text, default: 'helm4' },
      parallel: { ...text, default: '4' },
    },
  },
  usage,
);

function requireKnown(option: string, given: string[], known: string[]) {
  const unknown = given.find((one) => !known.includes(one));
  if (unknown !== undefined) throw new Error(`--${option} has ${JSON.stringify(unknown)}. Use ${known.join(', ')}.`);
  return given;
}

function planRows() {
  if (positionals.length > 1) throw new Error('Name one folder.');
  if (!/^[1-9]\d?$/.test(values.parallel)) throw new Error('--parallel needs a number from 1 to 99.');
  requireKnown('deploy', [values.deploy], Object.keys(deployers));
  const folder = resolve(process.env.INIT_CWD ?? '', positionals[0] ?? builtInFolder);
  const found = listApplications(folder);
  if (found.length === 0) throw new Error(`${folder} has no YAML files.`);
  const only =
    values.only &&
    requireKnown(
      'only',
      values.only.split(','),
      found.map(({ name }) => name),
    );
  const chosen = values.cases && requireKnown('cases', values.cases.split(','), allCases);
  const applications = found.filter(({ name }) => !only || only.includes(name));
  const stock = applications.filter(({ name }) => !name.includes('+'));
  const sample = [1, 2, 3, 4, 5].map((fifth) => stock[Math.ceil((stock.length * fifth) / 5) - 1]);
  const getDefaults = (one) =>
    stock.includes(one) ? allCases.slice(0, sample.includes(one) ? undefined : 5) : ['restore-test', 'volume'];
  return (values.agreement ? stock : applications).map((application) => ({
    application,
    names: values.agreement ? [] : chosen || getDefaults(application),
    limits: readManifest(application.file, 'default').limits,
    verdicts: {},
  }));
}

let rows = [];
try {
  rows = planRows();
} catch (error) {
  console.error(`${error.message}\n\n${usage}`);
  process.exit(1);
}

const began = Date.now();
const log = (line) => console.log(`${((Date.now() - began) / 60_000).toFixed(1).padStart(5)} min  ${line}`);
const counts = { passed: 0, failed: 0 };

/** The variants of a release have the same cluster-scoped objects, so they take turns. */
async function runRelease(ground, release) {
  for (const { application, names, verdicts } of rows.filter((row) => row.application.release === release)) {
    for await (const { name, verdict, details } of runCases(ground, application, names, values.deploy)) {
      verdicts[name] = verdict;
      if (verdict !== 'no volume') counts[verdict === 'right' ? 'passed' : 'failed'] += 1;
      log([`${application.name} ${name}: ${verdict}`, ...details].join('\n             '));
    }
  }
}

/** The applications of a batch share their readiness checks. */
async function runAgreement(sandbox, batchSize = 12) {
  for (let from = 0; from < rows.length; from += batchSize) {
    const batch = rows.slice(from, from + batchSize);
    const found = await findDisagreements(
      sandbox,
      batch.map(({ application }) => application),
    );
    for (const [index, { application, verdicts }] of batch.entries()) {
      const agrees = found[index].length === 0;
      verdicts.agreement = agrees ? 'right' : 'wrong prediction';
      counts[agrees ? 'passed' : 'failed'] += 1;
      log([`${application.name}: ${verdicts.agreement}`, ...found[index]].join('\n             '));
    }
  }
}

bringUpToDate();
const { sandbox, remove } = temporarySandbox('apps', log, values.sandbox);
try {
  const hasStandby = rows.some(({ names }) => names.includes('failover') || names.includes('drill'));
  await sandbox.up({ extras: ['install', hasStandby ? 'dr' : 'velero'], etcdTools: false });
  const ground = await openGround(sandbox, { hasStandby });
  await applyObjects(sandbox.kubeconfigPath, 'prod', listRbac(['restore-test'], null));
  await enlargeNodes(ground);
  const longestFirst = rows.toSorted((one, other) => other.names.length - one.names.length);
  const releases = new Set(longestFirst.map(({ application }) => application.release));
  await pLimit(Number(values.parallel)).map(releases, (release) => runRelease(ground, release));
  await ground.close();
  if (values.agreement) await runAgreement(sandbox);
} finally {
  await remove();
}

const columns = values.agreement ? ['agreement'] : allCases;
const header = ['Application', ...columns, 'Limits of the sandbox'];
const cells = rows.map(({ application, verdicts, limits }) => [
  application.name,
  ...columns.map((name) => verdicts[name] ?? ''),
  limits.join('; '),
]);
log('done\n');
for (const line of [header, header.map(() => '---'), ...cells]) console.log(`| ${line.join(' | ')} |`);
console.log(`\n${counts.passed} passed, ${counts.failed} failed`);
process.exit(counts.failed === 0 && counts.passed > 0 ? 0 : 1);
