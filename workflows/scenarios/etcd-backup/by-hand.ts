import { quote } from '../../../lib/shell-quote.ts';
import type { Procedure } from '../../shared/by-hand/procedure.ts';
import { etcdHosts, memberStatusStep } from '../../shared/etcd/by-hand.ts';

export const procedure: Procedure = {
  repairs: false,
  symptom: ({ facts }) =>
    facts.kind === 'eks'
      ? 'Never here: on EKS the database of the control plane belongs to AWS, which backs it up.'
      : 'Before an upgrade, after every recovery, and when the last snapshot is too old.',
  starts: ({ name, facts }) =>
    facts.kind === 'eks' ? [] : [{ when: 'Saves a snapshot and tries to restore it', cluster: name, input: {} }],
  byHand: (cluster) => {
    const { facts, name } = cluster;
    const aws = cluster.awsForBucket.etcd;
    const hosts = etcdHosts(cluster);
    if (hosts.length === 0) return [];
    return [
      {
        title: 'a snapshot of etcd',
        steps: [
          memberStatusStep(hosts),
          {
            what: 'On a healthy host, best on one that does not lead, in the same shell.',
            commands: `
umask 077
ETCDCTL_ENDPOINTS=https://127.0.0.1:2379 etcdctl snapshot save /var/tmp/etcd-snapshot.db
etcdutl snapshot status /var/tmp/etcd-snapshot.db --write-out=table
etcdutl snapshot restore /var/tmp/etcd-snapshot.db --data-dir /var/tmp/etcd-trial && rm -r /var/tmp/etcd-trial
sha256sum /var/tmp/etcd-snapshot.db`,
            note: 'Only a trial restore compares the digest within the file.',
          },
          {
            what: 'Copy it to your machine, and store it away from the cluster.',
            commands: `
BUCKET=${facts.buckets.etcd === undefined ? '' : quote(facts.buckets.etcd)}
${aws} s3 cp etcd-snapshot.db "s3://\${BUCKET:?}/by-hand/${name}/$(date -u +%Y%m%dT%H%M%SZ).db"`,
            note: 'It holds every Secret of the cluster: delete the copies on the host and on your machine.',
          },
        ],
      },
    ];
  },
};
