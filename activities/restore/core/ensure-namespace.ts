import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { recoveryAnnotations } from '../../kubernetes/api/annotations.ts';
import { kinds } from '../../kubernetes/api/kinds.ts';
import type { KubernetesPort } from '../../kubernetes/api/port.ts';
import type { NamespaceOfClaims } from './contract.ts';

/** Creates the namespace with its saved labels and annotations, unless it exists. */
export async function ensureNamespace(
  cluster: KubernetesPort,
  { name, labels, annotations }: NamespaceOfClaims,
  holder: RecoveryIdentity,
): Promise<'created' | 'as it was'> {
  if ((await cluster.read(kinds.namespace, { name })) !== null) return 'as it was';
  try {
    const metadata = { name, labels, annotations: { ...annotations, ...recoveryAnnotations(holder) } };
    await cluster.create(kinds.namespace, { metadata });
    return 'created';
  } catch (error) {
    // Another client created it first, or the response to an earlier attempt was lost.
    if (error instanceof RekindleError && error.code === 'already-exists') return 'as it was';
    throw error;
  }
}
