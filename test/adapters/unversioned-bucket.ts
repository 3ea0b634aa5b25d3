import { Readable } from 'node:stream';

/** An off-site bucket without versioning, in which S3 lists each object as its only version, `null`. */
export function asUnversionedBucket(name: string, store) {
  return {
    objects: {
      putIfAbsent: (object) => store.putIfAbsent(object),
      async download(bucket, key) {
        const text = await store.getText(bucket, key);
        return text === null ? null : { body: Readable.from([Buffer.from(text)]) };
      },
    },
    async listVersions(prefix: string) {
      const found = await store.list(name, prefix);
      return found.map(({ key, bytes = 0, storedAt }) => ({
        key,
        bytes,
        storedAt,
        versionId: 'null',
        isCurrent: true,
      }));
    },
  };
}
