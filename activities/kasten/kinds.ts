import { type Kind, kind } from '../kubernetes/api/kinds.ts';

const appsApiVersion = 'apps.kio.kasten.io/v1alpha1';

/** Served by K10's own API server, so unavailable while K10 is down. */
export const kastenKinds = {
  restorePoint: kind(appsApiVersion, 'RestorePoint', 'restorepoints'),
  restorePointContent: kind(appsApiVersion, 'RestorePointContent', 'restorepointcontents', 'cluster'),
} as const satisfies Record<string, Kind>;

const actionsApiVersion = 'actions.kio.kasten.io/v1alpha1';

/** Also served by K10. Creating an action starts it, and actions are immutable. */
export const actionKinds = {
  restore: kind(actionsApiVersion, 'RestoreAction', 'restoreactions'),
  run: kind(actionsApiVersion, 'RunAction', 'runactions'),
  cancel: kind(actionsApiVersion, 'CancelAction', 'cancelactions'),
} as const satisfies Record<string, Kind>;

/** A custom resource that defines where exports are stored. */
export const profileKind = kind('config.kio.kasten.io/v1alpha1', 'Profile', 'profiles');

/** The `details` subresource adds what a list omits: a restore point's artifacts, an action's phases. */
export function withDetails(of: Kind): Kind {
  return { ...of, subresource: 'details' };
}
