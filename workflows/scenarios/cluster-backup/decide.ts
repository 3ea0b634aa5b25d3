import type { BackupPolicyFacts } from '../../../activities/admission/contract.ts';
import type { ScopeClaim, VeleroInstallation } from '../../../activities/velero/backup/contract.ts';
import { ebsDriver } from '../../../contracts/ebs-driver.ts';
import type { Admitted } from '../../../contracts/recovery/input.ts';
import type { PlanDraft, Precondition, Verdict } from '../../../contracts/recovery/plan.ts';
import { plural } from '../../../lib/text.ts';
import { refuse } from '../../engine/scenario.ts';
import { pathOf } from '../../shared/restore-points/found-point.ts';
import { computeCoverage, describeCoverage, type NamespaceCoverage } from '../../shared/velero/coverage.ts';
import { evaluateVeleroHealth, listVersionWarnings } from '../../shared/velero/health.ts';
import { backupSpec, planPolicyObjects } from '../../shared/velero/policy-objects.ts';
import type { ClusterBackupInput } from './contract.ts';
import { copyConditions, toolConditions } from './copy-conditions.ts';
import type { BackupFacts, BackupPlanData, ClaimRoute, CopyPlanData, KastenPlanData } from './model.ts';
import { offsiteConditions, offsiteWarnings, planDestinations } from './offsite.ts';
import { planRequirements } from './safeguards.ts';

/** Plans the backup, or refuses if Velero is unhealthy. Pure. */
export function decide(
  { input: { cluster, restoreTest }, settings: { region } }: Admitted<ClusterBackupInput>,
  facts: BackupFacts,
  now: number,
): Verdict<BackupPlanData> {
  const { policy, health, installation, standing } = facts;
  const verdict = evaluateVeleroHealth(health, { cluster, location: null, access: 'write' });
  if (verdict.kind === 'ill') return refuse(verdict.code, verdict.message);
  if (installation === null || standing === null)
    return refuse('velero-down', `Velero in ${cluster} could not be read`);
  const unknown = (policy.namespaces ?? []).filter((name) => !standing.namespaces.includes(name));
  if (unknown.length > 0) {
    const message = `policy ${policy.name}: ${cluster} has no namespace ${unknown.join(', ')}`;
    return refuse('namespace-unknown', message);
  }
  const { location } = verdict;
  const claims = claimsInScope(policy, standing.claims).map((claim) =>
    routeOf(claim, installation, policy.fileSystemVolumes),
  );
  const tested = claims.find((claim) => pathOf(claim) === restoreTest);
  if (restoreTest !== undefined && tested === undefined)
    return refuse('invalid-input', `restoreTest: ${restoreTest} is not a PVC that policy ${policy.name} backs up`);
  if (policy.moveSnapshotData && !(installation.csiFeature && installation.nodeAgent?.ready)) {
    const lacking = installation.csiFeature ? 'a ready node agent' : 'Velero to run with --features=EnableCSI';
    return refuse(
      'precondition-unmet',
      `moveSnapshotData of policy ${policy.name} needs ${lacking}`,
      'Install Velero with `--features=EnableCSI --use-node-agent`, or remove `moveSnapshotData` from the policy.',
    );
  }
  const spec = backupSpec(policy, location.name, installation);
  const { name } = policy;
  return {
    kind: 'proceed',
    reason: `Velero ${health.server?.version} is running, and storage location ${location.name} is ${location.phase} and recently validated`,
    work: {
      cluster,
      region,
      veleroNamespace: policy.veleroNamespace,
      policy: name,
      backupPrefix: `rekindle-${name}`,
      spec,
      ...planPolicyObjects(policy, installation, spec),
      namespaces: policy.namespaces ?? [],
      claims,
      ...(policy.keepLastGood && { keepHours: policy.ttlHours }),
      ...((policy.restoreTest || tested !== undefined) && { restoreTest: { claim: restoreTest ?? null } }),
      ...(facts.offsite !== undefined && { offsite: planDestinations(facts.offsite) }),
      ...planRequirements(policy, { region: location.region ?? region, bucket: location.bucket }),
    },
    draft: draft(
      facts,
      claims,
      computeCoverage({ ...facts, standing }, now),
      location.bucket,
      listVersionWarnings(verdict),
    ),
  };
}

function draft(
  facts: BackupFacts,
  claims: readonly ClaimRoute[],
  coverage: readonly NamespaceCoverage[],
  bucket: string,
  versionWarnings: readonly Precondition[],
): PlanDraft {
  const { policy, installation, standing, offsite = [] } = facts;
  const scope = policy.namespaces === null ? 'all namespaces' : policy.namespaces.join(', ');
  const oldest = coverage.filter(({ claims: count, backup }) => count > 0 || backup !== null);
  const ages = oldest.map(({ ageSeconds }) => ageSeconds);
  const uncovered = oldest.filter(({ backup }) => backup === null).map(({ namespace }) => namespace);
  const known = ages.filter((seconds) => seconds !== null);
  const broken = installation?.brokenRepositories ?? [];
  return {
    summary: `Back up ${scope} with policy ${policy.name} to s3://${bucket}, retained for ${policy.ttlHours} h`,
    recoveryPoint: {
      ifLostNow: true,
      seconds: uncovered.length > 0 || known.length === 0 ? null : Math.max(...known),
      basis:
        uncovered.length > 0
          ? `no completed backup contains ${uncovered.join(', ')}`
          : known.length === 0
            ? 'there is no backup yet'
            : 'the age of the least recently backed-up namespace',
    },
    preconditions: [
      ...coverage.map(coverageCondition),
      ...copyConditions(facts),
      ...toolConditions(facts),
      ...offsiteConditions(offsite),
      ...broken.map(repositoryCondition),
      ...versionWarnings,
    ],
    warnings: [
      ...claims
        .filter(({ route }) => route === 'none')
        .map(({ namespace, name, why }) => `PVC ${namespace}/${name} will not be protected: ${why}.`),
      ...(standing?.schedules ?? [])
        .filter(({ phase }) => phase === 'FailedValidation')
        .map(({ name }) => `Schedule ${name} failed Velero's validation and creates no backups.`),
      ...claims
        .filter(({ route }) => route === 'file-system' || (route === 'csi-snapshot' && policy.moveSnapshotData))
        .flatMap((claim) =>
          offsite.length === 0
            ? []
            : `PVC ${pathOf(claim)} will not be in the off-site copy: its data goes to Velero's file repository.`,
        ),
      ...offsiteWarnings(offsite),
      ...(offsite.length > 0 && policy.schedule !== null
        ? [
            'Backups of the Velero Schedule are copied off-site within 15 min, once the Temporal schedules of the inventory are applied.',
          ]
        : []),
      'A Velero backup cannot be cancelled once it has started.',
    ],
  };
}

/** Coverage before the backup. It is not hashed, because ages grow. */
function coverageCondition(coverage: NamespaceCoverage): Precondition {
  const { namespace, backup, overdueSince, unprotected } = coverage;
  return {
    name: `coverage of namespace ${namespace}`,
    problem: `namespace ${namespace} is not fully covered`,
    blocking: false,
    fix: `Include namespace ${namespace} and its PVCs in a backup policy, and check that the policy's schedule runs.`,
    met: backup !== null && overdueSince === null && unprotected.length === 0,
    detail: describeCoverage(coverage),
  };
}

function repositoryCondition({ name, phase, message }: { name: string; phase: string; message: string }): Precondition {
  return {
    name: `repository ${name}`,
    problem: `repository ${name} is not ready`,
    blocking: false,
    fix: `Check the credentials and bucket of BackupRepository ${name} with \`velero repo get\`.`,
    met: false,
    detail: `${phase}: ${message}`,
  };
}

/** What the plan hash covers. Pure. */
export function identifyPlan(work: BackupPlanData | KastenPlanData | CopyPlanData): unknown {
  if ('runs' in work || 'copyOnly' in work) return work;
  return { ...work, claims: work.claims.map(({ why: _why, ...claim }) => claim) };
}

function inScope(policy: Pick<BackupPolicyFacts, 'namespaces'>, namespace: string): boolean {
  return policy.namespaces === null || policy.namespaces.includes(namespace);
}

/** The PVCs that the policy covers. */
export function claimsInScope(policy: BackupPolicyFacts, claims: readonly ScopeClaim[]): readonly ScopeClaim[] {
  return claims.filter(
    ({ namespace, component }) =>
      inScope(policy, namespace) && (component === null || !policy.excludedComponents.includes(component)),
  );
}

/** How this Velero installation will back up a PVC. */
export function routeOf(claim: ScopeClaim, installation: VeleroInstallation, fileSystemVolumes: boolean): ClaimRoute {
  const { namespace, name, volume } = claim;
  const to = (route: ClaimRoute['route'], why: string | null = null): ClaimRoute => ({ namespace, name, route, why });
  if (volume === null) return to('none', `it is ${claim.phase} and has no volume`);
  const why = snapshotObstacle(volume.backedBy, installation);
  if (why === null) return to(snapshotMethod(volume.backedBy, installation));
  const files = fileObstacle(claim, installation, fileSystemVolumes);
  return files === null ? to('file-system') : to('none', `${why}; ${files}`);
}

type BackedBy = NonNullable<ScopeClaim['volume']>['backedBy'];

/** With EnableCSI, every CSI volume gets a CSI snapshot. Without it, the AWS plugin snapshots EBS volumes. */
function snapshotMethod(backedBy: BackedBy, { csiFeature }: VeleroInstallation): 'csi-snapshot' | 'native-snapshot' {
  return backedBy.kind === 'csi' && csiFeature ? 'csi-snapshot' : 'native-snapshot';
}

function snapshotObstacle(backedBy: BackedBy, installation: VeleroInstallation): string | null {
  const { csiFeature, snapshotDrivers, volumeLocations } = installation;
  const ofAws = volumeLocations.some(({ provider }) => provider === 'aws' || provider === 'velero.io/aws');
  const noPlace = ofAws ? null : 'Velero has no AWS VolumeSnapshotLocation';
  switch (backedBy.kind) {
    case 'in-tree-ebs':
      return noPlace;
    case 'csi':
      if (csiFeature) {
        return snapshotDrivers.includes(backedBy.driver)
          ? null
          : `${backedBy.driver} has no VolumeSnapshotClass that Velero uses`;
      }
      return backedBy.driver === ebsDriver
        ? noPlace
        : `snapshots of ${backedBy.driver} need Velero's EnableCSI feature, which is off`;
    case 'other':
      return `${backedBy.plugin} volumes do not support snapshots`;
  }
}

function fileObstacle({ mounted }: ScopeClaim, { nodeAgent }: VeleroInstallation, wanted: boolean): string | null {
  if (!wanted) return 'the policy disables file system backups';
  if (nodeAgent === null) return 'file system backups need the node agent, which is not installed';
  if (nodeAgent.ready < nodeAgent.wanted) {
    return `the node agent is ready on only ${nodeAgent.ready} of ${plural(nodeAgent.wanted, 'node')}, so a file system backup may miss it`;
  }
  return mounted ? null : 'a file system backup needs a running pod that mounts it';
}
