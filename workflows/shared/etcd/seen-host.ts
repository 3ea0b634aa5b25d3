/** What is known of a control-plane host: by its agent, and by EC2 where the agent does not answer. Pure. */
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

/** By EC2's word. */
export function runsNoMore(machine: Machine | undefined): boolean {
  return machine?.state === 'stopped' || machine?.state === 'terminated';
}

/** A host as its agent reported it, or why there is no answer. */
export type SeenHost =
  | { readonly host: string; readonly facts: HostFacts }
  | {
      readonly host: string;
      readonly facts: null;
      readonly why: string;
      /** Its agent does answer, and says that it cannot. */
      readonly answered?: boolean;
    };

/** Nobody answers there. */
export function isSilent(seen: SeenHost): boolean {
  return seen.facts === null && seen.answered !== true;
}

// Versions of etcd and Kubernetes, as far as they decide what can read what. Pure.

/** By its image, or, where that is pinned by its digest alone, by the member's own word; null: unknown. */
export function etcdVersionOf({ etcd }: HostFacts): string | null {
  return etcd.version ?? (etcd.status?.version || null);
}

/** By how many minors the first version is ahead of the second; null where one is not known, or the majors differ. */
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
