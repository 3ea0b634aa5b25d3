/** Lists, reads and verifies the reports that `saveReport` stored. */
import type { KeyRing } from '../../../config/keys/key-ring.ts';
import { parseJsonObject, verifyReportHmac } from '../../../config/keys/report-hmac.ts';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import type { Report } from '../../../contracts/recovery/report.ts';
import { reportSchema } from '../../../contracts/recovery/report-schema.ts';
import {
  parseWorkflowId,
  type ReportEntry,
  reportFolder,
  type StoredReport,
  type StoredText,
} from '../../../contracts/recovery/stored-report.ts';
import { checkFormat } from '../../../errors/formats.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { reportKeys, s3Uri } from '../../aws/s3/keys.ts';
import type { S3Region, StoredObject } from '../../aws/s3/port.ts';
import { authenticityOfMetadata, sha256Of } from './definitions-document.ts';

export interface ReportBucket {
  readonly s3: Pick<S3Region, 'list' | 'get'>;
  readonly bucket: string;
  readonly keys: KeyRing | null;
}

const reportKey = /^reports\/(?<workflowId>.+)\/(?<recoveryId>[0-9a-f-]{36})\/report\.json$/;

export async function listReports(
  { s3, bucket }: ReportBucket,
  cluster: string,
  scenario: string,
  drillCluster?: string,
): Promise<readonly ReportEntry[]> {
  // No trailing slash: the id of a scheduled run can continue with a time, as in `etcd-backup/prod-2026-12-26T03:00:00Z`.
  const objects = await s3.list(bucket, `reports/${scenario}/${cluster}${drillCluster ? `/${drillCluster}` : ''}`);
  return objects.flatMap(({ key, storedAt }): ReportEntry[] => {
    const { workflowId, recoveryId } = reportKey.exec(key)?.groups ?? {};
    if (workflowId === undefined || recoveryId === undefined) return [];
    if (parseWorkflowId(workflowId)?.cluster !== cluster) return [];
    return [{ workflowId, recoveryId, scenario, cluster, storedAt: Date.parse(storedAt) }];
  });
}

/** The runs of one workflow id, newest first. S3 has whole seconds, and run ids grow with time. */
export async function listRunReports(
  { s3, bucket }: ReportBucket,
  workflowId: string,
): Promise<readonly Omit<ReportEntry, 'scenario' | 'cluster'>[]> {
  const objects = await s3.list(bucket, reportFolder({ workflowId, recoveryId: '' }));
  return objects
    .flatMap(({ key, storedAt }) => {
      const { workflowId: found, recoveryId = '' } = reportKey.exec(key)?.groups ?? {};
      return found === workflowId ? { workflowId, recoveryId, storedAt: Date.parse(storedAt) } : [];
    })
    .sort((one, other) => other.storedAt - one.storedAt || other.recoveryId.localeCompare(one.recoveryId));
}

export async function readReport(
  { s3, bucket, keys }: ReportBucket,
  recovery: RecoveryIdentity,
): Promise<StoredReport | null> {
  const key = reportKeys(reportFolder(recovery)).json;
  const uri = s3Uri(bucket, key);
  const stored = await s3.get(bucket, key);
  if (stored === null) return null;
  const document = parseJsonObject(stored.body);
  if (document === null) throw damagedReportError(uri, 'it is not a JSON object');
  checkFormat('report', uri, document);
  // The HMAC in the document also covers a copy that has lost its S3 metadata.
  const { verdict } = verifyReportHmac(keys, stored.body);
  if (verdict === 'altered') throw modifiedReportError(uri);
  const unverified = verdict === 'ours' ? null : checkMetadata(keys, uri, key, stored, 'mac' in document);
  // An authentic report opens unchanged, even if the current schema is stricter.
  const [issue] = verdict === 'ours' ? [] : (reportSchema.safeParse({ version: 1, ...document }).error?.issues ?? []);
  if (issue !== undefined) throw damagedReportError(uri, `${issue.path.join('.')}: ${issue.message}`);
  const { mac: _mac, signature: _signature, ...report } = document as Report & { mac?: unknown; signature?: unknown };
  if (report.workflowId !== recovery.workflowId || report.recoveryId !== recovery.recoveryId) {
    throw new RekindleError('artefact-forged', `${uri} holds the report of another recovery`, { advice });
  }
  return { report, text: stored.body, uri, unverified, storedAt: Date.parse(stored.storedAt) };
}

export async function readReportMarkdown(
  { s3, bucket, keys }: ReportBucket,
  recovery: RecoveryIdentity,
): Promise<StoredText | null> {
  const key = reportKeys(reportFolder(recovery)).markdown;
  const uri = s3Uri(bucket, key);
  const stored = await s3.get(bucket, key);
  return stored === null ? null : { text: stored.body, uri, unverified: checkMetadata(keys, uri, key, stored, false) };
}

/** Returns why the object cannot be verified, or null. @throws RekindleError `artefact-forged` */
function checkMetadata(
  keys: KeyRing | null,
  uri: string,
  key: string,
  { body, metadata }: StoredObject,
  hasOwnHmac: boolean,
): string | null {
  const authenticity = authenticityOfMetadata(keys, key, metadata);
  const digestDiffers = metadata.sha256 !== undefined && metadata.sha256 !== sha256Of(body);
  if (authenticity === 'forged' || digestDiffers) throw modifiedReportError(uri);
  if (authenticity === 'authentic') return null;
  if (!hasOwnHmac && metadata.mac === undefined) {
    return keys === null ? null : 'it has no HMAC: it was stored without codec keys, or the HMAC was removed';
  }
  return keys === null
    ? 'no codec keys are configured; set REKINDLE_CODEC_KEYS'
    : 'the codec key of its HMAC is not in the key file; add the retired key';
}

const advice = 'Find out who can write to the bucket, and restore the previous version of the object.';

function modifiedReportError(uri: string): RekindleError {
  return new RekindleError('artefact-forged', `${uri} was altered after it was stored`, { advice });
}

function damagedReportError(uri: string, reason: string): RekindleError {
  return new RekindleError('report-damaged', `${uri} is not a valid report (${reason})`);
}
