import { parseEtcdutlState } from '../agent-identity.ts';
import { type Finding, fail, ok, warn } from './finding.ts';

/** A control-plane host and the Temporal identity of its agent; null when no agent polls. */
export interface AgentIdentity {
  readonly host: string;
  readonly identity: string | null;
}

/** Whether etcdutl on every host has the flags that a snapshot restore needs, as each agent found when it started. Pure. */
export function checkEtcdutl(cluster: string, agents: readonly AgentIdentity[]): readonly Finding[] {
  // The check of the agents already reports that there are none.
  if (agents.every(({ identity }) => identity === null)) return [];
  const check = `cluster ${cluster}: etcdutl`;
  const hostsWith = (state: ReturnType<typeof parseEtcdutlState>) =>
    agents
      .filter(({ identity }) => parseEtcdutlState(identity ?? '') === state)
      .map(({ host }) => host)
      .join(', ');
  const [tooOld, missing, unknown] = [hostsWith('too-old'), hostsWith('missing'), hostsWith(null)];
  const problems = [
    ...(tooOld === '' ? [] : [`lacks --bump-revision or --mark-compacted on ${tooOld}`]),
    ...(missing === '' ? [] : [`cannot be run on ${missing}`]),
  ];
  if (problems.length > 0) {
    const fix =
      "Install etcdutl 3.5.10 or later, of the member's minor version, and restart the agent. Until then no snapshot can be restored.";
    return [fail(check, problems.join('; '), fix)];
  }
  if (unknown !== '') return [warn(check, `not checked on ${unknown}`, 'Start or upgrade the agent there.')];
  return [ok(check, `has the flags for a snapshot restore on ${agents.length} hosts`)];
}
