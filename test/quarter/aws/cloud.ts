/** The state of the simulated AWS accounts. The oracle reads it, so it imports no product code. */

/** What a volume or snapshot holds: the writes of one PVC, up to a time. */
export interface Data {
  readonly writer: string;
  readonly writtenUntil: number;
  /** The database's files are not among them. */
  readonly cannotStart?: true;
}

export interface Place {
  readonly account: string;
  readonly region: string;
}

export type Tags = Record<string, string>;

export interface Volume extends Place {
  readonly id: string;
  readonly zone: string;
  readonly keyArn: string;
  readonly tags: Tags;
  readonly createdAt: number;
  readonly instanceId: string;
  /** Its pod writes all the time. */
  readonly writer: string;
}

export interface Snapshot extends Place {
  readonly id: string;
  readonly volumeId: string;
  readonly keyArn: string;
  readonly description: string;
  readonly tags: Tags;
  readonly data: Data;
  readonly startedAt: number;
  /** It is `pending` until then. */
  endsAt: number;
  /** The StateMessage of a snapshot that ends in state `error`. */
  error?: string;
  isArchived?: boolean;
  lockedUntil?: number;
  readonly sharedWith: Set<string>;
}

export interface Key {
  readonly isAwsManaged: boolean;
  state: 'Enabled' | 'Disabled' | 'PendingDeletion';
  deletionAt?: number;
}

export interface StoredObject {
  readonly body: Buffer;
  readonly storedAt: number;
  readonly metadata?: Tags;
  readonly lockedUntil?: number;
}

export interface Bucket extends Place {
  readonly hasObjectLock: boolean;
  /** Current versions only. */
  readonly objects: Map<string, StoredObject>;
}

export class Cloud {
  readonly volumes = new Map<string, Volume>();
  readonly snapshots = new Map<string, Snapshot>();
  readonly keys = new Map<string, Key>();
  readonly buckets = new Map<string, Bucket>();
  /** Each can deny a call of Rekindle's, such as `CopySnapshot`. */
  readonly denials = new Set<(action: string, caller: Place) => boolean>();
  /** Each can change a new snapshot or copy. */
  readonly snapshotHooks = new Set<(snapshot: Snapshot) => void>();
  /** When a restore test last started each writer's data. */
  readonly passedTests = new Map<string, number>();
  #lastId = 0;

  createId(prefix: string): string {
    this.#lastId += 1;
    return `${prefix}-${this.#lastId.toString(16).padStart(17, '0')}`;
  }

  createKey({ account, region }: Place, isAwsManaged = false): string {
    const id = `${this.createId('').slice(-8)}-1111-4222-8333-444455556666`;
    const arn = `arn:aws:kms:${region}:${account}:key/${id}`;
    this.keys.set(arn, { isAwsManaged, state: 'Enabled' });
    return arn;
  }

  getDefaultKey(place: Place): string {
    const prefix = `arn:aws:kms:${place.region}:${place.account}:`;
    const [arn] = [...this.keys].find(([arn, key]) => key.isAwsManaged && arn.startsWith(prefix)) ?? [];
    return arn ?? this.createKey(place, true);
  }

  createBucket(name: string, { account, region }: Place, hasObjectLock = false): Bucket {
    const bucket = { account, region, hasObjectLock, objects: new Map() };
    this.buckets.set(name, bucket);
    return bucket;
  }

  addSnapshot(fields: Omit<Snapshot, 'id' | 'startedAt' | 'sharedWith'>): Snapshot {
    const snapshot = { ...fields, id: this.createId('snap'), startedAt: Date.now(), sharedWith: new Set<string>() };
    for (const hook of this.snapshotHooks) hook(snapshot);
    this.snapshots.set(snapshot.id, snapshot);
    return snapshot;
  }
}

export function getSnapshotState({ endsAt, error }: Snapshot): 'pending' | 'completed' | 'error' {
  if (Date.now() < endsAt) return 'pending';
  return error === undefined ? 'completed' : 'error';
}

export function isIn(resource: Place, { account, region }: Place): boolean {
  return resource.account === account && resource.region === region;
}

/** As the SDK throws it. */
export function awsError(name: string, message: string, httpStatusCode = 400): Error {
  return Object.assign(new Error(message), { name, $metadata: { httpStatusCode } });
}
