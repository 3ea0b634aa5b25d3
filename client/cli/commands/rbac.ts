import { Command, Option } from 'commander';
import { renderRbac } from '../../../config/rbac.ts';
import { loadSettings } from '../../../config/settings.ts';
import { type Feature, featureNames, listFeatures } from '../../../contracts/features.ts';
import { ownValue } from '../../../lib/objects.ts';
import { resolveClusterName } from '../complete-input.ts';
import { printText, UsageError } from '../output.ts';

interface RbacOptions {
  readonly cluster?: string;
  readonly features?: readonly Feature[];
  readonly velero?: boolean;
}

export function featuresOption(otherwise: string): Option {
  const help = `Only these features, and those that they need (default: ${otherwise}): ${featureNames.join(', ')}`;
  return new Option('--features <name...>', help).argParser((text, previous: readonly Feature[] = []) => [
    ...previous,
    ...text.split(',').map(parseFeature),
  ]);
}

function parseFeature(text: string): Feature {
  const feature = featureNames.find((name) => name === text.trim());
  if (feature !== undefined) return feature;
  throw new UsageError(
    `--features: got ${JSON.stringify(text.slice(0, 100))}, expected one of ${featureNames.join(', ')}.`,
  );
}

export function rbacCommand(): Command {
  return new Command('rbac')
    .description('Print the roles and bindings of a cluster’s features, for `kubectl apply`. Contacts no cluster.')
    .option('-c, --cluster <name>', 'Cluster in the inventory (default: the only one)')
    .addOption(featuresOption('those of the inventory'))
    .option('--velero', 'Include the Roles in Velero’s namespace (default: if the inventory has buckets.velero)')
    .option('--no-velero', 'Omit them, for a cluster without Velero')
    .action(printRbac);
}

function printRbac(options: RbacOptions): void {
  const { inventory } = loadSettings();
  const names = Object.keys(inventory.clusters);
  const name = options.cluster ?? (names.length === 1 ? names[0] : undefined);
  const cluster = ownValue(inventory.clusters, resolveClusterName(inventory, name ?? ''));
  if (cluster === undefined) throw new UsageError(`Pass --cluster with one of: ${names.join(', ')}.`);
  const features = listFeatures({ ...cluster, features: options.features ?? cluster.features });
  const hasVelero = options.velero ?? cluster.buckets.velero !== undefined;
  printText(renderRbac(features, hasVelero ? cluster.velero.namespace : null).trimEnd());
}
