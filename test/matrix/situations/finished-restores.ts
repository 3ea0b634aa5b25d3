/** Restores that must do more than write objects. The sandbox tests use the same situations. */
import { kinds } from '../../../activities/kubernetes/api/kinds.ts';
import { query } from '../../../sandbox/controllers/postgres/wire.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { podDatabase } from '../../../sandbox/seed/pod-database.ts';
import { deployDatabase } from '../../../sandbox/seed/workloads.ts';
import { workflowId } from '../../../workflows/scenarios/namespace-restore/contract.ts';
import { loseNamespace, removeWithVolumes } from '../../worlds/restores/claim-volumes.ts';
import { openPort, takeBackup } from '../../worlds/restores/restore-world.ts';
import { buildDeployment, isReady, waitForPods } from '../../worlds/untidy.ts';
import type { Situation } from '../scenario-matrix.ts';

const cluster = 'prod';
const idOf = (name: string) => workflowId({ cluster, namespaces: [name] });
const secretKind = { apiVersion: 'v1', kind: 'Secret', plural: 'secrets', namespaced: true };

export function buildHookAnnotations(script: string) {
  return {
    'post.hook.restore.velero.io/command': JSON.stringify(['sh', '-c', script]),
    'post.hook.restore.velero.io/wait-for-ready': 'true',
    'post.hook.restore.velero.io/exec-timeout': '4m',
  };
}

/** The hook inserts a row, and takes long enough for a worker to be killed while it runs. */
export const withHooks: Situation = {
  workflowId: idOf,
  async prepare({ sandbox, access }, namespace) {
    const port = openPort(sandbox);
    const database = () => podDatabase(sandbox.context, { cluster, namespace, name: 'db-0' });
    await deployDatabase(access, { namespace, snapshot: 'none' });
    await query(database(), 'CREATE TABLE loads (n int); CHECKPOINT');
    const annotations = buildHookAnnotations('psql -Xqc "insert into loads values (1)" && sleep 3');
    await port.patch(kinds.pod, { namespace, name: 'db-0' }, { metadata: { annotations } });
    await takeBackup(port, namespace, [namespace]);
    await loseNamespace(port, namespace);
    return {
      input: { cluster, backup: namespace, namespaces: [namespace], approval: 'automatic' },
      async problems(result) {
        if (result.status !== 'recovered') return [`the run ended ${JSON.stringify(result)}`];
        const runs = (await query(database(), 'SELECT n FROM loads')).length;
        return runs === 1 ? [] : [`the hook ran ${runs} times`];
      },
      remove: () => removeWithVolumes(port, namespace),
    };
  },
};

/** Two replicas read a Secret that a release has overwritten. Another workload does not read it. */
export const revertedSecret: Situation = {
  workflowId: idOf,
  async prepare({ sandbox }, namespace) {
    const port = openPort(sandbox);
    const metadata = { namespace, name: 'app' };
    const listUids = async (app: string, count: number) =>
      (await waitForPods(port, namespace, app, isReady, count)).map((pod) => pod.metadata.uid);
    await port.create(kinds.namespace, { metadata: { name: namespace } });
    await port.create(secretKind, { metadata, stringData: { password: 'good' } });
    const container = { envFrom: [{ secretRef: { name: 'app' } }] };
    await port.create(kinds.deployment, buildDeployment(namespace, 'web', { replicas: 2, container }));
    await port.create(kinds.deployment, buildDeployment(namespace, 'other'));
    const [readers, others] = [await listUids('web', 2), await listUids('other', 1)];
    await takeBackup(port, namespace, [namespace]);
    await port.patch(secretKind, metadata, { stringData: { password: 'bad' } });
    return {
      input: { cluster, backup: namespace, namespaces: [namespace], existing: 'update', approval: 'automatic' },
      async problems(result) {
        if (result.status !== 'recovered') return [`the run ended ${JSON.stringify(result)}`];
        const events = await port.list(kinds.event, { namespace });
        const created = events.filter(
          (one) => one.reason === 'SuccessfulCreate' && one.involvedObject.name.startsWith('web-'),
        );
        return [
          ...((await listUids('web', 2)).some((uid) => readers.includes(uid)) ? ['a pod has the bad password'] : []),
          ...(created.length > 4 ? [`the readers have had ${created.length} pods`] : []),
          ...(String(await listUids('other', 1)) === String(others) ? [] : ['a pod was restarted needlessly']),
        ];
      },
      remove: () => removeWithVolumes(port, namespace),
    };
  },
};

/** An init container waits for a Job that has succeeded. */
export const awaitedJob: Situation = {
  workflowId: idOf,
  async prepare({ sandbox }, namespace) {
    const port = openPort(sandbox);
    const metadata = { namespace, name: 'migrate' };
    const containers = [{ name: 'main', image: 'registry.example/app:1' }];
    const initContainers = [{ ...containers[0], name: 'wait', command: ['kubectl', 'wait', 'job/migrate'] }];
    const isComplete = async () =>
      (await port.read(kinds.job, metadata))?.status.conditions?.some(({ type }) => type === 'Complete') ?? false;
    await port.create(kinds.namespace, { metadata: { name: namespace } });
    await port.create(kinds.job, { metadata, spec: { template: { spec: { restartPolicy: 'Never', containers } } } });
    await port.create(kinds.deployment, buildDeployment(namespace, 'web', { spec: { initContainers } }));
    await waitFor('the end of the Job', isComplete, { timeoutMs: 120_000 });
    await waitForPods(port, namespace, 'web');
    await takeBackup(port, namespace, [namespace]);
    await loseNamespace(port, namespace);
    return {
      input: { cluster, backup: namespace, namespaces: [namespace], approval: 'automatic' },
      async problems(result) {
        if (result.status !== 'recovered') return [`the run ended ${JSON.stringify(result)}`];
        const pods = await port.list(kinds.pod, { namespace, labelSelector: 'job-name=migrate' });
        return [
          ...((await isComplete()) ? [] : ['the Job is not complete']),
          ...((await port.read(kinds.job, metadata))?.spec.suspend ? ['the Job is still suspended'] : []),
          ...(pods.length > 0 ? ['the Job ran again'] : []),
        ];
      },
      remove: () => removeWithVolumes(port, namespace),
    };
  },
};
