/** Options of a restore that are part of the public workflow inputs. They are here so that the library types need nothing from `activities/`. */

import type { InitializationInput } from './recovery/input.ts';

/** Which engine restores: Rekindle (`direct`), Velero, or Rekindle for whatever it restores equally well (`auto`). */
export type EngineChoice = 'auto' | 'direct' | 'velero';

/** What to do with a Secret that has changed since the time of the data that its pod gets. */
export type SecretPolicy = 'revert' | 'keep';

/** The operator's choices about the data of PVCs. */
export interface ClaimDataOptions {
  /** `backup`: never use a retained PV or a newer snapshot. Default `newest`. */
  readonly volumeSource?: 'newest' | 'backup';
  /** Existing PVCs, as `namespace/name` in the cluster, that get the saved data instead of their volume. */
  readonly replaceVolumes?: readonly string[];
  /** Default `revert`, which needs approval. */
  readonly changedSecrets?: SecretPolicy;
  /** PVCs that need a snapshot get the newest one up to this time, also from a named backup. */
  readonly snapshotsUntil?: string;
  /** RFC 3339. Restores the newest restore point at or before this time, and replaces the data of existing PVCs. */
  readonly asOf?: string;
}

/** A change that K10 applies to objects during the restore. */
export interface KastenTransform {
  readonly name: string;
  readonly subject: { readonly [Field in 'group' | 'version' | 'resource' | 'name']?: string };
  readonly json: readonly {
    readonly op: 'test' | 'add' | 'remove' | 'copy' | 'move' | 'replace';
    readonly path: string;
    readonly from?: string;
    readonly value?: unknown;
    readonly regex?: string;
  }[];
}

/** What to do with an existing object that differs from the saved one. */
export type ExistingPolicy = 'keep' | 'update' | 'recreate';

/** One rule of a Velero resource modifier ConfigMap. Namespaces have their names in the backup. */
export interface ResourceModifierRule {
  readonly conditions: {
    /** `deployments.apps`; a core kind without a dot: `services`. */
    readonly groupResource: string;
    readonly namespaces?: readonly string[];
    readonly resourceNameRegex?: string;
    readonly labelSelector?: { readonly matchLabels?: Readonly<Record<string, string>> };
  };
  /** JSON patches. Values other than strings are JSON-encoded. */
  readonly patches?: readonly { readonly operation: string; readonly path: string; readonly value?: string }[];
  /** JSON merge patches, each YAML or JSON text. */
  readonly mergePatches?: readonly { readonly patchData: string }[];
}

/** What to restore from a backup, and how. Shared by namespace-restore and cross-cluster-restore. */
export interface RestoreSelection extends ClaimDataOptions, InitializationInput {
  /** Namespaces by their names in the backup. Default: all. */
  readonly namespaces?: readonly string[];
  /**
   * Kinds as Velero names them: `deployments`, `statefulsets.apps`. Default: all except those that controllers
   * recreate.
   */
  readonly resources?: readonly string[];
  /** A kubectl label selector: `app.kubernetes.io/tier=frontend`. */
  readonly selector?: string;
  /** Maps namespaces in the backup to namespaces in the cluster. */
  readonly namespaceMapping?: Readonly<Record<string, string>>;
  /** Default `keep`. */
  readonly existing?: ExistingPolicy;
  /** Velero resource modifiers to apply. */
  readonly modifiers?: readonly ResourceModifierRule[];
  /** Kinds whose `status` is restored; `*` means all. Default: none. */
  readonly restoreStatus?: readonly string[];
  /** Kinds whose failed Jobs and finished one-time objects are restored, and so run again. Default none. */
  readonly includeFinished?: readonly string[];
  /** Default `auto`. */
  readonly engine?: EngineChoice;
  /** `server`: also validate creations with server-side dry runs. */
  readonly validate?: 'server';
  /** Whether a cancel deletes the objects created so far. Default `take-back`, which does. */
  readonly onCancel?: 'take-back' | 'leave';
}
