/** The commands that close the usual gaps. Those of Velero also work without an inventory. Pure. */

import { quote } from '../../../lib/shell-quote.ts';
import type { ReadinessFacts } from './facts.ts';

export type Remedy = 'schedule' | 'back-up' | 'back-up-etcd';

/** `targets` are namespaces, or PVCs as `namespace/name`. */
export type RemedyFormatter = (remedy: Remedy, targets: readonly string[]) => string;

export function formatVelero(namespace = 'velero'): string {
  return namespace === 'velero' ? 'velero' : `velero -n ${namespace}`;
}

export function createRemedyFormatter(
  cluster: string,
  { backups }: Pick<ReadinessFacts, 'backups'>,
  now: number,
): RemedyFormatter {
  const velero = formatVelero(backups.kind === 'answer' ? backups.answer.veleroNamespace : undefined);
  return (remedy, targets) => {
    if (remedy === 'back-up-etcd') return `rekindle start etcd-backup -c ${quote(cluster)} --wait`;
    const namespaces = [...new Set(targets.map((path) => path.split('/')[0]))];
    const selection = `--include-namespaces ${quote(namespaces.join(','))}`;
    return remedy === 'schedule'
      ? `${velero} schedule create ${quote(`${namespaces[0]}-hourly`)} --schedule @hourly ${selection}`
      : `${velero} backup create ${quote(`${namespaces[0]}-${Math.floor(now / 1000)}`)} ${selection} --wait`;
  };
}
