/** Where `LeakSearch` needs a server to look. */
import { GetObjectCommand, ListObjectsV2Command } from '@aws-sdk/client-s3';
import type { Sandbox } from '../../sandbox/sandbox.ts';
import type { Run } from '../replay/replay.ts';
import { decodedHistories } from './decoded-histories.ts';
import type { LeakSearch } from './leak-search.ts';
import { sandboxS3 } from './sandbox-s3.ts';

/** Every payload of a Temporal namespace, as somebody with the codec keys reads it. Returns the runs. */
export async function lookInHistories(search: LeakSearch, sandbox: Sandbox, namespace: string): Promise<Run[]> {
  const runs: Run[] = [];
  for await (const { name, workflowId, history, texts } of decodedHistories(sandbox, namespace)) {
    runs.push({ workflowId, history });
    for (const text of texts) search.look('decrypted history', name, text);
  }
  return runs;
}

/** Every object of a bucket, as it is stored. */
export async function lookInBucket(search: LeakSearch, sandbox: Sandbox, Bucket: string): Promise<void> {
  const s3 = sandboxS3(sandbox.awsEndpoint);
  const { Contents = [] } = await s3.send(new ListObjectsV2Command({ Bucket }));
  for (const { Key = '' } of Contents) {
    const { Body } = await s3.send(new GetObjectCommand({ Bucket, Key }));
    search.look('stored artefact', Key, (await Body?.transformToString('latin1')) ?? '');
  }
}
