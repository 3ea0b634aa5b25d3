import { z } from 'zod';
import type { KeyRing } from '../../../config/keys/key-ring.ts';
import { parseJsonObject } from '../../../config/keys/report-hmac.ts';
import { seal, unsealed } from '../../../config/keys/sealed-document.ts';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import { checkFormat, formats, isUnsupportedFormat } from '../../../errors/formats.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { limitConcurrency } from '../../../lib/concurrency.ts';
import { s3Uri } from '../../aws/s3/keys.ts';
import type { S3Region, S3Regions } from '../../aws/s3/port.ts';
import { type ActivityRuntime, activityRuntime } from '../../runtime/activity-runtime.ts';
import { confirmAttempt } from '../../runtime/attempt-fence.ts';
import { runForEachMember } from '../../runtime/each-member.ts';
import { identity } from '../../runtime/input-fields.ts';
import { sha256Of } from '../reports/definitions-document.ts';
import type {
  CheckpointActivities,
  CheckpointPlace,
  FoundCheckpoint,
  SaveCheckpointInput,
  UnreadableCheckpoint,
} from './contract.ts';

export function createCheckpointActivities(dependencies: CheckpointDependencies): CheckpointActivities {
  const saveCheckpoint: CheckpointActivities['saveCheckpoint'] = async (input) =>
    new CheckpointFolder(dependencies, input).save(input);
  return {
    async findLostRun(place) {
      const [found = null] = await new CheckpointFolder(dependencies, place).lostRuns(place.workflowId);
      return found;
    },
    saveCheckpoint,
    saveBatchCheckpoints: ({ checkpoints }) => runForEachMember(checkpoints, saveCheckpoint),
  };
}

// Checkpoints are encrypted and bound to their S3 key, because a run executes the plan that it takes over. Keys under
// `checkpoints/<cluster>/<installation>/`: `latest/<digest of the workflow id>.json` and `plans/<recovery>.json`.

export interface CheckpointDependencies {
  readonly regions: S3Regions;
  readonly keys: () => KeyRing | null;
  readonly installation: string;
  readonly knownToTemporal: (run: RecoveryIdentity) => Promise<boolean>;
  readonly pace?: Pick<ActivityRuntime, 'now' | 'signal'>;
}

/** After a week a plan no longer describes the cluster, and must not hold up the recovery from another incident. */
export const checkpointLifeMs = 7 * 86_400_000;
/** Each loss of Temporal adds one. */
const maxSuperseded = 20;
const readsAtOnce = 20;

/** The workflow parses these strings, and would fail on one that is not JSON. */
const jsonObjectText = z.string().refine((text) => parseJsonObject(text) !== null);

const checkpointSchema = z.object({
  version: z.number().optional(),
  ...identity,
  savedAt: z.iso.datetime(),
  position: jsonObjectText.nullable(),
  superseded: z.array(identity.recoveryId),
});
type Checkpoint = z.infer<typeof checkpointSchema>;

const checkpointIdOf = (text: string): string => sha256Of(text).slice(0, 12);

export class CheckpointFolder {
  readonly #store: S3Region;
  readonly #bucket: string;
  readonly #prefix: string;
  readonly #ring: KeyRing;
  readonly #known: CheckpointDependencies['knownToTemporal'];
  readonly #pace: Pick<ActivityRuntime, 'now' | 'signal'>;

  constructor(
    { regions, keys, installation, knownToTemporal, pace = activityRuntime }: CheckpointDependencies,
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

  /** The lost runs of one workflow id, or of the whole cluster. */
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
    discards,
  }: SaveCheckpointInput): Promise<'saved' | 'superseded'> {
    const key = this.#latestKey(workflowId);
    // The plan has a key of its own, so even a superseded run may write it. Either way, the fence is confirmed during the read.
    const [before] = await Promise.all([
      this.#readSuperseded(key, discards),
      basis === undefined ? confirmAttempt() : this.#put(this.#planKey(recoveryId), basis),
    ]);
    if (before.includes(recoveryId)) return 'superseded';
    const superseded = [...new Set(before.concat(supersedes ?? []))].slice(-maxSuperseded);
    const savedAt = new Date(this.#pace.now()).toISOString();
    await this.#put(key, {
      version: formats.checkpoint.current,
      workflowId,
      recoveryId,
      savedAt,
      position,
      superseded,
    });
    return 'saved';
  }

  /**
   * The runs that the stored checkpoint supersedes. Throws if it is unreadable, because it may supersede the caller.
   */
  async #readSuperseded(key: string, discards: string | undefined): Promise<string[]> {
    const text = await this.#textIfListed(key);
    if (text === null) return [];
    const checkpoint = this.#open(key, text, checkpointSchema);
    if (checkpoint !== null) return checkpoint.superseded;
    if (discards === checkpointIdOf(text)) return [];
    const listed = await this.#store.list(this.#bucket, key, this.#pace.signal());
    if (!listed.some((one) => one.key === key && this.#isRecent(one.storedAt))) return [];
    throw new RekindleError('checkpoint-unusable', this.#describeUnreadable(key), {
      advice:
        'Make sure that no run on another Temporal has taken this recovery over. Then add the missing codec key or restore the previous version of the object and decide `retry`, or decide `skip` to continue without checkpoints.',
    });
  }

  async #lostRun(key: string): Promise<FoundCheckpoint | null> {
    const text = await this.#store.getText(this.#bucket, key, this.#pace.signal());
    if (text === null) return null;
    const checkpointId = checkpointIdOf(text);
    const unreadable = (reason: string): UnreadableCheckpoint => ({ kind: 'unreadable', checkpointId, reason });
    try {
      const checkpoint = this.#open(key, text, checkpointSchema);
      if (checkpoint === null) return unreadable(this.#describeUnreadable(key));
      const { workflowId, recoveryId, savedAt, position } = checkpoint;
      // Also check the encrypted timestamp: an old version that is uploaded again looks new to S3.
      if (position === null || !this.#isRecent(savedAt) || (await this.#known({ workflowId, recoveryId }))) return null;
      const planKey = this.#planKey(recoveryId);
      const basis = this.#open(planKey, await this.#textIfListed(planKey), jsonObjectText);
      if (basis === null) return unreadable(this.#describeUnreadable(planKey));
      return { kind: 'lost', checkpointId, workflowId, recoveryId, savedAt, basis, position };
    } catch (error) {
      if (!isUnsupportedFormat(error)) throw error;
      return { ...unreadable(error.message), code: 'format-unsupported' };
    }
  }

  #describeUnreadable(key: string): string {
    return `${s3Uri(this.#bucket, key)} is missing, was modified, or was encrypted with a key that is not in the key file`;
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

  /** Null when the object is missing or damaged. @throws RekindleError `format-unsupported` */
  #open<T>(key: string, text: string | null, schema: z.ZodType<T>): T | null {
    if (text === null) return null;
    try {
      const uri = s3Uri(this.#bucket, key);
      const value: unknown = JSON.parse(unsealed(this.#ring, key, JSON.parse(text), uri).toString('utf8'));
      checkFormat('checkpoint', uri, value);
      return schema.parse(value);
    } catch (error) {
      if (isUnsupportedFormat(error)) throw error;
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
