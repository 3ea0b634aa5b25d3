import { kinds } from '../../../activities/kubernetes/api/kinds.ts';
import { crashesAnnotation, startupSecondsAnnotation } from '../../../sandbox/cluster/kwok-stages.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { workflowId } from '../../../workflows/scenarios/namespace-restore/contract.ts';
import { removeWithVolumes } from '../../worlds/restores/claim-volumes.ts';
import { openPort, takeBackup } from '../../worlds/restores/restore-world.ts';
import { isCrashLooping, isReady, waitForPods } from '../../worlds/untidy.ts';
import { approveWhenAsked } from '../approve.ts';
import type { Situation } from '../scenario-matrix.ts';

const cluster = 'prod';
const idOf = (name: string) => workflowId({ cluster, namespaces: [name] });
const onDelete = { type: 'OnDelete' };
const partitioned = (partition: number) => ({ updateStrategy: { rollingUpdate: { partition } } });
const isBad = ({ spec }) => spec.containers[0].image === 'busybox:2';

function buildTemplate(app: string, version: number) {
  const annotations =
    app === 'crashing' && version === 2 ? { [crashesAnnotation]: 'true', [startupSecondsAnnotation]: '0' } : {};
  const containers = [{ name: 'app', image: `busybox:${version}` }];
  return { metadata: { labels: { app }, annotations }, spec: { terminationGracePeriodSeconds: 1, containers } };
}

const workloads = [
  { name: 'crashing', kind: kinds.statefulSet, spec: { replicas: 2 } },
  { name: 'manual', kind: kinds.statefulSet, spec: { replicas: 2, updateStrategy: onDelete } },
  { name: 'phased', kind: kinds.statefulSet, spec: { replicas: 2, ...partitioned(1) } },
  { name: 'agent', kind: kinds.daemonSet, spec: { updateStrategy: onDelete } },
  { name: 'web', kind: kinds.deployment, spec: { replicas: 2 } },
];

/** A bad release has reached five workloads. Reverting the templates replaces all pods only of the Deployment. */
export const stuckRelease = (engine = 'auto'): Situation => ({
  workflowId: idOf,
  async prepare({ sandbox, temporal }, namespace) {
    const port = openPort(sandbox);
    const readPhased = () => port.read(kinds.statefulSet, { namespace, name: 'phased' });
    await port.create(kinds.namespace, { metadata: { name: namespace } });
    for (const { name, kind, spec } of workloads) {
      const selector = { matchLabels: { app: name } };
      await port.create(kind, {
        metadata: { namespace, name },
        spec: { ...spec, selector, template: buildTemplate(name, 1) },
      });
    }
    for (const { name } of workloads) await waitForPods(port, namespace, name, isReady, 2);
    await takeBackup(port, namespace, [namespace]);
    for (const { name, kind } of workloads) {
      const spec = { template: buildTemplate(name, 2), ...(name === 'phased' && partitioned(0)) };
      await port.patch(kind, { namespace, name }, { spec });
    }
    const isRolledOut = ({ status }) =>
      status.observedGeneration > 1 && status.currentRevision === status.updateRevision;
    await waitFor('the phased rollout', async () => isRolledOut(await readPhased()), { timeoutMs: 120_000 });
    for (const name of ['manual', 'agent']) {
      const pods = await port.list(kinds.pod, { namespace, labelSelector: `app=${name}` });
      for (const { metadata } of pods.slice(0, 2)) await port.remove(kinds.pod, metadata);
    }
    for (const { name } of workloads) await waitForPods(port, namespace, name, isBad, name === 'crashing' ? 1 : 2);
    await waitForPods(port, namespace, 'crashing', isCrashLooping);
    const readIntactUid = async () => (await port.read(kinds.pod, { namespace, name: 'crashing-0' }))?.metadata.uid;
    const intactUid = await readIntactUid();
    let isOver = false;
    approveWhenAsked(temporal.client.workflow.getHandle(idOf(namespace)), 900_000, () => isOver).catch(() => {});
    return {
      input: { cluster, backup: namespace, namespaces: [namespace], existing: 'update', engine, approval: 'automatic' },
      async problems(result) {
        if (result.status !== 'recovered') return [`the run ended ${JSON.stringify(result)}`];
        const bad = (await port.list(kinds.pod, { namespace })).filter(
          (pod) => isBad(pod) && !pod.metadata.deletionTimestamp,
        );
        const { partition } = (await readPhased()).spec.updateStrategy.rollingUpdate;
        return [
          ...bad.map(({ metadata }) => `pod ${metadata.name} runs the bad release`),
          ...(partition === 1 ? [] : [`the partition is ${partition}`]),
          ...((await readIntactUid()) === intactUid ? [] : ['a pod of the good release was restarted']),
        ];
      },
      async remove() {
        isOver = true;
        await removeWithVolumes(port, namespace);
      },
    };
  },
});
