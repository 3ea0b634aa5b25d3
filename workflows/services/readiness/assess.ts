import type { InventoryActivities } from '../../../activities/admission/contract.ts';
import type { Ec2Activities } from '../../../activities/aws/ec2/contract.ts';
import type { EtcdActivities } from '../../../activities/etcd/cluster/contract.ts';
import type { ProtectionActivities } from '../../../activities/protection/contract.ts';
import type { VeleroActivities } from '../../../activities/velero/api/contract.ts';
import type { BackedBy, BackupActivities } from '../../../activities/velero/backup/contract.ts';
import { proxyReads } from '../../engine/direct-calls.ts';
import { previewPlan, previewWithFacts } from '../../engine/preview-plan.ts';
import { shortReadOptions, surveying, tryRead } from '../../engine/retries.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import type { RestoreFacts } from '../../scenarios/etcd-restore/model.ts';
import { scenario as etcdRestore } from '../../scenarios/etcd-restore/workflow.ts';
import { scenario as volumeRebind } from '../../scenarios/volume-rebind/workflow.ts';
import type { Proof } from './contract.ts';
import type { BackupPreviews, EtcdPreview, StoragePreview } from './facts.ts';

/**
 * Plans the recovery of one PVC per storage type as if its volume were lost. Permissions, keys, zones and policies are
 * the same for all PVCs of a type, and each plan takes a dozen calls.
 */
export async function previewVolumeRecoveries(
  cluster: string,
  backups: BackupPreviews,
  context: ScenarioContext,
): Promise<readonly StoragePreview[]> {
  const seen: StoragePreview[] = [];
  for (const [storage, claim] of chooseSamplePvcs(backups)) {
    context.report(`PVC ${claim}, as a sample of ${storage}`);
    const [namespace = '', pvc = ''] = claim.split('/');
    const input = { cluster, namespace, pvc, force: true, dryRun: true };
    seen.push({ storage, claim, plan: await tryRead(() => previewPlan(volumeRebind, input, context)) });
  }
  return seen;
}

/** The first PVC of each storage type that has an EBS snapshot in a backup. */
export function chooseSamplePvcs({ standing, backups }: BackupPreviews): ReadonlyMap<string, string> {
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

export function storageOf(backedBy: BackedBy): string {
  switch (backedBy.kind) {
    case 'csi':
      return backedBy.driver;
    case 'in-tree-ebs':
      return 'in-tree EBS';
    case 'other':
      return backedBy.plugin;
  }
}

/**
 * Plans a restore of the newest snapshot. As in every dry run, one host downloads it and restores it to a scratch
 * directory.
 */
export async function previewEtcdRestore(cluster: string, context: ScenarioContext): Promise<EtcdPreview> {
  let facts: RestoreFacts | null = null;
  const plan = await tryRead(() =>
    previewWithFacts(etcdRestore, { cluster, force: true, dryRun: true }, context, (seen) => {
      facts = seen;
    }),
  );
  return { plan, snapshot: snapshotOf(facts) };
}

/** The newest snapshot, even if the plan chose another. */
function snapshotOf(facts: RestoreFacts | null): EtcdPreview['snapshot'] {
  const [newest] = facts?.snapshots?.records ?? [];
  if (newest === undefined) return null;
  const { key, takenAt } = newest;
  const now = facts?.snapshot?.kind === 'good' && facts.snapshot.key === key;
  // An earlier successful test does not count if the snapshot is damaged now.
  const damaged = facts?.snapshot?.kind === 'bad';
  return { key, takenAt, tried: now ? 'now' : newest.tried === true && !damaged ? 'when it was taken' : 'never' };
}

/**
 * Drops malformed and future entries, because any Temporal client can supply the input. Null if no proofs were given.
 * `now` is in milliseconds since the epoch.
 */
export function parseReadinessProofs(given: unknown, now: number): readonly Proof[] | null {
  if (!Array.isArray(given)) return null;
  return given.filter((one: unknown) => isProof(one) && Date.parse(one.at) <= now);
}

function isProof(value: unknown): value is Proof {
  if (typeof value !== 'object' || value === null) return false;
  const { kind, name, at } = value as Partial<Record<keyof Proof, unknown>>;
  return (kind === 'namespace' || kind === 'claim') && typeof name === 'string' && typeof at === 'string';
}

export const { admitRecovery, readVeleroSettings } = proxyReads<InventoryActivities>(shortReadOptions);
export const { readControlPlane } = proxyReads<EtcdActivities>(shortReadOptions);
export const { readBackupStanding, readRestoreTests } = proxyReads<BackupActivities>(shortReadOptions);
export const { readVeleroHealth } = proxyReads<VeleroActivities>(shortReadOptions);
export const { readBackupSetup, readKeyStates } = proxyReads<ProtectionActivities>(shortReadOptions);
/** A large backup takes minutes to download. The next check is the real retry. */
export const { inspectBackup } = proxyReads<ProtectionActivities>({
  ...surveying,
  retry: { ...surveying.retry, maximumAttempts: 3 },
});
export const { findSnapshots } = proxyReads<Ec2Activities>(shortReadOptions);
