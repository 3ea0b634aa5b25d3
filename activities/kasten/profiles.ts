import { fieldsOf } from '../../contracts/plain-objects.ts';
import { vendorWords } from '../../contracts/vendor-words.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import type { KubernetesObject } from '../kubernetes/port.ts';
import type { ChosenPoint } from './contract.ts';

/** Pure. @throws RekindleError `kasten-profile-unusable` */
export function usableProfile(
  wanted: string | undefined,
  profiles: readonly KubernetesObject[],
): ChosenPoint['profile'] {
  const unusable = (why: string) => new RekindleError('kasten-profile-unusable', vendorWords(why));
  if (!wanted) throw unusable('the export does not name its profile');
  const fullName = ({ metadata }: KubernetesObject) => `${metadata.namespace}/${metadata.name}`;
  const [found, another] = profiles.filter((one) => [one.metadata.name, fullName(one)].includes(wanted));
  if (found === undefined)
    throw unusable(`profile ${wanted} does not exist; there is: ${profiles.map(fullName).join(', ') || 'none'}`);
  if (another !== undefined) throw unusable(`profile ${wanted} may be ${fullName(found)} or ${fullName(another)}`);
  const { validation = 'not done' } = fieldsOf(found.status);
  if (validation !== 'Success') throw unusable(`the validation of profile ${fullName(found)} is ${validation}`);
  return { namespace: found.metadata.namespace ?? '', name: found.metadata.name };
}

/** Why a restore through it would be refused; null where it would not. Pure. */
export function profileObstacle(wanted: string | undefined, profiles: readonly KubernetesObject[]): string | null {
  try {
    usableProfile(wanted, profiles);
    return null;
  } catch (error) {
    if (error instanceof RekindleError) return error.message;
    throw error;
  }
}
