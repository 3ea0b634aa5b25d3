/** The names and limits that the workflow, the activities and the follow-up of restore tests share. */

export const workflowType = 'restoreTest';

export function workflowId({ cluster, namespace, pvc }: { cluster: string; namespace: string; pvc?: string }): string {
  return `restore-test/${cluster}/${namespace}${pvc === undefined ? '' : `/${pvc}`}`;
}

/** Deletes a copy that was kept. */
export const expiryWorkflowType = 'restoreTestExpiry';

/** On the scratch namespace and its pods. */
export const restoreTestLabel = 'rekindle.io/restore-test';
/** On the scratch namespace: when any later test may delete it. */
export const expiresAtAnnotation = 'rekindle.io/expires-at';

/** Scripts, sockets and logs of a copy. */
export const workDirectory = '/rekindle';
export const copyContainer = 'copy';

export function getScratchNamespace(recoveryId: string): string {
  return `rekindle-staging-${recoveryId}`;
}

export function getCopyPod(index: number): string {
  return `copy-${index}`;
}

/** Every volume is also mounted here as a whole. */
export function getVolumePath(pvc: string): string {
  return `/volumes/${pvc}`;
}

/** Timeouts, in seconds. */
export const testLimits = {
  /** For the volumes to become available, and for their deletion. */
  volumes: 600,
  /** A new node may have to be launched, and an image pulled. */
  pod: 900,
  /** Crash recovery reads a volume that is still loading from its snapshot. */
  server: 2_700,
  /** For each volume without a database. */
  files: 300,
} as const;
