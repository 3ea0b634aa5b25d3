/** Recognises the names of AWS resources in the values of Kubernetes objects. Pure. */

const region = '[a-z]{2}(?:-[a-z]{3,12}){1,2}-\\d';
const id = (prefix: string): string => `\\b${prefix}-(?:[0-9a-f]{17}|[0-9a-f]{8})\\b`;

/** The first match wins. All repetitions are bounded, because the values come from a backup. */
const patterns = {
  'ECR registry': `\\b\\d{12}\\.dkr[.-]ecr(?:-fips)?\\.${region}\\.(?:amazonaws\\.com(?:\\.cn)?|on\\.aws)`,
  'IAM role': 'arn:aws[a-z-]{0,10}:iam::\\d{12}:role/[\\w+=.@/-]{1,576}',
  'ACM certificate': `arn:aws[a-z-]{0,10}:acm:${region}:\\d{12}:certificate/[\\w-]{1,64}`,
  ARN: `arn:aws[a-z-]{0,10}:[a-z0-9-]{1,64}:(?:${region})?:\\d{12}:[\\w+=.@/:*-]{1,1024}`,
  subnet: id('subnet'),
  'security group': id('sg'),
  VPC: id('vpc'),
  'Elastic IP': id('eipalloc'),
  'EFS file system': id('fs'),
  'EFS access point': id('fsap'),
  'AWS endpoint': `(?<![\\w.-])(?:[a-z0-9-]{1,63}\\.){1,6}${region}\\.(?:[a-z0-9-]{1,63}\\.){0,2}amazonaws\\.com`,
  region: `^${region}$`,
} as const;

export type ReferenceKind = keyof typeof patterns;

export interface AwsReference {
  readonly kind: ReferenceKind;
  readonly value: string;
  /** Null if the name does not show it. */
  readonly region: string | null;
  readonly accountId: string | null;
}

const kinds = Object.keys(patterns) as ReferenceKind[];
const anyReference = new RegExp(kinds.map((kind) => `(${patterns[kind]})`).join('|'), 'g');
const regionInName = new RegExp(`(?:^|[.:])(${region})(?:$|[.:])`);

export function findReferences(text: string): AwsReference[] {
  return [...text.matchAll(anyReference)].map(([value, ...groups]) => ({
    kind: kinds[groups.findIndex((group) => group !== undefined)] as ReferenceKind,
    value,
    region: regionInName.exec(value.split(':').slice(0, 5).join(':'))?.[1] ?? null,
    accountId: /^(?:arn:(?:[^:]*:){3})?(\d{12})[:.]/.exec(value)?.[1] ?? null,
  }));
}

/** Null unless the whole string is one reference. */
export function parseReference(text: string): AwsReference | null {
  const [first] = findReferences(text);
  return first?.value === text ? first : null;
}

export function replaceReferences(text: string, mapping: ReadonlyMap<string, string>): string {
  return text.replace(anyReference, (value) => mapping.get(value) ?? value);
}

/** The inventory's fields for a standby, with an empty value for each reference. */
export function formatMappingTemplate(source: string, standby: string, values: readonly string[]): string[] {
  const path = ['clusters', standby, 'standbyFor', source, 'references'];
  const keys = path.map((key, depth) => `${'  '.repeat(depth)}${key}:`);
  return [...keys, ...values.map((value) => `${'  '.repeat(path.length)}"${value}": ""`)];
}
