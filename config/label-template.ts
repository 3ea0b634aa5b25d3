/**
 * Templates in alert rules: `{{ namespace }}` is replaced by that label's value. There are no functions, defaults or
 * conditions, because labels are untrusted input.
 */
const longestName = 200;

/** Labels of Prometheus, and fields of AWS events such as `detail.instance-id`. */
export const labelName = new RegExp(`^[A-Za-z_][\\w.-]{0,${longestName - 1}}$`);

const place = new RegExp(`\\{\\{ ?([A-Za-z_][\\w.-]{0,${longestName - 1}}) ?\\}\\}`, 'g');

/** Whether every pair of braces in the text names a label. */
export function isTemplate(text: string): boolean {
  return !/\{\{|\}\}/.test(text.replaceAll(place, ''));
}

/** The distinct labels that a value references, at any depth. */
export function labelsOf(value: unknown): string[] {
  const named = listStrings(value).flatMap(({ text }) => [...text.matchAll(place)].map(([, name = '']) => name));
  return [...new Set(named)];
}

/** Every string in a value, with its path. */
export function listStrings(
  value: unknown,
  keys: readonly PropertyKey[] = [],
): { text: string; keys: PropertyKey[] }[] {
  if (typeof value === 'string') return [{ text: value, keys: [...keys] }];
  if (value === null || typeof value !== 'object') return [];
  return Object.entries(value).flatMap(([key, inner]) =>
    listStrings(inner, [...keys, Array.isArray(value) ? Number(key) : key]),
  );
}

/**
 * Substitutes labels once, so braces in a label's value stay literal. The caller must supply every referenced label.
 */
export function fillTemplate(value: unknown, labels: ReadonlyMap<string, string>): unknown {
  if (typeof value === 'string') return value.replaceAll(place, (_, name: string) => labels.get(name) ?? '');
  if (Array.isArray(value)) return value.map((inner) => fillTemplate(inner, labels));
  if (value === null || typeof value !== 'object') return value;
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, fillTemplate(inner, labels)]));
}
