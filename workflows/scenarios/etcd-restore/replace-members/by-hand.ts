import type { ByHand } from '../../../shared/by-hand/procedure.ts';
import { type EtcdHost, memberStatusStep, parked, startPods, stopPods } from '../../../shared/etcd/by-hand.ts';

const clients = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'];

/** Replaces one broken member while the others hold the quorum. */
export function replaceMember(hosts: readonly EtcdHost[]): ByHand {
  return {
    title: 'replace one broken etcd member while the others have a quorum',
    before:
      'For kubeadm hosts with static pods and stacked etcd. `etcdctl` must have the same minor version as the members. Replace one member at a time.',
    steps: [
      memberStatusStep(hosts),
      {
        what: 'On the broken host, as root: stop its control plane, and move the old data aside.',
        commands: `
${stopPods([...clients, 'etcd'])}
ASIDE=/var/lib/etcd/by-hand-$(date -u +%Y%m%dT%H%M%SZ)
(umask 077; mkdir -p "$ASIDE") && { [ ! -e /var/lib/etcd/member ] || mv /var/lib/etcd/member "$ASIDE/"; }
grep -E -- '--(name|initial-advertise-peer-urls|data-dir|wal-dir)=' ${parked}/etcd.yaml`,
        note:
          'If `--data-dir` is not `/var/lib/etcd`, move its `member` directory instead. Nothing is deleted. Note `--name` and ' +
          '`--initial-advertise-peer-urls`.',
      },
      {
        what: 'On a healthy host, in the shell of step 1: remove the broken member, and add it again as a learner.',
        commands: `
export ETCDCTL_ENDPOINTS=https://127.0.0.1:2379
etcdctl member list --write-out=table

BROKEN=
NAME=
PEER_URL=
etcdctl member remove "\${BROKEN:?}" && etcdctl member add "\${NAME:?}" --learner --peer-urls="\${PEER_URL:?}"`,
        note:
          '`BROKEN` is its ID in the member list. `NAME` and `PEER_URL` are the values that you noted. The output shows the new ID and `ETCD_INITIAL_CLUSTER`, which the next two ' +
          'steps need.',
      },
      {
        what: 'On the broken host: join the existing cluster.',
        commands: `
INITIAL_CLUSTER=
sed -i -E -e '/--initial-cluster-state=/d' -e "s#^( *- )--initial-cluster=.*#\\1--initial-cluster=\${INITIAL_CLUSTER:?}\\n\\1--initial-cluster-state=existing#" ${parked}/etcd.yaml
grep -- --initial-cluster ${parked}/etcd.yaml
${startPods(['etcd'])}`,
        note: '`INITIAL_CLUSTER` is the value of `ETCD_INITIAL_CLUSTER`, without its quotation marks.',
      },
      {
        what: 'On the healthy host: promote the learner once it has caught up.',
        commands: `
LEARNER=
until etcdctl member promote "\${LEARNER:?}"; do sleep 5; done
etcdctl endpoint status --cluster --write-out=table
etcdctl alarm list`,
        note:
          '`LEARNER` is the new ID. `can only promote a learner member which is in sync with leader` is normal for a while. If the removed member left a `CORRUPT` alarm, ' +
          'run `etcdctl alarm disarm`, which clears all alarms.',
      },
      {
        what: 'On the broken host: start the API server, controller-manager and scheduler.',
        commands: startPods(clients),
        note: 'You are done when every member responds, one is the leader and none is a learner. Delete the old data after a few days.',
      },
    ],
  };
}
