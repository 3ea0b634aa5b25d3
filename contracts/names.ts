/**
 * Validation rules for Kubernetes, AWS and etcd names; `name-schemas.ts` has them as zod schemas. Every rule checks
 * the length before the pattern, and every pattern runs in linear time.
 */
import { isPrintableLine } from '../lib/sanitize.ts';

export interface NameRule {
  /** What is allowed, worded for an error message. */
  readonly expected: string;
  readonly example: string;
  readonly longest: number;
  /** Every accepted value matches it. It is published in the JSON Schema. */
  readonly pattern: RegExp;
  accepts(value: string): boolean;
}

interface Described {
  readonly expected: string;
  readonly example: string;
  readonly longest: number;
}

function rule(described: Described, pattern: RegExp, further: (value: string) => boolean = () => true): NameRule {
  const accepts = (value: string) => value.length <= described.longest && pattern.test(value) && further(value);
  return { ...described, pattern, accepts };
}

/** DNS-1123 label: namespaces, clusters, policies. */
export const label = rule(
  { expected: 'lower-case letters, digits and dashes, at most 63 characters', example: 'production', longest: 63 },
  /^[a-z0-9](?:[-a-z0-9]*[a-z0-9])?$/,
);

const noEmptyPart = (value: string) => !/\.\.|\.-|-\./.test(value);

/** DNS-1123 subdomain: nodes and most Kubernetes objects. */
export const subdomain = rule(
  {
    expected: 'lower-case letters, digits, dashes and dots, at most 253 characters',
    example: 'data-db-0',
    longest: 253,
  },
  /^[a-z0-9](?:[-.a-z0-9]*[a-z0-9])?$/,
  noEmptyPart,
);

/** Follows "General purpose bucket naming rules" in the S3 user guide. */
export const bucket = rule(
  {
    expected: 'an S3 bucket name without s3://: 3 to 63 lower-case letters, digits, dots and dashes',
    example: 'rekindle-artefacts',
    longest: 63,
  },
  /^[a-z0-9][a-z0-9.-]+[a-z0-9]$/,
  (value) => noEmptyPart(value) && !/^\d+\.\d+\.\d+\.\d+$/.test(value),
);

/** A key that is also safe as a file path or a command argument. */
export const objectKey = rule(
  {
    expected: 'an S3 object key of at most 1024 bytes, without control characters or empty, "." or ".." segments',
    example: 'etcd/prod/snapshot.db',
    longest: 1024,
  },
  /^[^\\]+$/,
  (value) =>
    new TextEncoder().encode(value).length <= 1024 &&
    !hasControlCharacters(value) &&
    value.split('/').every((part) => part !== '' && part !== '.' && part !== '..'),
);

/** Parses `s3://bucket/key`; null if the bucket or the key is invalid. */
export function s3Location(address: string): { readonly bucket: string; readonly key: string } | null {
  const [, bucketName = '', key = ''] = /^s3:\/\/([^/]{1,63})\/(.{1,1024})$/s.exec(address.slice(0, 1_200)) ?? [];
  return bucket.accepts(bucketName) && objectKey.accepts(key) ? { bucket: bucketName, key } : null;
}

export const s3Address = rule(
  { expected: 's3://bucket/key', example: 's3://backups/etcd/prod/snapshot.db', longest: 1100 },
  /^s3:\/\/[^/]+\/.+$/,
  (value) => s3Location(value) !== null,
);

/** EC2 resource ids: 8 hexadecimal digits before 2016, 17 since. */
function awsId(prefix: string, what: string): NameRule {
  return rule(
    {
      expected: `${what}: ${prefix}- and 8 or 17 hexadecimal digits`,
      example: `${prefix}-0123456789abcdef0`,
      longest: 30,
    },
    new RegExp(`^${prefix}-(?:[0-9a-f]{8}|[0-9a-f]{17})$`),
  );
}

export const instanceId = awsId('i', 'an EC2 instance id');
export const volumeId = awsId('vol', 'an EBS volume id');
export const accountId = rule(
  { expected: 'a 12-digit AWS account id', example: '123456789012', longest: 12 },
  /^\d{12}$/,
);

export const eksClusterName = rule(
  {
    expected: 'the name of an EKS cluster: letters, digits, dashes and underscores, at most 100 characters',
    example: 'Shop_Prod',
    longest: 100,
  },
  /^[0-9A-Za-z][-_0-9A-Za-z]*$/,
);

export const roleArn = rule(
  { expected: 'the ARN of an IAM role', example: 'arn:aws:iam::123456789012:role/rekindle-prod', longest: 2_048 },
  /^arn:aws[-a-z]*:iam::\d{12}:role\/[\w+=,.@/-]+$/,
);

export const externalId = rule(
  { expected: '2 to 1224 letters, digits and the characters _+=,.@:/-', example: 'rekindle-7f3a', longest: 1_224 },
  /^[\w+=,.@:/-]{2,}$/,
);

const regionPattern = '[a-z]{2,4}(?:-[a-z]{2,12}){1,3}-\\d{1,2}';

/** Includes other partitions: `us-gov-west-1`, `cn-north-1`, `us-isob-east-1`, `eusc-de-east-1`. */
export const region = rule(
  { expected: 'an AWS region', example: 'us-east-1', longest: 40 },
  new RegExp(`^${regionPattern}$`),
);

/** Availability zones, local zones (`us-west-2-lax-1a`) and wavelength zones (`us-east-1-wl1-bos-wlz-1`). */
export const zone = rule(
  { expected: 'an availability zone', example: 'us-east-1a', longest: 60 },
  new RegExp(`^${regionPattern}(?:[a-z]|-[a-z]{3}-\\d{1,2}[a-z]|-wl\\d{1,2}-[a-z]{3}-wlz-\\d{1,2})$`),
);

/** Includes the regions of S3-compatible stores. It must be safe in a host name. */
export const anyRegion = rule(
  { expected: 'a region: lower-case letters, digits and dashes', example: 'minio', longest: 64 },
  /^[a-z0-9](?:[a-z0-9-]*[a-z0-9])?$/,
);

/** Includes bucket names from before 2018. It must be safe in a path. */
export const anyBucket = rule(
  { expected: 'the name of a bucket', example: 'Old_Bucket', longest: 255 },
  /^[A-Za-z0-9][\w.-]+[A-Za-z0-9]$/,
  (value) => !value.includes('..'),
);

/** A volume, snapshot or instance id read from a cluster or AWS. EC2 validates it further. */
export const anyAwsId = rule(
  { expected: 'an AWS resource id', example: 'vol-0123456789abcdef0', longest: 128 },
  /^[A-Za-z0-9][\w-]*$/,
);

/** Any Kubernetes object name, including RBAC names with colons. It must be safe in a URL path. */
export const objectName = rule(
  { expected: 'a Kubernetes object name', example: 'system:node', longest: 253 },
  /^[^\s/%?#\p{C}]+$/u,
  (value) => value !== '.' && value !== '..',
);

/** kubeadm names an etcd member after its node. */
export const memberName = rule(
  { expected: 'an etcd member name: letters, digits, dots, dashes and underscores', example: 'prod-1', longest: 253 },
  /^[A-Za-z0-9](?:[A-Za-z0-9._-]*[A-Za-z0-9])?$/,
);
/** A control-plane host, named like its node and its etcd member. The name is one segment of a task queue name and of S3 keys. */
export const hostName = rule(
  {
    expected: 'a host name: letters, digits, dots, dashes and underscores',
    example: 'ip-10-0-0-4.ec2.internal',
    longest: memberName.longest,
  },
  memberName.pattern,
);
export const memberId = rule(
  { expected: 'a decimal etcd member id', example: '10501334649042878790', longest: 20 },
  /^\d+$/,
);

/** Auto Scaling allows every printable ASCII character except the colon. */
export const autoScalingGroup = rule(
  {
    expected: 'the name of an Auto Scaling group: at most 255 printable characters, no colon',
    example: 'prod-workers-a',
    longest: 255,
  },
  /^[!-9;-~](?:[ -9;-~]*[!-9;-~])?$/,
);

export const uuid = rule(
  { expected: 'a UUID', example: '0f8fad5b-d9cb-469f-a165-70867728950e', longest: 36 },
  /^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$/,
);

export const sha256 = rule(
  { expected: 'a SHA-256 digest: 64 lower-case hexadecimal digits', example: 'a'.repeat(64), longest: 64 },
  /^[0-9a-f]{64}$/,
);

function isPort(text: string): boolean {
  return /^[1-9]\d{0,4}$/.test(text) && Number(text) <= 65_535;
}

function isHost(text: string): boolean {
  if (text.startsWith('[')) return /^\[[0-9a-fA-F:]*:[0-9a-fA-F:.]*\]$/.test(text) && URL.canParse(`http://${text}/`);
  if (/^[\d.]+$/.test(text))
    return text.split('.').length === 4 && text.split('.').every((part) => part !== '' && Number(part) <= 255);
  return /^[A-Za-z0-9](?:[-._A-Za-z0-9]*[A-Za-z0-9])?$/.test(text) && !text.includes('..');
}

/** `host:port`; an IPv6 address in brackets. */
export const hostAndPort = rule(
  { expected: 'host:port, an IPv6 address in brackets', example: '127.0.0.1:7233', longest: 320 },
  /^[^\s/@,]+:\d{1,5}$/,
  (value) => {
    const colon = value.lastIndexOf(':');
    return isHost(value.slice(0, colon)) && isPort(value.slice(colon + 1));
  },
);

/** An etcd endpoint: only scheme, host and port, so that it is safe as an argument and in a comma-separated list. */
export const httpsEndpoint = rule(
  { expected: 'https://host:port', example: 'https://10.0.1.10:2380', longest: 330 },
  /^https:\/\/[^\s/@,]+:\d{1,5}$/,
  (value) => hostAndPort.accepts(value.slice('https://'.length)),
);

// biome-ignore lint/suspicious/noControlCharactersInRegex: these are what is looked for.
const controls = /[\u0000-\u001f\u007f-\u009f]/;

function hasControlCharacters(value: string): boolean {
  return controls.test(value);
}

/** One line without control or invisible characters. */
export function isPlainLine(value: string): boolean {
  return isPrintableLine(value);
}

/** Like `isPlainLine`, but allows line breaks and tabs. */
export function isPlainText(value: string): boolean {
  return isPlainLine(value.replaceAll(/\r?\n|\t/g, ' '));
}
