import { refuse } from '../../engine/scenario.ts';
import { isInstanceDown, machineOf } from '../../shared/etcd/host-state.ts';
import type { Refusal } from '../../shared/etcd/refusals.ts';
import type { EtcdRestoreInput } from './contract.ts';
import type { FencedHost, RestoreFacts } from './model.ts';

export interface UnreachableHosts {
  /** Hosts whose agent does not respond or cannot read its host. */
  readonly fenced: readonly FencedHost[];
  /** Those of them that EC2 does not report as stopped. */
  readonly running: readonly FencedHost[];
}

/**
 * Refuses on an unreachable host, unless its instance is stopped, or `fence` is set and the inventory has its instance
 * id.
 */
export function classifyUnreachableHosts(
  { fence = false }: Pick<EtcdRestoreInput, 'fence'>,
  { hosts, machines, controlPlane }: RestoreFacts,
): Refusal | UnreachableHosts {
  if (hosts.length > 0 && hosts.every(({ facts }) => facts === null)) {
    const message = 'no control-plane agent responds, so there is no host to restore etcd on';
    return refuse('host-unreachable', message, adviseWithoutAgents(controlPlane));
  }
  const fenced: FencedHost[] = [];
  const running: FencedHost[] = [];
  for (const seen of hosts) {
    if (seen.facts !== null) continue;
    const { host, why, answered = false } = seen;
    const said = answered
      ? `the agent on ${host} responds, but cannot read its host (${why})`
      : `the agent on ${host} does not respond (${why})`;
    const code = answered ? 'host-not-ready' : 'host-unreachable';
    const silence = `${said}, so etcd cannot be verified as stopped on that host`;
    const back = answered
      ? `Fix the problem that the agent reports on ${host}, then start again.`
      : `Start the agent on ${host} (check \`systemctl status rekindle-agent\` and its connection to Temporal), then start again.`;
    const instanceId = controlPlane.instances[host];
    if (instanceId === undefined) {
      const name = 'If the host is lost, set its `instanceId` in the inventory, then start again with `fence`.';
      return refuse(code, `${silence}; the inventory has no instance id for it`, `${back} ${name}`);
    }
    const machine = machineOf(controlPlane, machines, host);
    if (machine === undefined || machine.state === 'missing') {
      const correct = `If the instance was terminated and EC2 no longer lists it, remove ${host} from the inventory. Otherwise correct its \`instanceId\`.`;
      return refuse(code, `${silence}; its instance ${instanceId} was not found in EC2`, `${back} ${correct}`);
    }
    if (machine.state === 'unknown') {
      const wait = `Otherwise check AWS Health for a zone outage, and start again when \`aws ec2 describe-instances --instance-ids ${instanceId}\` returns the instance.`;
      return refuse(code, `${silence}; EC2 does not report the state of its instance ${instanceId}`, `${back} ${wait}`);
    }
    const off = isInstanceDown(machine);
    if (!fence && !off) {
      const stop = `If the host is lost, start again with \`fence\`: after approval, ${instanceId} is stopped and etcd is restored on the other hosts.`;
      return refuse(code, silence, `${back} ${stop}`);
    }
    fenced.push({ host, instanceId, off });
    if (!off) running.push({ host, instanceId, off });
  }
  return { fenced, running };
}

function adviseWithoutAgents({ criticalNamespaces }: RestoreFacts['controlPlane']): string {
  const name = criticalNamespaces.length === 0 ? ' (set `criticalNamespaces` in the inventory first)' : '';
  return (
    'Start the agent on at least one host, then start again. If all hosts are lost, create a new cluster under the same kubeconfig context, then start again ' +
    `with \`fallback: velero\`${name} to restore the critical namespaces from a Velero backup.`
  );
}
