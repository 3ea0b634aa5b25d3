/** Options of a restore that are part of the public workflow inputs. They are here so that the library types need nothing from `activities/`. */

/** Who restores: this recovery itself (`direct`), Velero, or each what it does as well as the other (`auto`). */
export type EngineChoice = 'auto' | 'direct' | 'velero';

/** The operator's choices about the data of PVCs. */
export interface ClaimDataOptions {
  /** `backup`: never bind a retained PV again. Default `newest`. */
  readonly volumeSource?: 'newest' | 'backup';
  /** Existing PVCs, as `namespace/name` in the cluster, that get the saved data instead of their volume. */
  readonly replaceVolumes?: readonly string[];
}

/** A change that K10 makes to objects on their way. */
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

/** What is done with an object that is there already and differs from the saved one. */
export type ExistingPolicy = 'keep' | 'update' | 'recreate';

/** One rule of a Velero resource modifier, as its ConfigMap takes it. Namespaces are those of the backup. */
export interface ResourceModifierRule {
  readonly conditions: {
    /** `deployments.apps`; a core kind without a dot: `services`. */
    readonly groupResource: string;
    readonly namespaces?: readonly string[];
    readonly resourceNameRegex?: string;
    readonly labelSelector?: { readonly matchLabels?: Readonly<Record<string, string>> };
  };
  /** JSON patches; values are JSON text where they are no strings. */
  readonly patches?: readonly { readonly operation: string; readonly path: string; readonly value?: string }[];
  /** JSON merge patches, each YAML or JSON text. */
  readonly mergePatches?: readonly { readonly patchData: string }[];
}

/** What of a backup is restored, and how; shared with the restore into another cluster. */
export interface RestoreSelection extends ClaimDataOptions {
  /** Namespaces as the backup has them. Default: all of the backup. */
  readonly namespaces?: readonly string[];
  /** Kinds as Velero names them: `deployments`, `statefulsets.apps`. Default: all but what controllers rebuild. */
  readonly resources?: readonly string[];
  /** A label selector as kubectl takes it: `app.kubernetes.io/tier=frontend`. */
  readonly selector?: string;
  /** From the namespace in the backup to that in the cluster. */
  readonly namespaceMapping?: Readonly<Record<string, string>>;
  /** Default `keep`. */
  readonly existing?: ExistingPolicy;
  /** Changes on the way, by Velero's resource modifiers. */
  readonly modifiers?: readonly ResourceModifierRule[];
  /** Kinds whose objects get the status back that they had; `*` is all. Default none: controllers write their own. */
  readonly restoreStatus?: readonly string[];
  /** Kinds whose failed Jobs and finished one-time objects are restored, and so run again. Default none. */
  readonly includeFinished?: readonly string[];
  /** Who restores; default `auto`. */
  readonly engine?: EngineChoice;
  /** `server`: creations are tried as dry runs, too. */
  readonly validate?: 'server';
  /** What a cancel does with what was created by then; default `take-back`. */
  readonly onCancel?: 'take-back' | 'leave';
}
