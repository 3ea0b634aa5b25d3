/** The baseline: a script that types the runbook's commands, with no time for reading or deciding. */
import { join } from 'node:path';
import { renderRunbook } from '../../../client/runbook/runbook.ts';
import { loadInventory } from '../../../config/load.ts';
import { binariesDirectory } from '../../../sandbox/parts/binaries-directory.ts';
import type { Sandbox } from '../../../sandbox/sandbox.ts';
import { restoreSnapshotByHand } from '../../worlds/etcd/etcd-by-hand.ts';
import { type Answers, commandsOf, follow } from '../../worlds/reader-of-runbook.ts';
import type { Outage, RtoCase } from './cases.ts';

export async function followRunbook(sandbox: Sandbox, { losesEtcd }: RtoCase, outage: Outage): Promise<void> {
  const inventory = loadInventory(sandbox.inventoryPath);
  const runbook = renderRunbook({ inventory, cluster: 'prod', inventorySha256: '', now: 0 }) ?? '';
  const env = { ...sandbox.env, PATH: `${binariesDirectory(sandbox.context)}:${process.env.PATH}` };
  const desk = { folder: join(sandbox.dir, 'runbook'), env, expected: /NotFound/ };
  const type = (title: string, answers: Answers, blocks?: number) =>
    follow(commandsOf(runbook, title).slice(0, blocks), answers, desk);
  if (losesEtcd) await restoreSnapshotByHand(sandbox, desk);
  for (const NODE of outage.deadNodes) {
    // Where Auto Scaling replaces the instance, only the steps up to the taint are left.
    if (outage.launchedAt === undefined) await type('a dead worker node', { NODE });
    else await type('pods on a stopped node that is not replaced', { NODE }, 3);
  }
  for (const { namespace, claim, name } of outage.lostVolumes) {
    await type('the PVC still exists, and its EBS volume is lost', {
      ...{ NAMESPACE: namespace, CLAIM: claim, WORKLOAD: `deployment/${name}` },
      SNAPSHOT: (shown) => shown.match(/snap-[0-9a-f]+/g)?.at(-1) ?? '',
    });
  }
}
