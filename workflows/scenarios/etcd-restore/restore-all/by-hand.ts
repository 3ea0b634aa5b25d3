import { revisionMargin, revisionsPerSecond, snapshotPrefix } from '../../../../contracts/etcd-snapshots.ts';
import { quote } from '../../../../lib/shell-quote.ts';
import type { ByHand, NamedCluster, Step } from '../../../shared/by-hand/procedure.ts';
import {
  type EtcdHost,
  etcdHosts,
  hostTable,
  memberStatusStep,
  missingAddresses,
  parked,
  startPods,
  stopPods,
  url,
} from '../../../shared/etcd/by-hand.ts';

const clients = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'];
const file = '/var/tmp/etcd-snapshot.db';

/** The manual snapshot restore, in an order in which no client sees both the old and the restored data. */
export function restoreSnapshot(cluster: NamedCluster): ByHand {
  const hosts = etcdHosts(cluster);
  const all = hosts.length === 1 ? 'the host' : `all ${hosts.length} hosts`;
  return {
    title: 'restore etcd from a snapshot on all control-plane hosts',
    before: [
      'All changes after the snapshot are lost: newer objects are deleted, and deleted objects return. These steps are for kubeadm hosts, with `etcdutl` ' +
        'and `etcdctl` of the same minor version as the members. Complete each step on every host before you start the next.',
      hostTable(hosts),
    ].join('\n\n'),
    steps: [
      memberStatusStep(hosts),
      fetchSnapshot(cluster, hosts),
      {
        what: `On ${all}, as root: back up the certificates and manifests, and check the member's flags.`,
        commands: `
(umask 077; tar -czf "/var/lib/kubernetes-$(date -u +%Y%m%dT%H%M%SZ).tar.gz" /etc/kubernetes)
grep -E -- '--(name|initial-advertise-peer-urls|data-dir|wal-dir)=' /etc/kubernetes/manifests/etcd.yaml
etcdutl version
etcdutl snapshot restore --help | grep -e --bump-revision
etcdutl snapshot status ${file} --write-out=table`,
        note: 'These steps are for `--data-dir=/var/lib/etcd` and no `--wal-dir`. If `grep` prints nothing, install etcdutl 3.5.10 or later before you stop anything.',
      },
      {
        what: `On ${all}: stop the API servers and controllers.`,
        commands: stopPods(clients),
        note: '**Wait until every host has printed `stopped`.** If an API server hangs because etcd is down, stop it with `crictl stop ID`.',
      },
      { what: `On ${all}: stop etcd.`, commands: stopPods(['etcd']), note: fencing(cluster, hosts) },
      {
        what: 'On your own machine: create one token and choose one revision for this attempt.',
        commands: `
HIGHEST=0
CLOCK=$(( $(date +%s) * ${revisionsPerSecond} ))
echo "TOKEN=by-hand-$(openssl rand -hex 16) REVISION=$(( HIGHEST + ${revisionMargin} > CLOCK ? HIGHEST + ${revisionMargin} : CLOCK ))"`,
        note:
          'Paste the line that it prints into the shell of every host. A second attempt needs a new line, or members of the first one could join it. ' +
          'The revision must exceed every revision that a client has seen, or kubelets stop seeing changes. The clock ensures that, unless an earlier ' +
          'restore used another bump: set `HIGHEST` to the highest revision that `etcdutl snapshot status /var/lib/etcd/member/snap/db` prints on any host.',
      },
      {
        what: `On ${all}: restore the snapshot next to the old data, then swap the directories. Use the same commands on every host.`,
        commands: `
${missingAddresses(hosts)}INITIAL_CLUSTER=${hosts.map((host) => `${host.name}=${url(host, 2380)}`).join(',')}
NAME=$(sed -n 's/^ *- --name=//p' ${parked}/etcd.yaml)
PEER_URL=$(sed -n 's/^ *- --initial-advertise-peer-urls=//p' ${parked}/etcd.yaml)
ASIDE=/var/lib/etcd/by-hand-$(date -u +%Y%m%dT%H%M%SZ)
FROM=$(etcdutl snapshot status ${file} --write-out=json | sed -n 's/.*"revision":\\([0-9]*\\).*/\\1/p')
etcdutl snapshot restore ${file} --data-dir "$ASIDE/restored" --name "\${NAME:?}" --initial-advertise-peer-urls "\${PEER_URL:?}" \\
  --initial-cluster "$INITIAL_CLUSTER" --initial-cluster-token "\${TOKEN:?}" --bump-revision "$(( \${REVISION:?} - \${FROM:?} ))" --mark-compacted &&
  { [ ! -e /var/lib/etcd/member ] || mv /var/lib/etcd/member "$ASIDE/"; } && mv "$ASIDE/restored/member" /var/lib/etcd/ && echo "restored on $(hostname)"`,
        note:
          '**Wait until every host has printed `restored`.** If etcdutl does not find the name or the URL in `INITIAL_CLUSTER`, set it to the values in the manifests, identically ' +
          'on every host. **You can roll back until the API servers start**: with etcd stopped on every host, replace `/var/lib/etcd/member` with the `member` directory ' +
          'in `$ASIDE`.',
      },
      {
        what: `On ${all}, in quick succession: start etcd.`,
        commands: startPods(['etcd']),
        note: `Repeat step 1, and expect ${hosts.length === 1 ? 'one member that is the leader' : `${hosts.length} members, one leader, no learner`} and no alarm.`,
      },
      {
        what: `On ${all}: start the API servers. This is the point of no return: the old data has a lower revision than clients will have seen.`,
        commands: startPods(['kube-apiserver']),
      },
      {
        what: 'On your own machine: check what is missing from the snapshot, before the controllers act on it.',
        commands: `
${cluster.kubectl} get --raw '/readyz?verbose'
${cluster.kubectl} get nodes,pv
${cluster.kubectl} get secrets --all-namespaces > /dev/null && echo "Secrets can be decrypted"`,
        note: 'EBS volumes and instances created after the snapshot have no PV or Node. PVs deleted after the snapshot exist again, possibly without their EBS volume.',
      },
      {
        what: `On ${all}: start the controllers.`,
        commands: startPods(['kube-controller-manager', 'kube-scheduler']),
      },
      {
        what: 'Restart everything that caches API objects: the kubelet on every node, and all controllers.',
        commands: `
${cluster.kubectl} -n kube-system rollout restart deployment
${cluster.kubectl} -n kube-system rollout restart daemonset`,
        note: 'Run `systemctl restart kubelet` on every node, then restart your operators. Finally delete the snapshot from the hosts, because it contains every Secret.',
      },
    ],
  };
}

function fetchSnapshot({ awsForBucket: { etcd: aws }, facts, name }: NamedCluster, hosts: readonly EtcdHost[]): Step {
  const bucket = facts.buckets.etcd;
  const find =
    bucket === undefined
      ? 'BUCKET=\nSNAPSHOT='
      : `BUCKET=${quote(bucket)}
${aws} s3api list-objects-v2 --bucket "$BUCKET" --prefix ${quote(snapshotPrefix(name))} --query "Contents[?ends_with(Key, '.db')].[Key,Size]" --output text | tail

SNAPSHOT=`;
  return {
    what: 'On your own machine: download a snapshot, verify its checksum, and copy it to the hosts.',
    commands: `
${missingAddresses(hosts)}${find}
(umask 077; ${aws} s3 cp "s3://\${BUCKET:?}/\${SNAPSHOT:?}" etcd-snapshot.db)
${aws} s3 cp "s3://\${BUCKET:?}/\${SNAPSHOT:?}.json" - | jq -r '.sha256 + "  etcd-snapshot.db"' | sha256sum --check
for HOST in ${hosts.map(({ address }) => address).join(' ')}; do scp -p etcd-snapshot.db "$HOST:${file}"; done`,
    note:
      `${bucket === undefined ? 'The inventory has no etcd bucket, so fill in the location of your snapshots. ' : ''}\`SNAPSHOT\` is the last key in the list, ` +
      'or an earlier one if the damage is older. Continue only if the checksum is `OK`, and use the same file on every host.',
  };
}

function fencing({ aws }: NamedCluster, hosts: readonly EtcdHost[]): string {
  const ids = hosts.flatMap(({ instanceId }) => instanceId ?? []);
  const which = ids.length === 0 ? 'its instance id' : 'its id from the table above';
  return (
    '**Wait until every host has printed `stopped`.** Stop any unreachable host in EC2 before you continue ' +
    `(\`${aws} ec2 stop-instances --instance-ids ID\` with ${which}, then \`${aws} ec2 wait instance-stopped --instance-ids ID\`), ` +
    'and omit it from `INITIAL_CLUSTER` below.'
  );
}
