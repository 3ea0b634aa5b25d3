import type { DrillClusterFacts, ProbeAnswer } from '../../../activities/drills/contract.ts';
import type { DrillFinding } from '../../../contracts/recovery/drill.ts';
import type { RecoveryDrillInput } from './contract.ts';

type Clusters = Pick<RecoveryDrillInput, 'cluster' | 'drillCluster'>;

/** Checks that the drill cluster and the source share neither an API server nor nodes, whatever their names are. */
export function checkClusterIsolation(
  { cluster: source, drillCluster: cluster }: Clusters,
  { sameCluster, sharedNodes, nodes }: DrillClusterFacts,
): readonly DrillFinding[] {
  return [
    {
      question: 'another API server',
      outcome: sameCluster ? 'disproved' : 'proved',
      detail: sameCluster
        ? `${cluster} and ${source} are one cluster by the uid of kube-system`
        : `${cluster} is another cluster than ${source} by the uid of kube-system`,
    },
    { question: 'other nodes', ...otherNodes(source, cluster, sharedNodes, nodes) },
  ];
}

/** An empty node list on either side makes the check inconclusive. */
function otherNodes(
  source: string,
  cluster: string,
  shared: readonly string[],
  nodes: DrillClusterFacts['nodes'],
): Pick<DrillFinding, 'outcome' | 'detail'> {
  if (shared.length > 0) return { outcome: 'disproved', detail: `these are nodes of both: ${shared.join(', ')}` };
  const silent = [...(nodes.drill === 0 ? [cluster] : []), ...(nodes.source === 0 ? [source] : [])];
  if (silent.length > 0)
    return { outcome: 'unknown', detail: `${silent.join(' and ')}: no node says on which machine it is` };
  const detail = `none of the ${nodes.drill} nodes of ${cluster} is one of the ${nodes.source} of ${source}`;
  return { outcome: 'proved', detail };
}

/** A failed connection counts only if the same pod could open the control connection. */
export function evaluateProbe(question: string, { from, control, endpoints }: ProbeAnswer): DrillFinding {
  const open = endpoints.filter(({ outcome }) => outcome === 'open').map(({ endpoint }) => endpoint);
  const untold = endpoints.filter(({ outcome }) => outcome === 'unknown').map(({ endpoint }) => endpoint);
  if (open.length > 0) return { question, outcome: 'disproved', detail: `${from} reaches ${open.join(', ')}` };
  if (from === null) return { question, outcome: 'unknown', detail: 'there was no pod with a shell to try it from' };
  if (control !== 'open')
    return { question, outcome: 'unknown', detail: `${from} reaches nothing at all, not even its own API server` };
  if (untold.length > 0 || endpoints.length === 0)
    return { question, outcome: 'unknown', detail: `${from} could not try ${untold.join(', ') || 'anything'}` };
  const tried = endpoints.map(({ endpoint }) => endpoint).join(', ');
  return { question, outcome: 'proved', detail: `${from} reaches its own API server, and none of ${tried}` };
}
