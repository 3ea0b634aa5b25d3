/**
 * The checkpoints of one cluster. Each object is sealed for its own key: what a run takes over, it carries out.
 *
 *   checkpoints/<cluster>/<installation>/latest/<digest of the workflow id>.json
 *   checkpoints/<cluster>/<installation>/plans/<recovery>.json
 */
import { z } from 'zod';
import type { KeyRing } from '../../config/keys/key-ring.ts';
import { seal, unsealed } from '../../config/keys/sealed-document.ts';
import type { RecoveryIdentity } from '../../contracts/recovery/identity.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { identity } from '../input-fields.ts';
import { limitConcurrency } from '../limit-concurrency.ts';
import { activityPace, type Pace } from '../pace.ts';
import { sha256Of } from '../s3/definitions-document.ts';
import { s3Uri } from '../s3/keys.ts';
import type { S3Region, S3Regions } from '../s3/port.ts';
import type { CheckpointPlace, FoundCheckpoint, SaveCheckpointInput } from './contract.ts';

export interface CheckpointDependencies {
  readonly regions: S3Regions;
  readonly keys: () => KeyRing | null;
  readonly installation: string;
  readonly knownToTemporal: (run: RecoveryIdentity) => Promise<boolean>;
  readonly pace?: Pick<Pace, 'now' | 'signal'>;
}

/** After a week a plan no longer describes the cluster, and must not hold up the recovery from another incident. */
export const checkpointLifeMs = 7 * 86_400_000;
/** Each loss of Temporal adds one. */
const mostSuperseded = 20;
const readsAtOnce = 20;

const checkpointSchema = z.object({
  ...identity,
  savedAt: z.iso.datetime(),
  position: z.string().nullable(),
  superseded: z.array(identity.recoveryId),
});
type Checkpoint = z.infer<typeof checkpointSchema>;

export class CheckpointFolder {
  readonly #store: S3Region;
  readonly #bucket: string;
  readonly #prefix: string;
  readonly #ring: KeyRing;
  readonly #known: CheckpointDependencies['knownToTemporal'];
  readonly #pace: Pick<Pace, 'now' | 'signal'>;

  constructor(
    { regions, keys, installation, knownToTemporal, pace = activityPace }: CheckpointDependencies,
    { region, bucket, cluster }: Omit<CheckpointPlace, 'workflowId'>,
  ) {
    const ring = keys();
    if (ring === null)
      throw new RekindleError('codec-key-missing', 'checkpoints need the codec keys, and this worker has none');
    this.#ring = ring;
    this.#store = regions.region(region);
    this.#bucket = bucket;
    this.#prefix = `checkpoints/${cluster}/${installation}`;
    this.#known = knownToTemporal;
    this.#pace = pace;
  }

  /** Of one workflow id, or of the whole cluster. */
  async lostRuns(workflowId?: string): Promise<FoundCheckpoint[]> {
    const prefix = workflowId === undefined ? `${this.#prefix}/latest/` : this.#latestKey(workflowId);
    const listed = await this.#store.list(this.#bucket, prefix, this.#pace.signal());
    const recent = listed.filter(
      ({ key, storedAt }) => (workflowId === undefined || key === prefix) && this.#isRecent(storedAt),
    );
    const inTurn = limitConcurrency(readsAtOnce);
    const found = await Promise.all(recent.map(({ key }) => inTurn(prefix, () => this.#lostRun(key))));
    return found.filter((one) => one !== null);
  }

  async save({
    workflowId,
    recoveryId,
    basis,
    position,
    supersedes,
  }: SaveCheckpointInput): Promise<'saved' | 'superseded'> {
    const key = this.#latestKey(workflowId);
    const before = this.#open(key, await this.#textIfListed(key), checkpointSchema)?.superseded ?? [];
    if (before.includes(recoveryId)) return 'superseded';
    const superseded = [...new Set(before.concat(supersedes ?? []))].slice(-mostSuperseded);
    if (basis !== undefined) await this.#put(this.#planKey(recoveryId), basis);
    const savedAt = new Date(this.#pace.now()).toISOString();
    await this.#put(key, { workflowId, recoveryId, savedAt, position, superseded });
    return 'saved';
  }

  async #lostRun(key: string): Promise<FoundCheckpoint | null> {
    const text = await this.#store.getText(this.#bucket, key, this.#pace.signal());
    if (text === null) return null;
    const checkpointId = sha256Of(text).slice(0, 12);
    const unreadable = (which: string): FoundCheckpoint => ({
      kind: 'unreadable',
      checkpointId,
      reason: `${s3Uri(this.#bucket, which)} is missing, was changed, or was sealed with a key that is not in the key file`,
    });
    const checkpoint = this.#open(key, text, checkpointSchema);
    if (checkpoint === null) return unreadable(key);
    const { workflowId, recoveryId, savedAt, position } = checkpoint;
    // By the sealed time too: an old version that is put back is new to the bucket.
    if (position === null || !this.#isRecent(savedAt) || (await this.#known({ workflowId, recoveryId }))) return null;
    const planKey = this.#planKey(recoveryId);
    const basis = this.#open(planKey, await this.#textIfListed(planKey), z.string());
    if (basis === null) return unreadable(planKey);
    return { kind: 'lost', checkpointId, workflowId, recoveryId, savedAt, basis, position };
  }

  /** To a role that may list only some prefixes, S3 can report a missing object as forbidden. */
  async #textIfListed(key: string): Promise<string | null> {
    try {
      return await this.#store.getText(this.#bucket, key, this.#pace.signal());
    } catch (error) {
      const listed = await this.#store.list(this.#bucket, key, this.#pace.signal());
      if (listed.some((one) => one.key === key)) throw error;
      return null;
    }
  }

  #open<T>(key: string, text: string | null, schema: z.ZodType<T>): T | null {
    if (text === null) return null;
    try {
      return schema.parse(JSON.parse(unsealed(this.#ring, key, JSON.parse(text)).toString('utf8')));
    } catch {
      return null;
    }
  }

  #put(key: string, value: Checkpoint | string): Promise<void> {
    const body = JSON.stringify(seal(this.#ring, key, Buffer.from(JSON.stringify(value))));
    return this.#store.put({ bucket: this.#bucket, key, body, contentType: 'application/json', metadata: {} });
  }

  #isRecent(time: string): boolean {
    return this.#pace.now() - Date.parse(time) < checkpointLifeMs;
  }

  #latestKey(workflowId: string): string {
    return `${this.#prefix}/latest/${sha256Of(workflowId)}.json`;
  }

  #planKey(recoveryId: string): string {
    return `${this.#prefix}/plans/${recoveryId}.json`;
  }
}
