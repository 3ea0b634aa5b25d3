import { type Connection, isGrpcServiceError } from '@temporalio/client';
import { SearchAttributeType } from '@temporalio/common';
import proto from '@temporalio/proto';
import { recoveryAttributes } from '../contracts/recovery/search-attributes.ts';
import { RekindleError } from '../errors/rekindle-error.ts';
import { quote } from '../lib/shell-quote.ts';
import { findDenialMessage } from './connection-options.ts';

const { IndexedValueType } = proto.temporal.api.enums.v1;
const valueTypes = {
  [SearchAttributeType.TEXT]: IndexedValueType.INDEXED_VALUE_TYPE_TEXT,
  [SearchAttributeType.KEYWORD]: IndexedValueType.INDEXED_VALUE_TYPE_KEYWORD,
  [SearchAttributeType.INT]: IndexedValueType.INDEXED_VALUE_TYPE_INT,
  [SearchAttributeType.DOUBLE]: IndexedValueType.INDEXED_VALUE_TYPE_DOUBLE,
  [SearchAttributeType.BOOL]: IndexedValueType.INDEXED_VALUE_TYPE_BOOL,
  [SearchAttributeType.DATETIME]: IndexedValueType.INDEXED_VALUE_TYPE_DATETIME,
  [SearchAttributeType.KEYWORD_LIST]: IndexedValueType.INDEXED_VALUE_TYPE_KEYWORD_LIST,
} as const;

const grpc = { invalidArgument: 3, unimplemented: 12 } as const;

type Attribute = (typeof recoveryAttributes)[keyof typeof recoveryAttributes];
const attributes: readonly Attribute[] = Object.values(recoveryAttributes);

export interface SearchAttributeCheck {
  readonly missing: readonly Attribute[];
  /** Temporal Cloud denies the operator service to every caller, and so may a server with an authorizer or a proxy. */
  readonly isOperatorDenied: boolean;
}

/**
 * Creates the missing search attributes, which every recovery needs, and returns their names. Several workers can call
 * it concurrently.
 */
export async function ensureSearchAttributes(connection: Connection, namespace: string): Promise<readonly string[]> {
  const { missing } = await checkSearchAttributes(connection, namespace);
  if (missing.length === 0) return [];
  const names = missing.map(({ name }) => name);
  const wanted = Object.fromEntries(missing.map(({ name, type }) => [name, valueTypes[type]]));
  try {
    await connection.operatorService.addSearchAttributes({ namespace, searchAttributes: wanted });
  } catch (cause) {
    if ((await checkSearchAttributes(connection, namespace)).missing.length === 0) return [];
    const message = `the namespace ${namespace} lacks the search attributes ${names.join(', ')}, and this worker is not allowed to create them`;
    const advice = explainCreation(namespace, missing);
    throw new RekindleError('forbidden', message, { cause, advice, details: { missing: names } });
  }
  return names;
}

/** Finds the attributes that the namespace lacks; throws when one has another type. */
export async function checkSearchAttributes(connection: Connection, namespace: string): Promise<SearchAttributeCheck> {
  const listed = await connection.operatorService.listSearchAttributes({ namespace }).catch((error: unknown) => {
    if (findDenialMessage(error) !== null || hasStatus(error, grpc.unimplemented)) return null;
    throw error;
  });
  if (listed === null) return { missing: await findMissingByQuery(connection, namespace), isOperatorDenied: true };
  const missing = attributes.filter((attribute) => {
    const type = listed.customAttributes[attribute.name];
    if (type === undefined || type === null) return true;
    if (type === valueTypes[attribute.type]) return false;
    throw createTypeError(namespace, attribute);
  });
  return { missing, isOperatorDenied: false };
}

/** The commands with which an administrator creates the attributes. */
export function explainCreation(namespace: string, missing: readonly Attribute[]): string {
  const target = `--namespace ${quote(namespace)}`;
  const forCloud = missing.map(({ name, type }) => `--search-attribute ${name}=${formatType(type)}`).join(' ');
  const forServer = missing.map(({ name, type }) => `--name ${name} --type ${formatType(type)}`).join(' ');
  return (
    `Ask a namespace administrator to create them. On Temporal Cloud: \`tcld namespace search-attributes add ${target} ${forCloud}\` ` +
    '(or the Cloud UI or Terraform: docs/temporal-cloud.md). ' +
    `On a self-hosted server: \`temporal operator search-attribute create ${target} ${forServer}\`.`
  );
}

/** Temporal rejects a visibility query that names an unknown attribute. Its wording depends on the store, so only the status counts. */
async function findMissingByQuery(connection: Connection, namespace: string): Promise<Attribute[]> {
  const isValid = (query: string) =>
    connection.workflowService.listWorkflowExecutions({ namespace, query, pageSize: 1 }).then(
      () => true,
      (error: unknown) => (hasStatus(error, grpc.invalidArgument) ? false : Promise.reject(error)),
    );
  // All our attributes are keywords. Temporal rejects this operator for text, lists and times, but not for numbers.
  const asKeyword = ({ name }: Attribute) => `${name} STARTS_WITH "rekindle-probe"`;
  if (await isValid(attributes.map(asKeyword).join(' AND '))) return [];
  const missing: Attribute[] = [];
  // One at a time: Temporal Cloud allows a namespace 30 visibility calls a second.
  for (const attribute of attributes) {
    if (!(await isValid(`${attribute.name} IS NULL`))) missing.push(attribute);
    else if (!(await isValid(asKeyword(attribute)))) throw createTypeError(namespace, attribute);
  }
  return missing;
}

function createTypeError(namespace: string, { name, type }: Attribute): RekindleError {
  const message = `the search attribute ${name} of the namespace ${namespace} is not of the type ${formatType(type)}: remove or rename it`;
  return new RekindleError('rejected-by-api', message);
}

function hasStatus(error: unknown, code: number): boolean {
  return isGrpcServiceError(error) && Number(error.code) === code;
}

/** The type's name in the Temporal CLI. */
function formatType(type: SearchAttributeType): string {
  return type.toLowerCase().replace(/(^|_)([a-z])/g, (_match, _dash, letter: string) => letter.toUpperCase());
}
