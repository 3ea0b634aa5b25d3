/**
 * The EKS API: endpoints, managed node groups and access entries. This folder also signs the tokens that log in to an
 * EKS API server.
 */
import type { AwsAccess, AwsCredentials } from '../core/port.ts';

export interface EksCluster {
  readonly arn: string;
  /** CREATING, ACTIVE, UPDATING, DELETING, FAILED or PENDING. */
  readonly status: string;
  /** Null until the control plane has been created. */
  readonly endpoint: string | null;
  /** PEM. Null until the control plane has been created. */
  readonly certificateAuthority: string | null;
  /** API, API_AND_CONFIG_MAP or CONFIG_MAP. */
  readonly authenticationMode: string;
  readonly autoMode: boolean;
  /** The URL that signs its ServiceAccount tokens. Absent until the control plane has been created. */
  readonly oidcIssuer?: string;
  readonly zonalShiftEnabled: boolean;
  readonly healthIssues: readonly string[];
}

export interface ManagedNodeGroup {
  readonly name: string;
  /** CREATING, ACTIVE, UPDATING, DEGRADED, DELETING, CREATE_FAILED or DELETE_FAILED. */
  readonly status: string;
  readonly autoScalingGroups: readonly string[];
  /** What its nodes register with. A launch template can add more. */
  readonly labels: Readonly<Record<string, string>>;
  readonly taints: readonly { readonly key: string; readonly value: string; readonly effect: string }[];
}

export interface SubnetZone {
  readonly name: string;
  readonly id: string;
}

export interface AccessEntry {
  readonly principalArn: string;
  readonly kubernetesGroups: readonly string[];
}

/** The EKS API for one cluster. */
export interface EksApi {
  getCluster(): Promise<EksCluster>;
  listNodeGroups(): Promise<readonly ManagedNodeGroup[]>;
  /** The zone of each of the cluster's subnets. */
  listSubnetZones(): Promise<readonly SubnetZone[]>;
  /** The ServiceAccounts that have a Pod Identity association, as `namespace/name`. */
  listPodIdentities(): Promise<readonly string[]>;
  /** ARNs of the principals that have an access entry. */
  listAccessEntries(): Promise<readonly string[]>;
  getAccessEntry(principalArn: string): Promise<AccessEntry>;
}

export interface TokenRequest extends AwsAccess {
  readonly clusterName: string;
  /** The credentials of `role`, if there is one. */
  readonly credentials: () => Promise<AwsCredentials>;
  /** The profile whose endpoint settings apply. Default: AWS_PROFILE. */
  readonly profile?: string;
}

/** Times are milliseconds since the epoch. */
export interface EksToken {
  readonly token: string;
  readonly signedAt: number;
  readonly credentialsExpireAt: number | null;
  /** Queries STS for the identity that signed the token. */
  getCallerArn(): Promise<string>;
}
