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
    title: 'etcd restore from a snapshot, on all control-plane hosts',
    before: [
      'Everything since the snapshot is lost: objects that were made since vanish, deleted ones come back. For hosts as kubeadm makes them, with `etcdutl` ' +
        'and `etcdctl` of the minor version of the members. Do each step on every host before the next one begins.',
      hostTable(hosts),
    ].join('\n\n'),
    steps: [
      memberStatusStep(hosts),
      fetchSnapshot(cluster, hosts),
      {
        what: `On ${all}, as root: keep certificates and manifests, and look at the names of the member.`,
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
        note: '**Wait until every host has said `stopped`.** An API server that hangs on a dead etcd is ended by `crictl stop ID`.',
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
        what: `On ${all}: restore beside the old data, then exchange them. The same lines everywhere.`,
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
          '**Wait until every host has said `restored`.** If etcdutl does not find the name or the URL in `INITIAL_CLUSTER`, write there what the manifests say, the same ' +
          'on every host. **Until the API servers start, all of it can be taken back**: with etcd stopped on every host, move `/var/lib/etcd/member` away and the one ' +
          'in `$ASIDE` back.',
      },
      {
        what: `On ${all}, one soon after the other: start etcd.`,
        commands: startPods(['etcd']),
        note: `Then look again, as in step 1: ${hosts.length === 1 ? 'the member answers and leads' : `${hosts.length} members, one leader, no learner`}, no alarm.`,
      },
      {
        what: `On ${all}: start the API servers. From here on there is no way back: the old data has a lower revision than clients have seen.`,
        commands: startPods(['kube-apiserver']),
      },
      {
        what: 'On your own machine: see what the snapshot does not know, before the controllers act on it.',
        commands: `
${cluster.kubectl} get --raw '/readyz?verbose'
${cluster.kubectl} get nodes,pv
${cluster.kubectl} get secrets --all-namespaces > /dev/null && echo "Secrets can be decrypted"`,
        note: 'Volumes and instances that are newer than the snapshot have no object any more; PersistentVolumes that were deleted are back with dead volumes.',
      },
      {
        what: `On ${all}: start the controllers.`,
        commands: startPods(['kube-controller-manager', 'kube-scheduler']),
      },
      {
        what: 'Restart everything that caches: the kubelet of every node, and what watches the API.',
        commands: `
${cluster.kubectl} -n kube-system rollout restart deployment
${cluster.kubectl} -n kube-system rollout restart daemonset`,
        note: 'On every node `systemctl restart kubelet`; then your operators. Afterwards delete the snapshot from the hosts: it holds every Secret.',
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
    what: 'On your own machine: fetch a snapshot, compare its digest, and copy it to the hosts.',
    commands: `
${missingAddresses(hosts)}${find}
(umask 077; ${aws} s3 cp "s3://\${BUCKET:?}/\${SNAPSHOT:?}" etcd-snapshot.db)
${aws} s3 cp "s3://\${BUCKET:?}/\${SNAPSHOT:?}.json" - | jq -r '.sha256 + "  etcd-snapshot.db"' | sha256sum --check
for HOST in ${hosts.map(({ address }) => address).join(' ')}; do scp -p etcd-snapshot.db "$HOST:${file}"; done`,
    note:
      `${bucket === undefined ? 'The inventory names no bucket of etcd snapshots: fill in where yours are. ' : ''}\`SNAPSHOT\` is the last key of the list, ` +
      'or an earlier one if the damage is older. Go on only if the digest is `OK`, and only with the same file on every host.',
  };
}

function fencing({ aws }: NamedCluster, hosts: readonly EtcdHost[]): string {
  const ids = hosts.flatMap(({ instanceId }) => instanceId ?? []);
  const which = ids.length === 0 ? 'its instance id' : `its id of the table above`;
  return (
    '**Wait until every host has said `stopped`.** A host that cannot be reached must be stopped in EC2 before you go on ' +
    `(\`${aws} ec2 stop-instances --instance-ids ID\` with ${which}, then \`${aws} ec2 wait instance-stopped --instance-ids ID\`), ` +
    'and is left out of `INITIAL_CLUSTER` below.'
  );
}
