import type { Machine } from '../../../activities/aws/autoscaling/contract.ts';
import type { HostFacts } from '../../../activities/etcd/agent/host/contract.ts';
import type { ControlPlane } from '../../../activities/etcd/cluster/contract.ts';

export function machineOf(
  { instances }: Pick<ControlPlane, 'instances'>,
  machines: readonly Machine[],
  host: string,
): Machine | undefined {
  return machines.find(({ instanceId }) => instanceId === instances[host]);
}

export function isInstanceDown(machine: Machine | undefined): boolean {
  return machine?.state === 'stopped' || machine?.state === 'terminated';
}

/** A host's facts from its agent, or the reason why there are none. */
export type HostReading =
  | { readonly host: string; readonly facts: HostFacts }
  | {
      readonly host: string;
      readonly facts: null;
      readonly why: string;
      /** The agent responded with an error. */
      readonly answered?: boolean;
    };

export function isUnresponsive(seen: HostReading): boolean {
  return seen.facts === null && seen.answered !== true;
}

/** The version in the image tag, or else the one that the member reports. Null if neither is known. */
export function etcdVersionOf({ etcd }: HostFacts): string | null {
  return etcd.version ?? (etcd.status?.version || null);
}

/** How many minor versions `version` is ahead of `other`. Null if either is unknown or the major versions differ. */
export function minorsAhead(version: string | null, other: string | null): number | null {
  const [[major, minor], [otherMajor, otherMinor]] = [numbersOf(version), numbersOf(other)];
  if (minor === undefined || otherMinor === undefined || major !== otherMajor) return null;
  return minor - otherMinor;
}

function numbersOf(version: string | null): number[] {
  return version === null ? [] : minorOf(version).split('.').map(Number);
}

/** `3.6.16` gives `3.6`. */
export function minorOf(version: string): string {
  return version.split('.').slice(0, 2).join('.');
}
