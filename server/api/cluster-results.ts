/**
 * Collects the results that are available now, because a scan takes minutes. `ask` returns null while a cluster is
 * being scanned.
 */
export async function collectClusterResults<Found>(
  names: readonly string[],
  ask: (cluster: string) => Promise<Found | null>,
): Promise<{ readonly clusters: readonly Found[]; readonly pending: readonly string[] }> {
  const found = await Promise.all(names.map(ask));
  return {
    clusters: found.filter((one) => one !== null),
    pending: names.filter((_, index) => found[index] === null),
  };
}
