import type { PartName } from '../parts/catalogue.ts';
import { ensurePart, type Report } from '../parts/ensure-part.ts';

/** Programs in one row share their sources or their package, so each reuses the work of the previous one. */
const components: readonly (readonly PartName[])[] = [
  ['etcd'],
  ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'kubectl'],
  ['snapshot-crds', 'kwok'],
  ['temporal'],
  ['moto', 'postgresql'],
];

/** Installs what a sandbox without optional components runs. The rows run in parallel, so that downloads overlap with compiling. */
export async function installComponents(report: Report): Promise<void> {
  await Promise.all(
    components.map(async (names) => {
      for (const name of names) await ensurePart(name, report);
    }),
  );
}
