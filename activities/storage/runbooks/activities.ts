/** Runbooks are stored in the artefact bucket as `reports/runbook/<cluster>/2026-01-01T051700.000Z.md` and `.html`. */

import type { KeyRing } from '../../../config/keys/key-ring.ts';
import type { Inventory } from '../../../config/schema.ts';
import {
  checkFormatVersion,
  formatMetadata,
  isUnsupportedFormat,
  versionMetadataKey,
} from '../../../errors/formats.ts';
import { findCluster } from '../../admission/admission.ts';
import { s3Uri } from '../../aws/s3/keys.ts';
import type { S3Regions, StoredObject } from '../../aws/s3/port.ts';
import { type ActivityRuntime, activityRuntime } from '../../runtime/activity-runtime.ts';
import { authenticityOfMetadata, sha256Of, signedMetadata } from '../reports/definitions-document.ts';
import type { RunbookActivities } from './contract.ts';

export interface RunbookDependencies {
  readonly inventory: Inventory;
  /** Digest of the current inventory file. */
  readonly inventorySha256: () => string;
  readonly regions: S3Regions;
  readonly keys: () => KeyRing | null;
  readonly pace?: ActivityRuntime;
}

const datedName = /^\d{4}-\d\d-\d\dT\d{6}\.\d{3}Z(?=\.md$)/;

export function createRunbookActivities({
  inventory,
  regions,
  keys,
  pace = activityRuntime,
  ...own
}: RunbookDependencies): RunbookActivities {
  const placeOf = (cluster: string) => {
    const { region, buckets } = findCluster(inventory, cluster);
    return { s3: regions.region(region), bucket: buckets.artefacts, folder: `reports/runbook/${cluster}/` };
  };
  return {
    /** Idempotent. The Markdown is written last, so its presence means that both files exist. */
    async storeRunbook({ cluster, madeAt, inventorySha256, markdown, html }) {
      const { s3, bucket, folder } = placeOf(cluster);
      const put = (ending: string, type: string, body: string) => {
        const key = `${folder}${madeAt.replaceAll(':', '')}.${ending}`;
        const metadata = signedMetadata(keys(), key, {
          ...formatMetadata('runbook'),
          sha256: sha256Of(body),
          inventory: inventorySha256,
        });
        return s3.put({ bucket, key, body, metadata, contentType: `${type}; charset=utf-8` });
      };
      await put('html', 'text/html', html);
      await put('md', 'text/markdown', markdown);
    },

    /** Read-only. */
    async readRunbookStanding({ cluster }) {
      const { s3, bucket, folder } = placeOf(cluster);
      const command = `\`rekindle runbook --cluster ${cluster} --store\``;
      const stored = await s3.list(bucket, folder, pace.signal());
      const newest = stored
        .flatMap(({ key }) => datedName.exec(key.slice(folder.length))?.[0] ?? [])
        .sort()
        .at(-1);
      if (newest === undefined) return { state: 'missing', detail: `no runbook is stored. Run ${command}.` };
      const page = `${folder}${newest}.html`;
      let madeFrom: string | undefined;
      for (const key of [`${folder}${newest}.md`, page]) {
        const found = await s3.get(bucket, key, pace.signal());
        try {
          checkFormatVersion('runbook', s3Uri(bucket, key), found?.metadata[versionMetadataKey]);
        } catch (error) {
          if (!isUnsupportedFormat(error)) throw error;
          return { state: 'unknown', detail: `${error.message}.` };
        }
        if (found === null || !isAsStored(keys(), key, found)) {
          const advice = `Do not follow it. Find out who wrote it, delete it, and run ${command}.`;
          return {
            state: 'altered',
            detail: `${s3Uri(bucket, key)} was modified or was not stored by a worker. ${advice}`,
          };
        }
        madeFrom = found.metadata.inventory;
      }
      const uri = s3Uri(bucket, page);
      if (madeFrom === own.inventorySha256()) return { state: 'current', detail: uri };
      const advice = `Run ${command} with the current inventory, and print the runbook again.`;
      return {
        state: 'outdated',
        detail: `${uri} was not generated from the workers' current inventory. ${advice}`,
      };
    },
  };
}

/** Operators run a runbook's commands as root, so an HMAC is required whenever codec keys are configured. */
function isAsStored(keys: KeyRing | null, key: string, { body, metadata }: StoredObject): boolean {
  if (metadata.sha256 !== sha256Of(body)) return false;
  return keys === null || authenticityOfMetadata(keys, key, metadata) === 'authentic';
}
