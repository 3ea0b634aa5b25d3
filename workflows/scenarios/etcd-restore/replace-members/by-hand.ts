import type { ByHand } from '../../../shared/by-hand/procedure.ts';
import { type EtcdHost, memberStatusStep, parked, startPods, stopPods } from '../../../shared/etcd/by-hand.ts';

const clients = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'];

/** Replaces one broken member while the others hold the quorum. */
export function replaceMember(hosts: readonly EtcdHost[]): ByHand {
  return {
    title: 'one etcd member is broken, the others hold the quorum',
    before:
      'For hosts as kubeadm makes them: static pods, etcd beside the API server. `etcdctl` is of the minor version of the members. One member at a time.',
    steps: [
      memberStatusStep(hosts),
      {
        what: 'On the broken host, as root: stop its control plane, and put the old data aside.',
        commands: `
${stopPods([...clients, 'etcd'])}
ASIDE=/var/lib/etcd/by-hand-$(date -u +%Y%m%dT%H%M%SZ)
(umask 077; mkdir -p "$ASIDE") && { [ ! -e /var/lib/etcd/member ] || mv /var/lib/etcd/member "$ASIDE/"; }
grep -E -- '--(name|initial-advertise-peer-urls|data-dir|wal-dir)=' ${parked}/etcd.yaml`,
        note:
          'Another `--data-dir` than `/var/lib/etcd`: its `member` folder is the one to move. Nothing is deleted. Note `--name` and ' +
          '`--initial-advertise-peer-urls`.',
      },
      {
        what: 'On a healthy host, in the shell of step 1: take the broken member out, and add it again as a learner.',
        commands: `
export ETCDCTL_ENDPOINTS=https://127.0.0.1:2379
etcdctl member list --write-out=table

BROKEN=
NAME=
PEER_URL=
etcdctl member remove "\${BROKEN:?}" && etcdctl member add "\${NAME:?}" --learner --peer-urls="\${PEER_URL:?}"`,
        note:
          '`BROKEN` is its ID in the list, `NAME` and `PEER_URL` are what you noted. The answer names the new ID and `ETCD_INITIAL_CLUSTER`: the next two ' +
          'steps need them.',
      },
      {
        what: 'On the broken host: let it join the cluster that exists.',
        commands: `
INITIAL_CLUSTER=
sed -i -E -e '/--initial-cluster-state=/d' -e "s#^( *- )--initial-cluster=.*#\\1--initial-cluster=\${INITIAL_CLUSTER:?}\\n\\1--initial-cluster-state=existing#" ${parked}/etcd.yaml
grep -- --initial-cluster ${parked}/etcd.yaml
${startPods(['etcd'])}`,
        note: '`INITIAL_CLUSTER` is the value of `ETCD_INITIAL_CLUSTER`, without its quotation marks.',
      },
      {
        what: 'On the healthy host: give it a vote as soon as it has the data.',
        commands: `
LEARNER=
until etcdctl member promote "\${LEARNER:?}"; do sleep 5; done
etcdctl endpoint status --cluster --write-out=table
etcdctl alarm list`,
        note:
          '`LEARNER` is the new ID. `can only promote a learner member which is in sync with leader` is normal for a while. An alarm `CORRUPT` of the ' +
          'member that is gone: `etcdctl alarm disarm`, which clears all alarms.',
      },
      {
        what: 'On the broken host: start the rest.',
        commands: startPods(clients),
        note: 'Every member answers, one leads, none is a learner: done. Delete the old data after some days.',
      },
    ],
  };
}
