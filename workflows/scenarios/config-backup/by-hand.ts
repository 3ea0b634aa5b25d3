import { quote } from '../../../lib/shell-quote.ts';
import type { ByHand, NamedCluster, Procedure } from '../../shared/by-hand/procedure.ts';

export const procedure: Procedure = {
  repairs: true,
  symptom: () =>
    'People or workloads get `Forbidden` that were allowed before, a NetworkPolicy has changed or is gone, or a ConfigMap or Secret of kube-system is.',
  starts: ({ name, facts }) =>
    facts.configBackup === undefined
      ? []
      : [
          {
            when: 'Brings roles, network policies and kube-system back',
            cluster: name,
            input: { restore: { archive: 'latest' } },
          },
          { when: 'Saves them as they are now', cluster: name, input: {} },
        ],
  byHand: (cluster) =>
    cluster.facts.configBackup === undefined
      ? [save(cluster, [])]
      : [restore(cluster), save(cluster, cluster.facts.configBackup.recipients)],
};

function restore({ awsForBucket: { artefacts: aws }, kubectl, facts, name }: NamedCluster): ByHand {
  return {
    title: 'the configuration from an archive',
    before:
      'The archives are encrypted with [age](https://age-encryption.org). You need the identity of one of the recipients.',
    steps: [
      {
        what: 'Fetch an archive.',
        commands: `
BUCKET=${quote(facts.buckets.artefacts)}
${aws} s3api list-objects-v2 --bucket "$BUCKET" --prefix config/${name}/ --query "Contents[?ends_with(Key, '.yaml.age')].[Key,Size]" --output text | tail

ARCHIVE=
${aws} s3 cp "s3://$BUCKET/\${ARCHIVE:?}" config.yaml.age`,
        note: 'The last `...-backup.yaml.age` from before the damage.',
      },
      {
        what: 'See what would change, then apply it.',
        commands: `
IDENTITY=
age --decrypt -i "\${IDENTITY:?}" config.yaml.age | ${kubectl} diff --server-side --force-conflicts -f -
age --decrypt -i "\${IDENTITY:?}" config.yaml.age | ${kubectl} apply --server-side --force-conflicts -f -`,
        note: '`IDENTITY` is the file of the identity. The archive holds Secrets: never write it to disk in the open. What was added since stays.',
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
    title: 'keep the configuration as it is now',
    steps: [
      {
        what: 'Save it, encrypted.',
        commands: `
${recipients.length === 0 ? 'RECIPIENT=\n' : ''}{
  ${kubectl} get clusterroles,clusterrolebindings -o yaml; echo ---
  ${kubectl} get roles,rolebindings,networkpolicies --all-namespaces -o yaml; echo ---
  ${kubectl} -n kube-system get configmaps,secrets -o yaml
} | age ${to} -o "config-$(date -u +%Y%m%dT%H%M%SZ).yaml.age"`,
        note:
          recipients.length === 0
            ? '`RECIPIENT` is a public key of `age-keygen`. The inventory names none (`configBackup.recipients`), so Rekindle saves nothing here.'
            : 'Store it away from the cluster.',
      },
    ],
  };
}
