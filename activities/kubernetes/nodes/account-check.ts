/** EC2 answers "not found" for everything in another account. Before that answer is used, the caller's account is compared with the cluster's. */
import type { Cluster, Inventory } from '../../../config/schema.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { ownValue } from '../../../lib/objects.ts';
import { untilAborted } from '../../../lib/shared-reads.ts';
import type { AutoScalingRegions } from '../../aws/autoscaling/port.ts';
import { getAwsCluster } from '../../aws/core/cluster-scope.ts';
import type { Ec2Regions } from '../../aws/ec2/port.ts';
import { kinds } from '../api/kinds.ts';
import { instanceIdOf, type Node, readyCondition } from '../api/node-objects.ts';
import type { KubernetesClusters } from '../api/port.ts';

export interface AccountSystems {
  readonly clusters: KubernetesClusters;
  readonly ec2: Ec2Regions;
  readonly machines: AutoScalingRegions;
}

interface Systems extends AccountSystems {
  readonly inventory: Pick<Inventory, 'clusters'>;
}

type Outcome = 'verified' | 'inconclusive';

const validForMs: Readonly<Record<Outcome, number>> = { verified: 10 * 60_000, inconclusive: 30_000 };
/** The API server may be what the recovery is repairing. */
const listLimitMs = 5_000;
const sampleSize = 20;

/** The same clients, which throw `aws-account-mismatch` instead of reporting a volume or instance as missing in the wrong account. */
export function withAccountCheck(systems: Systems): Pick<Systems, 'ec2' | 'machines'> {
  const results = new Map<string, { expiresAt: number; readonly done: Promise<void> }>();

  async function check(region: string, signal: AbortSignal | undefined): Promise<void> {
    const name = getAwsCluster();
    const cluster = name === null ? undefined : ownValue(systems.inventory.clusters, name);
    if (name === null || cluster?.region !== region) return;
    let result = results.get(name);
    if (result === undefined || result.expiresAt <= Date.now()) {
      const started = {
        expiresAt: Number.POSITIVE_INFINITY,
        done: checkAccount(systems, name, cluster).then((outcome) => {
          started.expiresAt = Date.now() + validForMs[outcome];
        }),
      };
      started.done.catch(() => results.delete(name));
      results.set(name, started);
      result = started;
    }
    await untilAborted(result.done, signal);
  }

  return {
    ec2: {
      region(name) {
        const ec2 = systems.ec2.region(name);
        return override(ec2, {
          async volume(volumeId, signal) {
            const answer = await ec2.volume(volumeId, signal);
            if ('notFound' in answer) await check(name, signal);
            return answer;
          },
        });
      },
    },
    machines: {
      region(name) {
        const region = systems.machines.region(name);
        return override(region, {
          async machines(instanceIds, signal) {
            const found = await region.machines(instanceIds, signal);
            if (found.some(({ state }) => state === 'missing')) await check(name, signal);
            return found;
          },
        });
      },
    },
  };
}

/** Binds the other methods to the client, which has private fields. */
function override<Client extends object>(client: Client, methods: NoInfer<Partial<Client>>): Client {
  return new Proxy(client, {
    get(_, name) {
      const value: unknown = Reflect.get(Object.hasOwn(methods, name) ? methods : client, name);
      return typeof value === 'function' ? value.bind(client) : value;
    },
  });
}

/** @throws RekindleError `aws-account-mismatch` */
export async function checkAccount(systems: AccountSystems, name: string, cluster: Cluster): Promise<Outcome> {
  const { region } = cluster;
  const mismatch = async (evidence: string) => {
    const account = await systems.ec2.region(region).callerAccountId();
    const message = `The AWS credentials for ${name} belong to account ${account}, but ${evidence}`;
    return new RekindleError('aws-account-mismatch', message, { details: { cluster: name, account } });
  };
  // `aws eks update-kubeconfig` names the context after the ARN of the cluster.
  const expected = /^arn:[a-z-]+:eks:[a-z0-9-]+:(\d{12}):cluster\//.exec(cluster.context ?? '')?.[1];
  if (expected !== undefined) {
    if (expected === (await systems.ec2.region(region).callerAccountId())) return 'verified';
    throw await mismatch(`the EKS cluster is in account ${expected}`);
  }
  const instanceIds = await listReadyInstances(systems.clusters, name, region);
  if (instanceIds.length === 0) return 'inconclusive';
  const found = await systems.machines
    .region(region)
    .machines(instanceIds)
    .catch((error: unknown) => {
      if (error instanceof RekindleError && error.code === 'forbidden') return [];
      throw error;
    });
  if (found.some(({ state }) => state !== 'missing' && state !== 'unknown')) return 'verified';
  if (found.length === 0 || found.some(({ state }) => state === 'unknown')) return 'inconclusive';
  // EC2 lists a terminated instance for about an hour, long after its node has become NotReady.
  throw await mismatch(`EC2 in that account has none of the Ready nodes' instances, such as ${instanceIds[0]}`);
}

/** Samples the oldest nodes, because EC2 may not list a new instance yet. Empty if the nodes cannot be listed. */
async function listReadyInstances(clusters: KubernetesClusters, name: string, region: string): Promise<string[]> {
  const signal = AbortSignal.timeout(listLimitMs);
  try {
    const nodes = await clusters.cluster(name).list<Node>(kinds.node, {}, signal);
    const createdAt = ({ metadata }: Node) => metadata.creationTimestamp ?? '';
    return nodes
      .filter((node) => readyCondition(node)?.status === 'True' && node.spec.providerID?.startsWith(`aws:///${region}`))
      .sort((one, other) => createdAt(one).localeCompare(createdAt(other)))
      .flatMap((node) => instanceIdOf(node) ?? [])
      .slice(0, sampleSize);
  } catch (error) {
    if (error instanceof RekindleError || signal.aborted) return [];
    throw error;
  }
}
