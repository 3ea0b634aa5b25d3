import { Command } from 'commander';
import { readEnvironment } from '../../../config/environment/environment.ts';
import { readPem } from '../../../config/files/private-file.ts';
import { readBytes, TextFileError } from '../../../config/files/text-file.ts';
import { readKeyFile } from '../../../config/keys/key-file.ts';
import { type ReportVerdict, verifyReportHmac, verifyStoredReportHmac } from '../../../config/keys/report-hmac.ts';
import { checkReportBytes, verifyReportSignature } from '../../../config/keys/report-signature.ts';
import { loadSettings } from '../../../config/settings.ts';
import { outputOption, printJson, printText, UsageError } from '../output.ts';
import { printable } from '../render/format.ts';
import { getSubcommandOutput } from './report-output.ts';

interface VerifyOptions {
  readonly mac?: string;
  readonly key?: string;
  readonly publicKey?: string;
}

const exits = { ours: 0, altered: 2, 'cannot-be-told': 3 } as const satisfies Record<ReportVerdict['verdict'], number>;
const verdictLabels = { ours: 'authentic', altered: 'ALTERED', 'cannot-be-told': 'cannot be verified' } as const;

/** Far larger than any report. The file is read into memory. */
const maxBytes = 64 * 1024 * 1024;

export function reportVerifyCommand(): Command {
  return new Command('verify')
    .summary('Verify that a stored report is authentic')
    .description(
      'Verify the HMAC of a report.json with the codec keys. Exit codes: 0 authentic, 2 altered, 3 cannot be verified.\n\n' +
        'For report.md, and for reports without an embedded HMAC, read the HMAC from the S3 object metadata:\n' +
        '  aws s3api head-object --bucket BUCKET --key KEY --query Metadata.mac --output text',
    )
    .argument('<file>', 'report.json, exactly as downloaded from the bucket')
    .option('--mac <code>', 'HMAC from the S3 object metadata; requires --key')
    .option('--public-key <file>', 'Verify the signature with this Ed25519 public key (PEM) instead of the codec keys')
    .option('--key <key>', 'S3 object key, such as reports/.../report.md')
    .addOption(outputOption())
    .action(async (file: string, { mac, key, publicKey }: VerifyOptions, command: Command) => {
      const output = getSubcommandOutput(command) ?? 'text';
      if (output !== 'text' && output !== 'json') {
        throw new UsageError(`--output: got ${JSON.stringify(output)}, expected text or json.`);
      }
      if ((mac === undefined) !== (key === undefined)) {
        throw new UsageError('--mac and --key must be used together, because the HMAC covers the object key.');
      }
      if (publicKey !== undefined && mac !== undefined) {
        throw new UsageError('--public-key and --mac cannot be combined. Pass one of them.');
      }
      const result = checkReportBytes(readReportBytes(file), (body) =>
        publicKey === undefined
          ? verifyByHmac(body, mac, key)
          : verifyReportSignature(readPem(publicKey).toString('utf8'), body.toString('utf8')),
      );
      if (output === 'json') printJson({ file, ...result });
      else printText(printable(`${verdictLabels[result.verdict]}: ${file}: ${result.because}`));
      process.exitCode = exits[result.verdict];
    });
}

function verifyByHmac(body: Buffer, mac: string | undefined, key: string | undefined): ReportVerdict {
  // An auditor has the keys and no inventory.
  const environment = readEnvironment();
  const codecKeyFile = environment.codecKeyFile ?? loadSettings(environment).codecKeyFile;
  const ring = codecKeyFile === null ? null : readKeyFile(codecKeyFile);
  return mac === undefined || key === undefined
    ? verifyReportHmac(ring, body.toString('utf8'))
    : verifyStoredReportHmac(ring, key, mac, body);
}

function readReportBytes(file: string): Buffer {
  try {
    return readBytes(file, maxBytes);
  } catch (cause) {
    if (!(cause instanceof TextFileError)) throw cause;
    throw new UsageError(`cannot read ${cause.message} Pass a report.json that was downloaded from the bucket.`);
  }
}
