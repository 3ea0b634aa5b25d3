/** What is known by now of each cluster: a look takes minutes, and no call does. `ask` gives null while the cluster is looked at. */
export async function answeredClusters<Found>(
  names: readonly string[],
  ask: (cluster: string) => Promise<Found | null>,
): Promise<{ readonly clusters: readonly Found[]; readonly pending: readonly string[] }> {
  const found = await Promise.all(names.map(ask));
  return {
    clusters: found.filter((one) => one !== null),
    pending: names.filter((_, index) => found[index] === null),
  };
}
