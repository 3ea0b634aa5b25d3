import { Command } from 'commander';
import { BackupsClient, type BackupsRequest } from '../../readiness/restore-points.ts';
import { addCheckOptions, type CheckOptions, withCheckSession } from '../check-session.ts';
import {
  createCheckReporter,
  type OutputOptions,
  outputOption,
  printJson,
  printText,
  styleOf,
  UsageError,
  widthOf,
} from '../output.ts';
import { renderBackupChanges } from '../render/backup-changes.ts';
import { renderBackups } from '../render/backups.ts';
import { printable } from '../render/format.ts';

interface BackupsOptions extends OutputOptions, CheckOptions {
  readonly namespace?: string;
  readonly claim?: string;
  readonly pvc?: string;
  readonly changes?: true;
}

export function backupsCommand(): Command {
  return addCheckOptions(new Command('backups'))
    .description(
      'List restore points, newest first: Velero backups, file-system backups, VolumeSnapshots and EBS snapshots. ' +
        'Shows the location of each, whether it is usable and when it was last restored. Also lists PVCs with no usable ' +
        'backup, or none outside the cluster’s region. Without a Temporal service it needs only read-only credentials.',
    )
    .option('-n, --namespace <name>', 'Only this namespace, even if it was deleted')
    .option('--claim <name>', 'Only this PVC: <name> with --namespace, or <namespace>/<name>')
    .option('--pvc <name>', 'Alias of --claim')
    .option('--changes', 'Show what changed between the Velero backups of a namespace, to choose --as-of')
    .addOption(outputOption())
    .action(show);
}

async function show({ output, ...options }: BackupsOptions): Promise<void> {
  const { changes } = options;
  const scope = { ...parseScope(options), ...(changes && { changes }) };
  if (changes && (scope.namespace === null || scope.claim !== null))
    throw new UsageError('--changes compares a whole namespace. Pass --namespace, without --pvc.');
  const render: typeof renderBackups = changes ? renderBackupChanges : renderBackups;
  await withCheckSession(options, async ({ client, recoveries, history, settings, names }) => {
    const looks = new BackupsClient(client, settings.inventory.temporal, recoveries, history);
    const answers = await Promise.all(
      names.map((name) =>
        looks.ask({ cluster: name, ...scope }, { maxAgeMs: 0, deadline: null, report: createCheckReporter(name) }),
      ),
    );
    const found = answers.filter((one) => one !== null);
    if (output === 'json') printJson({ clusters: found });
    else
      printText(
        found
          .map((one) => render(printable(one), styleOf(process.stdout), widthOf(process.stdout)).join('\n'))
          .join('\n\n'),
      );
  });
}

function parseScope({
  namespace,
  pvc,
  claim = pvc,
}: Pick<BackupsOptions, 'namespace' | 'claim' | 'pvc'>): Omit<BackupsRequest, 'cluster'> {
  const [within, name] = claim?.includes('/') === true ? claim.split('/') : [namespace, claim];
  if (name !== undefined && within === undefined) {
    throw new UsageError('--claim requires --namespace, or the form <namespace>/<name>.');
  }
  if (namespace !== undefined && within !== namespace) {
    throw new UsageError(`--claim: ${claim} is not in the namespace ${namespace}.`);
  }
  return { namespace: within ?? null, claim: name ?? null };
}
