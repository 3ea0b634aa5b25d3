import { setTimeout as sleep } from 'node:timers/promises';
import { kind, kinds } from '../../../activities/kubernetes/api/kinds.ts';
import { deployDatabase } from '../../../sandbox/seed/workloads.ts';
import { removeWithVolumes } from '../../worlds/restores/claim-volumes.ts';
import { openPort, takeBackup } from '../../worlds/restores/restore-world.ts';
import { buildDeployment, waitForPods } from '../../worlds/untidy.ts';
import { approveWhenAsked } from '../approve.ts';
import type { Situation } from '../scenario-matrix.ts';

const cluster = 'prod';
const apiGroup = 'rbac.authorization.k8s.io';
const bindingKind = kind(`${apiGroup}/v1`, 'ClusterRoleBinding', 'clusterrolebindings', 'cluster');
/** The matrix gives each scenario only its own role. */
const roles = ['volume-rebind', 'namespace-restore', 'namespace-restore-existing'];
const formatUrl = (password: string) => `postgres://postgres:${password}@db`;

/** A database goes back to before its password was rotated. Its client has that password in a Secret of its own, next to an unrelated token. */
export function rotatedPassword(slug: 'volume-rebind' | 'namespace-restore'): Situation {
  const idOf = (namespace: string) => `${slug}/${cluster}/${namespace}`;
  return {
    workflowId: idOf,
    extras: ['velero'],
    async prepare({ sandbox, access, temporal }, namespace) {
      const port = openPort(sandbox);
      const [own, client] = ['db-credentials', 'web'].map((name) => ({ namespace, name }));
      const readKey = async (ref, key: string) => atob((await port.read(kinds.secret, ref)).data[key]);
      const readClientUid = async () => (await waitForPods(port, namespace, 'web'))[0].metadata.uid;
      const readPv = async () => (await port.read(kinds.claim, { namespace, name: 'data-db-0' })).spec.volumeName;
      const readVolume = async () => (await port.read(kinds.volume, { name: await readPv() })).spec.csi.volumeHandle;
      await deployDatabase(access, { namespace, snapshot: 'none' });
      const original = await readKey(own, 'password');
      await port.create(kinds.secret, { metadata: client, stringData: { URL: formatUrl(original), TOKEN: 'revoked' } });
      const container = { envFrom: [{ secretRef: { name: 'web' } }] };
      await port.create(kinds.deployment, buildDeployment(namespace, 'web', { container }));
      const [clientUid, volume] = [await readClientUid(), await readVolume()];
      await takeBackup(port, namespace, [namespace]);
      await sleep(1_000);
      const asOf = new Date().toISOString();
      await port.patch(kinds.secret, own, { stringData: { password: 'rotated' } });
      await port.patch(kinds.secret, client, { stringData: { URL: formatUrl('rotated'), TOKEN: 'valid' } });
      for (const role of roles) {
        await port.create(bindingKind, {
          metadata: { name: `${namespace}-${role}` },
          roleRef: { apiGroup, kind: 'ClusterRole', name: `rekindle-${role}` },
          subjects: [{ apiGroup, kind: 'Group', name: `rekindle:${slug}` }],
        });
      }
      let isOver = false;
      approveWhenAsked(temporal.client.workflow.getHandle(idOf(namespace)), 900_000, () => isOver).catch(() => {});
      const target = slug === 'volume-rebind' ? { namespace, pvc: 'data-db-0' } : { namespaces: [namespace] };
      return {
        input: { cluster, asOf, approval: 'automatic', ...target },
        mayBeCancelled: true,
        async problems(result) {
          if (!['recovered', 'cancelled'].includes(result.status)) return [`the run ended ${JSON.stringify(result)}`];
          const password = (await readVolume()) === volume ? 'rotated' : original;
          const isStale = result.status === 'recovered' && (await readClientUid()) === clientUid;
          return [
            ...((await readKey(own, 'password')) === password ? [] : ['the password is not that of the data']),
            ...((await readKey(client, 'URL')) === formatUrl(password) ? [] : ['the client has another password']),
            ...((await readKey(client, 'TOKEN')) === 'valid' ? [] : ['an unrelated key was reverted']),
            ...(isStale ? ['the client was not restarted'] : []),
          ];
        },
        async remove() {
          isOver = true;
          for (const role of roles) await port.remove(bindingKind, { name: `${namespace}-${role}` });
          await removeWithVolumes(port, namespace);
        },
      };
    },
  };
}
