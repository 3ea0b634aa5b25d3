import { GetObjectCommand, ListObjectsV2Command } from '@aws-sdk/client-s3';
import type { Sandbox } from '../../sandbox/sandbox.ts';
import { sandboxS3 } from './sandbox-s3.ts';

/** What recoveries have stored under a prefix of the artefact bucket, by key. */
export async function storedObjects({ awsEndpoint }: Sandbox, prefix: string): Promise<ReadonlyMap<string, string>> {
  const s3 = sandboxS3(awsEndpoint);
  const Bucket = 'rekindle-artefacts';
  try {
    const { Contents = [] } = await s3.send(new ListObjectsV2Command({ Bucket, Prefix: prefix }));
    const found = new Map<string, string>();
    for (const { Key = '' } of Contents) {
      const { Body } = await s3.send(new GetObjectCommand({ Bucket, Key }));
      found.set(Key, (await Body?.transformToString('latin1')) ?? '');
    }
    return found;
  } finally {
    s3.destroy();
  }
}
