/** PostgreSQL's error codes. */

export const timedOut = '57014';
export const permissionDenied = '42501';

/** Class XX: the data is corrupt. Class 58: the system cannot read it. */
export function isDamage(state = ''): boolean {
  return /^(XX|58)/.test(state);
}
