/** A Secret that has changed since the time of the data that a PVC gets. */
export interface ChangedSecret {
  readonly namespace: string;
  /** Its namespace in the backup. */
  readonly from: string;
  readonly name: string;
  readonly keys: readonly string[];
  /** The PVCs whose data may depend on it, as `namespace/name`. */
  readonly pvcs: readonly string[];
  /** One of the keys is a password that a database stores with its data. */
  readonly hasPassword: boolean;
  /** Why it is not reverted; absent if it is. With `not-saved`, only the time of its last write shows a change. */
  readonly obstacle?: SecretObstacle;
}

export type SecretObstacle = 'kept' | 'not-saved' | 'immutable' | 'managed' | 'shared' | 'forbidden' | 'no-codec-key';
