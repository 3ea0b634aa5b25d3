/** Kinds of others as their own manifests define them, with objects of any shape: no controller stands behind them. */
import { type Kind, kinds } from '../../../activities/kubernetes/api/kinds.ts';
import type { KubernetesObject, KubernetesPort } from '../../../activities/kubernetes/api/port.ts';
import { openDefinition } from '../../../sandbox/cluster/open-definition.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import type { Sandbox } from '../../../sandbox/sandbox.ts';

/** Returns once all of them are served. */
export async function defineKinds(port: KubernetesPort, defined: Readonly<Record<string, Kind>>): Promise<void> {
  for (const kind of Object.values(defined)) {
    await port.create(kinds.definition, openDefinition(kind) as unknown as KubernetesObject);
    await waitFor(`the kind ${kind.plural}`, () => port.serves(kind), { timeoutMs: 90_000, intervalMs: 100 });
  }
}

/** Their objects go with them. */
export async function removeKinds(port: KubernetesPort, defined: Readonly<Record<string, Kind>>): Promise<void> {
  for (const kind of Object.values(defined)) {
    await port.remove(kinds.definition, { name: openDefinition(kind).metadata?.name ?? '' });
  }
}

/** Velero caches API discovery for 5 minutes, and every backup is PartiallyFailed while it lists a deleted kind. */
export async function removeKindsAndRestartVelero(
  sandbox: Sandbox,
  port: KubernetesPort,
  defined: Readonly<Record<string, Kind>>,
): Promise<void> {
  await removeKinds(port, defined);
  for (const kind of Object.values(defined))
    await waitFor(`the removal of ${kind.plural}`, async () => !(await port.serves(kind)), { timeoutMs: 90_000 });
  await sandbox.break('velero-down');
  await sandbox.heal('velero-down');
}
