import { quote } from '../../../lib/shell-quote.ts';
import type { ByHand, NamedCluster, Procedure } from '../../shared/by-hand/procedure.ts';

export const procedure: Procedure = {
  repairs: true,
  symptom: () =>
    'Users or workloads unexpectedly get `Forbidden`, or a NetworkPolicy, or a ConfigMap or Secret in kube-system, was changed or deleted.',
  starts: ({ name, facts }) =>
    facts.configBackup === undefined
      ? []
      : [
          {
            when: 'Restore RBAC, NetworkPolicies and kube-system',
            cluster: name,
            input: { restore: { archive: 'latest' } },
          },
          { when: 'Back up their current state', cluster: name, input: {} },
        ],
  byHand: (cluster) =>
    cluster.facts.configBackup === undefined
      ? [save(cluster, [])]
      : [restore(cluster), save(cluster, cluster.facts.configBackup.recipients)],
};

function restore({ awsForBucket: { artefacts: aws }, kubectl, facts, name }: NamedCluster): ByHand {
  return {
    title: 'restore the configuration from an archive',
    before:
      'The archives are encrypted with [age](https://age-encryption.org). You need the identity file of one recipient.',
    steps: [
      {
        what: 'Download an archive.',
        commands: `
BUCKET=${quote(facts.buckets.artefacts)}
${aws} s3api list-objects-v2 --bucket "$BUCKET" --prefix config/${name}/ --query "Contents[?ends_with(Key, '.yaml.age')].[Key,Size]" --output text | tail

ARCHIVE=
${aws} s3 cp "s3://$BUCKET/\${ARCHIVE:?}" config.yaml.age`,
        note: 'Choose the last `...-backup.yaml.age` from before the damage.',
      },
      {
        what: 'Review the changes, then apply them.',
        commands: `
IDENTITY=
age --decrypt -i "\${IDENTITY:?}" config.yaml.age | ${kubectl} diff --server-side --force-conflicts -f -
age --decrypt -i "\${IDENTITY:?}" config.yaml.age | ${kubectl} apply --server-side --force-conflicts -f -`,
        note: '`IDENTITY` is the path of the identity file. The archive contains Secrets, so never write it to disk unencrypted. Objects added since the backup are kept.',
      },
    ],
  };
}

function save({ kubectl }: NamedCluster, recipients: readonly string[]): ByHand {
  const to =
    recipients.length === 0
      ? `-r "\${RECIPIENT:?}"`
      : recipients.map((recipient) => `-r ${quote(recipient)}`).join(' ');
  return {
    title: 'back up the current configuration',
    steps: [
      {
        what: 'Export and encrypt the configuration.',
        commands: `
${recipients.length === 0 ? 'RECIPIENT=\n' : ''}{
  ${kubectl} get clusterroles,clusterrolebindings -o yaml; echo ---
  ${kubectl} get roles,rolebindings,networkpolicies --all-namespaces -o yaml; echo ---
  ${kubectl} -n kube-system get configmaps,secrets -o yaml
} | age ${to} -o "config-$(date -u +%Y%m%dT%H%M%SZ).yaml.age"`,
        note:
          recipients.length === 0
            ? '`RECIPIENT` is a public key from `age-keygen`. The inventory has no `configBackup.recipients`, so Rekindle does not back up this configuration.'
            : 'Store the file outside the cluster.',
      },
    ],
  };
}
