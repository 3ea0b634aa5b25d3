/**
 * The contract that every recovery scenario shares: input, plan, messages, progress, result and report. Workflows, the
 * CLI, the server and the library all use these types.
 */
import type { NotificationSettings } from '../notifications/contract.ts';
import type { Account } from './actor-proof.ts';

/** The options that every scenario takes in addition to its own. */
export interface RecoveryInput {
  readonly cluster: string;
  readonly dryRun?: boolean;
  readonly approval?: 'automatic' | 'required';
  /** Why the recovery was started, from the requester or the alert. */
  readonly reason?: string;
  /** Identifier of the incident in the organisation's own tooling. */
  readonly incident?: string;
  /**
   * The plan hash from a dry run. If the new plan differs, it needs approval. A child recovery whose plan was approved
   * as part of its parent's needs no approval if the hash matches.
   */
  readonly planHash?: string;
  /** The id of a lost run's checkpoint to discard instead of taking the run over. */
  readonly discardCheckpoint?: string;
  /** Set by the CLI and the API from the authenticated caller. */
  readonly requestedBy?: string;
  /** The signature with which `rekindle server` confirms the requester. */
  readonly requestProof?: string;
  /** The requester's account, for four-eyes approval. Set by `rekindle server`, and covered by `requestProof`. */
  readonly requesterAccount?: Pick<Account, 'issuer' | 'subject'>;
}

/** The input with the inventory's defaults applied, and the settings of the run. */
export interface Admitted<I extends RecoveryInput> {
  readonly input: I & { readonly dryRun: boolean; readonly approval: 'automatic' | 'required' };
  readonly settings: RunSettings;
}

/** The option of the scenarios that create EBS volumes from snapshots. */
export interface InitializationInput {
  /** Paid EBS initialization rate, 100 to 300 MiB/s. Default: that of the StorageClass or the inventory, or none. */
  readonly initializationRateMiBps?: number;
}

export interface InitializationSettings {
  /** From the input. */
  readonly requestedMiBps?: number;
  /** From the inventory. */
  readonly defaultMiBps?: number;
  /** Of the critical namespaces, by name. */
  readonly priorities?: Readonly<Record<string, number>>;
}

export interface RunSettings {
  /** Absent in runs of earlier releases. */
  readonly initialization?: InitializationSettings;
  /**
   * Public keys of the servers that authenticate actors. Absent if the inventory has none, and in runs of earlier
   * releases.
   */
  readonly actorKeys?: readonly string[];
  /** Whether an approver must be authenticated by a server. */
  readonly requireProof?: boolean;
  /** Absent if the inventory has no channel, and in runs of earlier releases. */
  readonly notifications?: NotificationSettings;
  /** Whether the worker can encrypt checkpoints. Absent without codec keys, and in runs of earlier releases. */
  readonly checkpoints?: true;
  readonly approvalTimeoutSeconds: number;
  /** Whether the requester may not approve. Absent in runs of earlier releases. */
  readonly fourEyes?: boolean;
  /** Set with `fourEyes`. Absent in runs that were admitted before accounts were recorded: those compare names only. */
  readonly comparesAccounts?: true;
  readonly region: string;
  /** The bucket for saved definitions and reports. */
  readonly artefactBucket: string;
  readonly targets: { readonly recoveryTimeSeconds: number | null; readonly recoveryPointSeconds: number | null };
  readonly contacts: readonly string[];
  /** Set if a backup policy has off-site destinations. */
  readonly hasOffsiteCopies?: true;
  /** Other regions and accounts to search for copies of EBS snapshots. */
  readonly snapshotCopies?: {
    readonly regions: readonly string[];
    readonly accounts: readonly string[];
    readonly completionMinutes?: number | undefined;
  };
  /** Namespaces that have consistency checks in the inventory. Absent in runs of earlier releases. */
  readonly checkedNamespaces?: readonly string[];
  /** Namespaces in which a restored PVC without a data check makes the result `partial`; absent: none. */
  readonly requireDataChecks?: readonly string[];
  /** Absent: true. */
  readonly fullScanAfterRecovery?: false;
  /**
   * The inventory and EKS names of the other clusters. Resources tagged with them belong to those clusters. Absent in
   * runs of earlier releases.
   */
  readonly otherClusters?: readonly string[];
  /** The name of the cluster in EKS; absent if the inventory has none. */
  readonly awsClusterName?: string;
}
