/** Says which commands of docs/on-call.md would work, from the findings of the other checks. Pure. */

import type { Cluster } from '../../config/schema.ts';
import { expandFeatures, type Feature, listFeatures } from '../../contracts/features.ts';
import { formatList } from '../../lib/text.ts';
import type { Permissions } from './check-permissions.ts';
import type { Finding, RecoveryAnswer } from './finding.ts';

export interface Installation {
  readonly name: string;
  readonly cluster: Cluster;
  readonly permissions: Permissions | null;
  readonly findings: readonly Finding[];
  readonly hasTemporal: boolean;
  readonly hasOtherCluster: boolean;
}

interface Cause {
  readonly works: Exclude<RecoveryAnswer['works'], 'yes'>;
  readonly reason: string;
  readonly fix: string;
}

interface Recovery {
  readonly command: string;
  readonly features: readonly Feature[];
  /** It needs these in common cases, so they count if they were chosen. */
  readonly usually?: readonly Feature[];
  /** The checks of the cluster that it depends on, besides those that every recovery needs. */
  readonly checks: readonly string[];
  /** Those that it also depends on if the cluster is self-managed. */
  readonly hostChecks?: readonly string[];
  /** An optional setting without which it does not apply. */
  findUnset?(installation: Installation): Omit<Cause, 'works'> | false;
}

const [ebs, groups, velero, agents] = ['EBS', 'Auto Scaling groups', 'Velero', 'host agents'];
const commonChecks = ['API', 'access entry', 'AWS account', 'bucket artefacts', 'KMS keys of buckets'];
const serviceChecks = ['Temporal', 'search attributes', 'worker', 'codec keys'];
const driver = 'EBS CSI driver';
const volumeChecks = [driver, ebs, 'KMS keys of volumes'];

const findNoTemporal: NonNullable<Recovery['findUnset']> = ({ hasTemporal }) =>
  !hasTemporal && {
    reason: 'needs a Temporal service',
    fix: 'Set TEMPORAL_ADDRESS, and start `rekindle worker`. See "Unattended use" in docs/install.md.',
  };

const recoveries: readonly Recovery[] = [
  {
    command: 'recover cluster',
    features: ['cluster-recovery'],
    checks: [...volumeChecks, groups],
    hostChecks: [agents],
  },
  { command: 'recover pvc', features: ['volume-rebind'], checks: volumeChecks },
  { command: 'recover pvc (from a file backup)', features: ['volume-rebind', 'claim-staging'], checks: [velero] },
  { command: 'recover nodes', features: ['node-replacement'], checks: [groups] },
  { command: 'recover zone', features: ['zone-evacuation'], checks: [...volumeChecks, groups] },
  {
    command: 'recover etcd',
    features: ['etcd-restore'],
    checks: [agents, 'bucket etcd', 'etcdutl'],
    findUnset: findNoTemporal,
  },
  {
    command: 'recover namespace',
    features: ['namespace-restore'],
    usually: ['namespace-restore-existing'],
    checks: [velero],
  },
  { command: 'recover namespace --as-of', features: ['namespace-restore-existing'], checks: [velero, ...volumeChecks] },
  { command: 'start consistency-check', features: ['consistency-check'], checks: [] },
  {
    command: 'start config-backup (restore)',
    features: ['config-restore'],
    checks: [],
    findUnset: ({ name, cluster }) =>
      cluster.configBackup?.identityFile === undefined && {
        reason: 'needs an age identity',
        fix: `Set clusters.${name}.configBackup, with identityFile.`,
      },
  },
  {
    command: 'start cross-cluster-restore (into it)',
    features: ['cross-cluster-restore'],
    usually: ['namespace-restore-existing'],
    checks: [velero, driver, ebs],
    findUnset: ({ hasOtherCluster }) =>
      !hasOtherCluster && { reason: 'needs a second cluster', fix: 'See docs/failover.md.' },
  },
  { command: 'start cluster-backup, backups', features: ['cluster-backup'], checks: [velero] },
  { command: 'start recovery-drill (in it)', features: ['recovery-drill'], checks: [velero] },
  { command: 'list, show, approve, pause, cancel', features: [], checks: [], findUnset: findNoTemporal },
];

const labels: Readonly<Record<RecoveryAnswer['works'], string>> = {
  yes: 'would work',
  no: 'would not work',
  unknown: 'unknown',
  'not-chosen': 'not chosen',
};

/** A finding here is at most a warning. The check that found the cause decides the exit code. */
export function checkRecoveries(installation: Installation): Finding[] {
  const { name, cluster } = installation;
  // Neither is offered: EKS has no etcd to restore, and a production cluster must not host drills.
  const omitted: readonly Feature[] = [
    ...(cluster.kind === 'eks' ? (['etcd-restore'] as const) : []),
    ...(listFeatures(cluster).includes('recovery-drill') ? [] : (['recovery-drill'] as const)),
  ];
  return recoveries
    .filter(({ features }) => !features.some((feature) => omitted.includes(feature)))
    .map((recovery) => {
      const cause = findCause(recovery, installation);
      const { works = 'yes', fix = '' } = cause ?? {};
      const isProblem = works === 'no' || works === 'unknown';
      return {
        check: `cluster ${name}: ${recovery.command}`,
        state: isProblem ? 'warn' : 'ok',
        found: cause === undefined ? labels.yes : `${labels[works]}: ${cause.reason}`,
        mend: isProblem ? fix : '',
        recovery: { cluster: name, command: recovery.command, works, fix },
      };
    });
}

function findCause(recovery: Recovery, installation: Installation): Cause | undefined {
  const unset = recovery.findUnset?.(installation);
  if (unset) return { works: 'not-chosen', ...unset };
  const causes = [...listPermissionCauses(recovery, installation), ...listFailedChecks(recovery, installation)];
  return causes.find(({ works }) => works !== 'unknown') ?? causes[0];
}

function listPermissionCauses({ features, usually = [], checks }: Recovery, installation: Installation): Cause[] {
  const { name, cluster, permissions, findings } = installation;
  const chosen = listFeatures(cluster);
  const needed = expandFeatures([...features, ...usually.filter((feature) => chosen.includes(feature))]);
  const lacking = needed.filter((feature) => permissions?.missing.get(feature)?.length);
  const grant = lacking.length > 0 ? permissions?.getFix(lacking) : undefined;
  const unchosen = formatList(features.filter((feature) => !chosen.includes(feature)));
  // Applying its manifest enables a feature, but the checks that only it needs run only if the inventory lists it.
  const isChecked = checks.every((one) => findings.some(({ check }) => check === `cluster ${name}: ${one}`));
  if (unchosen !== '' && (grant !== undefined || permissions === null || !isChecked)) {
    const fix = grant ?? `To check it, add ${unchosen} to clusters.${name}.features.`;
    return [{ works: 'not-chosen', reason: `needs the feature ${unchosen}`, fix }];
  }
  if (grant !== undefined)
    return [{ works: 'no', reason: `permissions of ${formatList(lacking)} are missing`, fix: grant }];
  if (needed.every((feature) => permissions?.missing.has(feature))) return [];
  return [{ works: 'unknown', reason: 'its permissions were not checked', fix: 'Fix the failed checks above.' }];
}

function listFailedChecks({ features, checks, hostChecks = [] }: Recovery, { name, findings }: Installation): Cause[] {
  const inCluster = (check: string): string => `cluster ${name}: ${check}`;
  // An etcd restore is for a cluster whose API server is down.
  const common = commonChecks.filter((check) => check !== 'API' || !features.includes('etcd-restore'));
  const relevant = [
    ...(features.length === 0 ? [] : [...common, ...checks, ...hostChecks].map(inCluster)),
    ...serviceChecks,
  ];
  // A warning of another check is advice, and stops no recovery.
  const strict = [ebs, velero, agents].map(inCluster);
  return relevant
    .flatMap((check) => findings.filter((finding) => finding.check === check))
    .filter(({ check, state }) => state === 'fail' || (state === 'warn' && strict.includes(check)))
    .map(({ check, mend, unknown }) => {
      const label = check.replace(inCluster(''), '');
      // These reads are doctor's own. A recovery would be denied the others too.
      const isUnknown = unknown === 'no-response' || (unknown === 'forbidden' && /^(KMS|access entry)/.test(label));
      return { works: isUnknown ? 'unknown' : 'no', reason: `see the check "${label}"`, fix: mend };
    });
}
