import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { noBucket } from '../../../contracts/no-bucket.ts';
import type { NewObject, S3Region, S3Regions } from './port.ts';

/** Reads S3, but keeps what is written in this process. `noBucket` is empty, and is never sent to AWS. */
export function keepWritesInMemory(regions: S3Regions): S3Regions {
  const written = new Map<string, NewObject>();
  const put = async (object: NewObject): Promise<void> => void written.set(`${object.bucket}/${object.key}`, object);
  return {
    region(name): S3Region {
      const real = regions.region(name);
      const get: S3Region['get'] = async (bucket, key, signal) => {
        const own = written.get(`${bucket}/${key}`);
        if (own !== undefined) return { ...own, storedAt: new Date().toISOString() };
        return bucket === noBucket ? null : real.get(bucket, key, signal);
      };
      return {
        ...{ put, get },
        putIfAbsent: (object) => put(object).then(() => 'stored'),
        upload: async (object) => put({ ...object, body: await text(object.body) }),
        remove: async (bucket, key) => void written.delete(`${bucket}/${key}`),
        getText: async (...args) => (await get(...args))?.body ?? null,
        async download(bucket, key, signal) {
          const own = written.get(`${bucket}/${key}`);
          if (own === undefined) return bucket === noBucket ? null : real.download(bucket, key, signal);
          const body = Buffer.from(own.body);
          return {
            body: Readable.from([body], { objectMode: false }),
            bytes: body.length,
            version: '',
            metadata: own.metadata,
          };
        },
        list: async (bucket, ...rest) => (bucket === noBucket ? [] : real.list(bucket, ...rest)),
        findRegion: async (bucket, ...rest) => (bucket === noBucket ? name : real.findRegion(bucket, ...rest)),
        protection: async (bucket, signal) =>
          bucket === noBucket ? { versioning: false, objectLock: false } : real.protection(bucket, signal),
        encryptsWithKms: async (bucket, signal) => bucket !== noBucket && real.encryptsWithKms(bucket, signal),
        findKmsKey: async (bucket, signal) => (bucket === noBucket ? null : real.findKmsKey(bucket, signal)),
      };
    },
  };
}
