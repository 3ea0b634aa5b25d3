/** Kubernetes quantity suffixes in ascending powers. */
const binary = ['Ki', 'Mi', 'Gi', 'Ti', 'Pi', 'Ei'];
const decimal = ['k', 'M', 'G', 'T', 'P', 'E'];

/** The bytes in a quantity such as `10Gi`, `1500M` or `1e9`; null if it is invalid. */
export function quantityBytes(quantity: string | undefined): number | null {
  const match = /^([0-9.]+(?:[eE][+-]?[0-9]+)?)([A-Za-z]*)$/.exec(quantity ?? '');
  if (match === null) return null;
  const [, digits = '', suffix = ''] = match;
  const amount = Number(digits);
  if (!Number.isFinite(amount)) return null;
  if (suffix === '') return amount;
  if (suffix === 'm') return amount / 1000;
  if (binary.includes(suffix)) return amount * 1024 ** (binary.indexOf(suffix) + 1);
  return decimal.includes(suffix) ? amount * 1000 ** (decimal.indexOf(suffix) + 1) : null;
}

/** Rounds up. */
export function gibibytes(bytes: number): number {
  return Math.ceil(bytes / 1024 ** 3);
}

/** Rounded up; 0 if the quantity is absent or invalid. */
export function quantityGiB(quantity: Parameters<typeof quantityBytes>[0]): number {
  return Math.ceil((quantityBytes(quantity) ?? 0) / 1024 ** 3);
}
