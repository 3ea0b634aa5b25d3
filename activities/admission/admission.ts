import type { z } from 'zod';
import { approvalFor } from '../../config/approval.ts';
import { getAwsClusterName } from '../../config/aws-access.ts';
import { checkInput } from '../../config/check-input.ts';
import { unknownCluster } from '../../config/closest-name.ts';
import { findOffsiteAccess } from '../../config/offsite-access.ts';
import type { ApprovalMode, Cluster, Contact, Inventory } from '../../config/schema.ts';
import { type BackupSource, usesOffsiteCopies } from '../../contracts/backup-source.ts';
import type { Slug } from '../../contracts/catalogue.ts';
import { catalogue } from '../../contracts/catalogue.ts';
import {
  type CriticalNamespace,
  hasOnlyNames,
  listNamedNamespaces,
  listRecoverableNamespaces,
  type NamespaceResolver,
} from '../../contracts/critical-namespaces.ts';
import type { NotificationSettings } from '../../contracts/notifications/contract.ts';
import type {
  Admitted,
  InitializationInput,
  InitializationSettings,
  RecoveryInput,
  RunSettings,
} from '../../contracts/recovery/input.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { ownValue } from '../../lib/objects.ts';
import { chooseObjectives, type ScopedInput } from './objectives.ts';

export interface AdmissionContext {
  readonly inventory: Inventory;
  readonly resolveNamespaces: NamespaceResolver;
}

/**
 * Validates a recovery's input and applies the inventory's defaults. The input overrides the inventory, except that it
 * can only make approval stricter.
 * @throws RekindleError `invalid-input`, `unknown-cluster`
 */
export async function admit(
  { inventory, resolveNamespaces }: AdmissionContext,
  schema: z.ZodType,
  slug: Slug,
  given: unknown,
): Promise<Admitted<RecoveryInput>> {
  const checked = checkInput(schema, given);
  if (!checked.ok) {
    throw new RekindleError('invalid-input', checked.message, {
      details: { fields: checked.problems.map(({ path }) => path) },
    });
  }
  const input = checked.input as unknown as ScopedInput & { readonly fromCluster?: string };
  const cluster = findCluster(inventory, input.cluster);
  const approval = approvalFor(inventory, input.cluster, slug);
  // An application keeps the priority and objectives that it has in its source cluster.
  const { fromCluster = input.cluster } = input;
  const isKnown = Object.hasOwn(inventory.clusters, fromCluster);
  const critical = isKnown ? listRecoverableNamespaces(await resolveNamespaces(fromCluster)) : [];
  const settings = buildRunSettings(inventory, cluster, approval.timeoutSeconds);
  return {
    input: { ...input, dryRun: input.dryRun ?? false, approval: chooseStricterApproval(input.approval, approval.mode) },
    settings: {
      ...settings,
      targets: chooseObjectives(slug, input, critical, settings.targets),
      ...getClusterNames(inventory, input.cluster, cluster),
      ...(catalogue[slug].kind === 'drill' && getOffsiteDrillSettings(inventory, input)),
      initialization: getInitializationSettings(inventory, input, critical),
      fourEyes: approval.fourEyes,
      ...(approval.fourEyes && { comparesAccounts: true }),
      ...getProofSettings(inventory, approval),
    },
  };
}

/** A drill creates its volumes in the drill cluster. */
function getInitializationSettings(
  { clusters }: Inventory,
  input: RecoveryInput & InitializationInput & { readonly drillCluster?: string },
  critical: readonly CriticalNamespace[],
): InitializationSettings {
  const { cluster, drillCluster = cluster, initializationRateMiBps: requestedMiBps } = input;
  const defaultMiBps = ownValue(clusters, drillCluster)?.initializationRateMiBps;
  return {
    ...(requestedMiBps && { requestedMiBps }),
    ...(defaultMiBps && { defaultMiBps }),
    priorities: Object.fromEntries(critical.map(({ name, priority }) => [name, priority])),
  };
}

/** A drill from off-site copies must work without the source's region, so its report goes to the drill cluster's bucket. */
function getOffsiteDrillSettings(
  inventory: Inventory,
  input: RecoveryInput & { readonly drillCluster?: string; readonly backupSource?: BackupSource },
) {
  const { cluster, drillCluster = '', backupSource } = input;
  if (!usesOffsiteCopies(backupSource, findOffsiteAccess(inventory, cluster, drillCluster))) return {};
  const { region, buckets } = findCluster(inventory, drillCluster);
  return { region, artefactBucket: buckets.artefacts };
}

/** Clusters in different regions or accounts can have the same EKS name. */
function getClusterNames({ clusters }: Inventory, name: string, cluster: Cluster) {
  const awsClusterName = getAwsClusterName(name, cluster);
  const others = Object.entries(clusters).flatMap(([other, facts]) =>
    other === name ? [] : [other, getAwsClusterName(other, facts)],
  );
  return {
    otherClusters: [...new Set(others)].filter((other) => other !== awsClusterName),
    ...(cluster.kind === 'eks' && cluster.eks !== undefined && { awsClusterName }),
  };
}

function getProofSettings(
  { server }: Inventory,
  { requireProof }: Pick<ReturnType<typeof approvalFor>, 'requireProof'>,
) {
  return server === undefined ? {} : { actorKeys: server.actorKeys, requireProof };
}

function chooseStricterApproval(asked: ApprovalMode | undefined, policy: ApprovalMode): ApprovalMode {
  return asked === 'required' ? asked : policy;
}

/** @throws RekindleError `unknown-cluster`, which lists the known clusters */
export function findCluster(inventory: Inventory, name: string): Cluster {
  const names = Object.keys(inventory.clusters);
  const cluster = Object.hasOwn(inventory.clusters, name) ? inventory.clusters[name] : undefined;
  if (cluster !== undefined) return cluster;
  throw new RekindleError('unknown-cluster', unknownCluster(name, names), { details: { cluster: name, known: names } });
}

/** For a process without access to the clusters. */
export function resolveNamesOnly(inventory: Inventory): NamespaceResolver {
  return async (cluster) => {
    const entries = findCluster(inventory, cluster).criticalNamespaces;
    return {
      criticalNamespaces: listNamedNamespaces(entries),
      ...(!hasOnlyNames(entries) && { listProblem: `the namespaces of ${cluster} were not listed` }),
    };
  };
}

function buildRunSettings(inventory: Inventory, cluster: Cluster, approvalTimeoutSeconds: number): RunSettings {
  const { recoveryTimeMinutes, recoveryPointMinutes } = cluster.targets;
  return {
    approvalTimeoutSeconds,
    region: cluster.region,
    artefactBucket: cluster.buckets.artefacts,
    targets: {
      recoveryTimeSeconds: recoveryTimeMinutes === undefined ? null : recoveryTimeMinutes * 60,
      recoveryPointSeconds: recoveryPointMinutes === undefined ? null : recoveryPointMinutes * 60,
    },
    contacts: (cluster.contacts ?? inventory.contacts).map(formatContact),
    ...(inventory.notifications !== undefined && {
      notifications: buildNotificationSettings(inventory.notifications, cluster.contacts ?? inventory.contacts),
    }),
    ...(Object.values(cluster.policies?.backups ?? {}).some(({ copies }) => copies?.length) && {
      hasOffsiteCopies: true,
    }),
    ...(cluster.snapshotCopies !== undefined && { snapshotCopies: cluster.snapshotCopies }),
    checkedNamespaces: [...new Set(cluster.consistencyChecks.map(({ namespace }) => namespace))].sort(),
    ...(cluster.requireDataChecks !== undefined && { requireDataChecks: cluster.requireDataChecks }),
    ...(cluster.fullScanAfterRecovery === false && { fullScanAfterRecovery: false }),
  };
}

/** Omits channel addresses: they must stay out of the history, and a changed address applies immediately. */
export function buildNotificationSettings(
  { channels }: NonNullable<Inventory['notifications']>,
  contacts: readonly Contact[],
): NotificationSettings {
  const escalation = contacts.flatMap((contact) => {
    const { escalateAfterMinutes: minutes, email = null, notify = null } = contact;
    return minutes === undefined
      ? []
      : [{ afterSeconds: minutes * 60, contact: formatContact(contact), email, channels: notify }];
  });
  return {
    channels: channels.map(({ name, on }) => ({ name, on })),
    escalation: escalation.sort((one, other) => one.afterSeconds - other.afterSeconds),
  };
}

/** `Jo Meyer (head of platform): +1 555 0100, jo@example.com, #incidents`. */
function formatContact({ name, role, phone, email, chat }: Contact): string {
  const ways = [phone, email, chat].filter((way) => way !== undefined);
  return `${name}${role === undefined ? '' : ` (${role})`}: ${ways.join(', ')}`;
}
