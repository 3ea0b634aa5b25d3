import { execFileSync } from 'node:child_process';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { readStoredRevision } from '../../../../../../activities/etcd/agent/data/facts.ts';
import { parseExactJson } from '../../../../../../activities/etcd/cluster/snapshot-record.ts';
import { renderRunbook } from '../../../../../../client/runbook/runbook.ts';
import { loadInventory } from '../../../../../../config/load.ts';
import { chooseRevisions } from '../../../../../../workflows/scenarios/etcd-restore/restore-all/snapshot-reasons.ts';
import { etcdFile } from '../../../../../worlds/etcd/etcd-file.ts';
import { hostFolder } from '../../../../../worlds/etcd/host-folder.ts';
import { commandsOf } from '../../../../../worlds/reader-of-runbook.ts';

const now = Date.parse('2026-06-01T00:00:00Z');

describe('the target revision', () => {
  it('never goes down over any series of restores, whichever snapshot is used and whether or not data can be read', () => {
    const restore = fc.record({
      // No restore is faster.
      secondsLater: fc.integer({ min: 15, max: 100_000 }),
      writesPerSecond: fc.integer({ min: 0, max: 20_000 }),
      snapshot: fc.nat(),
      readable: fc.boolean(),
    });
    // The second value is a cluster that the previous release restored twice.
    const start = fc.constantFrom<number>(943, 2_000_002_536);
    fc.assert(
      fc.property(start, fc.array(restore, { maxLength: 20 }), (first, restores) => {
        let [revision, time] = [first, now];
        const snapshots = [1, first];
        for (const { secondsLater, writesPerSecond, snapshot, readable } of restores) {
          time += secondsLater * 1000;
          revision += secondsLater * writesPerSecond;
          snapshots.push(revision);
          const { target } = chooseRevisions(
            [snapshots[snapshot % snapshots.length] ?? 0, readable ? revision : 0],
            time,
          );
          expect(target).toBeGreaterThan(revision);
          revision = target;
        }
      }),
    );
  });

  it('exceeds a known revision that is ahead of the clock', () => {
    expect(chooseRevisions([5, 2 ** 50], now)).toEqual({ highestKnown: 2 ** 50, target: 2 ** 50 + 1_000_000 });
  });

  it('ignores a number that only damage can produce', () => {
    expect(chooseRevisions([5, 2 ** 63], now)).toEqual(chooseRevisions([5], now));
  });

  it('has 15 digits, which agents of the previous release parse as a number', () => {
    expect(String(chooseRevisions([], now).target)).toHaveLength(15);
    expect(parseExactJson(`[${2 ** 52}]`)).toEqual([2 ** 52]);
  });

  it.each([0, 2 ** 50])('is the same in the runbook, with HIGHEST=%d', (highest) => {
    const inventory = loadInventory('config/rekindle.example.yaml');
    const [cluster = ''] = Object.entries(inventory.clusters).find(([, { kind }]) => kind === 'self-managed') ?? [];
    const runbook = renderRunbook({ inventory, cluster, inventorySha256: '', now }) ?? '';
    const blocks = commandsOf(runbook, 'restore etcd from a snapshot on all control-plane hosts');
    const choose = blocks.find((block) => block.includes('HIGHEST=0'))?.replace('HIGHEST=0', `HIGHEST=${highest}`);
    const restore = blocks
      .find((block) => block.includes('--initial-cluster-token'))
      ?.replaceAll('/var/lib/etcd', '/nonexistent');
    const script = `date() { echo ${now / 1000}; }; openssl() { echo token; }; mv() { :; }
sed() { if [ $# -gt 2 ]; then echo member; else command sed "$@"; fi; }
etcdutl() { if [ "$2" = status ]; then echo '{"hash":1,"revision":943,"totalKey":2}'; else echo "$*"; fi; }
eval "$(${choose}
)"
${restore?.replace(/^(ADDRESS_OF_\w+)=$/gm, '$1=host')}`;
    const bump = chooseRevisions([highest], now).target - 943;
    expect(execFileSync('bash', ['-c', script], { encoding: 'utf8' })).toContain(
      `--bump-revision ${bump} --mark-compacted`,
    );
  });
});

it('the stored revision is the highest of the db files on a host, damaged ones and that of a running member aside', async () => {
  const here = hostFolder();
  const store = (directory: string, revision: number) =>
    here.write(`etcd/${directory}/member/snap/db`, etcdFile([{ key: '/registry/a', revision }]));
  const read = (memberRuns = false) => readStoredRevision(here.at('etcd'), memberRuns);
  try {
    expect(await read()).toBeNull();
    store('.', 10);
    expect([await read(), await read(true)]).toEqual([10, null]);
    store('rekindle-r1/before-2026', 20);
    expect(await read()).toBe(20);
    store('by-hand-2026', 30);
    store('by-hand-2025', 2 ** 60);
    store('rekindle-r2/restored', 40);
    here.write('etcd/member/snap/db', 'damaged');
    expect(await read()).toBe(30);
  } finally {
    here.remove();
  }
});
