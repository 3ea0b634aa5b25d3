import { patched } from '@temporalio/workflow';
import type { SavedVolume } from '../../activities/backups/contract.ts';
import type { BackupPolicyFacts } from '../../activities/inventory/contract.ts';
import type { Admitted } from '../../contracts/recovery/input.ts';
import { listKastenPoints } from '../backups/proxies.ts';
import { savedByCovering } from '../backups/saved-by-covering.ts';
import { seeCopies } from '../backups/see-copies.ts';
import { asked } from '../recovery/asked.ts';
import type { ScenarioContext } from '../recovery/scenario.ts';
import { judgeHealth } from '../velero/judge-health.ts';
import type { ClusterBackupInput } from './contract.ts';
import type { BackupFacts, KastenFacts } from './facts.ts';
import {
  findSnapshots,
  limits,
  readBackupPolicy,
  readBackupStanding,
  readSavedVolumes,
  readVeleroHealth,
  readVeleroInstallation,
} from './proxies.ts';
import { snapshotsOf } from './settled-snapshots.ts';

export async function assess(
  { input, settings }: Admitted<ClusterBackupInput>,
  { recoveryId, workflowId }: ScenarioContext,
): Promise<BackupFacts | KastenFacts> {
  const { cluster, policy: name = 'default' } = input;
  const holder = { recoveryId, workflowId };
  const policy = await readBackupPolicy({ cluster, policy: name });
  if (policy.kasten !== undefined) return assessKasten(cluster, policy, policy.kasten);
  const place = { cluster, veleroNamespace: policy.veleroNamespace };
  const health = await readVeleroHealth({ ...place, ...holder, limitSeconds: limits.health });
  const none = { policy, health, installation: null, standing: null, saved: {}, completedSnapshots: [] };
  if (judgeHealth(health, { cluster, location: null, access: 'write' }).kind === 'ill') return none;
  const [installation, standing] = await Promise.all([readVeleroInstallation(place), readBackupStanding(place)]);
  const saved = await savedByCovering(standing, (backup) => readSavedVolumes({ ...place, ...holder, backup }));
  const completedSnapshots = await completed(
    settings.region,
    Object.values(saved).flatMap((volumes) => volumes ?? []),
  );
  const facts = { policy, health, installation, standing, saved, completedSnapshots };
  // Runs that began before the other tools were asked go on without them.
  if (!patched('cluster-backup-copies')) return facts;
  const { claims, namespaces } = standing;
  return { ...facts, copies: await seeCopies({ place, velero: true, settings, claims, saved, namespaces }) };
}

async function assessKasten(
  cluster: string,
  policy: BackupPolicyFacts,
  { policy: own, importInto }: NonNullable<BackupPolicyFacts['kasten']>,
): Promise<KastenFacts> {
  const wanted = [{ cluster, policy: own }, ...(importInto === null ? [] : [importInto])];
  const runs = wanted.map(async (run) => ({
    ...run,
    seen: await asked(() => listKastenPoints({ cluster: run.cluster })),
  }));
  return { policy, runs: await Promise.all(runs) };
}

/** Of the snapshots of EC2 that backups name, those that EC2 has as completed. */
async function completed(region: string, volumes: readonly SavedVolume[]): Promise<string[]> {
  const snapshotHandles = snapshotsOf(volumes);
  if (snapshotHandles.length === 0) return [];
  const { candidates } = await findSnapshots({ region, snapshotHandles });
  return candidates.filter(({ state }) => state === 'completed').map(({ snapshotId }) => snapshotId);
}
