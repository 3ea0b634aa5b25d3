/**
 * The identity of a worker in the clusters of the sandbox: exactly the rights that `deploy/rbac` grants, so that one that is missing there
 * fails recoveries here.
 */

import { createHash } from 'node:crypto';
import { listRbac, type RbacObject } from '../../config/rbac.ts';
import { findScenario } from '../../contracts/catalogue.ts';
import { allGroups, type Feature, featureNames, getGroup, listFeatures } from '../../contracts/features.ts';
import type { SandboxContext } from '../context.ts';
import { type ManagedPart, PartState } from '../processes/managed-part.ts';
import { drCluster, isInstalled } from '../topology.ts';
import { ensureKubeconfig, setUpKubeconfig } from './cluster-directory.ts';

/** After `up --with install`, the default of `rekindle init`. The cluster `dr` also hosts drills. */
export function listSandboxFeatures(context: SandboxContext, cluster: string): readonly Feature[] {
  return isInstalled(context) ? listFeatures({ kind: 'eks', drill: cluster === drCluster.name }) : featureNames;
}

/** The groups of one scenario: its own, and those that its options need. */
export function groupsOf(slug: string): readonly string[] {
  const { kind, permissions = [] } = findScenario(slug) ?? {};
  // A rebind leaves something to clean up.
  return [...permissions, ...(kind === 'cleanup' ? (['volume-rebind'] as const) : [])].map(getGroup);
}

/** Path of the kubeconfig of a worker of those groups; the context in it has the cluster's name. */
export function workerKubeconfig(
  context: SandboxContext,
  cluster: string,
  organizations: readonly string[] = allGroups,
): Promise<string> {
  // A certificate is made once, so other groups are another file.
  const mark = createHash('sha256').update(organizations.join()).digest('hex').slice(0, 8);
  return ensureKubeconfig(context, cluster, `rekindle-${mark}`, { commonName: 'rekindle', organizations });
}

/** Grants the rights, once a generation and again when the manifests have changed. */
export function workerRightsPart(cluster: string): ManagedPart {
  const fact = `${cluster}-worker-rights`;
  // Velero's Roles are applied with Velero.
  const listObjects = (context: SandboxContext): RbacObject[] => listRbac(listSandboxFeatures(context, cluster), null);
  const wanted = (context: SandboxContext) =>
    createHash('sha256')
      .update(JSON.stringify([context.state.read().generation, listObjects(context)]))
      .digest('hex');
  return {
    name: fact,
    // After kwok, which sets up as well, so that the certificate for that is not made twice at once.
    dependsOn: [`${cluster}-control-plane`, `${cluster}-kwok`],

    async start(context) {
      if (context.state.fact(fact) === wanted(context)) return;
      const { applyObjects } = await import('./apply-objects.ts');
      await applyObjects(await setUpKubeconfig(context, cluster), cluster, listObjects(context));
      context.state.setFact(fact, wanted(context));
    },

    async health(context) {
      if (context.state.fact(fact) === wanted(context)) return { state: PartState.running, detail: 'granted' };
      return { state: PartState.stopped, detail: 'not granted', mend: 'npm run sandbox -- up' };
    },

    async stop() {},
  };
}
