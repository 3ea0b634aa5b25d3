/** Reads the state of KMS keys. A disabled or deleted key makes the data that it encrypts unusable. */
import { DescribeKeyCommand, KMSClient } from '@aws-sdk/client-kms';
import { withMiddleware } from '../core/client.ts';
import { awsConnection, credentialsFor } from '../core/connection.ts';
import type { AwsAccess } from '../core/port.ts';
import { translateAwsError } from '../core/translate.ts';

/** Returns KMS's `KeyState`, such as Enabled or PendingDeletion. `key` is an ID, an alias or an ARN; an ARN overrides `region`. */
export type KeyStateReader = (key: string, region: string, signal: AbortSignal) => Promise<string>;

export function connectKms(access: AwsAccess): KeyStateReader {
  const credentials = credentialsFor(access);
  return async (key, defaultRegion, abortSignal) => {
    const region = /^arn:[a-z-]+:kms:([a-z0-9-]+):/.exec(key)?.[1] ?? defaultRegion;
    const client = withMiddleware(new KMSClient({ ...awsConnection('kms', region), credentials }));
    try {
      const { KeyMetadata } = await client.send(new DescribeKeyCommand({ KeyId: key }), { abortSignal });
      return KeyMetadata?.KeyState ?? 'unknown';
    } catch (error) {
      const call = { operation: 'KMS DescribeKey', target: key, region, effect: false };
      throw translateAwsError(error, call, { NotFoundException: 'not-found' });
    } finally {
      client.destroy();
    }
  };
}
