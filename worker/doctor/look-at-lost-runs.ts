import type { FoundCheckpoint } from '../../activities/checkpoints/contract.ts';
import { CheckpointFolder } from '../../activities/checkpoints/folder.ts';
import { knowsRun } from '../../activities/coordination/client.ts';
import type { S3Regions } from '../../activities/s3/port.ts';
import { readKeyFile } from '../../config/keys/key-file.ts';
import type { Settings } from '../../config/settings.ts';
import { entryOf } from '../../errors/codes.ts';
import { connectClient } from '../../temporal/client.ts';
import { createTolerantClient } from '../../temporal/codec/tolerant-client.ts';
import type { Basis } from '../../workflows/recovery/survival/checkpoints.ts';
import { type Finding, fail, look, ok } from './finding.ts';

/**
 * Recoveries that are under way by their checkpoints, and that this Temporal does not know. One look for each cluster.
 * Without a Temporal service to query, only checkpoints that cannot be read are reported.
 */
export function lookAtLostRuns(
  settings: Settings,
  regions: S3Regions,
  hasTemporal = true,
): Promise<readonly Finding[]>[] {
  const { codecKeyFile, inventory, environment } = settings;
  if (codecKeyFile === null) return [];
  return Object.entries(inventory.clusters).map(([cluster, { region, buckets }]) => {
    const check = `cluster ${cluster}: lost runs`;
    const mend = `This needs Temporal, and the right to list and read checkpoints/${cluster}/ in ${buckets.artefacts} (deploy/iam).`;
    return look(check, mend, async (signal) => {
      const temporal = hasTemporal ? await connectClient(settings, 5_000) : null;
      try {
        const folder = new CheckpointFolder(
          {
            regions,
            keys: () => readKeyFile(codecKeyFile),
            installation: environment.installation,
            knownToTemporal: async (run) => temporal === null || knowsRun(createTolerantClient(temporal.client), run),
            pace: { now: Date.now, signal: () => signal },
          },
          { region, bucket: buckets.artefacts, cluster },
        );
        const found = await folder.lostRuns();
        return found.length === 0 && hasTemporal ? [ok(check, 'none')] : found.map((one) => findingOf(check, one));
      } finally {
        await temporal?.close();
      }
    });
  });
}

function findingOf(check: string, found: FoundCheckpoint): Finding {
  if (found.kind === 'unreadable') {
    return fail(check, found.reason, found.code === undefined ? 'See docs/survival.md.' : entryOf(found.code).next);
  }
  const { input }: Basis = JSON.parse(found.basis);
  const {
    requestedBy: _by,
    requestProof: _proof,
    requesterAccount: _account,
    planHash: _hash,
    dryRun: _dry,
    ...again
  } = input;
  return fail(
    check,
    `${found.workflowId} was under way at ${found.savedAt}, and this Temporal does not know it`,
    `Start it again to take it over (docs/survival.md), with the input ${JSON.stringify(again)}`,
  );
}
