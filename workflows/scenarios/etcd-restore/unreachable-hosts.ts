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
    const message = 'no agent of any control-plane host answers: there is none to restore on';
    return refuse('host-unreachable', message, adviseWithoutAgents(controlPlane));
  }
  const fenced: FencedHost[] = [];
  const running: FencedHost[] = [];
  for (const seen of hosts) {
    if (seen.facts !== null) continue;
    const { host, why, answered = false } = seen;
    const said = answered
      ? `the agent of ${host} answers, and cannot read its host (${why})`
      : `the agent of ${host} does not answer (${why})`;
    const code = answered ? 'host-not-ready' : 'host-unreachable';
    const silence = `${said}, so nothing proves that etcd is stopped there`;
    const back = answered
      ? `Correct on ${host} what its agent names, then start again.`
      : `Bring the agent of ${host} back (\`systemctl status rekindle-agent\` there, and its way to Temporal), then start again.`;
    const instanceId = controlPlane.instances[host];
    if (instanceId === undefined) {
      const name = `If the host is lost, name its \`instanceId\` in the inventory, then start again with \`fence\`.`;
      return refuse(code, `${silence}; the inventory names no instance of it`, `${back} ${name}`);
    }
    const machine = machineOf(controlPlane, machines, host);
    if (machine === undefined || machine.state === 'missing') {
      const correct = `If EC2 has forgotten it because it is gone for good, take ${host} out of the inventory, else correct its \`instanceId\`.`;
      return refuse(code, `${silence}; EC2 does not know its instance ${instanceId}`, `${back} ${correct}`);
    }
    if (machine.state === 'unknown') {
      const wait = `Otherwise check AWS Health for a zone outage, and start again when \`aws ec2 describe-instances --instance-ids ${instanceId}\` returns the instance.`;
      return refuse(code, `${silence}; EC2 does not report the state of its instance ${instanceId}`, `${back} ${wait}`);
    }
    const off = isInstanceDown(machine);
    if (!fence && !off) {
      const stop = `If the host is lost, start again with \`fence\`: after an approval ${instanceId} is stopped in EC2, and etcd restored on the others.`;
      return refuse(code, silence, `${back} ${stop}`);
    }
    fenced.push({ host, instanceId, off });
    if (!off) running.push({ host, instanceId, off });
  }
  return { fenced, running };
}

function adviseWithoutAgents({ criticalNamespaces }: RestoreFacts['controlPlane']): string {
  const name = criticalNamespaces.length === 0 ? ', once the inventory names `criticalNamespaces`' : '';
  return (
    'Bring the agent of at least one host back, then start again. If all are lost, build a new cluster under the same context, then start again ' +
    `with \`fallback: velero\`${name}: it restores the critical namespaces from a Velero backup.`
  );
}
