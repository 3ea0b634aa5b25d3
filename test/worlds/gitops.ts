/**
 * A Deployment under Argo CD and Flux, with stand-ins for their controllers. The behaviour is that of their source: `createOrUpdateInCluster` of the
 * ApplicationSet controller, `autoSync` of the application controller, and the `suspend` check of kustomize-controller.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { type Kind, kinds, type ObjectRef } from '../../activities/kubernetes/api/kinds.ts';
import type { KubernetesObject, KubernetesPort, MergePatch } from '../../activities/kubernetes/api/port.ts';
import { connectKubernetes } from '../../activities/kubernetes/client/client.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { fieldsOf, objectsOf } from '../../lib/objects.ts';
import { openDefinition } from '../../sandbox/cluster/open-definition.ts';
import { waitFor } from '../../sandbox/processes/wait-for.ts';
import type { Sandbox } from '../../sandbox/sandbox.ts';

/** Each manages the next one, and the last one manages the Deployment. */
const chain = [kinds.fluxKustomization, kinds.argoApplicationSet, kinds.argoApplication] as const;
const automated = { selfHeal: true, prune: true };
const ignoreExisting = (error: unknown) => {
  if (!(error instanceof RekindleError) || error.code !== 'already-exists') throw error;
};

export interface GitOpsWorld {
  /** What the stand-ins have reverted. */
  readonly reverts: readonly string[];
  /** The objects of the chain that are not as they were created. */
  listChanged(): Promise<string[]>;
  remove(): Promise<void>;
}

/**
 * The objects are in the namespace `<namespace>-gitops`, outside Argo CD's own. The CRDs stay, because other tests may be listing them.
 * With `ignoresPause` the ApplicationSet controller does not know `ignoreApplicationDifferences`.
 */
export async function putUnderGitOps(
  sandbox: Sandbox,
  deployment: { readonly namespace: string; readonly name: string },
  { ignoresPause = () => false, syncsSlowly = true } = {},
): Promise<GitOpsWorld> {
  const connect = (manager: string) =>
    connectKubernetes({ prod: { context: 'prod', kubeconfig: sandbox.kubeconfigPath } }, manager).cluster('prod');
  const [flux, sets, argo] = [
    connect('kustomize-controller'),
    connect('argocd-applicationset-controller'),
    connect('argocd-controller'),
  ];
  const ref = { namespace: `${deployment.namespace}-gitops`, name: 'shop' };
  for (const kind of chain) {
    await flux.create(kinds.definition, openDefinition(kind) as unknown as KubernetesObject).catch(ignoreExisting);
    await waitFor(`the kind ${kind.plural}`, () => flux.serves(kind), { timeoutMs: 90_000, intervalMs: 100 });
  }
  await flux.create(kinds.namespace, { metadata: { name: ref.namespace } });
  await flux.create<KubernetesObject>(kinds.fluxKustomization, { metadata: ref, spec: { interval: '1m' } });
  const labels = {
    'kustomize.toolkit.fluxcd.io/name': ref.name,
    'kustomize.toolkit.fluxcd.io/namespace': ref.namespace,
  };
  const ignoreApplicationDifferences = [{ jsonPointers: ['/spec/source/targetRevision'] }];
  const set = await flux.create<KubernetesObject>(kinds.argoApplicationSet, {
    metadata: { ...ref, labels },
    spec: { ignoreApplicationDifferences, template: { spec: { syncPolicy: { automated } } } },
  });
  const owner = {
    apiVersion: set.apiVersion ?? '',
    kind: 'ApplicationSet',
    name: ref.name,
    uid: set.metadata.uid ?? '',
  };
  await sets.create<KubernetesObject>(kinds.argoApplication, {
    metadata: { ...ref, ownerReferences: [{ ...owner, controller: true }] },
    spec: { syncPolicy: { automated } },
  });
  const trackingId = `${ref.namespace}_${ref.name}:apps/Deployment:${deployment.namespace}/${deployment.name}`;
  await argo.patch(kinds.deployment, deployment, {
    metadata: { annotations: { 'argocd.argoproj.io/tracking-id': trackingId } },
  });

  const reverts: string[] = [];
  const readSpec = async (kind: Kind) => fieldsOf((await flux.read(kind, ref))?.spec);
  const revert = async (port: KubernetesPort, kind: Kind, target: ObjectRef, patch: MergePatch) => {
    await port.patch(kind, target, patch);
    reverts.push(kind.kind);
  };
  /** A sync that has begun applies its manifests even if the Kustomization is suspended meanwhile. */
  const syncFlux = async () => {
    const { metadata, spec } = await flux.read(kinds.fluxKustomization, ref);
    if (spec.suspend) return;
    const conditions = [{ type: 'Reconciling', status: 'True', reason: 'Progressing', message: 'Building manifests' }];
    await flux.patch(
      kinds.fluxKustomization,
      ref,
      { status: { conditions } },
      { resourceVersion: metadata.resourceVersion },
    );
    try {
      await sleep(syncsSlowly ? 3_000 : 0);
      const rules = (await readSpec(kinds.argoApplicationSet)).ignoreApplicationDifferences;
      if (!syncsSlowly && (await readSpec(kinds.fluxKustomization)).suspend) return;
      if (!isDeepStrictEqual(rules, ignoreApplicationDifferences))
        await revert(flux, kinds.argoApplicationSet, ref, { spec: { ignoreApplicationDifferences } });
    } finally {
      await flux.patch(kinds.fluxKustomization, ref, { status: null });
    }
  };
  // Each reads its child first, as if its cache were current.
  const syncArgo = async () => {
    const application = await sets.read(kinds.argoApplication, ref);
    const spec = await readSpec(kinds.argoApplicationSet);
    const pointers = objectsOf(spec.ignoreApplicationDifferences).flatMap(
      ({ jsonPointers }) => jsonPointers as string[],
    );
    const isIgnored = !ignoresPause() && pointers.some((pointer) => '/spec/syncPolicy/automated'.startsWith(pointer));
    const preserved = (fieldsOf(spec.preservedFields).annotations ?? []) as string[];
    const foreign = Object.keys(application?.metadata.annotations ?? {}).filter((key) => !preserved.includes(key));
    const isManual = fieldsOf(fieldsOf(application?.spec).syncPolicy).automated === undefined;
    const isCurrent = async () =>
      (await sets.read(kinds.argoApplication, ref))?.metadata.resourceVersion === application?.metadata.resourceVersion;
    if (((isManual && !isIgnored) || foreign.length > 0) && (await isCurrent())) {
      await revert(sets, kinds.argoApplication, ref, {
        metadata: { annotations: Object.fromEntries(foreign.map((key) => [key, null])) },
        ...(!isIgnored && { spec: { syncPolicy: { automated } } }),
      });
    }
    const isStopped = fieldsOf((await argo.read(kinds.deployment, deployment))?.spec).replicas === 0;
    const isSynced = isStopped && fieldsOf((await readSpec(kinds.argoApplication)).syncPolicy).automated !== undefined;
    if (isSynced && fieldsOf((await argo.read(kinds.deployment, deployment))?.spec).replicas === 0)
      await revert(argo, kinds.deployment, deployment, { spec: { replicas: 1 } });
  };
  const readAll = () =>
    Promise.all(
      chain.map(async (kind) => {
        const object = await flux.read(kind, ref);
        return { spec: object?.spec, annotations: object?.metadata.annotations };
      }),
    );
  const original = await readAll();
  let isRemoved = false;
  const running = [syncFlux, syncArgo].map(async (reconcile) => {
    while (!isRemoved) {
      // As a controller does, it tries again after an error.
      await reconcile().catch(() => {});
      await sleep(250);
    }
  });
  return {
    reverts,
    async listChanged() {
      const current = await readAll();
      return chain.flatMap(({ kind }, index) =>
        isDeepStrictEqual(current[index], original[index])
          ? []
          : `${kind} is left as ${JSON.stringify(current[index])}`,
      );
    },
    async remove() {
      isRemoved = true;
      await Promise.all(running);
      await flux.remove(kinds.namespace, { name: ref.namespace });
    },
  };
}
