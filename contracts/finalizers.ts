import { ownValue } from '../lib/objects.ts';

/** Guards of a PersistentVolume that may be taken off once nothing is attached: they protect a use that has ended. */
const ofVolumes: ReadonlySet<string> = new Set([
  'kubernetes.io/pv-protection',
  'kubernetes.io/pv-controller',
  'external-provisioner.volume.kubernetes.io/finalizer',
]);

/** Goes by itself once no pod uses the claim. Every other guard of a claim is somebody's who is not done with it. */
export const claimProtection = 'kubernetes.io/pvc-protection';

/** Those of somebody whom we do not know: a PersistentVolume that carries one is not replaced. */
export function volumeGuards(finalizers: readonly string[]): readonly string[] {
  return finalizers.filter((finalizer) => !ofVolumes.has(finalizer) && !finalizer.startsWith('external-attacher/'));
}

/** Those that keep a deleted claim where it is. */
export function claimGuards(finalizers: readonly string[]): readonly string[] {
  return finalizers.filter((finalizer) => finalizer !== claimProtection);
}

const releases: Readonly<Record<string, string>> = {
  // Also stays when a snapshot failed: kubernetes-csi/external-snapshotter#1305.
  'snapshot.storage.kubernetes.io/pvc-as-source-protection':
    'a snapshot of the claim is not ready: wait for it, or delete the VolumeSnapshots of the claim that will never be',
  'provisioner.storage.kubernetes.io/cloning-protection':
    'the claim is being cloned: wait for the clone, or delete the claim that is made from it',
};

/** What a person does so that the finalizer goes. */
export function releaseOf(finalizer: string): string {
  return Object.hasOwn(releases, finalizer)
    ? (releases[finalizer] ?? '')
    : 'find out who set it, and take it off by hand';
}

/**
 * Every phase of a PersistentVolume, and what a recovery makes of it. A test compares the keys with the enum of a real API server.
 *
 * - `unclaimed`  a claim can still be bound to it
 * - `claimed`    it serves a claim; only this phase proves a binding
 * - `released`   its claim is gone and no new one can take it; under the policy Delete it is about to go
 * - `stuck`      the same, but its deletion has failed: it stays until somebody removes it
 */
export const volumePhases = {
  Pending: 'unclaimed',
  Available: 'unclaimed',
  Bound: 'claimed',
  Released: 'released',
  Failed: 'stuck',
} as const;

export type VolumeStanding = (typeof volumePhases)[keyof typeof volumePhases];

/** A phase that the table lacks is in the way, and is not expected to pass. The API server's default is Pending. */
export function volumeStanding(phase = 'Pending'): VolumeStanding {
  return ownValue<VolumeStanding>(volumePhases, phase) ?? 'stuck';
}
