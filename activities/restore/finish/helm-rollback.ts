/** Records a restore in Helm's history as `helm rollback` would: a new revision with the content of the saved one. No revision is deleted. */

import { RekindleError } from '../../../errors/rekindle-error.ts';
import { getRecoveryId, recoveryAnnotations } from '../../kubernetes/api/annotations.ts';
import { type Kind, kinds } from '../../kubernetes/api/kinds.ts';
import type { KubernetesObject, KubernetesPort } from '../../kubernetes/api/port.ts';
import { decodeRevision, encodeRevision, formatRecordName, getRecordStatus } from '../application/helm-records.ts';
import { listLiveRecords } from '../application/helm-releases.ts';
import type { RestoreDependencies } from '../archive/dependencies.ts';
import { openSaved } from '../archive/open-saved.ts';
import { LiveKinds } from '../core/live-kinds.ts';
import { indexSavedObjects } from '../core/saved-objects.ts';
import type { RecordHelmRollbackInput } from './contract.ts';

type RevisionDependencies = Pick<RestoreDependencies, 'clusters' | 'pace'>;
type RevisionInput = Pick<RecordHelmRollbackInput, 'cluster' | 'release' | 'recoveryId' | 'workflowId'>;

/** Has the record of the revision to return to. */
interface RevisionSource {
  readonly name: string;
  read(): Promise<KubernetesObject | null>;
}

export function recordHelmRollback(deps: RestoreDependencies, input: RecordHelmRollbackInput): Promise<string> {
  const { resource, namespace, name: release, revision } = input.release;
  const read = async (): Promise<KubernetesObject | null> => {
    const savedOf = indexSavedObjects((await openSaved(deps, input)).objects, {});
    return savedOf({ resource, from: namespace, name: formatRecordName({ release, revision }) })?.object ?? null;
  };
  return addHelmRevision(deps, input, { name: `backup ${input.backup}`, read });
}

export async function addHelmRevision(
  deps: RevisionDependencies,
  input: RevisionInput,
  source: RevisionSource,
): Promise<string> {
  const { resource, namespace, name, revision, lastRevision } = input.release;
  const port = deps.clusters.cluster(input.cluster);
  const kind = resource === kinds.secret.plural ? kinds.secret : kinds.configMap;
  const records = await listLiveRecords(await LiveKinds.of(port, deps.pace.signal()), input.release);
  const next = records.find((one) => one.revision > lastRevision);
  if (next === undefined) await port.create(kind, await buildRecord(deps, input, kind, source));
  else if (getRecoveryId(next.object) !== input.recoveryId) {
    throw new RekindleError(
      'drifted',
      `Helm release ${namespace}/${name} got revision ${next.revision} during the restore`,
      {
        advice:
          'Stop the pipeline that deploys it. Decide `skip`, and re-run the restore if that revision is unwanted.',
      },
    );
  }
  for (const one of records) if (one.revision <= lastRevision) await closeRevision(port, kind, one.object);
  return `${namespace}/${name}: revision ${lastRevision + 1} is a rollback to ${revision}`;
}

async function buildRecord(
  deps: RevisionDependencies,
  input: RevisionInput,
  { kind }: Kind,
  source: RevisionSource,
): Promise<KubernetesObject> {
  const { namespace, name: release, revision, lastRevision } = input.release;
  const savedName = formatRecordName({ release, revision });
  const saved = await source.read();
  const content = saved && decodeRevision(saved);
  if (!saved || !content)
    throw new RekindleError('backup-unreadable', `${source.name} has no valid ${kind} ${namespace}/${savedName}`);
  const version = lastRevision + 1;
  const info = {
    ...content.info,
    status: 'deployed',
    last_deployed: new Date(deps.pace.now()).toISOString(),
    description: `Rollback to ${revision} from ${source.name}`,
  };
  return {
    ...saved,
    metadata: {
      namespace,
      name: formatRecordName({ release, revision: version }),
      labels: { ...saved.metadata.labels, status: info.status, version: String(version) },
      annotations: recoveryAnnotations(input),
    },
    data: encodeRevision(kind, { ...content, version, info }),
  };
}

/** A deployed revision becomes superseded, and an unfinished one failed. Helm queries the label, and reads the content. */
async function closeRevision(port: KubernetesPort, kind: Kind, record: KubernetesObject): Promise<void> {
  const before = getRecordStatus(record);
  if (before !== 'deployed' && !before.startsWith('pending')) return;
  const status = before === 'deployed' ? 'superseded' : 'failed';
  const content = decodeRevision(record);
  const data = content && encodeRevision(kind.kind, { ...content, info: { ...content.info, status } });
  const { resourceVersion = '' } = record.metadata;
  await port.patch(
    kind,
    record.metadata,
    { metadata: { labels: { status } }, ...(data && { data }) },
    { resourceVersion },
  );
}
