import type { DrillClusterFacts, ProbeAnswer } from '../../../activities/drills/contract.ts';
import type { DrillFinding } from '../../../contracts/recovery/drill.ts';
import { plural } from '../../../lib/text.ts';
import type { RecoveryDrillInput } from './contract.ts';

type Clusters = Pick<RecoveryDrillInput, 'cluster' | 'drillCluster'>;

/** Checks that the drill cluster and the source share neither an API server nor nodes, whatever their names are. */
export function checkClusterIsolation(
  { cluster: source, drillCluster: cluster }: Clusters,
  { sameCluster, sharedNodes, nodes, unreachableSource, isScaledToZero }: DrillClusterFacts,
): readonly DrillFinding[] {
  if (unreachableSource !== undefined) {
    const { nodesElsewhere, nodes: all } = unreachableSource;
    const outcome = all > 0 && nodesElsewhere === all ? 'proved' : 'unknown';
    const detail = `${source} is unreachable; ${nodesElsewhere} of ${plural(all, 'EC2 node')} of ${cluster} are known to run in another region or account`;
    return [{ question: 'another region or account', outcome, detail }];
  }
  return [
    {
      question: 'another API server',
      outcome: sameCluster ? 'disproved' : 'proved',
      detail: sameCluster
        ? `${cluster} and ${source} are the same cluster: kube-system has the same UID`
        : `${cluster} and ${source} are different clusters: their kube-system UIDs differ`,
    },
    isScaledToZero
      ? {
          question: 'other nodes',
          outcome: 'proved',
          detail: `${cluster} has no node, and its NodePools launch new ones`,
        }
      : { question: 'other nodes', ...otherNodes(source, cluster, sharedNodes, nodes) },
  ];
}

/** An empty node list on either side makes the check inconclusive. */
function otherNodes(
  source: string,
  cluster: string,
  shared: readonly string[],
  nodes: DrillClusterFacts['nodes'],
): Pick<DrillFinding, 'outcome' | 'detail'> {
  if (shared.length > 0) return { outcome: 'disproved', detail: `both clusters have the nodes ${shared.join(', ')}` };
  const silent = [...(nodes.drill === 0 ? [cluster] : []), ...(nodes.source === 0 ? [source] : [])];
  if (silent.length > 0)
    return { outcome: 'unknown', detail: `${silent.join(' and ')}: no node reports a provider id or machine id` };
  const detail = `${cluster} (${plural(nodes.drill, 'node')}) shares no node with ${source} (${plural(nodes.source, 'node')})`;
  return { outcome: 'proved', detail };
}

/** A failed connection counts only if the same pod could open the control connection. */
export function evaluateProbe(question: string, { from, control, endpoints }: ProbeAnswer): DrillFinding {
  const open = endpoints.filter(({ outcome }) => outcome === 'open').map(({ endpoint }) => endpoint);
  const untold = endpoints.filter(({ outcome }) => outcome === 'unknown').map(({ endpoint }) => endpoint);
  if (open.length > 0) return { question, outcome: 'disproved', detail: `${from} reaches ${open.join(', ')}` };
  if (from === null) return { question, outcome: 'unknown', detail: 'no pod with a shell was available for the probe' };
  if (control !== 'open')
    return { question, outcome: 'unknown', detail: `${from} cannot reach even its own API server` };
  if (untold.length > 0 || endpoints.length === 0)
    return { question, outcome: 'unknown', detail: `${from} could not probe ${untold.join(', ') || 'any endpoint'}` };
  const tried = endpoints.map(({ endpoint }) => endpoint).join(', ');
  return { question, outcome: 'proved', detail: `${from} reaches its own API server, and none of ${tried}` };
}

/** Those of the input and of the inventory that are in the drilled namespaces. */
export function listSkippedWorkloads(
  input: RecoveryDrillInput,
  ground: DrillClusterFacts,
  namespaces: readonly string[],
): string[] {
  const all = new Set([...(input.skipWorkloads ?? []), ...(ground.skipWorkloads ?? [])]);
  return [...all].filter((path) => namespaces.some((name) => path.startsWith(`${name}/`))).sort();
}

export function describeSkippedWorkloads(skipped: readonly string[] = []): string[] {
  return skipped.length === 0
    ? []
    : [`Not tested, because \`skipWorkloads\` keeps them at 0 replicas: ${skipped.join(', ')}`];
}
