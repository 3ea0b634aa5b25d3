import { asksForHooks, passedOver } from '../objects/left-alone.ts';
import type { SavedObject } from '../objects/saved-objects.ts';
import type { RestoredVolumes } from './volumes.ts';

type Skipped = { readonly kind: 'skip' | 'refuse'; readonly why: string };

const skip = (why: string): Skipped => ({ kind: 'skip', why });

export const onlyHooks = 'only Velero runs the hooks that its annotations ask for';

/** Names that clusters before 1.24 gave to the token Secrets that they made by themselves. */
const madeByCluster = /^[bcdfghjklmnpqrstvwxz2456789]{5}$/;

/** Why an object is not created although it was planned, or null: Velero passes over it, or only Velero can bring it back. Pure. */
export function whySkipped(saved: SavedObject, { provisioned, snapshots, made }: RestoredVolumes): Skipped | null {
  const { resource, name, object } = saved;
  const passed = passedOver(saved);
  if (passed !== null) return skip(passed);
  switch (resource) {
    case 'pods':
      return asksForHooks(object) ? { kind: 'refuse', why: onlyHooks } : null;
    case 'secrets': {
      const account = `${object.metadata.annotations?.['kubernetes.io/service-account.name']}-token-`;
      const own = object.type === 'kubernetes.io/service-account-token' && name.startsWith(account);
      return own && madeByCluster.test(name.slice(account.length)) ? skip('the cluster makes its own') : null;
    }
    case 'persistentvolumes':
      if (provisioned.has(name)) return skip('its claim gets a new volume');
      return snapshots.has(name) && !Object.hasOwn(made, name)
        ? { kind: 'refuse', why: 'its volume has not been made from the snapshot' }
        : null;
    default:
      return null;
  }
}
