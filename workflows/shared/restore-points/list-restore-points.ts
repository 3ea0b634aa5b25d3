import type { VeleroHealth, VeleroTarget } from '../../../activities/velero/api/contract.ts';
import { includesNamespace } from '../../../contracts/backup-scope.ts';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import type { RunSettings } from '../../../contracts/recovery/input.ts';
import type { SavedRecord } from '../../../contracts/restore-points/lineage-record.ts';
import { flags } from '../../engine/flags.ts';
import { ownIdentity } from '../../engine/read-only-workflow.ts';
import { type ReadResult, tryRead } from '../../engine/retries.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import { listBackupChanges } from '../velero/proxies.ts';
import { type BackupsInput, type ClusterBackups, completeDepth, type RestoreProof } from './contract.ts';
import type { PointFacts, PointObstacles, VeleroFacts } from './found-point.ts';
import { pathOf } from './found-point.ts';
import { listVolumeCopies, readBackupVolumeInfo } from './list-volume-copies.ts';
import { pointsOf } from './points.ts';
import {
  admitRecovery,
  healthSeconds,
  readBackupStanding,
  readDefinitions,
  readSavedVolumes,
  readVeleroHealth,
  readVeleroSettings,
} from './proxies.ts';
import { summarizeRestorePoints } from './summarize.ts';

export interface ProtectionCheck extends Required<Pick<ClusterBackups, 'findings' | 'applications'>> {
  readonly obstacles: PointObstacles;
}

/** `checkProtection` runs in parallel with the listing, and returns null to skip the check. */
export async function listRestorePoints(
  input: BackupsInput,
  report: (what: string) => void,
  checkProtection?: (settings: RunSettings) => Promise<ReadResult<ProtectionCheck>> | null,
): Promise<ClusterBackups> {
  const { cluster, namespace = null, claim = null } = input;
  // Admission resolves the cluster's settings.
  const { settings } = await admitRecovery({ slug: 'cluster-recovery', input: { cluster, dryRun: true } });
  const checking = checkProtection?.(settings);
  // If the listing fails, nothing waits for the check.
  checking?.catch(() => {});
  const { veleroNamespace } = await readVeleroSettings({ cluster });
  const place = { cluster, veleroNamespace };
  const depth = input.complete === true ? { keep: completeDepth } : {};
  report('Velero');
  const health = await tryRead(() => readVeleroHealth({ ...place, ...ownIdentity(), limitSeconds: healthSeconds }));
  const velero = await readVeleroFacts(place, health, namespace, depth, ownIdentity());
  report('volume copies');
  const { claims, namespaces } = velero.standing;
  const copies = await listVolumeCopies({
    ...{ place, velero: !isAbsent(health), settings, claims, saved: velero.saved, depth },
    // The requested namespace may have been deleted.
    namespaces: namespace === null ? namespaces : [namespace],
  });
  const check = await checking;
  const found: PointFacts = {
    ...velero,
    ...copies,
    ...(check?.kind === 'answer' && { obstacles: check.answer.obstacles }),
  };
  const facts =
    namespace === null ? found : { ...found, records: await readSavedRecords(found, settings, { namespace, claim }) };
  // Allows for clock skew between Temporal and the client that listed them.
  const proofs = parseRestoreProofs(input.proofs, Date.now() + 60_000);
  const summary = summarizeRestorePoints({ cluster, namespace, claim }, { facts, health, proofs }, Date.now());
  const listing = check ? withFindings(summary, check) : summary;
  if (input.changes !== true || namespace === null) return listing;
  report('changes between backups');
  const changes = await listBackupChanges({ ...place, ...ownIdentity(), namespace, fromBucket: isAbsent(health) });
  return { ...listing, changes };
}

function withFindings(listing: ClusterBackups, check: ReadResult<ProtectionCheck>): ClusterBackups {
  return check.kind === 'answer'
    ? { ...listing, findings: check.answer.findings, applications: check.answer.applications }
    : { ...listing, unread: [...listing.unread, `KMS keys and the files of backups: ${check.because}`] };
}

/** For a planner: what the listing knows about the copies of these PVCs, given as `namespace/name`. */
export async function readPvcCopies(
  cluster: string,
  paths: readonly string[],
  { settings, recoveryId, workflowId }: ScenarioContext,
  depth: { readonly keep?: number } = {},
): Promise<PointFacts> {
  const { veleroNamespace } = await readVeleroSettings({ cluster });
  const [place, identity, wanted] = [{ cluster, veleroNamespace }, { recoveryId, workflowId }, new Set(paths)];
  const health = await tryRead(() => readVeleroHealth({ ...place, ...identity, limitSeconds: healthSeconds }));
  const velero = await readVeleroFacts(place, health, null, depth, identity);
  const claims = velero.standing.claims.filter((claim) => wanted.has(pathOf(claim)));
  const namespaces = [...new Set(claims.map(({ namespace }) => namespace))];
  const copies = await listVolumeCopies({
    place,
    velero: !isAbsent(health),
    settings,
    claims,
    saved: velero.saved,
    depth,
    namespaces,
  });
  return { ...velero, ...copies, standing: { ...velero.standing, claims, namespaces } };
}

/** Each costs an activity. */
const maxSavedRecords = 50;

/** A deleted PV takes its record with it, so only the bucket shows which copies of that PVC a rollback abandoned. */
async function readSavedRecords(
  facts: PointFacts,
  { region, artefactBucket: bucket }: RunSettings,
  { namespace, claim }: { readonly namespace: string; readonly claim: string | null },
): Promise<Record<string, SavedRecord>> {
  const bound = new Set(facts.standing.claims.filter(({ volume }) => volume !== null).map(pathOf));
  const names = [...new Set(pointsOf(facts, []).map((point) => point.claim ?? ''))]
    .filter((path) => path.startsWith(`${namespace}/`) && !bound.has(path))
    .map((path) => path.slice(namespace.length + 1))
    .filter((name) => name === (claim ?? name));
  if (names.length === 0 || !flags.listsSavedRecords.isOn()) return {};
  const read = async (name: string, index: number): Promise<SavedRecord> => {
    if (index >= maxSavedRecords) return { problem: 'the namespace has too many deleted PVCs, so list this PVC alone' };
    const input = { region, bucket, cluster: facts.cluster, claim: { namespace, name }, withRecord: true };
    const result = await tryRead(() => readDefinitions(input));
    return result.kind === 'answer' ? (result.answer.record ?? {}) : { problem: result.because };
  };
  return Object.fromEntries(
    await Promise.all(names.map(async (name, index) => [pathOf({ namespace, name }), await read(name, index)])),
  );
}

/**
 * Filtered by namespace, unless that is null. Throws if the API server is unreachable, because the PVCs are unknown
 * then.
 */
async function readVeleroFacts(
  place: VeleroTarget,
  health: ReadResult<VeleroHealth>,
  namespace: string | null,
  depth: { readonly keep?: number },
  identity: RecoveryIdentity,
): Promise<VeleroFacts> {
  const withoutVelero = isAbsent(health);
  const whole = await readBackupStanding({
    ...place,
    ...depth,
    ...(namespace !== null && { namespace }),
    ...(withoutVelero && { withoutVelero }),
  });
  const standing =
    namespace === null
      ? whole
      : {
          namespaces: [namespace],
          claims: whole.claims.filter((claim) => claim.namespace === namespace),
          schedules: whole.schedules,
          backups: whole.backups.filter(({ namespaces }) => includesNamespace(namespaces, namespace)),
        };
  const answers = health.kind === 'answer' && health.answer.server !== null;
  const read = async (backup: string) => {
    // Only the Velero server signs download URLs, and each attempt would wait a minute.
    if (!answers) throw new Error('Velero does not respond');
    return readSavedVolumes({ ...place, ...identity, backup });
  };
  return {
    standing,
    locations: health.kind === 'answer' ? { kind: 'answer', answer: health.answer.locations } : health,
    saved: await readBackupVolumeInfo(standing, read),
  };
}

function isAbsent(health: ReadResult<VeleroHealth>): boolean {
  return health.kind === 'answer' && (health.answer.absent ?? null) !== null;
}

/**
 * Drops malformed and future entries, because any Temporal client can supply the input. `now` is in milliseconds since
 * the epoch.
 */
export function parseRestoreProofs(given: unknown, now: number): readonly RestoreProof[] {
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
