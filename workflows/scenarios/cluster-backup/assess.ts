import type { BackupPolicyFacts } from '../../../activities/admission/contract.ts';
import type { SettledSnapshots } from '../../../activities/aws/ec2/contract.ts';
import type { SavedVolume } from '../../../activities/velero/backup/contract.ts';
import type { Admitted } from '../../../contracts/recovery/input.ts';
import { tryRead } from '../../engine/retries.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import { listVolumeCopies, readBackupVolumeInfo } from '../../shared/restore-points/list-volume-copies.ts';
import { listKastenPoints } from '../../shared/restore-points/proxies.ts';
import { evaluateVeleroHealth } from '../../shared/velero/health.ts';
import type { ClusterBackupInput } from './contract.ts';
import type { BackupFacts, KastenFacts, OffsiteFacts } from './model.ts';
import {
  findSnapshots,
  limits,
  readBackupPolicy,
  readBackupStanding,
  readOffsiteTargets,
  readSavedVolumes,
  readVeleroHealth,
  readVeleroInstallation,
} from './proxies.ts';
import { snapshotsOf } from './safeguards.ts';

export async function assess(
  { input, settings }: Admitted<ClusterBackupInput>,
  { recoveryId, workflowId }: ScenarioContext,
): Promise<BackupFacts | KastenFacts | OffsiteFacts> {
  const { cluster, policy: name = 'default' } = input;
  const holder = { recoveryId, workflowId };
  const policy = await readBackupPolicy({ cluster, policy: name });
  const offsite = policy.hasCopies ? await readOffsiteTargets({ cluster, policy: name }) : [];
  if (input.copyOnly) return { copyOnly: true, policy, offsite };
  if (policy.kasten !== undefined) return assessKasten(cluster, policy, policy.kasten);
  const place = { cluster, veleroNamespace: policy.veleroNamespace };
  const health = await readVeleroHealth({ ...place, ...holder, limitSeconds: limits.health });
  const none = { policy, health, installation: null, standing: null, saved: {}, completedSnapshots: [] };
  if (evaluateVeleroHealth(health, { cluster, location: null, access: 'write' }).kind === 'ill') return none;
  const [installation, standing] = await Promise.all([readVeleroInstallation(place), readBackupStanding(place)]);
  const saved = await readBackupVolumeInfo(standing, (backup) => readSavedVolumes({ ...place, ...holder, backup }));
  const { completed: completedSnapshots } = await readSnapshotStates(
    settings.region,
    Object.values(saved).flatMap((volumes) => volumes ?? []),
  );
  const facts = {
    policy,
    health,
    installation,
    standing,
    saved,
    completedSnapshots,
    ...(offsite.length > 0 && { offsite }),
  };
  const { claims, namespaces } = standing;
  return { ...facts, copies: await listVolumeCopies({ place, velero: true, settings, claims, saved, namespaces }) };
}

async function assessKasten(
  cluster: string,
  policy: BackupPolicyFacts,
  { policy: own, importInto }: NonNullable<BackupPolicyFacts['kasten']>,
): Promise<KastenFacts> {
  const wanted = [{ cluster, policy: own }, ...(importInto === null ? [] : [importInto])];
  const runs = wanted.map(async (run) => ({
    ...run,
    seen: await tryRead(() => listKastenPoints({ cluster: run.cluster })),
  }));
  return { policy, runs: await Promise.all(runs) };
}

interface SnapshotStates extends SettledSnapshots {
  /** EC2 also reports these as completed. */
  readonly archived: readonly string[];
}

/** The EBS snapshots of these volumes that EC2 reports as completed, pending or archived. */
export async function readSnapshotStates(region: string, volumes: readonly SavedVolume[]): Promise<SnapshotStates> {
  const snapshotHandles = snapshotsOf(volumes);
  if (snapshotHandles.length === 0) return { completed: [], pending: [], archived: [] };
  const { candidates } = await findSnapshots({ region, snapshotHandles });
  const listIds = (wanted: string) => candidates.filter(({ state }) => state === wanted).map((one) => one.snapshotId);
  const archived = candidates.filter(({ storageTier }) => storageTier === 'archive').map((one) => one.snapshotId);
  return { completed: listIds('completed'), pending: listIds('pending'), archived };
}
