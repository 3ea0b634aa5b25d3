/** The instances that a broken launch template launched carry this tag, with the value `never`: they must not become nodes. */
export const joinTag = 'sandbox.rekindle.io/join';

/** Marks the instance of a control-plane host. Its value is the name of the host. */
export const hostTag = 'sandbox.rekindle.io/host';

/** Shown only to the sandbox's controllers, on the instances of a shifted zone. Its value is the zone's id. */
export const shiftedTag = 'sandbox.rekindle.io/shifted';
