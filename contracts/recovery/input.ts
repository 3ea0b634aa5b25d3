import type { NotificationSettings } from '../notifications/contract.ts';
import type { Account } from './actor-proof.ts';

/** The options that every scenario takes beside its own; all optional except the cluster. */
export interface RecoveryInput {
  readonly cluster: string;
  readonly dryRun?: boolean;
  readonly approval?: 'automatic' | 'required';
  /** Why the recovery was started, in the words of the person or alert. */
  readonly reason?: string;
  /** Identifier of the incident in the organisation's own tooling. */
  readonly incident?: string;
  /**
   * Hash of the plan that was seen before, in a dry run: where the facts give another one, a person is asked. A recovery that is part of
   * another, whose plan was approved with this one in it, asks nobody where they give the same.
   */
  readonly planHash?: string;
  /** Id of the checkpoint of a lost run that is not to be taken over. */
  readonly discardCheckpoint?: string;
  /** Who started it; filled by the CLI and the API from the authenticated caller. */
  readonly requestedBy?: string;
  /** By which `rekindle server` shows that it has authenticated the requester; filled in by it. */
  readonly requestProof?: string;
  /** The requester's account, for four-eyes approval. Set by `rekindle server`, and covered by `requestProof`. */
  readonly requesterAccount?: Pick<Account, 'issuer' | 'subject'>;
}

/** What admission resolved: the input with every default of the inventory filled in, and the settings of the run. */
export interface Admitted<I extends RecoveryInput> {
  readonly input: I & { readonly dryRun: boolean; readonly approval: 'automatic' | 'required' };
  readonly settings: RunSettings;
}

export interface RunSettings {
  /** Public keys of the servers whose word on an actor counts. Absent where the inventory has none, and in runs of earlier releases. */
  readonly actorKeys?: readonly string[];
  /** Whether only an approval by an actor whom a server has authenticated counts. */
  readonly requireProof?: boolean;
  /** Whom to tell. Absent where the inventory names no channel, and in runs that were admitted before there were any. */
  readonly notifications?: NotificationSettings;
  /** Whether the worker can seal checkpoints. Absent without codec keys, and in runs that were admitted before there were any. */
  readonly checkpoints?: true;
  readonly approvalTimeoutSeconds: number;
  /** Whether the requester may not approve. Absent in runs that were admitted before there was such a rule. */
  readonly fourEyes?: boolean;
  /** Set with `fourEyes`. Absent in runs that were admitted before accounts were recorded: those compare names only. */
  readonly comparesAccounts?: true;
  readonly region: string;
  /** Bucket of saved definitions and reports. */
  readonly artefactBucket: string;
  readonly targets: { readonly recoveryTimeSeconds: number | null; readonly recoveryPointSeconds: number | null };
  readonly contacts: readonly string[];
  /** Where else copies of EBS snapshots are looked for; absent where the inventory names nothing. */
  readonly snapshotCopies?: { readonly regions: readonly string[]; readonly accounts: readonly string[] };
  /** Namespaces for which the inventory names consistency checks. Absent in runs that were admitted before they were run. */
  readonly checkedNamespaces?: readonly string[];
  /** The inventory names and EKS names of the other clusters: what their tags name is not of this one. Absent in runs that were admitted before it was asked. */
  readonly otherClusters?: readonly string[];
  /** The name of the cluster in EKS; absent if the inventory has none. */
  readonly awsClusterName?: string;
}
