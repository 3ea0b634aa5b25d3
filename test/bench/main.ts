/** `npm run bench -- <slug>`: the ratios of a scenario, into docs/benchmarks.md. */

import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { Sandbox, UpOptions } from '../../sandbox/sandbox.ts';
import { temporarySandbox } from '../../sandbox/temporary-sandbox.ts';
import { builtInFolder } from '../apps/manifests.ts';
import { readOptions } from '../read-options.ts';
import { type BenchGround, openBenchGround } from './bench-ground.ts';
import { benchCharts } from './charts.ts';
import { benchCli } from './cli.ts';
import { benchTemporalCloud } from './cloud/bench.ts';
import { benchEtcdRestore } from './etcd-restore/bench.ts';
import { benchFiles } from './files/bench.ts';
import { benchFollowUp } from './follow-up/bench.ts';
import { benchNamespaceRestore } from './namespace-restore/bench.ts';
import { benchFourKinds } from './namespace-restore/four-kinds.ts';
import { benchReadiness } from './readiness/bench.ts';
import { benchRestorePoints } from './restore-points/bench.ts';
import { benchRestoreTest } from './restore-test.ts';
import { benchRto, rtoCaseNames } from './rto/bench.ts';
import { benchScale } from './scale/bench.ts';
import { keepOtherRows, replaceSection } from './sections.ts';
import { benchServer } from './server/bench.ts';
import { benchSizes } from './sizes/bench.ts';
import { benchSoak } from './soak/bench.ts';
import { benchVolumeRebind } from './volume-rebind/bench.ts';
import { benchZoneEvacuation } from './zone-evacuation/bench.ts';

const usage = `npm run bench -- rto | sizes | charts | soak | volume-rebind | etcd-restore | namespace-restore | objects | zone-evacuation | readiness | follow-up | restore-points | restore-test | server | scale | files | cli | temporal-cloud [options]

rto:
  --cases C,...      ${rtoCaseNames.join(', ')} (default all but thousand-volumes); each has its own sandbox
  --tools T,...      rekindle, script, runbook (default all)
  --runs N           reports the median of N runs, except for the runbook (default 3)

sizes:
  --gib N,...        sizes of the database (default 5,50,500)

charts:
  --charts DIR       rendered Helm charts, as for test:apps (default: the built-in ones)

soak:
  --minutes N        duration (default 60)

volume-rebind, restore-test:
  --rounds N         runs behind each median (default 5)

etcd-restore:
  --rounds N         restores of a small snapshot behind each median; a third of them of a large one (default 5)
  --snapshot-mib N   size of the large snapshot (default 500)

namespace-restore:
  --rounds N         restores behind each median (default 1)
  --objects N,...    objects of each backup (default 10,10000); 31000 and 100000 are worth a look, too
  --by-velero N      Velero restores no more than that (default 10000)
  --mixed N          objects of a backup with custom resources and PVCs (default 4000; 0 for none)
  --release COMMIT   measures the worker of that release, and writes no figures

objects:             10,000 objects of four kinds, from the command to the result
  --rounds N         restores behind the median (default 3)

zone-evacuation:
  --pvcs N,...       PVCs in the zone that goes down (default 30,300)

readiness:
  --sizes N,...      critical namespaces, with 10 backups each (default 50,500); it needs no sandbox

follow-up:           calls and downloads for 500 and 5,000 backups; it needs no sandbox

restore-points:      plans for 100 and 1,000 PVCs

server:
  --recoveries N     that Temporal holds (default 500; 0 measures only the console); it needs no sandbox

scale:
  --workers N,...    worker processes of each round (default 1,2,4)
  --at-once N        volumes lost in each round (default 100)
  --recoveries N     open at once on one worker (default 500)
  --temporal ADDR    a Temporal server without TLS to use instead of one that is started on PostgreSQL; namespaces are added to it

files, cli:
  --rounds N         runs of the command behind each median (default 5); it needs no sandbox

temporal-cloud:
  --rounds N         recoveries behind each median (default 5)

all:
  --sandbox DIR      use and keep the sandbox of that directory; by default a fresh one is made and removed
  --no-write         print the figures and leave docs/benchmarks.md as it is`;

const { values, positionals } = readOptions(
  {
    allowPositionals: true,
    allowNegative: true,
    options: {
      cases: { type: 'string', default: rtoCaseNames.filter((name) => name !== 'thousand-volumes').join() },
      tools: { type: 'string', default: 'rekindle,script,runbook' },
      runs: { type: 'string', default: '3' },
      gib: { type: 'string', default: '5,50,500' },
      charts: { type: 'string', default: builtInFolder },
      minutes: { type: 'string', default: '60' },
      rounds: { type: 'string' },
      'at-once': { type: 'string', default: '100' },
      sizes: { type: 'string', default: '50,500' },
      'snapshot-mib': { type: 'string', default: '500' },
      objects: { type: 'string', default: '10,10000' },
      'by-velero': { type: 'string', default: '10000' },
      mixed: { type: 'string', default: '4000' },
      pvcs: { type: 'string', default: '30,300' },
      recoveries: { type: 'string', default: '500' },
      workers: { type: 'string', default: '1,2,4' },
      release: { type: 'string' },
      temporal: { type: 'string' },
      sandbox: { type: 'string' },
      write: { type: 'boolean', default: true },
    },
  },
  usage,
);

const rounds = Number(values.rounds ?? 5);
const benchmarks = fileURLToPath(new URL('../../docs/benchmarks.md', import.meta.url));

function onGround(measure: (ground: BenchGround) => Promise<string>): (sandbox: Sandbox) => Promise<string> {
  return async (sandbox) => {
    const ground = await openBenchGround(sandbox, {}, values.release);
    try {
      return await measure(ground);
    } finally {
      await ground.close();
    }
  };
}

const sections: Readonly<Record<string, (sandbox: Sandbox) => Promise<string>>> = {
  'volume-rebind': onGround((ground) => benchVolumeRebind(ground, rounds)),
  'restore-test': onGround((ground) => benchRestoreTest(ground, rounds)),
  objects: onGround((ground) => benchFourKinds(ground, 10_000, Number(values.rounds ?? 3))),
  'restore-points': (sandbox) => benchRestorePoints(sandbox, [100, 1_000]),
  sizes: (sandbox) => benchSizes(sandbox, values.gib.split(',').map(Number)),
  charts: (sandbox) => benchCharts(sandbox, values.charts),
  soak: (sandbox) => benchSoak(sandbox, Number(values.minutes)),
  scale: (sandbox) =>
    benchScale(sandbox, {
      workers: values.workers.split(',').map(Number),
      atOnce: Number(values['at-once']),
      open: Number(values.recoveries),
      temporal: values.temporal,
    }),
  'temporal-cloud': (sandbox) => benchTemporalCloud(sandbox, rounds),
  'etcd-restore': (sandbox) => benchEtcdRestore(sandbox, rounds, Number(values['snapshot-mib'])),
  'zone-evacuation': (sandbox) =>
    benchZoneEvacuation(sandbox, values.pvcs.split(',').map(Number), { leaveLast: values.sandbox === undefined }),
  'namespace-restore': onGround((ground) =>
    benchNamespaceRestore(
      ground,
      {
        rounds: Number(values.rounds ?? 1),
        sizes: values.objects.split(',').map(Number),
        mixed: Number(values.mixed),
        mostByVelero: Number(values['by-velero']),
        leaveObjects: values.sandbox === undefined,
      },
      (section) => publish('namespace-restore', section),
    ),
  ),
};

const whatItNeeds: Readonly<Record<string, UpOptions>> = {
  'etcd-restore': { hosts: 3 },
  sizes: { extras: ['regions'] },
  charts: { extras: ['velero'] },
  objects: { extras: ['velero'] },
  soak: { extras: ['velero'] },
  'namespace-restore': { extras: ['velero'] },
};

async function main(): Promise<number> {
  const [slug = ''] = positionals;
  if (slug === 'rto') {
    const section = await benchRto(values.cases.split(','), values.tools.split(','), Number(values.runs));
    publish(slug, keepOtherRows(readFileSync(benchmarks, 'utf8'), slug, section));
    return 0;
  }
  if (slug === 'readiness') {
    publish(slug, benchReadiness(values.sizes.split(',').map(Number)));
    return 0;
  }
  if (slug === 'follow-up') {
    publish(slug, await benchFollowUp());
    return 0;
  }
  if (slug === 'server') {
    publish(slug, await benchServer(Number(values.recoveries)));
    return 0;
  }
  if (slug === 'files' || slug === 'cli') {
    publish(slug, slug === 'cli' ? await benchCli(rounds) : benchFiles(rounds));
    return 0;
  }
  const sectionOf = sections[slug];
  if (sectionOf === undefined) {
    console.error(usage);
    return 1;
  }
  const report = (line: string) => console.log(`sandbox: ${line}`);
  const { sandbox, remove } = temporarySandbox('bench', report, values.sandbox);
  try {
    await sandbox.up(whatItNeeds[slug] ?? {});
    publish(slug, await sectionOf(sandbox));
    return 0;
  } finally {
    await remove();
  }
}

function publish(slug: string, section: string): void {
  console.log(`\n${section}`);
  if (!values.write || values.release !== undefined) return;
  writeFileSync(benchmarks, replaceSection(readFileSync(benchmarks, 'utf8'), slug, section));
}

process.exitCode = await main();
process.exit();
