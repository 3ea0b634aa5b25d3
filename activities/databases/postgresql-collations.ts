/** Evaluates the output of `scripts/postgresql-collations.sh`. */

import { plural } from '../../lib/text.ts';
import { mayPostpone } from './bounded.ts';
import type { CheckFinding } from './contract.ts';
import { finding, formatNames, type ScriptOutput } from './script-output.ts';
import { permissionDenied, timedOut } from './sqlstate.ts';

const question = 'collations';
const repair = 'Run REINDEX, then ALTER DATABASE ... REFRESH COLLATION VERSION or ALTER COLLATION ... REFRESH VERSION';
const next = `${repair}. Alternatively, run the image that created the data.`;

/** A new version is harmless unless it sorts the stored keys differently. */
export function checkCollations(lines: ScriptOutput): CheckFinding {
  const unsorted = lines.all('collation').flatMap(([name = '', state]) => (state === 'unsorted' ? name : []));
  if (unsorted.length > 0)
    return finding(question, 'disproved', `out of order under the new collation version: ${formatNames(unsorted)}`, {
      next,
    });
  const unread = lines.all('collations-unread').flat();
  if (unread.length > 0)
    return finding(question, 'unknown', `the collation versions of ${formatNames(unread)} could not be read`, {
      decides: true,
      next,
    });
  const changed = lines
    .all('collation-changed')
    .map(([name, recorded, actual]) => `${name} (${recorded} to ${actual})`);
  const unchecked = listUnchecked(lines);
  if (unchecked.length > 0) {
    const detail = `sorted with an earlier collation version, and the order could not be checked: ${formatNames(unchecked)}`;
    return finding(question, 'disproved', detail, { next, conditions: changed.map((one) => `collation ${one}`) });
  }
  if (changed.length === 0) return finding(question, 'proved', 'none in use has a new version');
  const sorted = `The order of ${plural(lines.all('sorted').length, 'index', 'indexes')} was verified`;
  const detail = `the collation version of ${formatNames(changed)} has changed. ${sorted}. ${repair}`;
  return finding(question, 'proved', detail, { isNote: true });
}

/** Omits what pg_amcheck has verified, what a full scan will read, and what the finding on permissions covers. */
function listUnchecked(lines: ScriptOutput): readonly string[] {
  const verified = lines.all('amcheck').flatMap(([database, code]) => (code === '0' ? database : []));
  const names = lines
    .all('collation')
    .filter(([, , database, method]) => method !== 'btree' || !verified.includes(database))
    .filter(([, state]) => state !== permissionDenied && !(state === timedOut && mayPostpone(lines)))
    .map(([name = '']) => name);
  return isScanComplete(lines) ? names : [...names, `the indexes of ${formatNames(lines.all('sort-started').flat())}`];
}

function isScanComplete(lines: ScriptOutput): boolean {
  const totals = lines.all('sort-total');
  const expected = totals.reduce((sum, [total]) => sum + Number(total), 0);
  const reported = lines.all('sorted').length + lines.all('collation').length;
  return totals.length === lines.all('sort-started').length && reported >= expected;
}
