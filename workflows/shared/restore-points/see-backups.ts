import type { VeleroHealth, VeleroPlace } from '../../../activities/velero/api/contract.ts';
import { takesNamespace } from '../../../contracts/backup-scope.ts';
import { ownIdentity } from '../../engine/read-only-workflow.ts';
import { type Asked, asked } from '../../engine/retries.ts';
import type { BackupsInput, ClusterBackups, RestoreProof } from './contract.ts';
import type { PointFacts, VeleroFacts } from './found-point.ts';
import { judgeBackups } from './judge-backups.ts';
import {
  admitRecovery,
  healthSeconds,
  readBackupStanding,
  readSavedVolumes,
  readVeleroHealth,
  readVeleroSettings,
} from './proxies.ts';
import { savedByCovering, seeCopies } from './see-copies.ts';

export async function seeBackups(input: BackupsInput, report: (what: string) => void): Promise<ClusterBackups> {
  const { cluster, namespace = null, claim = null } = input;
  // The settings that any recovery of the cluster has.
  const { settings } = await admitRecovery({ slug: 'cluster-recovery', input: { cluster, dryRun: true } });
  const { veleroNamespace } = await readVeleroSettings({ cluster });
  const place = { cluster, veleroNamespace };
  report('Velero');
  const health = await asked(() => readVeleroHealth({ ...place, ...ownIdentity(), limitSeconds: healthSeconds }));
  const velero = await seeVelero(place, health, namespace);
  report('the copies of volumes');
  const { claims, namespaces } = velero.standing;
  const copies = await seeCopies({
    ...{ place, velero: !isAbsent(health), settings, claims, saved: velero.saved },
    // One that is gone may be what is looked for.
    namespaces: namespace === null ? namespaces : [namespace],
  });
  const facts: PointFacts = { ...velero, ...copies };
  // Temporal's clock may be a little behind that of whoever listed them.
  const proofs = acceptedProofs(input.proofs, Date.now() + 60_000);
  return judgeBackups({ cluster, namespace, claim }, { facts, health, proofs }, Date.now());
}

/** Only what concerns the namespace; null: all. Throws where the API server does not answer: then nobody knows which claims there are. */
async function seeVelero(
  place: VeleroPlace,
  health: Asked<VeleroHealth>,
  namespace: string | null,
): Promise<VeleroFacts> {
  const withoutVelero = isAbsent(health);
  const whole = await readBackupStanding({ ...place, ...(withoutVelero && { withoutVelero }) });
  const standing =
    namespace === null
      ? whole
      : {
          namespaces: [namespace],
          claims: whole.claims.filter((claim) => claim.namespace === namespace),
          schedules: whole.schedules,
          backups: whole.backups.filter(({ namespaces }) => takesNamespace(namespaces, namespace)),
        };
  const answers = health.kind === 'answer' && health.answer.server !== null;
  const read = async (backup: string) => {
    // It alone signs the address of its files, and each wait for that would take a minute.
    if (!answers) throw new Error('Velero does not answer');
    return readSavedVolumes({ ...place, ...ownIdentity(), backup });
  };
  return {
    standing,
    locations: health.kind === 'answer' ? { kind: 'answer', answer: health.answer.locations } : health,
    saved: await savedByCovering(standing, read),
  };
}

function isAbsent(health: Asked<VeleroHealth>): boolean {
  return health.kind === 'answer' && (health.answer.absent ?? null) !== null;
}

/**
 * The input as far as it can be one: whoever may write to Temporal may start a look. What lies in the future is none. Empty where nobody asked.
 * Pure; `now` in milliseconds since the epoch.
 */
export function acceptedProofs(given: unknown, now: number): readonly RestoreProof[] {
  return Array.isArray(given) ? given.filter((one: unknown) => isProof(one) && Date.parse(one.at) <= now) : [];
}

function isProof(value: unknown): value is RestoreProof {
  if (typeof value !== 'object' || value === null) return false;
  const { recoveryId, backup, namespaces, points = [], at } = value as Partial<Record<keyof RestoreProof, unknown>>;
  return (
    typeof recoveryId === 'string' &&
    (backup === null || typeof backup === 'string') &&
    [namespaces, points].every((names) => Array.isArray(names) && names.every((name) => typeof name === 'string')) &&
    typeof at === 'string'
  );
}
