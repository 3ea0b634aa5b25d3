/** What the workflows, the activities and the clients must agree on about volume sets. */

/** EC2 allows a burst of 100 CreateVolume calls. */
export const maxSetsPerCall = 100;

/** Attempts to create a volume before its set fails. */
export const creationAttempts = 3;

/** In seconds. */
export const setLimits = {
  /** Volumes from snapshots are available in seconds; KMS failures show within a minute or two. */
  create: 300,
  /** A pod's own grace period, then the force-detach of a dead node after 6 minutes. */
  stop: 600,
  /** The volume controller resyncs every 15 s. */
  bind: 180,
  /** How long the sets that have made a transition wait for the next one. More than a pod's default grace period. */
  patience: 45,
  /** The same in a batch, where the sets that lag continue at once, in a call of their own. */
  batchPatience: 3,
} as const;

/** The step that finishes the sets which have failed in any transition. */
export const finishStepId = 'finish-volumes';

/** `namespace/name` */
export function getPvcKey({ namespace, name }: { readonly namespace: string; readonly name: string }): string {
  return `${namespace}/${name}`;
}

/** Joins the keys of each list, and the lists that share a key. The result maps a key to one that identifies its set. */
export function joinSets(lists: Iterable<readonly string[]>): (key: string) => string {
  const parents = new Map<string, string>();
  const findRoot = (key: string): string => {
    let root = key;
    for (let parent = parents.get(root); parent !== undefined; parent = parents.get(root)) root = parent;
    if (root !== key) parents.set(key, root);
    return root;
  };
  for (const list of lists) {
    const [root = '', ...others] = new Set(list.map(findRoot));
    for (const other of others) parents.set(other, root);
  }
  return findRoot;
}
