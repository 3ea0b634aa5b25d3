/**
 * Implements Velero's resource modifiers, for the direct engine and for verification. As in Velero 1.18, all
 * conditions are evaluated first and the matching rules are then applied in order.
 */

import { isDeepStrictEqual } from 'node:util';
import type { Operation } from 'rfc6902';
import { applyPatch, Pointer, type TestOperation } from 'rfc6902';
import { parse } from 'yaml';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { fieldsOf, isObject, objectsOf } from '../../../lib/objects.ts';
import { glob, regularExpression } from '../../../lib/patterns.ts';
import { selects } from '../../kubernetes/api/label-selector.ts';
import type { KubernetesObject } from '../../kubernetes/api/port.ts';
import type { ModifierRule } from '../core/contract.ts';

export interface Modifiers {
  readonly rules: number;
  /** Whether a rule matches the object, in its source namespace. */
  meets(resource: string, object: KubernetesObject): boolean;
  /** @throws RekindleError `invalid-input` naming the rule that cannot be applied */
  modified(resource: string, object: KubernetesObject): KubernetesObject;
}

interface Rule {
  readonly meets: (resource: string, object: KubernetesObject) => boolean;
  readonly change: (object: unknown) => unknown;
}

/**
 * A patch that only Velero can apply fails only for the objects that it matches.
 * @throws RekindleError `invalid-input` naming the rule whose conditions are invalid
 */
export function readModifiers(rules: readonly ModifierRule[]): Modifiers {
  const read = rules.map((rule, index) => withRuleNumber(index, () => readRule(rule)));
  const meeting = (resource: string, object: KubernetesObject) =>
    read.flatMap((rule, index) => (rule.meets(resource, object) ? [{ rule, index }] : []));
  return {
    rules: rules.length,
    meets: (resource, object) => meeting(resource, object).length > 0,
    modified: (resource, object) =>
      meeting(resource, object).reduce<KubernetesObject>(
        (changed, { rule, index }) => withRuleNumber(index, () => rule.change(changed) as KubernetesObject),
        object,
      ),
  };
}

export const noModifiers: Modifiers = { rules: 0, meets: () => false, modified: (_resource, object) => object };

function withRuleNumber<T>(index: number, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw new RekindleError('invalid-input', `modifier ${index + 1}: ${(error as Error).message}`, { cause: error });
  }
}

function readRule(rule: ModifierRule): Rule {
  const meets = readConditions(rule);
  try {
    return { meets, change: readChange(rule) };
  } catch (error) {
    return {
      meets,
      change: () => {
        throw error;
      },
    };
  }
}

function readChange({ patches, mergePatches, strategicPatches }: ModifierRule): Rule['change'] {
  const kinds = [patches, mergePatches, strategicPatches].filter((list) => objectsOf(list).length > 0);
  if (kinds.length !== 1) throw new Error('it needs exactly one of patches, mergePatches and strategicPatches');
  if (kinds[0] === strategicPatches) throw new Error('only Velero applies strategicPatches');
  return kinds[0] === patches ? readJsonPatches(patches) : readMergePatches(mergePatches);
}

function readConditions({ conditions }: ModifierRule): Rule['meets'] {
  const { groupResource, namespaces = [], resourceNameRegex = '', labelSelector, matches } = conditions;
  const kind = glob(groupResource, '.');
  const homes = namespaces.map((namespace) => glob(namespace));
  const name = regularExpression(resourceNameRegex);
  const tests = objectsOf(matches).map(({ path, value }) => testOf({ path: String(path), value: String(value ?? '') }));
  return (resource, object) => {
    const { namespace = '', labels } = object.metadata;
    return (
      kind.test(resource) &&
      (namespace === '' || homes.length === 0 || homes.some((home) => home.test(namespace))) &&
      name.test(object.metadata.name) &&
      (labelSelector === undefined || selects(labelSelector, labels)) &&
      tests.every(({ path, value }) => testPath(object, path, value) === 'equal')
    );
  };
}

function testOf(match: Pick<PatchOperation, 'path' | 'value'>): { readonly path: string; readonly value: unknown } {
  const operation = readOperation({ operation: 'test', ...match });
  return { path: operation.path, value: 'value' in operation ? operation.value : null };
}

function readJsonPatches(patches: unknown): Rule['change'] {
  const operations: readonly Operation[] = objectsOf(patches).map((patch) =>
    readOperation(patch as unknown as PatchOperation),
  );
  return (object) => applyOperations(object, operations);
}

function readMergePatches(patches: unknown): Rule['change'] {
  const read = objectsOf(patches).map(({ patchData }) => readYaml(String(patchData ?? '')));
  return (object) => read.reduce(applyMergePatch, object);
}

/** YAML 1.1, as in Velero: `yes` is true, while dates and times stay strings. */
function readYaml(text: string): unknown {
  return parse(text, {
    version: '1.1',
    customTags: (tags) =>
      tags.filter((tag) => typeof tag === 'string' || (!/timestamp/.test(tag.tag) && tag.format !== 'TIME')),
  }) as unknown;
}

/**
 * Applies a JSON merge patch as Go's json-patch does. Null removes a field. Nulls inside a new or replaced value are
 * dropped, even in lists, where RFC 7396 keeps them.
 */
function applyMergePatch(target: unknown, patch: unknown): unknown {
  if (!isObject(target)) return withoutNulls(patch);
  if (!isObject(patch)) return patch;
  const kept = Object.entries(target).filter(([field]) => !Object.hasOwn(patch, field));
  const set = Object.entries(patch).flatMap(([field, value]) => {
    if (value === null) return [];
    return [[field, Object.hasOwn(target, field) ? applyMergePatch(target[field], value) : withoutNulls(value)]];
  });
  return Object.fromEntries([...kept, ...set]);
}

function withoutNulls(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutNulls);
  if (!isObject(value)) return value;
  const kept = Object.entries(value).filter(([, inner]) => inner !== null);
  return Object.fromEntries(kept.map(([field, inner]) => [field, withoutNulls(inner)]));
}

/** A resource modifier's patch operation. Velero parses `value` as JSON if it looks like JSON. */
export interface PatchOperation {
  readonly operation: string;
  readonly path: string;
  readonly from?: string;
  readonly value?: string;
}

const operations: ReadonlySet<string> = new Set(['add', 'remove', 'replace', 'move', 'copy', 'test']);

/** The syntax of Go's ParseFloat. Velero leaves such values unquoted. */
const number =
  /^[+-]?(?:(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?|0x(?:[\da-f]+\.?[\da-f]*|\.[\da-f]+)p[+-]?\d+|inf|infinity|nan)$/i;

/**
 * Converts to RFC 6902. Builds the JSON string as Velero does, so that the same values are invalid.
 * @throws RekindleError `invalid-input`
 */
export function readOperation({ operation, path, from = '', value = '' }: PatchOperation): Operation {
  const quoted = value.startsWith('"') && value.endsWith('"');
  const bare = value === '' || quoted ? false : /^(null|true|false|[{[].*)$/is.test(value) || number.test(value);
  const inner = quoted ? value.replace(/^"/, '').replace(/"$/, '') : value;
  const text = `{"op":"${operation}","from":"${from}","path":"${path}","value":${bare ? inner : `"${inner}"`}}`;
  let read: Operation;
  try {
    read = JSON.parse(text) as Operation;
  } catch {
    throw buildPatchError(`${operation} ${path}: the value is not valid JSON`);
  }
  if (!operations.has(read.op)) throw buildPatchError(`${read.op} is not a JSON Patch operation`);
  for (const pointer of read.op === 'move' || read.op === 'copy' ? [read.path, read.from] : [read.path]) {
    if (!/^\//.test(pointer)) throw buildPatchError(`${operation} ${pointer}: a path must begin with /`);
    // The library ignores these keys, and treats a negative index as a new field.
    if (/\/(__proto__|constructor|prototype|-\d+)(\/|$)/.test(pointer))
      throw buildPatchError(`the path ${pointer} is not allowed`);
  }
  return read;
}

/**
 * Applies the operations. Returns the object unchanged if a `test` fails.
 * @throws RekindleError `invalid-input` for an operation that cannot be applied
 */
function applyOperations(object: unknown, operations: readonly Operation[]): unknown {
  const copy = JSON.parse(JSON.stringify(object)) as unknown;
  for (const operation of operations) {
    if (operation.op === 'test') {
      const found = testPath(copy, operation.path, operation.value);
      if (found === 'missing') throw buildPatchError(`test ${operation.path}: the object has no such path`);
      if (found === 'differs') return object;
      continue;
    }
    for (const step of stepsOf(copy, operation)) {
      // Inherited properties do not count as fields.
      const there = step.op === 'add' || fieldAt(copy, step.path).found !== undefined;
      const [problem = null] = there ? applyPatch(copy, [step]) : [step];
      if (problem !== null) throw buildPatchError(`${operation.op} ${step.path}: the object has no such path`);
    }
  }
  return copy;
}

/** Expands move and copy as RFC 6902 defines them. The library's versions accept any list index. */
function stepsOf(object: unknown, operation: Exclude<Operation, TestOperation>): readonly Operation[] {
  if (operation.op !== 'move' && operation.op !== 'copy') return [operation];
  const { from, path } = operation;
  const { found: value } = fieldAt(object, from);
  if (value === undefined) throw buildPatchError(`${operation.op} ${from}: the object has no such path`);
  const add = { op: 'add', path, value } as const;
  return operation.op === 'copy' ? [add] : [{ op: 'remove', path: from }, add];
}

/** As in Velero, a missing field equals null, and a missing parent cannot be tested. */
function testPath(object: unknown, path: string, value: unknown): 'equal' | 'differs' | 'missing' {
  const { parent, found } = fieldAt(object, path);
  if (!isObject(parent) && (!Array.isArray(parent) || found === undefined)) return 'missing';
  return isDeepStrictEqual(found ?? null, value ?? null) ? 'equal' : 'differs';
}

function fieldAt(object: unknown, path: string): { readonly parent: unknown; readonly found: unknown } {
  let parent: unknown;
  let found = object;
  for (const token of Pointer.fromJSON(path).tokens.slice(1)) {
    parent = found;
    found = Object.hasOwn(fieldsOf(parent), token) ? fieldsOf(parent)[token] : undefined;
  }
  return { parent, found };
}

function buildPatchError(message: string): RekindleError {
  return new RekindleError('invalid-input', message);
}
