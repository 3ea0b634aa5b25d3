import { ownValue } from '../lib/objects.ts';

/** PV finalizers that can be removed once nothing is attached. */
const removablePvFinalizers: ReadonlySet<string> = new Set([
  'kubernetes.io/pv-protection',
  'kubernetes.io/pv-controller',
  'external-provisioner.volume.kubernetes.io/finalizer',
]);

/**
 * Kubernetes removes it once no pod uses the PVC. Any other finalizer belongs to a controller that still needs the
 * PVC.
 */
export const claimProtection = 'kubernetes.io/pvc-protection';

/** Unknown finalizers. A PV that has one is not replaced. */
export function listBlockingPvFinalizers(finalizers: readonly string[]): readonly string[] {
  return finalizers.filter(
    (finalizer) => !removablePvFinalizers.has(finalizer) && !finalizer.startsWith('external-attacher/'),
  );
}

/** The finalizers that block the deletion of a PVC. */
export function listBlockingPvcFinalizers(finalizers: readonly string[]): readonly string[] {
  return finalizers.filter((finalizer) => finalizer !== claimProtection);
}

const releases: Readonly<Record<string, string>> = {
  // Also stays when a snapshot failed: kubernetes-csi/external-snapshotter#1305.
  'snapshot.storage.kubernetes.io/pvc-as-source-protection':
    'a snapshot of the PVC is not ready: wait for it, or delete its failed VolumeSnapshots',
  'provisioner.storage.kubernetes.io/cloning-protection':
    'the PVC is being cloned: wait for the clone, or delete the clone PVC',
};

/** Advice on how to get the finalizer removed. */
export function getFinalizerAdvice(finalizer: string): string {
  return Object.hasOwn(releases, finalizer)
    ? (releases[finalizer] ?? '')
    : 'find the controller that set it, then remove it manually';
}

/**
 * How a recovery treats each PV phase. A test compares the keys with the enum of a real API server.
 * - `unclaimed`: a PVC can still bind to it.
 * - `claimed`: it is bound. Only this phase verifies a binding.
 * - `released`: its PVC was deleted and no new one can bind. With the Delete policy it is about to be deleted.
 * - `stuck`: released, but its deletion failed. It stays until an operator removes it.
 */
export const volumePhases = {
  Pending: 'unclaimed',
  Available: 'unclaimed',
  Bound: 'claimed',
  Released: 'released',
  Failed: 'stuck',
} as const;

export type PvState = (typeof volumePhases)[keyof typeof volumePhases];

/** An unknown phase is treated as stuck. The API server's default is Pending. */
export function getPvState(phase = 'Pending'): PvState {
  return ownValue<PvState>(volumePhases, phase) ?? 'stuck';
}
