/** Applies the rule for changed Secrets to PVCs that get a restore point without objects, such as an EBS snapshot. */

import { RekindleError } from '../../../errors/rekindle-error.ts';
import { kinds } from '../../kubernetes/api/kinds.ts';
import type { KubernetesObject, KubernetesPort } from '../../kubernetes/api/port.ts';
import { readNamespaceContents } from '../../kubernetes/volumes/read-claim-facts.ts';
import { listSecretsOfPvc, type PodSource } from '../../kubernetes/workloads/pod-sources.ts';
import type { RestoreDependencies } from '../archive/dependencies.ts';
import { openSaved, type SavedBackup } from '../archive/open-saved.ts';
import type { SecretPlan } from '../core/contract.ts';
import { getSyncSource, listBackupPoints, listBackups } from '../velero/find-backup.ts';
import type { FindChangedSecretsInput } from './contract.ts';
import { findSecretChanges } from './find-changes.ts';
import { planSecrets } from './plan-secrets.ts';
import { mayHaveChangedSince, withoutHelmRecords } from './secret-values.ts';

/** Each is a download, which delays the recovery. */
const maxEarlierBackups = 2;

/** Opens a backup only if one of the Secrets was written after the time of the data. */
export async function findChangedSecrets(
  deps: RestoreDependencies,
  input: FindChangedSecretsInput,
): Promise<SecretPlan | null> {
  const { namespace, dataAt } = input;
  const port = deps.clusters.cluster(input.cluster);
  const signal = deps.pace.signal();
  const secrets = await port.list(kinds.secret, { namespace, labelSelector: withoutHelmRecords }, signal);
  const users = input.secrets ? [] : await listPodSources(port, namespace, signal);
  const names = input.secrets ?? input.pvcs.flatMap((pvc) => listSecretsOfPvc(users, pvc));
  const written = secrets.filter((one) => names.includes(one.metadata.name) && mayHaveChangedSince(one, dataAt));
  if (written.length === 0) return null;
  const backup = await findBackupOfTime(deps, input, written).catch(ignoreUnreadable);
  const changed = findSecretChanges({
    namespace,
    from: namespace,
    restored: input.pvcs.map((name) => ({ name, source: 'other', dataAt })),
    pvcs: (await port.list(kinds.claim, { namespace }, signal)).map(({ metadata }) => metadata.name),
    workloads: await listPodSources(port, namespace, signal),
    secrets: secrets
      .filter(({ metadata }) => !input.exempt.includes(metadata.name))
      .map((live) => ({ live, saved: findSavedVersion(backup, live) })),
  });
  return planSecrets(deps, input, changed, backup);
}

async function listPodSources(port: KubernetesPort, namespace: string, signal: AbortSignal): Promise<PodSource[]> {
  const { workloads, pods } = await readNamespaceContents(port, namespace, signal);
  return [...workloads, ...pods];
}

/** The next backup is exact if its Secrets were last written before the data. Otherwise the last earlier one is the best evidence. */
async function findBackupOfTime(
  deps: RestoreDependencies,
  input: FindChangedSecretsInput,
  secrets: readonly KubernetesObject[],
): Promise<SavedBackup | undefined> {
  const { backups, policies } = await listBackups(deps, input);
  const query = { backup: 'latest', namespaces: [input.namespace], resources: ['secrets'], flawed: [], policies };
  const points = listBackupPoints(backups, query).filter(({ obstacle, object }) => !obstacle && !getSyncSource(object));
  const open = (backup: string): Promise<SavedBackup | undefined> =>
    openSaved(deps, { ...input, backup }).catch(ignoreUnreadable);
  const next = points.findLast(({ time }) => Date.parse(time) > input.dataAt);
  const later = next && (await open(next.id));
  const versions = secrets.map((one) => findSavedVersion(later, one));
  if (versions.every((saved) => saved !== undefined && !mayHaveChangedSince(saved, input.dataAt))) return later;
  for (const { id } of points.filter(({ time }) => Date.parse(time) <= input.dataAt).slice(0, maxEarlierBackups)) {
    const earlier = await open(id);
    if (secrets.some((one) => findSavedVersion(earlier, one))) return earlier;
  }
  return undefined;
}

function findSavedVersion(
  backup: SavedBackup | undefined,
  { metadata }: KubernetesObject,
): KubernetesObject | undefined {
  return backup?.objects.find(
    ({ resource, namespace, name }) =>
      resource === 'secrets' && namespace === metadata.namespace && name === metadata.name,
  )?.object;
}

/** A volume must be recoverable without Velero. The plan then says that no readable backup has the Secret. */
function ignoreUnreadable(error: unknown): undefined {
  if (error instanceof RekindleError) return undefined;
  throw error;
}
