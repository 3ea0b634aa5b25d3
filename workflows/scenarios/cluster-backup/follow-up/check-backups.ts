/** Checks the backups of one pass as cluster-backup checks its own, and reads each at most once. */

import type { BackupPolicyFacts } from '../../../../activities/admission/contract.ts';
import type { VeleroTarget } from '../../../../activities/velero/api/contract.ts';
import type { SavedVolume, ScopeClaim, VeleroInstallation } from '../../../../activities/velero/backup/contract.ts';
import type { PolicyBackup } from '../../../../activities/velero/follow-up/contract.ts';
import type { RecoveryIdentity } from '../../../../contracts/recovery/identity.ts';
import type { Evidence } from '../../../../contracts/recovery/result.ts';
import type { Code } from '../../../../errors/codes.ts';
import { failureFacts } from '../../../engine/failure.ts';
import { verifyAll } from '../../../engine/verify.ts';
import { readSnapshotStates } from '../assess.ts';
import { routeOf } from '../decide.ts';
import type { BackupStepState } from '../model.ts';
import { readBackupOutcome, readBackupStanding, readVeleroInstallation } from '../proxies.ts';
import { savedClaims } from '../safeguards.ts';
import { listContentChecks } from '../verify.ts';
import { listExpectedClaims, listProtectedClaims, mayStillUpload } from './decide.ts';
import type { CheckedBackup } from './model.ts';

/** These are faults of one backup. Any other error may pass, so the next pass reads the backup again. */
const damageCodes: readonly Code[] = ['velero-file-missing', 'velero-file-damaged', 'not-found'];
/** Per backup, so that a plan fits into a Temporal payload. */
const maxEvidence = 10;

type Content = (BackupStepState & { readonly archived: readonly string[] }) | { readonly damage: string };

export class BackupChecker {
  readonly #place: VeleroTarget;
  readonly #identity: RecoveryIdentity;
  readonly #policy: BackupPolicyFacts;
  readonly #region: string;
  readonly #contents = new Map<string, Content>();
  #claims: readonly ScopeClaim[] | undefined;
  #installation: VeleroInstallation | undefined;

  constructor(cluster: string, policy: BackupPolicyFacts, region: string, identity: RecoveryIdentity) {
    this.#place = { cluster, veleroNamespace: policy.veleroNamespace };
    this.#identity = identity;
    this.#policy = policy;
    this.#region = region;
  }

  /** The PVCs that the policy protects now. */
  async listClaims(): Promise<readonly ScopeClaim[]> {
    this.#claims ??= listProtectedClaims(
      this.#policy,
      (await readBackupStanding({ ...this.#place, withoutVelero: true })).claims,
    );
    return this.#claims;
  }

  /** The usable copies in a backup, by `namespace/name` of the PVC. */
  async listUsable(backup: string): Promise<ReadonlyMap<string, SavedVolume>> {
    const content = await this.#read(backup);
    return 'damage' in content ? new Map() : savedClaims(content);
  }

  /** The usable copies that can be restored now. An archived snapshot takes up to 72 hours. */
  async listTestable(backup: string): Promise<ReadonlyMap<string, SavedVolume>> {
    const content = await this.#read(backup);
    if ('damage' in content) return new Map();
    return new Map([...savedClaims(content)].filter(([, { handle }]) => !content.archived.includes(handle ?? '')));
  }

  /** Null while its snapshots are uploading. */
  async check(backup: PolicyBackup, now: number): Promise<CheckedBackup | null> {
    const { name, uid } = backup;
    const content = await this.#read(name);
    if ('damage' in content) return describeUnread(backup, 'disproved', content.damage);
    if (content.pendingSnapshots?.length && mayStillUpload(backup, now)) return null;
    this.#installation ??= await readVeleroInstallation(this.#place);
    const installation = this.#installation;
    const { namespaces, fileSystemVolumes } = this.#policy;
    const expected = listExpectedClaims(await this.listClaims(), backup);
    const claims = expected.map((claim) => routeOf(claim, installation, fileSystemVolumes));
    const { evidence } = await verifyAll(listContentChecks({ namespaces: namespaces ?? [], claims }, content));
    const shown = evidence.filter(({ outcome }, index) => index === 0 || outcome !== 'proved');
    return { name, uid, evidence: shown.slice(0, maxEvidence) };
  }

  async #read(name: string): Promise<Content> {
    const content = this.#contents.get(name) ?? (await this.#download(name));
    this.#contents.set(name, content);
    return content;
  }

  async #download(name: string): Promise<Content> {
    try {
      const outcome = await readBackupOutcome({ ...this.#place, ...this.#identity, name });
      const { completed, pending, archived } = await readSnapshotStates(this.#region, outcome.volumes);
      return { attempt: 1, outcome, completedSnapshots: completed, pendingSnapshots: pending, archived, gone: [] };
    } catch (error) {
      const { code, message } = failureFacts(error);
      if (!damageCodes.includes(code)) throw error;
      return { damage: message };
    }
  }
}

export function describeUnread(
  { name, uid }: PolicyBackup,
  outcome: 'disproved' | 'unknown',
  detail: string,
): CheckedBackup {
  const evidence: Evidence = {
    claim: 'restored',
    target: `Backup ${name}`,
    source: 'BackupResourceList, BackupResults, BackupVolumeInfos',
    outcome,
    detail,
    next: 'Check Velero’s storage location and the lifecycle rules of its bucket, and take a new backup.',
  };
  return { name, uid, evidence: [evidence] };
}
