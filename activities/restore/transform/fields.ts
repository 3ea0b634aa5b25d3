import { isObject } from '../../../lib/objects.ts';

export type Tree = Readonly<Record<string, unknown>>;

/**
 * A copy in which the value at the path is what `change` makes of it; undefined takes the field away. Where the path leads nowhere it is the
 * tree itself. Nothing is assigned by name: `__proto__` is a valid key of a ConfigMap. Pure.
 */
export function changeAt<T extends Tree>(
  tree: T,
  [field = '', ...rest]: readonly string[],
  change: (value: unknown) => unknown,
): T {
  if (!Object.hasOwn(tree, field)) return tree;
  const before = tree[field];
  if (rest.length > 0 && !isObject(before)) return tree;
  const after = rest.length === 0 ? change(before) : changeAt(before as Tree, rest, change);
  if (after === before) return tree;
  return (after === undefined ? omit(tree, [field]) : { ...tree, [field]: after }) as T;
}

/** Without the field at the path. Pure. */
export function removeAt<T extends Tree>(tree: T, path: readonly string[]): T {
  return changeAt(tree, path, () => undefined);
}

/** With every object of the list at the path changed. Pure. */
export function changeEach<T extends Tree>(tree: T, path: readonly string[], change: (item: Tree) => unknown): T {
  return changeAt(tree, path, (list) =>
    Array.isArray(list) ? list.map((item) => (isObject(item) ? change(item) : item)) : list,
  );
}

/** Without the named fields. Pure. */
export function omit(tree: Tree, names: readonly string[]): Tree {
  return Object.fromEntries(Object.entries(tree).filter(([name]) => !names.includes(name)));
}
