/** What a call of S3 asks IAM for. Pure. */
import type { IncomingHttpHeaders } from 'node:http';
import type { PolicyRequest } from './policy.ts';

export interface S3Call {
  /** As `s3-operation.ts` names it. */
  readonly operation: string;
  /** Path without the query, as sent: the sandbox has buckets in the path. */
  readonly path: string;
  readonly query: URLSearchParams;
  readonly headers: IncomingHttpHeaders;
}

/** Operations that go by another name in IAM. */
const actions: Readonly<Record<string, string>> = {
  HeadObject: 'GetObject',
  CreateMultipartUpload: 'PutObject',
  UploadPart: 'PutObject',
  CompleteMultipartUpload: 'PutObject',
  HeadBucket: 'ListBucket',
  ListObjects: 'ListBucket',
  ListObjectsV2: 'ListBucket',
  ListObjectVersions: 'ListBucketVersions',
  GetObjectLockConfiguration: 'GetBucketObjectLockConfiguration',
  GetBucketEncryption: 'GetEncryptionConfiguration',
};

export function s3Requests({ operation, path, query, headers }: S3Call, accountId: string): readonly PolicyRequest[] {
  const [, bucket = '', ...rest] = path.split('/');
  const key = decodeURIComponent(rest.join('/'));
  const resource = `arn:aws:s3:::${bucket}${key === '' ? '' : `/${key}`}`;
  const prefix = query.get('prefix');
  const context = { 'aws:ResourceAccount': accountId, ...(prefix !== null && { 's3:prefix': prefix }) };
  const locked = headers['x-amz-object-lock-mode'] !== undefined;
  const name = /^(Get|Delete)Object$/.test(operation) && query.has('versionId') ? `${operation}Version` : operation;
  const implied = [
    ...(locked ? ['PutObjectRetention'] : []),
    ...(headers['x-amz-bucket-object-lock-enabled'] === 'true'
      ? ['PutBucketObjectLockConfiguration', 'PutBucketVersioning']
      : []),
  ];
  return [actions[name] ?? name, ...implied].map((action) => ({
    action: `s3:${action}`,
    resource,
    context,
  }));
}

/** Who may not list a bucket does not learn that an object is missing: AWS refuses to answer. */
export function existenceRequest(path: string, accountId: string): PolicyRequest {
  const [, bucket = ''] = path.split('/');
  return {
    action: 's3:ListBucket',
    resource: `arn:aws:s3:::${bucket}`,
    context: { 'aws:ResourceAccount': accountId },
  };
}
