export interface AwsRole {
  readonly roleArn: string;
  readonly externalId?: string;
}

/** Where and as whom to call AWS. */
export interface AwsAccess {
  readonly region: string;
  /** Null: the credentials of the process. */
  readonly role: AwsRole | null;
}

export interface AwsCredentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
  readonly expiration?: Date;
}
