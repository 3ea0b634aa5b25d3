import { quote } from '../../../lib/shell-quote.ts';
import type { Procedure } from '../../shared/by-hand/procedure.ts';
import { etcdHosts, memberStatusStep } from '../../shared/etcd/by-hand.ts';

export const procedure: Procedure = {
  repairs: false,
  symptom: ({ facts }) =>
    facts.kind === 'eks'
      ? 'Not applicable: on EKS, AWS manages and backs up etcd.'
      : 'Before an upgrade, after every recovery, and when the last snapshot is too old.',
  starts: ({ name, facts }) =>
    facts.kind === 'eks'
      ? []
      : [{ when: 'Takes a snapshot and verifies it with a test restore', cluster: name, input: {} }],
  byHand: (cluster) => {
    const { facts, name } = cluster;
    const aws = cluster.awsForBucket.etcd;
    const hosts = etcdHosts(cluster);
    if (hosts.length === 0) return [];
    return [
      {
        title: 'take an etcd snapshot',
        steps: [
          memberStatusStep(hosts),
          {
            what: 'In the same shell on a healthy host, preferably not the leader: take and test the snapshot.',
            commands: `
umask 077
ETCDCTL_ENDPOINTS=https://127.0.0.1:2379 etcdctl snapshot save /var/tmp/etcd-snapshot.db
etcdutl snapshot status /var/tmp/etcd-snapshot.db --write-out=table
etcdutl snapshot restore /var/tmp/etcd-snapshot.db --data-dir /var/tmp/etcd-trial && rm -r /var/tmp/etcd-trial
sha256sum /var/tmp/etcd-snapshot.db`,
            note: "Only the test restore verifies the snapshot's integrity hash.",
          },
          {
            what: 'Copy the snapshot to your machine, and store it outside the cluster.',
            commands: `
BUCKET=${facts.buckets.etcd === undefined ? '' : quote(facts.buckets.etcd)}
${aws} s3 cp etcd-snapshot.db "s3://\${BUCKET:?}/by-hand/${name}/$(date -u +%Y%m%dT%H%M%SZ).db"`,
            note: 'The snapshot contains every Secret of the cluster. Delete the copies on the host and on your machine.',
          },
        ],
      },
    ];
  },
};
