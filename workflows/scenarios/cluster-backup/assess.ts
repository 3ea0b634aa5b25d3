import { patched } from '@temporalio/workflow';
import type { BackupPolicyFacts } from '../../../activities/admission/contract.ts';
import type { SavedVolume } from '../../../activities/velero/backup/contract.ts';
import type { Admitted } from '../../../contracts/recovery/input.ts';
import { asked } from '../../engine/retries.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import { listKastenPoints } from '../../shared/restore-points/proxies.ts';
import { savedByCovering, seeCopies } from '../../shared/restore-points/see-copies.ts';
import { judgeHealth } from '../../shared/velero/judge-health.ts';
import type { ClusterBackupInput } from './contract.ts';
import type { BackupFacts, KastenFacts } from './model.ts';
import {
  findSnapshots,
  limits,
  readBackupPolicy,
  readBackupStanding,
  readSavedVolumes,
  readVeleroHealth,
  readVeleroInstallation,
} from './proxies.ts';
import { snapshotsOf } from './safeguards.ts';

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
  // Runs of earlier releases did not query other backup tools.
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

/** The EBS snapshots of these volumes that EC2 reports as completed. */
async function completed(region: string, volumes: readonly SavedVolume[]): Promise<string[]> {
  const snapshotHandles = snapshotsOf(volumes);
  if (snapshotHandles.length === 0) return [];
  const { candidates } = await findSnapshots({ region, snapshotHandles });
  return candidates.filter(({ state }) => state === 'completed').map(({ snapshotId }) => snapshotId);
}
