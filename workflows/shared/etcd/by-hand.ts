import { markdown } from '../../../lib/sanitize.ts';
import { quote } from '../../../lib/shell-quote.ts';
import type { NamedCluster } from '../by-hand/procedure.ts';
import { cell, type Step } from '../by-hand/procedure.ts';

/** A control-plane host in runbook commands. */
export interface EtcdHost {
  readonly name: string;
  /** One shell word for URLs and scp: the address, or a variable to fill in if the inventory has none. */
  readonly address: string;
  /** The name of that variable, if any. */
  readonly variable: string | null;
  /** The address for display. */
  readonly shown: string;
  readonly instanceId: string | null;
}

/** The agents' directory for the manifests of stopped pods, so that they also recognise a manual stop. */
export const parked = '/etc/kubernetes/rekindle/parked';
const manifests = '/etc/kubernetes/manifests';

/** Empty on EKS. */
export function etcdHosts({ facts }: NamedCluster): EtcdHost[] {
  if (facts.kind !== 'self-managed') return [];
  const { hosts } = facts.controlPlane;
  // `cp.1` and `cp-1` would share a shell variable. Then all hosts are identified by their position.
  const suffixes = hosts.map(({ name }) => name.toUpperCase().replaceAll(/\W/g, '_'));
  const unique = new Set(suffixes).size === hosts.length;
  return hosts.map(({ name, address, instanceId = null }, index) => {
    const variable = address === undefined ? `ADDRESS_OF_${unique ? suffixes[index] : `HOST_${index + 1}`}` : null;
    const word = variable === null ? quote(bracketIpv6(address ?? '')) : `"\${${variable}:?}"`;
    return { name, variable, instanceId, address: word, shown: address ?? 'not in the inventory' };
  });
}

/** Variable assignments for the reader to complete. Empty if the inventory has every address. */
export function missingAddresses(hosts: readonly EtcdHost[]): string {
  return hosts.flatMap(({ variable }) => (variable === null ? [] : [`${variable}=\n`])).join('');
}

function bracketIpv6(address: string): string {
  return /^[0-9a-fA-F.]*:[0-9a-fA-F:.]*$/.test(address) ? `[${address}]` : address;
}

export function url(host: EtcdHost, port: number): string {
  return `https://${host.address}:${port}`;
}

export function hostTable(hosts: readonly EtcdHost[]): string {
  const rows = hosts.map(
    ({ name, shown, instanceId }) => markdown`| ${name} | ${cell(shown)} | ${instanceId ?? 'not in the inventory'} |`,
  );
  return ['| host | address | EC2 instance |', '|---|---|---|', ...rows].join('\n');
}

/** Queries all members with kubeadm's health-check certificate. */
export function memberStatusStep(hosts: readonly EtcdHost[]): Step {
  return {
    what: 'On any running control-plane host, as root: check the status of every member.',
    commands: `
${missingAddresses(hosts)}export ETCDCTL_ENDPOINTS=${hosts.map((host) => url(host, 2379)).join(',')}
export ETCDCTL_CACERT=/etc/kubernetes/pki/etcd/ca.crt
export ETCDCTL_CERT=/etc/kubernetes/pki/etcd/healthcheck-client.crt
export ETCDCTL_KEY=/etc/kubernetes/pki/etcd/healthcheck-client.key
etcdctl endpoint status --write-out=table
etcdctl member list --write-out=table
etcdctl alarm list`,
    note: describeQuorum(hosts),
  };
}

function describeQuorum({ length }: readonly EtcdHost[]): string {
  const quorum = Math.floor(length / 2) + 1;
  return length < 3
    ? `${length === 1 ? 'The only member' : 'Both members'} must be healthy for etcd to serve requests. If a member is broken, restore from a snapshot.`
    : `The quorum is ${quorum} of the ${length} members. If at least ${quorum} are healthy and have a leader, replace the broken member. Otherwise ` +
        'restore from a snapshot. Never restore the cluster because of one member.';
}

/** Stops static pods and waits until the runtime confirms it. A failed query is no confirmation. */
export function stopPods(names: readonly string[]): string {
  const files = names.map((name) => `${manifests}/${name}.yaml`).join(' ');
  return `mkdir -p ${parked} && mv -n ${files} ${parked}/
until IDS=$(crictl ps --quiet --name '^(${names.join('|')})$') && [ -z "$IDS" ]; do sleep 2; done; echo "stopped on $(hostname)"`;
}

/** Removes the exited containers first: while one exists, the kubelet's crash back-off delays the start by up to 5 minutes. */
export function startPods(names: readonly string[]): string {
  return `crictl ps --quiet --state exited --name '^(${names.join('|')})$' | xargs -r crictl rm
mv -n ${names.map((name) => `${parked}/${name}.yaml`).join(' ')} ${manifests}/`;
}
