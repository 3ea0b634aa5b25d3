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
} as const;

/** The ids that the steps of one transition have, or had in an earlier release. */
const sameStepIds: readonly RegExp[] = [
  /^save-definitions(-\d+)?$/,
  /^(create-volumes?|make-volumes|volume|retain-old-volume)(-\d+)?$/,
  /^(hold-(?!webhooks$|groups$).+|stop-workload|wait-quiet|wait-unused)(-\d+)?$/,
  /^(swap-volume-object|recreate-claim|replace-claim|replace-pvc|move-volume|wait-bound)(-\d+)?$/,
  /^(start-workloads?|check-stopped|commit-volumes)$/,
];

/** The step that finishes the sets which have failed in any transition. */
export const finishStepId = 'finish-volumes';

export function isVolumeStepId(id: string): boolean {
  return sameStepIds.some((ids) => ids.test(id));
}

/** Whether a command that names `given` means the step `id`. */
export function namesStep(given: string, id: string): boolean {
  if (given === id || (id === finishStepId && isVolumeStepId(given))) return true;
  return sameStepIds.some((ids) => ids.test(given) && ids.test(id));
}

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
