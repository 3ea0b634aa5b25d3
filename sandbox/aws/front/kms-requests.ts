/** The KMS permissions that EC2 and S3 need from their caller. Every key policy is assumed to delegate to IAM. */
import { awsManagedEbsKey } from '../account.ts';
import type { PolicyRequest } from './policy.ts';

/** EBS User Guide, encryption requirements, "Permissions for users". */
export const volumeKeyActions: readonly string[] = [
  'CreateGrant',
  'Decrypt',
  'DescribeKey',
  'GenerateDataKeyWithoutPlaintext',
  'ReEncryptFrom',
  'ReEncryptTo',
];

/** For copies and shared snapshots. EBS User Guide, "Permissions for copying encrypted snapshots" and "Share the KMS key". */
export const snapshotKeyActions: readonly string[] = [...volumeKeyActions, 'GenerateDataKey'];

/** By operation. S3 User Guide, SSE-KMS, "Permissions", and the API reference for multipart uploads. */
export const objectKeyActions: Readonly<Record<string, readonly string[]>> = {
  GetObject: ['Decrypt'],
  PutObject: ['GenerateDataKey'],
  CreateMultipartUpload: ['GenerateDataKey'],
  UploadPart: ['Decrypt'],
  CompleteMultipartUpload: ['Decrypt'],
};

/** Empty without a key, and for an AWS managed key, whose key policy allows the whole account. */
export function listKeyRequests(
  caller: { readonly service: string; readonly region: string; readonly accountId: string },
  key: string | undefined,
  actions: readonly string[],
): readonly PolicyRequest[] {
  if (key === undefined || key.includes('alias/aws/')) return [];
  // Aliases are not resolved: each counts as a key in its account.
  const resource = key.startsWith('arn:')
    ? key.replace(':alias/', ':key/')
    : `arn:aws:kms:${caller.region}:${caller.accountId}:key/${key}`;
  const region = resource.split(':')[3];
  if (resource === awsManagedEbsKey(caller.accountId, region)) return [];
  return actions.map((action) => ({
    action: `kms:${action}`,
    resource,
    context: {
      'kms:ViaService': `${caller.service}.${region}.amazonaws.com`,
      ...(action === 'CreateGrant' && { 'kms:GrantIsForAWSResource': 'true' }),
    },
  }));
}
