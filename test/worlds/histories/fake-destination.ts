/** An off-site destination in memory, which the product's own code marks and reads. A copy has the ID of its snapshot. */

import { kinds } from '../../../activities/kubernetes/api/kinds.ts';
import { listMarks, readCopiedHistories, writeMarks } from '../../../activities/offsite/lineage-marks.ts';
import { describeCopy, offsiteTags, readCopies } from '../../../activities/offsite/stored-copies.ts';
import { asUnversionedBucket } from '../../adapters/unversioned-bucket.ts';

export class FakeDestination {
  readonly objects = new Map();
  readonly #snapshots = [];
  readonly #source;
  readonly #to = {
    settings: { cluster: 'prod' },
    location: { bucket: 'copies', prefix: 'velero/prod' },
    site: { ec2: { snapshots: async () => this.#snapshots } },
    bucket: asUnversionedBucket('copies', {
      getText: async (_bucket, key) => this.objects.get(key)?.body ?? null,
      list: async (_bucket, prefix) => [...this.objects.values()].filter(({ key }) => key.startsWith(prefix)),
      putIfAbsent: async ({ key, body }) => {
        if (!this.objects.has(key)) this.objects.set(key, { key, body, storedAt: new Date().toISOString() });
      },
    }),
  };

  constructor(source) {
    this.#source = source;
  }

  async mark(recoveryId?: string) {
    await writeMarks(this.#to, listMarks(await this.#source.list(kinds.volume), Date.now(), recoveryId));
    return { policies: ['default'], failures: [] };
  }

  async copy(backup: string, saved, takenAt: string) {
    await this.mark();
    const volumes = saved.map(({ claim: { metadata }, volume, snapshotId, startedAt }) => ({
      namespace: metadata.namespace,
      claim: metadata.name,
      volume: volume.metadata.name,
      method: 'native-snapshot',
      sourceVolumeId: volume.spec.csi.volumeHandle,
      sourceSnapshotId: snapshotId,
      snapshotId,
      takenAt: startedAt,
      sizeGiB: 1,
      zone: null,
      volumeType: null,
      iops: null,
      kmsKeyId: null,
    }));
    for (const { snapshotId } of volumes) {
      const tags = { [offsiteTags.source]: snapshotId };
      this.#snapshots.push({ snapshotId, tags, state: 'completed', description: describeCopy(snapshotId) });
    }
    const manifest = {
      version: 1,
      cluster: 'prod',
      policy: 'default',
      backup,
      phase: 'Completed',
      takenAt,
      copiedAt: new Date().toISOString(),
      lockedUntil: null,
      source: { accountId: '111122223333', region: 'us-east-1' },
      namespaces: ['shop'],
      files: [],
      volumes,
      omitted: [],
    };
    await this.#to.bucket.objects.putIfAbsent({ key: `manifests/prod/${backup}.json`, body: JSON.stringify(manifest) });
  }

  expire(backup: string) {
    this.objects.delete(`manifests/prod/${backup}.json`);
  }

  async readHistories(backup: string) {
    return readCopiedHistories(this.#to, (await readCopies(this.#to, backup)).copies[0]);
  }
}
