/** `npm run bench -- <slug>`: the ratios of a scenario, into docs/benchmarks.md. */
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { Sandbox, UpOptions } from '../../sandbox/sandbox.ts';
import { temporarySandbox } from '../../sandbox/temporary-sandbox.ts';
import { readOptions } from '../read-options.ts';
import { type BenchGround, openBenchGround } from './bench-ground.ts';
import { benchTemporalCloud } from './cloud/bench.ts';
import { benchClusterRecovery } from './cluster-recovery/bench.ts';
import { benchEtcdRestore } from './etcd-restore/bench.ts';
import { benchFiles } from './files/bench.ts';
import { measureKill } from './measure-kill.ts';
import { measureMany } from './measure-many.ts';
import { measureNodes } from './measure-nodes.ts';
import { measureOne } from './measure-one.ts';
import { benchNamespaceRestore } from './namespace-restore/bench.ts';
import { benchReadiness } from './readiness/bench.ts';
import { type Figures, renderFigures, renderProcessorTime } from './render.ts';
import { renderNodes } from './render-nodes.ts';
import { benchScale } from './scale/bench.ts';
import { replaceSection, sectionOf } from './sections.ts';
import { benchServer } from './server/bench.ts';
import { renderProfile } from './time-profile.ts';
import { benchZoneEvacuation } from './zone-evacuation/bench.ts';

const usage = `npm run bench -- volume-rebind | node-replacement | etcd-restore | namespace-restore | cluster-recovery | zone-evacuation | readiness | server | scale | files | temporal-cloud [options]

volume-rebind:
  --parts P,...      one, kill, many (default all)
  --rounds N         recoveries behind each median (default 5)
  --at-once N        volumes lost at once (default 100)
  --plain-sample N   recoveries of the plain program behind its figure for that (default 10)

node-replacement:
  --sizes N,...      dead nodes (default 10,100,500); sizes of an earlier run stay in the table
  --plain-nodes N    nodes that the plain program replaces one after another (default 3)

etcd-restore:
  --rounds N         restores of a small snapshot behind each median; a third of them of a large one (default 5)
  --snapshot-mib N   size of the large snapshot (default 500)

namespace-restore:
  --rounds N         restores behind each median (default 1)
  --objects N,...    objects of each backup (default 2000,4000); 31000 and 100000 are worth a look, too
  --by-velero N      Velero restores no more than that (default 4000)

cluster-recovery:
  --volumes N        volumes lost beside those of two databases (default 8)

zone-evacuation:
  --pvcs N,...       PVCs in the zone that goes down (default 30,300)

readiness:
  --sizes N,...      critical namespaces (default 10,100,500); it needs no sandbox

server:
  --recoveries N     that Temporal holds (default 500; 0 measures only the console); it needs no sandbox

scale:
  --workers N,...    worker processes of each round (default 1,2,4)
  --at-once N        volumes lost in each round (default 100)
  --recoveries N     open at once on one worker (default 500)
  --temporal ADDR    a Temporal server without TLS to use instead of one that is started on PostgreSQL; namespaces are added to it

files:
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
      parts: { type: 'string', default: 'one,kill,many' },
      rounds: { type: 'string' },
      'at-once': { type: 'string', default: '100' },
      'plain-sample': { type: 'string', default: '10' },
      sizes: { type: 'string', default: '10,100,500' },
      'plain-nodes': { type: 'string', default: '3' },
      'snapshot-mib': { type: 'string', default: '500' },
      objects: { type: 'string', default: '2000,4000' },
      'by-velero': { type: 'string', default: '4000' },
      volumes: { type: 'string', default: '8' },
      pvcs: { type: 'string', default: '30,300' },
      recoveries: { type: 'string', default: '500' },
      workers: { type: 'string', default: '1,2,4' },
      temporal: { type: 'string' },
      sandbox: { type: 'string' },
      write: { type: 'boolean', default: true },
    },
  },
  usage,
);

const rounds = Number(values.rounds ?? 5);
const benchmarks = fileURLToPath(new URL('../../docs/benchmarks.md', import.meta.url));

async function volumeSection(ground: BenchGround): Promise<string> {
  const wanted = (part: string) => values.parts.split(',').includes(part);
  const figures: { -readonly [part in keyof Figures]: Figures[part] } = {};
  if (wanted('one')) {
    console.log(`one recovery at a time, ${rounds} rounds`);
    figures.one = await measureOne(ground, rounds);
    console.log(`  by activity: ${renderProfile(figures.one.profile, 7, 2)}`);
  }
  if (wanted('kill')) {
    console.log(`SIGKILL, ${rounds} rounds of each kind`);
    figures.kill = await measureKill(ground, rounds);
  }
  if (wanted('many')) {
    console.log(`${values['at-once']} volumes lost at once`);
    figures.many = await measureMany(ground, Number(values['at-once']), Number(values['plain-sample']));
    console.log(`  CPU time: ${renderProcessorTime(figures.many.used)}`);
  }
  return renderFigures('volume-rebind', figures);
}

/** Written after each size, so that a large one that fails takes nothing of the others with it. */
async function nodesSection(ground: BenchGround): Promise<string> {
  const slug = 'node-replacement';
  const sizes = values.sizes.split(',').map(Number);
  const before = sectionOf(readFileSync(benchmarks, 'utf8'), slug);
  let section = '';
  const leaveLast = values.sandbox === undefined;
  await measureNodes(ground, sizes, Number(values['plain-nodes']), leaveLast, (recoveries) => {
    section = renderNodes(slug, recoveries, before);
    publish(slug, section);
  });
  return section;
}

function onGround(measure: (ground: BenchGround) => Promise<string>): (sandbox: Sandbox) => Promise<string> {
  return async (sandbox) => {
    const ground = await openBenchGround(sandbox);
    try {
      return await measure(ground);
    } finally {
      await ground.close();
    }
  };
}

const sections: Readonly<Record<string, (sandbox: Sandbox) => Promise<string>>> = {
  'volume-rebind': onGround(volumeSection),
  'node-replacement': onGround(nodesSection),
  scale: (sandbox) =>
    benchScale(sandbox, {
      workers: values.workers.split(',').map(Number),
      atOnce: Number(values['at-once']),
      open: Number(values.recoveries),
      temporal: values.temporal,
    }),
  'temporal-cloud': (sandbox) => benchTemporalCloud(sandbox, rounds),
  'etcd-restore': (sandbox) => benchEtcdRestore(sandbox, rounds, Number(values['snapshot-mib'])),
  'cluster-recovery': (sandbox) => benchClusterRecovery(sandbox, Number(values.volumes)),
  'zone-evacuation': (sandbox) =>
    benchZoneEvacuation(sandbox, values.pvcs.split(',').map(Number), { leaveLast: values.sandbox === undefined }),
  'namespace-restore': onGround((ground) =>
    benchNamespaceRestore(
      ground,
      {
        rounds: Number(values.rounds ?? 1),
        sizes: values.objects.split(',').map(Number),
        mostByVelero: Number(values['by-velero']),
        leaveObjects: values.sandbox === undefined,
      },
      (section) => publish('namespace-restore', section),
    ),
  ),
};

const whatItNeeds: Readonly<Record<string, UpOptions>> = {
  'etcd-restore': { hosts: 3 },
  'cluster-recovery': { hosts: 3, extras: ['velero'] },
  'namespace-restore': { extras: ['velero'] },
};

async function main(): Promise<number> {
  const [slug = ''] = positionals;
  if (slug === 'readiness') {
    publish(slug, await benchReadiness(values.sizes.split(',').map(Number), new Date()));
    return 0;
  }
  if (slug === 'server') {
    publish(slug, await benchServer(Number(values.recoveries)));
    return 0;
  }
  if (slug === 'files') {
    publish(slug, benchFiles(rounds));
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
  if (!values.write) return;
  writeFileSync(benchmarks, replaceSection(readFileSync(benchmarks, 'utf8'), slug, section));
}

process.exitCode = await main();
process.exit();
