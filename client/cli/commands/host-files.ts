import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { Command } from 'commander';
import { readEnvironment } from '../../../config/environment/environment.ts';
import { readKeyFile } from '../../../config/keys/key-file.ts';
import type { Inventory } from '../../../config/schema.ts';
import { loadSettings } from '../../../config/settings.ts';
import * as names from '../../../contracts/names.ts';
import { plural } from '../../../lib/text.ts';
import type { Archive, ArchiveAddress, ListedArchive } from '../../../worker/host-files/archive.ts';
import type { BucketOptions } from '../../../worker/host-files/main.ts';
import { selectClusters } from '../../readiness/readiness.ts';
import { parseName } from '../options.ts';
import { type OutputOptions, outputOption, printJson, printStderr, printText, UsageError } from '../output.ts';
import { columns, formatMinute, printable } from '../render/format.ts';

type CommonOptions = BucketOptions & OutputOptions;

interface ListOptions extends CommonOptions {
  readonly bucket?: string;
  readonly cluster?: string;
}

interface ExtractOptions extends CommonOptions {
  readonly to: string;
  readonly allowUnencrypted?: boolean;
}

const uriFormat = 's3://BUCKET/hosts/CLUSTER/HOST/RECOVERY_ID.json';

export function hostFilesCommand(): Command {
  const subcommands = [
    new Command('list')
      .description('List the archives, newest first. Needs no codec keys.')
      .option(
        '--bucket <name>',
        'Artefact bucket (default: the buckets in the inventory)',
        parseName('--bucket', names.bucket),
      )
      .option('-c, --cluster <name>', 'Only this cluster', parseName('--cluster', names.label))
      .action(list),
    new Command('show').description('List the files in an archive.').argument('<uri>', uriFormat).action(show),
    new Command('extract')
      .description('Write the files of an archive into a directory. Never overwrites a file.')
      .argument('<uri>', uriFormat)
      .requiredOption('--to <directory>', 'New or empty output directory')
      .option('--allow-unencrypted', 'Allow an archive that was saved without codec keys and is not authenticated')
      .action(extract),
  ];
  const command = new Command('host-files').description(
    'Read the certificates, keys and static pod manifests that etcd-restore saved from the control-plane hosts. Needs the bucket and the ' +
      'codec keys (REKINDLE_CODEC_KEYS), but no inventory, Temporal or cluster.',
  );
  for (const subcommand of subcommands) {
    command.addCommand(
      subcommand
        .option(
          '--region <name>',
          'AWS region of the bucket (default: the inventory, AWS_REGION or the AWS profile)',
          parseName('--region', names.region),
        )
        .option('--path-style', 'Use path-style URLs, for S3-compatible stores')
        .addOption(outputOption()),
    );
  }
  return command;
}

/** The inventory is optional here. One that exists must be valid, because it names the account that must own the bucket. */
function loadOptionalSettings(): { readonly inventory: Inventory | null; readonly codecKeyFile: string | null } {
  const environment = readEnvironment();
  return existsSync(environment.inventoryPath)
    ? loadSettings(environment)
    : { inventory: null, codecKeyFile: environment.codecKeyFile };
}

async function list(options: ListOptions): Promise<void> {
  const { listArchives, withBucket } = await import('../../../worker/host-files/main.ts');
  const { inventory } = loadOptionalSettings();
  const archives: ListedArchive[] = [];
  for (const { bucket, cluster } of chooseLocations(options, inventory)) {
    archives.push(...(await withBucket(bucket, options, inventory, (store) => listArchives(store, bucket, cluster))));
  }
  if (options.output === 'json') printJson({ archives });
  else if (archives.length === 0) printText('No archives found. etcd-restore saves them before it changes a host.');
  else {
    const rows = archives.map(({ savedAt, cluster, host, uri }) => [formatMinute(savedAt), cluster, host, uri]);
    printText(columns([['SAVED (UTC)', 'CLUSTER', 'HOST', 'URI'], ...printable(rows)]).join('\n'));
  }
}

function chooseLocations(
  { bucket, cluster }: ListOptions,
  inventory: Inventory | null,
): { readonly bucket: string; readonly cluster: string | undefined }[] {
  if (bucket !== undefined) return [{ bucket, cluster }];
  if (inventory === null) throw new UsageError('--bucket is required when there is no inventory.');
  const chosen = selectClusters(inventory, cluster);
  return Object.entries(inventory.clusters)
    .filter(([name, { kind }]) => chosen.includes(name) && kind === 'self-managed')
    .map(([name, { buckets }]) => ({ bucket: buckets.artefacts, cluster: name }));
}

async function openArchive(uri: string, options: BucketOptions): Promise<Archive & ArchiveAddress> {
  const { parseArchiveUri, readArchive, withBucket } = await import('../../../worker/host-files/main.ts');
  const address = parseArchiveUri(uri);
  if (address === null) {
    throw new UsageError(
      `got ${JSON.stringify(uri.slice(0, 200))}, expected ${uriFormat}. Run \`rekindle host-files list\` to see the URIs.`,
    );
  }
  const { inventory, codecKeyFile } = loadOptionalSettings();
  const keys = codecKeyFile === null ? null : readKeyFile(codecKeyFile);
  return {
    ...address,
    ...(await withBucket(address.bucket, options, inventory, (store) => readArchive(store, keys, address))),
  };
}

function describeUnencrypted(uri: string): string {
  return `${uri} was saved without codec keys. It holds no private keys, and anyone with write access to the bucket could have written it.`;
}

async function show(uri: string, options: CommonOptions): Promise<void> {
  const archive = await openArchive(uri, options);
  if (archive.keyId === null) printStderr(printable(describeUnencrypted(uri)));
  if (options.output === 'json') printJson(summarize(archive));
  else {
    const rows = archive.files.map(({ path, content }) => [String(content.length), path]);
    printText(columns([['BYTES', 'PATH'], ...printable(rows)]).join('\n'));
  }
}

async function extract(uri: string, options: ExtractOptions): Promise<void> {
  const { extractFiles } = await import('../../../worker/host-files/main.ts');
  if (options.to === '') throw new UsageError('--to: got an empty string, expected a new or empty directory.');
  const archive = await openArchive(uri, options);
  if (archive.keyId === null && options.allowUnencrypted !== true) {
    throw new UsageError(
      `${describeUnencrypted(uri)} Pass --allow-unencrypted to extract it, and review the files before you use them.`,
    );
  }
  const directory = resolve(options.to);
  extractFiles(archive.files, directory);
  if (options.output === 'json') printJson({ ...summarize(archive), directory });
  else printText(printable(`Extracted ${plural(archive.files.length, 'file')} of ${archive.host} into ${directory}.`));
}

/** Everything but the content of the files. */
function summarize({ files, ...archive }: Archive & ArchiveAddress): object {
  return {
    ...archive,
    files: files.map(({ path, content }) => ({
      path,
      bytes: content.length,
      sha256: createHash('sha256').update(content).digest('hex'),
    })),
  };
}
