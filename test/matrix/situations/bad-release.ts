import { setTimeout as sleep } from 'node:timers/promises';
import { kinds } from '../../../activities/kubernetes/api/kinds.ts';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { query } from '../../../sandbox/controllers/postgres/wire.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { readOrders } from '../../../sandbox/seed/orders-table.ts';
import { podDatabase } from '../../../sandbox/seed/pod-database.ts';
import { podsOf, readyPods } from '../../../sandbox/seed/wait-for-workload.ts';
import { deployDatabase } from '../../../sandbox/seed/workloads.ts';
import { workflowId } from '../../../workflows/scenarios/namespace-restore/contract.ts';
import { changeDatabasePod } from '../../worlds/nodes/zone-workloads.ts';
import { removeWithVolumes } from '../../worlds/restores/claim-volumes.ts';
import { openPort, takeBackup } from '../../worlds/restores/restore-world.ts';
import { approveWhenAsked } from '../approve.ts';
import type { Situation } from '../scenario-matrix.ts';

const cluster = 'prod';
const rbac = 'rbac.authorization.k8s.io';
const bindingKind = {
  apiVersion: `${rbac}/v1`,
  kind: 'ClusterRoleBinding',
  plural: 'clusterrolebindings',
  namespaced: false,
};
const idOf = (name: string) => workflowId({ cluster, namespaces: [name] });

const containers = (version) => [{ name: 'app', image: `busybox:${version}` }];

/**
 * A release whose init container has dropped a table. No pod of it may exist once the volume is restored, not even of its client,
 * which has no PVC. It has also resumed a CronJob, and left a finished pod on the PVC.
 */
export const badRelease = (engine = 'auto'): Situation => ({
  workflowId: idOf,
  async prepare({ sandbox, access, temporal }, namespace) {
    const port = openPort(sandbox);
    const database = () => podDatabase(sandbox.context, { cluster, namespace, name: 'db-0' });
    const { table } = await deployDatabase(access, { namespace, snapshot: 'none' });
    const [api, report, dump] = ['api', 'report', 'dump'].map((name) => ({ namespace, name }));
    const labels = { app: 'api' };
    const template = (version) => ({ metadata: { labels }, spec: { containers: containers(version) } });
    const jobTemplate = (version) => ({
      spec: { template: { spec: { restartPolicy: 'Never', containers: containers(version) } } },
    });
    await port.create(kinds.deployment, {
      metadata: api,
      spec: { selector: { matchLabels: labels }, template: template(1) },
    });
    await port.create(kinds.cronJob, {
      metadata: report,
      spec: { schedule: '0 0 29 2 *', suspend: true, jobTemplate: jobTemplate(1) },
    });
    const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'api' };
    await port.create(kinds.autoscaler, { metadata: api, spec: { scaleTargetRef, maxReplicas: 5 } });
    await readyPods(access.api, namespace, 'api');
    await takeBackup(port, namespace, [namespace]);
    const asOf = new Date().toISOString();
    await port.patch(kinds.deployment, api, { spec: { replicas: 2, template: template(2) } }, {});
    await port.patch(kinds.cronJob, report, { spec: { suspend: false, jobTemplate: jobTemplate(2) } }, {});
    await changeDatabasePod(access, namespace, { initContainers: [{ name: 'migrate', image: 'busybox:2' }] });
    await waitFor('the dropped table', () => query(database(), 'DROP TABLE orders'), { timeoutMs: 60_000 });
    const [
      {
        spec: { nodeName },
      },
    ] = await podsOf(access.api, namespace, 'db');
    const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data-db-0' } }];
    await port.create(kinds.pod, {
      metadata: { ...dump, labels: { app: 'dump' } },
      spec: { nodeName, volumes, restartPolicy: 'Never', containers: containers(1) },
    });
    await readyPods(access.api, namespace, 'dump');
    await access.api.patch(resources.pods, dump, { status: { phase: 'Succeeded' } }, { subresource: 'status' });
    const readPvcUid = async () => (await port.read(kinds.claim, { namespace, name: 'data-db-0' }))?.metadata.uid;
    const listImages = async () =>
      (await podsOf(access.api, namespace, 'api')).map(({ spec }) => spec.containers[0].image);
    const oldUid = await readPvcUid();

    // Replacing a PVC also needs this role.
    await port.create(bindingKind, {
      metadata: { name: namespace },
      roleRef: { apiGroup: rbac, kind: 'ClusterRole', name: 'rekindle-volume-rebind' },
      subjects: [{ apiGroup: rbac, kind: 'Group', name: 'rekindle:namespace-restore' }],
    });

    let [isOver, hasOverlapped] = [false, false];
    const badPods = new Set<string | undefined>();
    const watch = async () => {
      for (; !isOver; await sleep(300)) {
        const pods = await podsOf(access.api, namespace, 'db').catch(() => []);
        for (const { metadata, spec } of pods) if (spec?.initContainers) badPods.add(metadata?.uid);
        if ((await readPvcUid().catch(() => oldUid)) !== oldUid)
          hasOverlapped ||= (await listImages().catch(() => [])).includes('busybox:2');
      }
    };
    void watch();
    approveWhenAsked(temporal.client.workflow.getHandle(idOf(namespace)), 900_000, () => isOver).catch(() => {});
    return {
      input: { cluster, asOf, namespaces: [namespace], existing: 'update', engine, approval: 'automatic' },
      async problems(result) {
        if (result.status !== 'recovered') return [`the run ended ${JSON.stringify(result)}`];
        const [pod] = await podsOf(access.api, namespace, 'db');
        // Only the direct engine keeps an autoscaler's replicas.
        const images = engine === 'velero' ? 'busybox:1' : 'busybox:1,busybox:1';
        return [
          ...(badPods.size === 1 ? [] : [`the bad release had ${badPods.size} pods`]),
          ...(hasOverlapped ? ['the bad client still ran when the PVC was replaced'] : []),
          ...((await listImages()).join() === images ? [] : ['the good client does not run']),
          ...((await port.read(kinds.cronJob, report)).spec.suspend ? [] : ['the CronJob is not suspended']),
          ...((await port.read(kinds.pod, dump)) ? [] : ['the finished pod was deleted']),
          ...(pod?.spec?.initContainers ? ['the bad release still runs'] : []),
          ...(JSON.stringify(await readOrders(database())) === JSON.stringify(table) ? [] : ['the rows differ']),
        ];
      },
      async remove() {
        isOver = true;
        await port.remove(bindingKind, { name: namespace });
        await removeWithVolumes(port, namespace);
      },
    };
  },
});
