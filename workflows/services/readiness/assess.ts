import { proxyActivities } from '@temporalio/workflow';
import type { InventoryActivities } from '../../../activities/admission/contract.ts';
import type { Ec2Activities } from '../../../activities/aws/ec2/contract.ts';
import type { EtcdActivities } from '../../../activities/etcd/cluster/contract.ts';
import type { BackedBy, BackupActivities } from '../../../activities/velero/backup/contract.ts';
import { previewPlan } from '../../engine/preview-plan.ts';
import { asked, soon } from '../../engine/retries.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import type { RestoreFacts } from '../../scenarios/etcd-restore/part.ts';
import { scenario as etcdRestore } from '../../scenarios/etcd-restore/part.ts';
import { scenario as volumeRebind } from '../../scenarios/volume-rebind/part.ts';
import type { Proof } from './contract.ts';
import type { SeenBackups, SeenEtcd, SeenStorage } from './facts.ts';

/**
 * Plans the recovery of one claim of each kind of storage as if its volume were lost: rights, keys, zones and policies are the same for all
 * on it, and a plan takes a dozen calls, which a thousand claims would make too many.
 */
export async function seeStorage(
  cluster: string,
  backups: SeenBackups,
  context: ScenarioContext,
): Promise<readonly SeenStorage[]> {
  const seen: SeenStorage[] = [];
  for (const [storage, claim] of examples(backups)) {
    context.report(`claim ${claim}, as an example of ${storage}`);
    const [namespace = '', pvc = ''] = claim.split('/');
    const input = { cluster, namespace, pvc, force: true, dryRun: true };
    seen.push({ storage, claim, plan: await asked(() => previewPlan(volumeRebind, input, context)) });
  }
  return seen;
}

/** The first claim of each kind of storage that a backup has as a snapshot of EC2. Pure. */
export function examples({ standing, backups }: SeenBackups): ReadonlyMap<string, string> {
  const saved = new Set(
    backups.flatMap(({ volumes }) =>
      (volumes.kind === 'answer' ? volumes.answer : [])
        .filter(({ handle, succeeded }) => succeeded && handle?.startsWith('snap-'))
        .map(({ namespace, claim }) => `${namespace}/${claim}`),
    ),
  );
  const found = new Map<string, string>();
  for (const { namespace, name, phase, volume } of standing.claims) {
    const claim = `${namespace}/${name}`;
    if (phase !== 'Bound' || volume === null || !saved.has(claim)) continue;
    const storage = storageOf(volume.backedBy);
    if (!found.has(storage)) found.set(storage, claim);
  }
  return found;
}

function storageOf(backedBy: BackedBy): string {
  switch (backedBy.kind) {
    case 'csi':
      return backedBy.driver;
    case 'in-tree-ebs':
      return 'in-tree EBS';
    case 'other':
      return backedBy.plugin;
  }
}

/** Plans a return to the newest snapshot, which one of the hosts downloads and restores beside its data, as every dry run does. */
export async function seeEtcd(cluster: string, context: ScenarioContext): Promise<SeenEtcd> {
  let facts: RestoreFacts | null = null;
  const plan = await asked(() =>
    previewPlan(etcdRestore, { cluster, force: true, dryRun: true }, context, (seen) => {
      facts = seen;
    }),
  );
  return { plan, snapshot: snapshotOf(facts) };
}

/** The newest, whether or not it is the one that the plan could take. */
function snapshotOf(facts: RestoreFacts | null): SeenEtcd['snapshot'] {
  const [newest] = facts?.snapshots?.records ?? [];
  if (newest === undefined) return null;
  const { key, takenAt } = newest;
  const now = facts?.snapshot?.kind === 'good' && facts.snapshot.key === key;
  // What was tried then and is damaged now proves nothing any more.
  const damaged = facts?.snapshot?.kind === 'bad';
  return { key, takenAt, tried: now ? 'now' : newest.tried === true && !damaged ? 'when it was taken' : 'never' };
}

/**
 * The input as far as it can be one: whoever may write to Temporal may start a look. What is not a proof, or lies in the future, is none;
 * null where nobody asked. Pure; `now` in milliseconds since the epoch.
 */
export function acceptedProofs(given: unknown, now: number): readonly Proof[] | null {
  if (!Array.isArray(given)) return null;
  return given.filter((one: unknown) => isProof(one) && Date.parse(one.at) <= now);
}

function isProof(value: unknown): value is Proof {
  if (typeof value !== 'object' || value === null) return false;
  const { kind, name, at } = value as Partial<Record<keyof Proof, unknown>>;
  return (kind === 'namespace' || kind === 'claim') && typeof name === 'string' && typeof at === 'string';
}

export const { admitRecovery, readVeleroSettings } = proxyActivities<InventoryActivities>(soon);
export const { readControlPlane } = proxyActivities<EtcdActivities>(soon);
export const { readBackupStanding, readRestoreTests, readSavedVolumes } = proxyActivities<BackupActivities>(soon);
export const { findSnapshots } = proxyActivities<Ec2Activities>(soon);
