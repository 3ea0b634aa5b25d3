/**
 * What a create does not take comes by further calls: a status, and the managers of the fields. Invariants:
 * 1. What others have written meanwhile is left to them.
 * 2. What an object did not get back is said, with the reason: it is there, so nobody would look for it.
 */

import type { Code } from '../../../errors/codes.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { isObject, objectsOf } from '../../../lib/objects.ts';
import { lostPaths } from '../../kubernetes/api/compare-objects.ts';
import type { Kind } from '../../kubernetes/api/kinds.ts';
import type { KubernetesObject } from '../../kubernetes/api/port.ts';
import { isLoginFailure } from '../../kubernetes/client/credentials.ts';
import type { Ready } from '../transform/prepare-object.ts';
import { changedSince, contentMark } from './content-mark.ts';
import type { ApplySources, End } from './opened-plan.ts';
import { isServerAway } from './refusals.ts';

/** What an object did not get back. */
interface Lack {
  readonly code: Code;
  readonly why: string;
}

/** An object that we have just created, or that a former attempt has and nobody has changed since. */
export async function completeCreated(
  resource: string,
  kind: Kind,
  ready: Ready,
  created: KubernetesObject,
  { bulk, lanes }: Pick<ApplySources, 'bulk' | 'lanes'>,
): Promise<End> {
  const { object, status, managedFields } = ready;
  const standing = statusStanding(ready, created);
  const lacks: Lack[] = standing === 'another' ? [anotherStatus] : [];
  const further = [
    ...(standing === 'missing' ? [() => bulk.patch(kind, object.metadata, { status }, {}, 'status')] : []),
    ...(lacksManagers(ready, created)
      ? [() => bulk.patch(kind, object.metadata, { metadata: { managedFields } })]
      : []),
  ];
  let made = created;
  for (const change of further) {
    try {
      made = await lanes.call(change);
    } catch (error) {
      // The repeat finds the object, and looks at what it has by then.
      if (!(error instanceof RekindleError) || isServerAway(error) || isLoginFailure(error)) throw error;
      lacks.push({ code: error.code, why: error.message });
    }
  }
  return { outcome: 'created', uid: made.metadata.uid ?? '', mark: contentMark(resource, made), ...told(lacks) };
}

/**
 * An object that a former attempt has created. How it was then is not known any more. What somebody has written to since is left to them, and by the
 * undo as well.
 */
export async function completeFound(
  resource: string,
  kind: Kind,
  ready: Ready,
  found: KubernetesObject,
  sources: Pick<ApplySources, 'bulk' | 'lanes'>,
): Promise<End> {
  if (!changedSince(resource, found, undefined)) return completeCreated(resource, kind, ready, found, sources);
  const standing = statusStanding(ready, found);
  const lacks: Lack[] = [
    ...(standing === 'another' ? [anotherStatus] : []),
    ...(standing === 'missing' ? [changedBefore('it had its status back')] : []),
    ...(lacksManagers(ready, found) ? [changedBefore('its fields had their managers back')] : []),
  ];
  return { outcome: 'created', uid: found.metadata.uid ?? '', ...told(lacks) };
}

const anotherStatus: Lack = { code: 'conflict', why: 'its controller has written another status' };

function changedBefore(what: string): Lack {
  return { code: 'conflict', why: `somebody has changed it before ${what}` };
}

function told(lacks: readonly Lack[]): Pick<End, 'code' | 'why'> {
  const [first] = lacks;
  if (first === undefined) return {};
  return { code: first.code, why: `created, and then: ${lacks.map(({ why }) => why).join('; ')}` };
}

/** Of the status that an object is to get back. One that we gave back goes on: what its controller makes of it is no loss. */
function statusStanding({ status }: Ready, found: KubernetesObject): 'fine' | 'missing' | 'another' {
  if (status === undefined) return 'fine';
  const writer = statusWriter(objectsOf(found.metadata.managedFields));
  if (writer === 'nobody') return 'missing';
  return writer === 'we' || lostPaths(status, found.status).length === 0 ? 'fine' : 'another';
}

function lacksManagers({ managedFields }: Ready, found: KubernetesObject): boolean {
  return appliedByServer(managedFields) && !appliedByServer(objectsOf(found.metadata.managedFields));
}

/** Controllers write a few fields of what others made. */
const controllers = /^(kube-controller-manager|kube-scheduler|kubelet|velero-server)$/;

/**
 * In whose name an object is created: whoever had written most of it, so that the next change by the same tool meets its own fields. Undefined for
 * an object that nobody is known to have written. Pure.
 */
export function managerOf(managedFields: readonly unknown[]): string | undefined {
  const writers = objectsOf(managedFields).flatMap(({ manager, subresource, fieldsV1 }) =>
    typeof manager === 'string' && manager !== '' && !subresource && !controllers.test(manager)
      ? [{ manager: manager.slice(0, 128), fields: countOf(fieldsV1) }]
      : [],
  );
  return writers.sort((one, other) => other.fields - one.fields)[0]?.manager;
}

/**
 * Whether the fields must be given back to their managers by a second call: with server-side apply a field that its manager leaves out is taken
 * away only if nobody else has it, and a create makes us, or whom we name, that somebody else. Pure.
 */
function appliedByServer(managedFields: readonly unknown[]): boolean {
  return objectsOf(managedFields).some(({ operation, subresource }) => operation === 'Apply' && !subresource);
}

/** The API server calls a writer who gives no name by its user agent. */
const ourName = 'rekindle';

/** Who has written the status of an object: nobody yet, we, perhaps with others after us, or others alone. Pure. */
function statusWriter(managedFields: readonly unknown[]): 'nobody' | 'we' | 'others' {
  const writers = objectsOf(managedFields).filter(({ subresource }) => subresource === 'status');
  if (writers.length === 0) return 'nobody';
  return writers.some(({ manager }) => manager === ourName) ? 'we' : 'others';
}

function countOf(fields: unknown): number {
  return isObject(fields) ? Object.values(fields).reduce<number>((sum, inner) => sum + 1 + countOf(inner), 0) : 0;
}
