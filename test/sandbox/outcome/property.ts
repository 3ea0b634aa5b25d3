/** For generated applications and faults: a result is good exactly if the application works on its data. `PROPERTY_SEEDS=100-199` chooses the seeds. */
import { randomBytes } from 'node:crypto';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { approveUpdate, cancelUpdate, progressQuery } from '../../../contracts/recovery/messages.ts';
import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import { volumeRoots } from '../../../sandbox/controllers/volume-roots.ts';
import { ensurePart } from '../../../sandbox/parts/ensure-part.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { type ClusterAccess, openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { deployApplication, injectFault, removeApplication } from '../../property/application.ts';
import { type Case, generateCase, listPvcs } from '../../property/generate-case.ts';
import { type Application, listDefects } from '../../property/oracle.ts';
import { openRecoveryGround, type RecoveryGround, type StartedRecovery } from '../../worlds/recovery-in-namespace.ts';
import { plainBackup } from '../../worlds/restores/velero-world.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

const sandbox = sharedSandbox();
const suffix = randomBytes(2).toString('hex');
/** A run that still waits after this time is cancelled: it has not claimed success. */
const patienceMs = 200_000;
let access: ClusterAccess;
let ground: RecoveryGround;

function start({ scenario, pvc }: Case, namespace: string): Promise<StartedRecovery> {
  const common = { cluster: 'prod', approval: 'automatic' };
  const id = `${scenario}/prod/${namespace}`;
  if (scenario === 'volume-rebind') return ground.start('volumeRebind', `${id}/${pvc}`, { ...common, namespace, pvc });
  const scoped = { ...common, namespaces: [namespace] };
  return scenario === 'cluster-recovery'
    ? ground.start('clusterRecovery', id, { ...scoped, layers: ['data', 'applications'] })
    : ground.start('namespaceRestore', id, { ...scoped, backup: namespace });
}

/** As an operator who approves every plan. */
function approveToEnd(handle: StartedRecovery): Promise<RecoveryResult> {
  const deadline = Date.now() + patienceMs;
  const advance = async () => {
    const { result, standstill, plan } = await handle.query(progressQuery);
    if (result !== null) return result;
    if (standstill === 'needs-operator' || Date.now() > deadline) {
      await handle.executeUpdate(cancelUpdate, { args: [{ actor: 'property-test' }] });
    } else if (standstill === 'awaiting-approval' && plan !== null) {
      const approval = { actor: 'property-test', planHash: plan.hash, decision: 'approve' } as const;
      await handle.executeUpdate(approveUpdate, { args: [approval] });
    }
    return false;
  };
  return waitFor(`the end of ${handle.workflowId}`, advance, { timeoutMs: patienceMs + 120_000, intervalMs: 1_000 });
}

async function runCase(generated: Case) {
  const { seed, workloads, faults, scenario, pvc } = generated;
  const namespace = `property-${seed}-${suffix}`;
  try {
    const application: Application = {
      kubectl: [(await ensurePart('kubectl')).path, '--kubeconfig', sandbox.kubeconfigPath, '--context', 'prod'],
      namespace,
      volumeRoot: volumeRoots(sandbox.context).ebs,
      marks: await deployApplication(access, namespace, generated),
    };
    const works = async () => (await listDefects(application, workloads)).length === 0;
    await waitFor(`the application in ${namespace}`, works, { timeoutMs: 120_000, intervalMs: 1_000 });
    if (scenario === 'namespace-restore') await plainBackup(access, namespace, { includedNamespaces: [namespace] });
    for (const fault of faults) await injectFault(access, namespace, generated, fault);
    const result = await approveToEnd(await start(generated, namespace));
    const inScope = scenario === 'volume-rebind' ? workloads.filter((one) => listPvcs(one).includes(pvc)) : workloads;
    const defects = await listDefects(application, inScope);
    const isGood = result.status === 'recovered' || result.status === 'nothing-to-do';
    const evidence = JSON.stringify({ generated, result, defects });
    console.log(
      `seed ${seed}: ${scenario} after [${faults.map(({ type }) => type)}]: ${result.status}, ${defects.length} defects`,
    );
    if (isGood) expect(defects, evidence).toEqual([]);
    if (defects.length === 0) expect(isGood, evidence).toBe(true);
    if (faults.length === 0) expect(result.status, evidence).toBe('nothing-to-do');
    return { result, defects };
  } finally {
    await removeApplication(access, namespace);
  }
}

/** The seeds are divided among three files, so that each fits into a shard. */
export function testThirdOfSeeds(third: 1 | 2 | 3): void {
  const [first = 1, last = first] = (process.env.PROPERTY_SEEDS ?? '1-60').split('-').map(Number);
  const all = Array.from({ length: last - first + 1 }, (_, index) => first + index);
  const size = Math.ceil(all.length / 3);
  const ended: Awaited<ReturnType<typeof runCase>>[] = [];

  beforeAll(async () => {
    access = await openCluster(sandbox.context);
    ground = await openRecoveryGround(sandbox, `property-${suffix}`);
  });
  afterAll(() => ground?.close());

  it.concurrent.each(all.slice((third - 1) * size, third * size))(
    'holds for seed %i',
    { timeout: 900_000 },
    async (seed) => {
      ended.push(await runCase(generateCase(seed)));
    },
  );

  it.runIf(process.env.PROPERTY_SEEDS === undefined)('the seeds had recovered and broken applications', () => {
    expect(ended.filter(({ result }) => result.status === 'recovered')).not.toEqual([]);
    expect(ended.filter(({ defects }) => defects.length > 0)).not.toEqual([]);
  });
}
