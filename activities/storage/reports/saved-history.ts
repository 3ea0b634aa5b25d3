/**
 * Reads what earlier recoveries did to an object from their saved definitions, which outlive its PVs, its volumes and its cluster.
 * A recovery saves them before it changes anything, so its report decides whether they count.
 */
import { unescape as unescapeQuery } from 'node:querystring';
import pLimit from 'p-limit';
import type { KeyRing } from '../../../config/keys/key-ring.ts';
import { parseJsonObject } from '../../../config/keys/report-hmac.ts';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import { reportFolder } from '../../../contracts/recovery/stored-report.ts';
import { readSavedLineage, type SavedRecord } from '../../../contracts/restore-points/lineage-record.ts';
import { catchFailure, RekindleError } from '../../../errors/rekindle-error.ts';
import { fieldsOf, groupBy, objectsOf } from '../../../lib/objects.ts';
import { type ClaimOfCluster, definitionsPrefix, newestFirst, reportKeys } from '../../aws/s3/keys.ts';
import type { ObjectInfo, S3Regions, StoredObject } from '../../aws/s3/port.ts';
import type { KubernetesDefinition } from '../../kubernetes/api/objects.ts';
import type { SavedDefinitions } from './contract.ts';
import {
  authenticityOfMetadata,
  checkSave,
  parseDefinitions,
  sha256Of,
  splitByPvcName,
} from './definitions-document.ts';

const readsAtOnce = 8;
/** Bounds the reads for one object. Each record includes the earlier ones, so older saves matter only after cancels. */
const maxSaves = 20;
/** An evacuation saves the PVs of a zone together, under this name followed by the zone. */
const evacuations = { namespace: 'kube-system', name: 'persistentvolumes.' };

type Named = ClaimOfCluster['claim'];

interface Save extends SavedDefinitions {
  readonly yaml: string;
  readonly pvs: ReturnType<typeof splitByPvcName>;
  /** `unknown`: it is running, was terminated, or could not roll everything back. */
  readonly outcome: 'completed' | 'rolled-back' | 'unknown';
  readonly endedAt?: string;
}

/** Reads each listing and each save once. Its methods throw RekindleError if the bucket cannot be listed. */
export class SavedHistory {
  readonly #cluster: string;
  readonly #keys: KeyRing | null;
  readonly #bucket: string;
  readonly #s3: ReturnType<S3Regions['region']>;
  readonly #signal: AbortSignal;
  readonly #limited = pLimit(readsAtOnce);
  readonly #listings = new Map<string, Promise<readonly ObjectInfo[]>>();
  readonly #saves = new Map<string, Promise<Save | RekindleError | null>>();

  constructor(
    regions: S3Regions,
    keys: KeyRing | null,
    { cluster, region, bucket }: Readonly<Record<'cluster' | 'region' | 'bucket', string>>,
    signal: AbortSignal,
  ) {
    this.#cluster = cluster;
    this.#keys = keys;
    this.#bucket = bucket;
    this.#s3 = regions.region(region);
    this.#signal = signal;
  }

  /** The record of the last recovery that replaced the PVC's volume. */
  async findRecord(pvc: Named): Promise<SavedRecord> {
    const isOfPvc = (pv: KubernetesDefinition): boolean => {
      const { namespace, name } = fieldsOf(fieldsOf(fieldsOf(pv).spec).claimRef);
      return namespace === pvc.namespace && name === pvc.name;
    };
    const [own, zones] = await Promise.all([
      this.listSaves(pvc),
      this.#read(evacuations, this.#getPrefix(evacuations).slice(0, -1)),
    ]);
    const unread = own.problem === undefined ? {} : { problem: own.problem };
    for (const save of [...own.saves, ...zones.saves].sort((one, other) => other.savedAt.localeCompare(one.savedAt))) {
      const isOwn = own.saves.includes(save);
      const record = parseRecord(
        isOwn ? save.yaml : (save.pvs.get(pvc.name) ?? []).join(''),
        save.uri,
        (one) => isOwn || isOfPvc(one),
      );
      if (record.lineage ?? record.problem)
        return { ...record, isConfirmed: save.outcome === 'completed', endedAt: save.endedAt, ...unread };
    }
    return unread;
  }

  /** The last save of each recovery that was not rolled back, newest first. `problem`: a newer one cannot be read. */
  listSaves(object: Named): Promise<{ readonly saves: readonly Save[]; readonly problem: string | undefined }> {
    return this.#read(object, this.#getPrefix(object));
  }

  #getPrefix(claim: Named): string {
    return definitionsPrefix({ cluster: this.#cluster, claim });
  }

  async #read({ namespace }: Named, prefix: string): ReturnType<SavedHistory['listSaves']> {
    const folder = this.#getPrefix({ namespace, name: '' }).slice(0, -1);
    const listed = await this.#once(this.#listings, folder, () => this.#s3.list(this.#bucket, folder, this.#signal));
    const infos = listed
      .filter(({ key }) => key.startsWith(prefix))
      .sort(newestFirst)
      .slice(0, maxSaves);
    const all = await Promise.all(
      infos.map((info) => this.#once(this.#saves, info.key, () => catchFailure(this.#open(info)))),
    );
    const kept = all.flatMap((one) =>
      one instanceof RekindleError || one?.outcome !== 'rolled-back' ? (one ?? []) : [],
    );
    const saves = kept
      .flatMap((one) => (one instanceof RekindleError ? [] : one))
      .sort((one, other) => other.savedAt.localeCompare(one.savedAt));
    return {
      saves: [...groupBy(saves, ({ recoveryId }) => recoveryId).values()].flatMap((own) => own.slice(0, 1)),
      problem: kept[0] instanceof RekindleError ? kept[0].message : undefined,
    };
  }

  #once<Value>(cache: Map<string, Promise<Value>>, key: string, read: () => Promise<Value>): Promise<Value> {
    const value = cache.get(key) ?? this.#limited(read);
    cache.set(key, value);
    return value;
  }

  async #open(info: ObjectInfo): Promise<Save | null> {
    const stored = await this.#s3.get(this.#bucket, info.key, this.#signal);
    if (stored === null) return null;
    const found = {
      ...checkSave(this.#bucket, info, stored, this.#keys),
      yaml: stored.body,
      pvs: splitByPvcName(stored.body),
    };
    if (this.#keys !== null && found.authenticity !== 'authentic') return { ...found, outcome: 'unknown' };
    const workflowId = unescapeQuery(stored.metadata['workflow-id'] ?? '');
    const ending = await catchFailure(this.#readEnding({ workflowId, recoveryId: found.recoveryId }, info.storedAt));
    return { ...found, ...(ending instanceof RekindleError ? { outcome: 'unknown' } : ending) };
  }

  /** From the recovery's report, or from that of the run that took it over after Temporal's store was lost. */
  async #readEnding(identity: RecoveryIdentity, savedAt: string): Promise<Pick<Save, 'outcome' | 'endedAt'>> {
    const { json: ownKey } = reportKeys(reportFolder(identity));
    const own = await this.#s3.get(this.#bucket, ownKey, this.#signal);
    if (own !== null) return this.#judge(ownKey, own);
    const later = (await this.#s3.list(this.#bucket, reportFolder({ ...identity, recoveryId: '' }), this.#signal))
      .filter(({ key, storedAt }) => key.endsWith('.json') && storedAt >= savedAt)
      .sort(newestFirst)
      .slice(-maxSaves);
    for (const { key } of later) {
      const report = await this.#s3.get(this.#bucket, key, this.#signal);
      if (report !== null && fieldsOf(parseJsonObject(report.body)).effectsOf === identity.recoveryId)
        return this.#judge(key, report);
    }
    return { outcome: 'unknown' };
  }

  #judge(key: string, { body, metadata }: StoredObject): Pick<Save, 'outcome' | 'endedAt'> {
    const isSigned = this.#keys === null || authenticityOfMetadata(this.#keys, key, metadata) === 'authentic';
    if (!isSigned || metadata.sha256 !== sha256Of(body)) return { outcome: 'unknown' };
    const { result, steps, left, undone, endedAt } = fieldsOf(parseJsonObject(body));
    const { status } = fieldsOf(result);
    const states = objectsOf(steps).map(({ state }) => state);
    if (status === 'recovered' || (status === 'partial' && states.every((state) => state === 'done')))
      return { outcome: 'completed', ...(typeof endedAt === 'string' && { endedAt }) };
    // After a point of no return, the report lists every skipped rollback in `left`.
    const isReverted = Array.isArray(left) && left.length === 0;
    const hasUnwound = status === 'cancelled' || (result === null && Array.isArray(undone) && undone.length > 0);
    return { outcome: hasUnwound && isReverted ? 'rolled-back' : 'unknown' };
  }
}

function parseRecord(yaml: string, uri: string, isWanted: (definition: KubernetesDefinition) => boolean): SavedRecord {
  try {
    return readSavedLineage(parseDefinitions(yaml, uri).filter(isWanted));
  } catch (error) {
    if (!(error instanceof RekindleError)) throw error;
    return { problem: error.message };
  }
}
