/** Judges a request by a policy, as far as the policies of `deploy/iam` need it: allows, wildcards and conditions. Pure. */

type Values = string | readonly string[];

export interface Statement {
  readonly Sid: string;
  readonly Effect: 'Allow';
  readonly Action: Values;
  readonly Resource: Values;
  readonly Condition?: Readonly<Record<string, Readonly<Record<string, Values>>>>;
}

/** One action on one resource; a call on several is several requests, and all must be allowed. */
export interface PolicyRequest {
  /** `ec2:DeleteVolume` */
  readonly action: string;
  readonly resource: string;
  /** By condition key: `aws:ResourceTag/owner`. A key that is absent has no value. */
  readonly context: Readonly<Record<string, Values>>;
}

export function isAllowed(statements: readonly Statement[], { action, resource, context }: PolicyRequest): boolean {
  return statements.some(
    ({ Action, Resource, Condition = {} }) =>
      listed(Action).some((pattern) => isLike(action, pattern)) &&
      listed(Resource).some((pattern) => isLike(resource, pattern)) &&
      Object.entries(Condition).every(([operator, keys]) =>
        Object.entries(keys).every(([key, wanted]) => holds(operator, context[key], listed(wanted))),
      ),
  );
}

function holds(operator: string, actual: Values | undefined, wanted: readonly string[]): boolean {
  const values = actual === undefined ? [] : listed(actual);
  switch (operator) {
    case 'StringEquals':
    case 'Bool':
      return values.some((value) => wanted.includes(value));
    case 'StringLike':
      return values.some((value) => wanted.some((pattern) => isLike(value, pattern)));
    // True for a request without the key as well: that is what `Null` beside it is for.
    case 'ForAllValues:StringEquals':
      return values.every((value) => wanted.includes(value));
    case 'ForAllValues:StringLike':
      return values.every((value) => wanted.some((pattern) => isLike(value, pattern)));
    case 'Null':
      return wanted.includes(String(values.length === 0));
    default:
      throw new Error(`the sandbox does not know the condition operator ${operator}`);
  }
}

/** `*` stands for any text and `?` for one character. */
function isLike(value: string, pattern: string): boolean {
  const expression = pattern
    .replace(/[.+^${}()|[\]\\]/g, '\\$&')
    .replaceAll('*', '.*')
    .replaceAll('?', '.');
  return new RegExp(`^${expression}$`, 's').test(value);
}

function listed(values: Values): readonly string[] {
  return typeof values === 'string' ? [values] : values;
}
