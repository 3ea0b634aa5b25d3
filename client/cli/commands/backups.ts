import { Command } from 'commander';
import { loadSettings } from '../../../config/settings.ts';
import { selectClusters } from '../../readiness/readiness.ts';
import { BackupsClient, type BackupsRequest } from '../../readiness/restore-points.ts';
import { withSession } from '../../session.ts';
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
}

export function backupsCommand(): Command {
  return new Command('backups')
    .description(
      'Have a worker list what there is to restore from, newest first: backups of Velero, its copies of files, VolumeSnapshots, and snapshots of EBS by ' +
        'whoever made them. It says where each lies, whether it can be used and whether it was ever restored from, and names the claims that have no usable ' +
        'copy, or none outside of the region of the cluster.',
    )
    .option('-c, --cluster <name>', 'of this cluster only; default: all of the inventory')
    .option('-n, --namespace <name>', 'of this namespace only, which may be gone')
    .option('--claim <name>', 'of this PersistentVolumeClaim only; needs --namespace, or is written as namespace/claim')
    .addOption(outputOption())
    .action(show);
}

async function show({ cluster, output, ...asked }: BackupsOptions): Promise<void> {
  const scope = parseScope(asked);
  const settings = loadSettings();
  const { inventory } = settings;
  const names = selectClusters(inventory, cluster);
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
  claim,
}: Pick<BackupsOptions, 'namespace' | 'claim'>): Omit<BackupsRequest, 'cluster'> {
  const [within, name] = claim?.includes('/') === true ? claim.split('/') : [namespace, claim];
  if (name !== undefined && within === undefined) {
    throw new UsageError('--claim: name its namespace with --namespace, or write it as namespace/claim.');
  }
  if (namespace !== undefined && within !== namespace) {
    throw new UsageError(`--claim: ${claim} is not in the namespace ${namespace}.`);
  }
  return { namespace: within ?? null, claim: name ?? null };
}
