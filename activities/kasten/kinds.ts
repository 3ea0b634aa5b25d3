import { type Kind, kind } from '../kubernetes/api/kinds.ts';

const served = 'apps.kio.kasten.io/v1alpha1';

/** Served by K10 itself, and so away when it is. */
export const kastenKinds = {
  restorePoint: kind(served, 'RestorePoint', 'restorepoints'),
  restorePointContent: kind(served, 'RestorePointContent', 'restorepointcontents', 'cluster'),
} as const satisfies Record<string, Kind>;

const acting = 'actions.kio.kasten.io/v1alpha1';

/** Served by K10 itself as well. Creating one starts it; none is ever changed. */
export const actionKinds = {
  restore: kind(acting, 'RestoreAction', 'restoreactions'),
  run: kind(acting, 'RunAction', 'runactions'),
  cancel: kind(acting, 'CancelAction', 'cancelactions'),
} as const satisfies Record<string, Kind>;

/** A custom resource: where exports are kept. */
export const profileKind = kind('config.kio.kasten.io/v1alpha1', 'Profile', 'profiles');

/** The same objects with what a list leaves out: the artifacts of a restore point, the phases of an action. */
export function withDetails(of: Kind): Kind {
  return { ...of, subresource: 'details' };
}
