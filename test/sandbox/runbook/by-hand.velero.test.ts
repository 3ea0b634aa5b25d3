import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { renderRunbook } from '../../../client/runbook/runbook.ts';
import { loadInventory } from '../../../config/load.ts';
import { binariesDirectory, linkParts } from '../../../sandbox/parts/binaries-directory.ts';
import { type ClusterAccess, openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { readOrders } from '../../../sandbox/seed/orders-table.ts';
import { podDatabase } from '../../../sandbox/seed/pod-database.ts';
import { removeNamespace } from '../../../sandbox/seed/remove-namespace.ts';
import { deployDatabase, type Workload } from '../../../sandbox/seed/workloads.ts';
import * as namespaceRestore from '../../../workflows/scenarios/namespace-restore/contract.ts';
import * as volumeRebind from '../../../workflows/scenarios/volume-rebind/contract.ts';
import { type Answers, commandsOf, follow } from '../../worlds/reader-of-runbook.ts';
import { openRecoveryGround, type RecoveryGround, resultOf } from '../../worlds/recovery-in-namespace.ts';
import { deleteNamespace, openPort } from '../../worlds/restores/restore-world.ts';
import { plainBackup } from '../../worlds/restores/velero-world.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

const sandbox = sharedSandbox();
const namespace = 'by-hand';
let prod: ClusterAccess;
let ground: RecoveryGround;
let database: Workload;
let runbook: string;

beforeAll(async () => {
  prod = await openCluster(sandbox.context);
  await linkParts(sandbox.context, ['kubectl', 'aws', 'jq']);
  const inventory = loadInventory(sandbox.inventoryPath);
  runbook = renderRunbook({ inventory, cluster: 'prod', inventorySha256: '', now: 0 }) ?? '';
  ground = await openRecoveryGround(sandbox, 'by-hand');
  database = await deployDatabase(prod, { namespace, rows: 50 });
});

afterAll(async () => {
  await ground?.close();
  if (prod !== undefined) await removeNamespace(prod, namespace);
});

function byHand(title: string, answers: Answers): Promise<string> {
  const env = { ...sandbox.env, PATH: `${binariesDirectory(sandbox.context)}:${process.env.PATH}` };
  const folder = join(sandbox.dir, 'by-hand', title.replaceAll(/\W+/g, '-'));
  return follow(
    commandsOf(runbook, title),
    { NAMESPACE: namespace, NAMESPACES: namespace, ...answers },
    { folder, env, expected: /InvalidVolume\.NotFound/ },
  );
}

const rows = () => readOrders(podDatabase(sandbox.context, { cluster: 'prod', namespace, name: 'db-0' }));
const newest = (pattern: RegExp) => (shown: string) => shown.match(pattern)?.at(-1) ?? '';

describe('the commands of the runbook alone, as somebody types them, bring back', () => {
  it('a lost namespace, and namespace-restore finds nothing missing', async () => {
    const backup = `by-hand-${Date.now()}`;
    await plainBackup(prod, backup, { includedNamespaces: [namespace] });
    await deleteNamespace(openPort(sandbox), namespace);
    await byHand('restore a namespace from a Velero backup', { BACKUP: backup });
    await expect.poll(() => rows().catch(() => null), { timeout: 120_000, interval: 1_000 }).toEqual(database.table);
    const input = { cluster: 'prod', backup, namespaces: [namespace] };
    const again = await ground.start(namespaceRestore.workflowType, namespaceRestore.workflowId(input), input);
    expect(await resultOf(again)).toMatchObject({ status: 'nothing-to-do' });
  });

  it('a lost volume, and volume-rebind finds nothing left to do', async () => {
    const pvc = 'data-db-0';
    await sandbox.break('volume-deleted', { namespace, pvc });
    await byHand('the PVC still exists, and its EBS volume is lost', {
      CLAIM: pvc,
      SNAPSHOT: newest(/snap-[0-9a-f]+/g),
      WORKLOAD: 'statefulset/db',
    });
    expect(await rows()).toEqual(database.table);
    const input = { cluster: 'prod', namespace, pvc };
    const again = await ground.start(volumeRebind.workflowType, volumeRebind.workflowId(input), input);
    expect(await resultOf(again)).toMatchObject({ status: 'nothing-to-do' });
  });
});
