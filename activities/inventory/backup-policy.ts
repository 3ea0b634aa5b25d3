import { closestName } from '../../config/closest-name.ts';
import { type Cluster, defaultBackupPolicy } from '../../config/schema.ts';
import { ownValue } from '../../contracts/own-value.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import type { BackupPolicyFacts } from './contract.ts';

/** Pure. @throws RekindleError `policy-unknown` with the names that there are */
export function backupPolicy(name: string, { velero, policies }: Cluster): BackupPolicyFacts {
  const known = policies?.backups ?? {};
  const found = Object.hasOwn(known, name) ? known[name] : undefined;
  const byKasten = ownValue(policies?.kasten ?? {}, name);
  if (found === undefined && byKasten === undefined && name !== 'default') {
    const names = [...new Set(['default', ...Object.keys({ ...known, ...policies?.kasten })])];
    const meant = closestName(name, names);
    const hint = meant === null ? '' : ` Did you mean ${meant}?`;
    const message = `policy: got ${JSON.stringify(name)}, the inventory has ${names.join(', ')}.${hint}`;
    throw new RekindleError('policy-unknown', message, { details: { policy: name, known: names } });
  }
  const { schedule = null, namespaces = null, ...rest } = found ?? defaultBackupPolicy;
  const facts = { ...rest, name, veleroNamespace: velero.namespace, schedule, namespaces };
  if (byKasten === undefined) return facts;
  const { policy, importInto, ...scope } = byKasten;
  return { ...facts, ...scope, kasten: { policy, importInto: importInto ?? null } };
}
