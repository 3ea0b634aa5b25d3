import type { KubernetesObject } from '@kubernetes/client-node';

/** Server-side apply of the objects, one after another, owning the fields they name. Repeating it changes nothing. */
export async function applyObjects(
  kubeconfig: string,
  context: string,
  objects: readonly KubernetesObject[],
): Promise<void> {
  // A second to load, which those who only use a running sandbox need not wait for.
  const { KubeConfig, KubernetesObjectApi, PatchStrategy } = await import('@kubernetes/client-node');
  const config = new KubeConfig();
  config.loadFromFile(kubeconfig);
  config.setCurrentContext(context);
  const client = KubernetesObjectApi.makeApiClient(config);
  for (const object of objects) {
    await client.patch(object, undefined, undefined, 'rekindle-sandbox', true, PatchStrategy.ServerSideApply);
  }
}
