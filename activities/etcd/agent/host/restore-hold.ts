/**
 * Keeps an agent that is a pod of the cluster alive during a restore. When the restored API does not contain that pod, the kubelet sends
 * SIGTERM and then waits for `terminationGracePeriodSeconds`. The hold is a file, so that it survives a restart of the agent and is
 * shared with a replacement pod on the same host.
 */
import { mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { AgentSettings } from '../../../../config/agent.ts';
import { allManifests } from './manifests.ts';

/** Longer than the waits on other hosts and the verification take. Ends the hold of a restore that was cancelled or lost. */
const idleLimitMs = 15 * 60_000;
/** Leaves running activities time to end within the chart's grace period of one hour. */
export const maxHoldMs = 55 * 60_000;

function holdFile({ scratch }: AgentSettings): string {
  return join(scratch, 'restore-in-progress');
}

/** Starts or renews the hold. A restore does not affect an agent under systemd, which therefore takes none. */
export function renewHold(settings: AgentSettings): void {
  if (settings.daemonSet === undefined) return;
  try {
    mkdirSync(settings.scratch, { recursive: true, mode: 0o700 });
    writeFileSync(holdFile(settings), '', { mode: 0o600 });
  } catch {
    // A full disk must not keep a rollback from starting the control plane.
  }
}

export function releaseHold(settings: AgentSettings): void {
  rmSync(holdFile(settings), { force: true });
}

/** A hold does not expire while a manifest is parked: the restore may be waiting for an operator, and only this agent can roll it back. */
export function isHeld(settings: AgentSettings, nowMs: number): boolean {
  try {
    if (nowMs - statSync(holdFile(settings)).mtimeMs < idleLimitMs) return true;
    return allManifests({ settings, environment: {} }).some(({ place }) => place === 'parked');
  } catch {
    return false;
  }
}
