/** Bounds the cost of the comparison. Longer names are not typos. */
const longest = 100;

/** The nearest candidate within an edit distance of a third of the name's length, or null. */
export function closestName(name: string, candidates: readonly string[]): string | null {
  if (name.length > longest) return null;
  const allowed = Math.max(1, Math.floor(name.length / 3));
  // The edit distance is at least the difference in length.
  const mayBeNear = (one: string) => one.length <= longest && Math.abs(one.length - name.length) <= allowed;
  let best: { candidate: string; distance: number } | null = null;
  for (const candidate of candidates.filter(mayBeNear)) {
    const distance = editDistance(name.toLowerCase(), candidate.toLowerCase());
    if (best === null || distance < best.distance) best = { candidate, distance };
  }
  return best !== null && best.distance <= allowed ? best.candidate : null;
}

/** Optimal string alignment distance: swapping two adjacent characters counts as one edit. */
function editDistance(left: string, right: string): number {
  const rows: number[][] = [Array.from({ length: right.length + 1 }, (_, index) => index)];
  const at = (i: number, j: number) => rows[i]?.[j] ?? Number.POSITIVE_INFINITY;
  for (let i = 1; i <= left.length; i += 1) {
    const row = [i];
    rows.push(row);
    for (let j = 1; j <= right.length; j += 1) {
      const changed = left[i - 1] === right[j - 1] ? 0 : 1;
      const swapped = left[i - 1] === right[j - 2] && left[i - 2] === right[j - 1];
      row.push(
        Math.min(
          at(i - 1, j) + 1,
          at(i, j - 1) + 1,
          at(i - 1, j - 1) + changed,
          swapped ? at(i - 2, j - 2) + 1 : Number.POSITIVE_INFINITY,
        ),
      );
    }
  }
  return at(left.length, right.length);
}

/** The message for a cluster that is not in the inventory. */
export function unknownCluster(name: string, known: readonly string[], field = 'cluster'): string {
  const meant = closestName(name, known);
  const advice = meant === null ? 'Use one of them, or add the cluster to the inventory.' : `Did you mean ${meant}?`;
  return `${field}: got ${JSON.stringify(name)}, the inventory has ${known.join(', ')}. ${advice}`;
}
