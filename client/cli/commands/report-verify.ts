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
const verdictLabels = { ours: 'ours', altered: 'ALTERED', 'cannot-be-told': 'cannot be verified' } as const;

/** Far larger than any report. The file is read into memory. */
const maxBytes = 64 * 1024 * 1024;

export function reportVerifyCommand(): Command {
  return new Command('verify')
    .summary('whether a stored report is ours or was altered')
    .description(
      'Check the code of a report.json from the bucket with the codec keys. Exits 0 when it is ours, 2 altered, 3 cannot be verified.\n\n' +
        'Of report.md, and of reports without a code of their own, S3 keeps the code beside the object:\n' +
        '  aws s3api head-object --bucket BUCKET --key KEY --query Metadata.mac --output text',
    )
    .argument('<file>', 'report.json as it lies in the bucket')
    .option('--mac <code>', 'the code that S3 keeps beside the object; needs --key')
    .option('--public-key <file>', 'check the signature by this Ed25519 public key in PEM; needs no codec keys')
    .option('--key <key>', 'key of the object in the bucket, such as reports/.../report.md')
    .addOption(outputOption())
    .action(async (file: string, { mac, key, publicKey }: VerifyOptions, command: Command) => {
      const output = getSubcommandOutput(command) ?? 'text';
      if (output !== 'text' && output !== 'json') {
        throw new UsageError(`--output: got ${JSON.stringify(output)}, allowed are text and json.`);
      }
      if ((mac === undefined) !== (key === undefined)) {
        throw new UsageError('--mac and --key belong together: the code holds for one place in the bucket. Give both.');
      }
      if (publicKey !== undefined && mac !== undefined) {
        throw new UsageError(
          '--public-key checks the signature in the report, --mac a code beside it. Give one of them.',
        );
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
    throw new UsageError(`cannot read ${cause.message} Name a report.json that was copied from the bucket.`);
  }
}
