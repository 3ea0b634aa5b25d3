/**
 * `rekindle doctor` is read-only and cannot run an activity on an agent. So an agent puts the result of its etcdutl check, taken at
 * startup, into the identity with which it polls Temporal.
 */
import { hostname } from 'node:os';

const states = ['ok', 'too-old', 'missing'] as const;
export type EtcdutlState = (typeof states)[number];

/** Temporal's default identity, followed by the state. */
export function formatAgentIdentity(etcdutl: EtcdutlState): string {
  return `${process.pid}@${hostname()} etcdutl=${etcdutl}`;
}

/** Null for an agent of an earlier release. */
export function parseEtcdutlState(identity: string): EtcdutlState | null {
  return states.find((state) => identity.endsWith(` etcdutl=${state}`)) ?? null;
}
