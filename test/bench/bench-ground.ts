import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { Sandbox } from '../../sandbox/sandbox.ts';
import { type ClusterAccess, openCluster } from '../../sandbox/seed/cluster-access.ts';
import { deployLightWorkloads } from '../../sandbox/seed/light-workloads.ts';
import { removeNamespace } from '../../sandbox/seed/remove-namespace.ts';
import bringUpToDate from '../built.ts';
import { ensureRelease, pruneInventory } from '../matrix/worker/earlier-release.ts';
import { recoveredProblems } from '../worlds/claim-problems.ts';
import { type ClaimWorld, inputOf, lose, workflowIdOf, worldOfLight } from '../worlds/claim-world.ts';
import { withInventory } from '../worlds/own-inventory.ts';
import {
  openRecoveryGround,
  type RecoveryGround,
  resultOf,
  type StartedRecovery,
} from '../worlds/recovery-in-namespace.ts';

/** Where a bench measures: a sandbox that is up, a worker, and lost volumes on request. */
export interface BenchGround extends RecoveryGround {
  readonly sandbox: Sandbox;
  readonly access: ClusterAccess;
  /** Light workloads in a namespace of their own whose volumes have just been lost. */
  lostVolumes(count: number): Promise<ClaimWorld[]>;
  startRecovery(world: ClaimWorld): Promise<StartedRecovery>;
  /** Throws unless the run ended recovered and everything holds. Returns nothing: looking is not part of a measure. */
  prove(world: ClaimWorld, handle: StartedRecovery): Promise<void>;
}

/** Workers are measured as the image runs them. A variable that is set already wins, so that other values can be tried. */
function memorySettings(): Record<string, string> {
  const image = readFileSync(new URL('../../deploy/image/Dockerfile', import.meta.url), 'utf8');
  const settings = [...image.matchAll(/ (MALLOC_\w+|NODE_OPTIONS)=(\S+)/g)];
  return Object.fromEntries(settings.map(([, name = '', value = '']) => [name, process.env[name] ?? value]));
}

/** The sandbox's own inventory has short heartbeats, for tests that kill workers. */
export function withDefaultHeartbeats(sandbox: Sandbox): Sandbox {
  return withInventory(sandbox, 'defaults', (inventory) => ({ ...inventory, temporal: {} }));
}

export async function openBenchGround(
  sandbox: Sandbox,
  variables: Readonly<Record<string, string>> = {},
  release?: string,
): Promise<BenchGround> {
  // Once, and not in each worker and agent.
  bringUpToDate();
  const access = await openCluster(sandbox.context);
  const checkout = release && (await ensureRelease(release));
  const own = checkout ? withInventory(sandbox, release, (all) => pruneInventory(all, checkout)) : sandbox;
  const ground = await openRecoveryGround(
    own,
    `bench-${randomUUID().slice(0, 6)}`,
    {
      ...memorySettings(),
      ...variables,
    },
    checkout,
  );
  return {
    ...ground,
    sandbox,
    access,
    async lostVolumes(count) {
      const made = await deployLightWorkloads(access, `bench-${randomUUID().slice(0, 6)}`, count);
      const worlds = made.map(worldOfLight);
      for (const world of worlds) await lose(sandbox, world);
      return worlds;
    },
    startRecovery: (world) => ground.start('volumeRebind', workflowIdOf(world), inputOf(world)),
    async prove(world, handle) {
      const result = await resultOf(handle);
      if (result.status !== 'recovered') throw new Error(`${handle.workflowId} ended ${JSON.stringify(result)}`);
      const problems = await recoveredProblems(access, world, handle.firstExecutionRunId);
      if (problems.length > 0) throw new Error(`${handle.workflowId}: ${problems.join('; ')}`);
    },
  };
}

export async function removeWorlds({ access }: BenchGround, worlds: readonly ClaimWorld[]): Promise<void> {
  for (const namespace of new Set(worlds.map((world) => world.namespace))) await removeNamespace(access, namespace);
}
