import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { reportQuery } from '../../../contracts/recovery/messages.ts';
import { ensurePart } from '../../../sandbox/parts/ensure-part.ts';
import { podDatabase } from '../../../sandbox/seed/pod-database.ts';
import { removeNamespace } from '../../../sandbox/seed/remove-namespace.ts';
import { workflowId, workflowType } from '../../../workflows/scenarios/consistency-check/contract.ts';
import { databaseWorld } from '../../worlds/claim-world.ts';
import { resultOf } from '../../worlds/recovery-in-namespace.ts';
import type { BenchGround } from '../bench-ground.ts';
import { peakResidentBytes } from '../etcd-restore/memory.ts';

const namespace = 'full-scan';

/** Reads 2 GiB of rows with a primary key, by a consistency-check and by pg_amcheck. Returns the sentence for the page. */
export async function measureFullScan(ground: BenchGround): Promise<string> {
  await databaseWorld(ground.access, namespace, { snapshot: 'none' });
  const { socketDirectory } = podDatabase(ground.sandbox.context, { cluster: 'prod', namespace, name: 'db-0' });
  const { path: binaries } = await ensurePart('postgresql');
  const client = (program: string, ...args: string[]) =>
    promisify(execFile)(join(binaries, program), ['-h', socketDirectory, '-U', 'postgres', ...args]);
  const scan = async () => {
    const input = { cluster: 'prod', namespace, approval: 'automatic' };
    const handle = await ground.start(workflowType, workflowId(input), input);
    const result = await resultOf(handle);
    if (result.status !== 'recovered') throw new Error(`the scan ended ${JSON.stringify(result)}`);
    const [{ startedAt, endedAt }] = (await handle.query(reportQuery)).steps;
    return {
      seconds: (endedAt - startedAt) / 1000,
      peakMiB: Math.round(peakResidentBytes(ground.worker().pid) / 1024 ** 2),
    };
  };
  const small = await scan();
  const statements = [
    'create unlogged table history as select n, repeat(md5(n::text), 15) as note from generate_series(1, 3900000) n',
    'alter table history add primary key (n)',
    'vacuum freeze analyze',
  ];
  await client('psql', ...statements.flatMap((one) => ['-c', one]));
  const large = await scan();
  const began = performance.now();
  await client('pg_amcheck', '--install-missing', '--database=postgres');
  const ownTool = (performance.now() - began) / 1000;
  await removeNamespace(ground.access, namespace);
  return (
    `A full scan of 2 GiB of cached rows takes ${large.seconds.toFixed(1)} s, **${(large.seconds / ownTool).toFixed(2)}** times as long as \`pg_amcheck\`. ` +
    `The worker's peak is ${small.peakMiB} MiB after a scan of 50 rows, and ${large.peakMiB} MiB after this one.`
  );
}
