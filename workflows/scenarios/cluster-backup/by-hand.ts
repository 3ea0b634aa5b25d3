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
    ...policiesOf(cluster).flatMap(([name, { copies = [] }]) =>
      copies.map((copy) => ({
        title: `copy a backup of policy ${name} to ${copy.region}`,
        steps: copySteps(cluster, copy),
      })),
    ),
  ],
};

type Destination = NonNullable<BackupPolicy['copies']>[number];

function copySteps({ name, aws, velero, facts, account }: NamedCluster, destination: Destination): Step[] {
  const { region, roleArn, bucket, kmsKeyId = null, lockDays = null } = destination;
  const accountId = roleArn?.split(':')[4] ?? account;
  const there = `aws --region ${region} --profile "\${DESTINATION_PROFILE:?}"`;
  const isShared = accountId !== account;
  const share = (operation: string) =>
    isShared
      ? [
          `${aws} ec2 modify-snapshot-attribute --snapshot-id "\${SNAPSHOT:?}" --attribute createVolumePermission --operation-type ${operation} --user-ids ${accountId}`,
        ]
      : [];
  const { velero: source = `\${VELERO_BUCKET:?}`, veleroPrefix } = facts.buckets;
  const folder = [source, veleroPrefix?.replace(/^\/+|\/+$/g, ''), 'backups'].filter(Boolean).join('/');
  const target = bucket ?? `rekindle-copies-${accountId ?? `\${ACCOUNT:?}`}-${region}`;
  return [
    {
      what: 'Copy each EBS snapshot of the backup, at most 20 at a time.',
      commands: [
        'BACKUP= SNAPSHOT= DESTINATION_PROFILE=',
        `${velero} backup describe "\${BACKUP:?}" --details`,
        ...share('add'),
        `COPY=$(${there} ec2 copy-snapshot --source-region ${facts.region} --source-snapshot-id "\${SNAPSHOT:?}" --encrypted${kmsKeyId === null ? '' : ` --kms-key-id ${quote(kmsKeyId)}`} --description "$BACKUP $SNAPSHOT" --query SnapshotId --output text)`,
        `${there} ec2 wait snapshot-completed --snapshot-ids "$COPY"`,
        ...share('remove'),
        ...(lockDays === null
          ? []
          : [`${there} ec2 lock-snapshot --snapshot-id "$COPY" --lock-mode compliance --lock-duration ${lockDays}`]),
      ].join('\n'),
      note: 'Repeat the wait until it succeeds. A snapshot under `aws/ebs` must first be copied under a customer managed key to be shared.',
    },
    {
      what: "Copy Velero's files.",
      commands: `
${aws} s3 sync "s3://${folder}/\${BACKUP:?}/" "$BACKUP"
${there} s3 sync "$BACKUP" "s3://${target}/by-hand/${name}/backups/$BACKUP/"`,
      note: 'Delete the local folder, which contains Secrets. The files are not locked, and Rekindle neither lists nor expires this copy.',
    },
  ];
}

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
