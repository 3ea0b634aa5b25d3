import { type BackupPolicy, defaultBackupPolicy } from '../../../config/schema.ts';
import { quote } from '../../../lib/shell-quote.ts';
import type { NamedCluster, Procedure, Step } from '../../shared/by-hand/procedure.ts';

export const procedure: Procedure = {
  repairs: false,
  symptom: () => 'Before a risky change, after every recovery, and when the last backup is too old or not `Completed`.',
  starts: (cluster) =>
    policiesOf(cluster).map(([policy]) => ({
      when: `Back up with policy \`${policy}\``,
      cluster: cluster.name,
      input: policy === 'default' ? {} : { policy },
    })),
  byHand: (cluster) => [
    {
      title: 'create a Velero backup',
      steps: [
        ...policiesOf(cluster).map(([name, policy]) => backup(cluster, name, policy)),
        {
          what: 'Check the content of the backup.',
          commands: `
BACKUP=
${cluster.velero} backup describe "\${BACKUP:?}" --details
${cluster.velero} backup logs "\${BACKUP:?}" | grep -E 'level=(warning|error)'`,
          note: 'The phase must be `Completed`, and every important PVC must be listed under the volumes. Velero silently skips volumes that it cannot snapshot.',
        },
      ],
    },
  ],
};

function policiesOf({ facts }: NamedCluster): [string, BackupPolicy][] {
  const { default: usual = defaultBackupPolicy, ...others } = facts.policies?.backups ?? {};
  return [['default', usual], ...Object.entries(others)];
}

function backup({ velero }: NamedCluster, name: string, policy: BackupPolicy): Step {
  const { ttlHours, namespaces, excludedComponents } = policy;
  const only = namespaces === undefined ? '' : ` --include-namespaces ${quote(namespaces.join(','))}`;
  const selector =
    excludedComponents.length === 0
      ? ''
      : ` --selector ${quote(`app.kubernetes.io/component notin (${excludedComponents.join(',')})`)}`;
  return {
    what: `Create the backup of policy \`${name}\`.`,
    commands: `${velero} backup create "by-hand-${name}-$(date -u +%Y%m%d%H%M%S)" --ttl ${ttlHours}h0m0s${only}${selector}${policy.moveSnapshotData ? ' --snapshot-move-data' : ''} --wait`,
  };
}
