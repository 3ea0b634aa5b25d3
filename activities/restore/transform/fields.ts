import { isObject } from '../../../lib/objects.ts';

export type Tree = Readonly<Record<string, unknown>>;

/**
 * Returns a copy with `change` applied at the path. Undefined removes the field, and a missing path returns the tree
 * itself. Avoids assignment by key, because `__proto__` is a valid ConfigMap key.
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

export function removeAt<T extends Tree>(tree: T, path: readonly string[]): T {
  return changeAt(tree, path, () => undefined);
}

/** Applies `change` to each object of the list at the path. */
export function changeEach<T extends Tree>(tree: T, path: readonly string[], change: (item: Tree) => unknown): T {
  return changeAt(tree, path, (list) =>
    Array.isArray(list) ? list.map((item) => (isObject(item) ? change(item) : item)) : list,
  );
}

export function omit(tree: Tree, names: readonly string[]): Tree {
  return Object.fromEntries(Object.entries(tree).filter(([name]) => !names.includes(name)));
}
