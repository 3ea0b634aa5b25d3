import { Command } from 'commander';
import { loadSettings } from '../../../config/settings.ts';
import { selectClusters } from '../../readiness/readiness.ts';
import { BackupsClient, type BackupsRequest } from '../../readiness/restore-points.ts';
import { withSession } from '../../session.ts';
import { resolveClusterName } from '../complete-input.ts';
import {
  createCheckReporter,
  type OutputOptions,
  outputOption,
  printJson,
  printText,
  styleOf,
  UsageError,
} from '../output.ts';
import { renderBackups } from '../render/backups.ts';
import { printable } from '../render/format.ts';

interface BackupsOptions extends OutputOptions {
  readonly cluster?: string;
  readonly namespace?: string;
  readonly claim?: string;
  readonly pvc?: string;
}

export function backupsCommand(): Command {
  return new Command('backups')
    .description(
      'List restore points, newest first: Velero backups, file-system backups, VolumeSnapshots and EBS snapshots. ' +
        'Shows the location of each, whether it is usable and when it was last restored. Also lists PVCs with no usable ' +
        'backup, or none outside the cluster’s region. Requires a worker.',
    )
    .option('-c, --cluster <name>', 'Only this cluster (default: all clusters)')
    .option('-n, --namespace <name>', 'Only this namespace, even if it was deleted')
    .option('--claim <name>', 'Only this PVC: <name> with --namespace, or <namespace>/<name>')
    .option('--pvc <name>', 'Alias of --claim')
    .addOption(outputOption())
    .action(show);
}

async function show({ cluster, output, ...asked }: BackupsOptions): Promise<void> {
  const scope = parseScope(asked);
  const settings = loadSettings();
  const { inventory } = settings;
  const names = selectClusters(inventory, cluster && resolveClusterName(inventory, cluster));
  await withSession(async ({ client, recoveries, history }) => {
    const looks = new BackupsClient(client, inventory.temporal, recoveries, history);
    const answers = await Promise.all(
      names.map((name) =>
        looks.ask({ cluster: name, ...scope }, { maxAgeMs: 0, deadline: null, report: createCheckReporter(name) }),
      ),
    );
    const found = answers.filter((one) => one !== null);
    if (output === 'json') printJson({ clusters: found });
    else printText(found.map((one) => renderBackups(printable(one), styleOf(process.stdout)).join('\n')).join('\n\n'));
  }, settings);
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
