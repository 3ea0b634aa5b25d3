const unitSeconds: Readonly<Record<string, number>> = { ms: 0.001, s: 1, m: 60, h: 3_600, d: 86_400 };
const part = /(\d+(?:\.\d+)?)(ms|s|m|h|d)/g;

/** A duration as kubectl and Velero write it, such as `90s` or `1h30m`, or with days. Null if it is not one. */
export function parseDurationSeconds(text: string): number | null {
  const parts = [...text.matchAll(part)];
  if (parts.length === 0 || parts.map(([whole]) => whole).join('') !== text) return null;
  return parts.reduce((sum, [, amount, unit = '']) => sum + Number(amount) * (unitSeconds[unit] ?? 0), 0);
}
