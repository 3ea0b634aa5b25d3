/** What a plan and a result say about Secrets that have changed since the time of the restored data. Pure. */

import type {
  ChangedSecret,
  ConfigReader,
  SecretObstacle,
  SecretPlan,
} from '../../../activities/restore/core/contract.ts';
import { describeObject, formatList } from '../../../lib/text.ts';

const obstacles: Readonly<Record<SecretObstacle, string>> = {
  kept: '`changedSecrets` is `keep`',
  'not-saved': 'no readable Velero backup has its earlier values',
  immutable: 'it is immutable',
  managed: 'its controller would overwrite it',
  shared: 'another pod keeps data that needs the current values',
  forbidden: 'the worker may not patch Secrets (deploy/rbac/namespace-restore-existing.yaml)',
  'no-codec-key': 'its current values cannot be saved without a codec key',
};

export function listReverted({ changed }: SecretPlan): ChangedSecret[] {
  return changed.filter(({ obstacle }) => obstacle === undefined);
}

export function nameSecret({ namespace, name, keys }: ChangedSecret): string {
  return `Secret ${namespace}/${name} (${formatList(keys)})`;
}

export function describeChange(secret: ChangedSecret): string {
  const { obstacle, pvcs } = secret;
  const verb = obstacle === 'not-saved' ? 'may have changed' : 'has changed';
  const change = `${nameSecret(secret)} ${verb} since the restored data of PVC ${formatList(pvcs)}`;
  return obstacle === undefined ? change : `${change}, and is not reverted because ${obstacles[obstacle]}`;
}

/** Whether a database may be left without the Secret's password. An operator can vouch only for a Secret that was not compared. */
export function mayLockOut({ hasPassword, obstacle }: ChangedSecret, { isKept }: SecretPlan): boolean {
  return hasPassword && obstacle !== undefined && !(isKept && obstacle === 'not-saved');
}

export function listSecretApprovals(plan: SecretPlan | undefined): string[] {
  if (plan === undefined || plan.isKept) return [];
  const { changed, revert } = plan;
  const reverted = `and is reverted to backup ${revert?.source.backup} (to keep it, re-run with \`changedSecrets: keep\`)`;
  const blocked = revert?.readers.filter(({ kind, overridesBudget }) => overridesBudget && kind !== 'Pod') ?? [];
  return [
    ...changed.map((one) => (one.obstacle ? describeChange(one) : `${describeChange(one)}, ${reverted}`)),
    ...(blocked.length === 0 ? [] : [`restarting ${nameReaders(blocked)} overrides a PodDisruptionBudget`]),
  ];
}

export function listSecretWarnings(plan: SecretPlan | undefined): string[] {
  if (plan === undefined) return [];
  const { readers = [] } = plan.revert ?? {};
  const managed = readers.filter(({ kind }) => kind !== 'Pod');
  const bare = readers.filter(({ kind }) => kind === 'Pod');
  return [
    ...(plan.isKept ? plan.changed.map(describeChange) : []),
    ...plan.changed.filter((one) => mayLockOut(one, plan)).map(predictLockOut),
    ...(managed.length === 0 ? [] : [`Restarted to read the reverted Secrets: ${nameReaders(managed)}`]),
    ...bare.map(
      (one) =>
        `The result will be partial: ${describeObject(one)} reads a reverted Secret, and has no controller to restart it`,
    ),
  ];
}

function predictLockOut(secret: ChangedSecret): string {
  const prediction = `The result will be partial: the restored database may not accept ${nameSecret(secret)}`;
  return secret.obstacle === 'not-saved'
    ? `${prediction}. If its passwords are unchanged, re-run with \`changedSecrets: keep\``
    : prediction;
}

export function nameReaders(readers: readonly ConfigReader[]): string {
  return formatList(readers.map(describeObject));
}

/** For the plan hash. The key of the list names the run, and pods come and go while the plan waits. */
export function identifySecrets({ changed, isKept, revert }: SecretPlan): unknown {
  return { changed, isKept, source: revert?.source };
}
