/** Our side of the comparison: a backup is planned and applied from its bucket alone, as a recovery does it, without Temporal. */
import { mkdirSync } from 'node:fs';
import { awsS3Regions } from '../../activities/aws/s3/client.ts';
import { applyObjects } from '../../activities/restore/apply/apply-objects.ts';
import { linkOwners } from '../../activities/restore/apply/link-owners.ts';
import { tarArchives } from '../../activities/restore/archive/client.ts';
import type { RestoreDependencies } from '../../activities/restore/archive/dependencies.ts';
import { BackupContentCache } from '../../activities/restore/archive/read-tarball.ts';
import type { AppliedObject, PlannedObject } from '../../activities/restore/core/contract.ts';
import { nameOf } from '../../activities/restore/core/saved-objects.ts';
import { readList } from '../../activities/restore/core/stored-list.ts';
import { surveyRestore } from '../../activities/restore/survey/survey.ts';
import { httpSignedFiles } from '../../activities/velero/api/client.ts';
import { buckets } from '../../sandbox/aws/account.ts';
import type { SandboxContext } from '../../sandbox/context.ts';
import { sandboxCredentials } from '../../sandbox/environment-file.ts';
import { findCluster } from '../../sandbox/topology.ts';
import { realPace } from '../adapters/test-pace.ts';
import { veleroNamespace } from '../worlds/restores/restore-world.ts';
import type { ApiServer } from './api-servers.ts';
import type { ConformanceCase } from './cases.ts';

export interface EngineRun {
  /** Left on purpose, by `resource namespace/name`: controllers make them again. */
  readonly left: ReadonlySet<string>;
  /** What was not done, with the reason. */
  readonly failed: readonly string[];
}

export interface DirectEngine {
  restore(backup: string, name: string, wanted: ConformanceCase): Promise<EngineRun>;
}

const region = 'us-east-1';
const lists = { region, bucket: buckets.artefacts.name };

/** Points the AWS SDK of this process at the emulator. */
export function openDirectEngine(context: SandboxContext, { name: cluster, clusters }: ApiServer): DirectEngine {
  Object.assign(process.env, {
    AWS_ENDPOINT_URL: `http://127.0.0.1:${context.state.knownPort('aws-front')}`,
    AWS_ACCESS_KEY_ID: sandboxCredentials.accessKeyId,
    AWS_SECRET_ACCESS_KEY: sandboxCredentials.secretAccessKey,
  });
  const directory = context.path('spool');
  mkdirSync(directory, { recursive: true });
  const bucket = findCluster(context, 'prod').veleroBucket;
  const deps: RestoreDependencies = {
    ...{ clusters, files: httpSignedFiles(), regions: awsS3Regions({ forcePathStyle: true }), pace: realPace },
    contents: new BackupContentCache(tarArchives, { directory }),
    stores: () => ({ region, bucket }),
    sealing: () => null,
  };
  return { restore: (backup, name, wanted) => restore(deps, { cluster, backup, restoreName: name }, wanted) };
}

async function restore(
  deps: RestoreDependencies,
  { cluster, backup, restoreName }: { readonly cluster: string; readonly backup: string; readonly restoreName: string },
  { namespaces, resources, selector, mapping = {}, modifiers = [], ...wanted }: ConformanceCase,
): Promise<EngineRun> {
  const holder = { recoveryId: restoreName, workflowId: 'namespace-restore/prod' };
  const options = { namespaceMapping: mapping, modifiers, existing: wanted.existing ?? 'keep' };
  const common = { ...holder, ...options, cluster, veleroNamespace, backup, lists };
  const chosen = { namespaces, resources: resources ?? null, selector: selector ?? null };
  const survey = await surveyRestore(deps, { ...common, ...chosen, engine: 'direct' });
  const { list, content = '' } = survey;
  const direct = {
    ...common,
    list,
    content,
    priorities: [],
    restoreName,
    keepNodePorts: wanted.keepNodePorts ?? false,
  };
  const planned = await readList<PlannedObject>(deps.regions, region, list, deps.pace.signal());
  const chunk = await applyObjects(deps, { ...direct, from: 0, count: planned.length });
  await linkOwners(deps, direct);
  const applied =
    chunk.list === null ? [] : await readList<AppliedObject>(deps.regions, region, chunk.list, deps.pace.signal());
  const left = planned.filter(({ action }) => action === 'leave');
  return {
    left: new Set(left.map(({ resource, namespace, name }) => `${resource} ${namespace ?? ''}/${name}`)),
    failed: applied.flatMap((one) => (one.why === undefined ? [] : `${nameOf(one)}: ${one.outcome}: ${one.why}`)),
  };
}
