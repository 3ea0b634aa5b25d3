import type { EksApi, EksCluster } from '../../activities/aws/eks/port.ts';
import { type AccountSystems, checkAccount } from '../../activities/kubernetes/nodes/account-check.ts';
import type { Cluster } from '../../config/schema.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { quote } from '../../lib/shell-quote.ts';
import { type Finding, fail, ok, runCheck, warn } from './finding.ts';

/** In another account, every volume of the cluster would look deleted. `eks` is null for a cluster without `eks.name`. */
export function checkAwsAccount(
  name: string,
  cluster: Cluster,
  systems: AccountSystems,
  eks: EksApi | null,
): Promise<readonly Finding[]> {
  const check = `cluster ${name}: AWS account`;
  const fix = `Use AWS credentials for the account of the cluster, or set clusters.${name}.roleArn to a role in that account.`;
  return runCheck(check, fix, async (signal) => {
    const found = `${await systems.ec2.region(cluster.region).callerAccountId(signal)} in ${cluster.region}`;
    const isListed = await eks?.getCluster().then(
      () => true,
      (error: unknown) => (error instanceof RekindleError && error.code === 'not-found' ? false : undefined),
    );
    if (isListed === false) {
      return [
        fail(
          check,
          `${found} has no EKS cluster of that name`,
          `Check clusters.${name}.eks.name and its region. ${fix}`,
        ),
      ];
    }
    if ((await checkAccount(systems, name, cluster)) === 'verified' || isListed) return [ok(check, found)];
    const reason = 'no Ready node could be matched with an EC2 instance';
    return [warn(check, `${found}, not confirmed as the account of the cluster: ${reason}`, fix)];
  });
}

export interface EksTarget {
  readonly api: EksApi;
  readonly name: string;
  readonly region: string;
  /** The IAM user or role that calls AWS for the cluster. A role may lack its path. */
  getPrincipalArn(): Promise<string>;
}

/** The state of the control plane, and the access entry of the worker's principal. */
export function checkEksCluster(name: string, target: EksTarget): Promise<readonly Finding[]> {
  const check = `cluster ${name}: EKS`;
  const fix = 'Grant ReadEksCluster of deploy/iam/orchestrator.json to the role of the cluster.';
  return runCheck(check, fix, async () => {
    const cluster = await target.api.getCluster();
    const found = [`${target.name} is ${cluster.status}`, ...cluster.healthIssues].join('; ');
    const describe = `aws eks describe-cluster --region ${target.region} --name ${quote(target.name)}`;
    const isHealthy = cluster.status === 'ACTIVE' && cluster.healthIssues.length === 0;
    const entry = `cluster ${name}: access entry`;
    return [
      isHealthy ? ok(check, found) : warn(check, found, `See \`${describe}\`.`),
      ...(await runCheck(entry, fix, async () => [await checkAccessEntry(entry, cluster, target)])),
    ];
  });
}

async function checkAccessEntry(
  check: string,
  { authenticationMode }: EksCluster,
  target: EksTarget,
): Promise<Finding> {
  const cluster = quote(target.name);
  if (authenticationMode === 'CONFIG_MAP') {
    const enable = `aws eks update-cluster-config --region ${target.region} --name ${cluster} --access-config authenticationMode=API_AND_CONFIG_MAP`;
    return warn(check, 'access entries are disabled, so the login depends on the aws-auth ConfigMap', enable);
  }
  const [principal, entries] = await Promise.all([target.getPrincipalArn(), target.api.listAccessEntries()]);
  const arn = entries.find((entry) => withoutPath(entry) === withoutPath(principal));
  const options = `--region ${target.region} --cluster-name ${cluster} --principal-arn ${quote(arn ?? principal)}`;
  const grant = `${options} --kubernetes-groups rekindle:volume-rebind ...\`, with the groups in deploy/rbac/README.md.`;
  if (arn === undefined) {
    const create = `Run \`aws eks create-access-entry ${grant}`;
    return authenticationMode === 'API'
      ? fail(check, `${principal} has none`, create)
      : warn(check, `${principal} has none, so the login depends on the aws-auth ConfigMap`, create);
  }
  const { kubernetesGroups } = await target.api.getAccessEntry(arn);
  if (kubernetesGroups.length > 0) return ok(check, `${arn} has the groups ${kubernetesGroups.join(', ')}`);
  return warn(
    check,
    `${arn} has no Kubernetes groups`,
    `Unless an access policy grants the permissions, run \`aws eks update-access-entry ${grant}`,
  );
}

/** The ARN of a role session has no path. Role names are unique within an account. */
function withoutPath(arn: string): string {
  return arn.replace(/:role\/.*\//, ':role/');
}
