import { kinds } from '../../activities/kubernetes/api/kinds.ts';
import type { KubernetesObject } from '../../activities/kubernetes/api/port.ts';
import { reportQuery } from '../../contracts/recovery/messages.ts';
import type { Report } from '../../contracts/recovery/report.ts';
import type { RecoveryStatus } from '../../contracts/recovery/result.ts';
import { removeNamespace } from '../../sandbox/seed/remove-namespace.ts';
import { deployDatabase } from '../../sandbox/seed/workloads.ts';
import { type DrillKind, workflowId } from '../../workflows/scenarios/recovery-drill/contract.ts';
import { remainsOf } from '../worlds/drill-world.ts';
import { startHostAgent } from '../worlds/etcd/host-agents.ts';
import { openPort, takeBackup, webNamespace } from '../worlds/restores/restore-world.ts';
import type { Situation } from './scenario-matrix.ts';

const clusters = { cluster: 'prod', drillCluster: 'dr' };
const idOf = (name: string) => `${workflowId(clusters)}/${name}`;

interface Rehearsal {
  readonly end: RecoveryStatus;
  readonly cancelledIn?: string;
  /** What is broken on purpose. */
  readonly kind?: DrillKind;
  /** A database, whose volume Velero restores; default: a front end, which is restored directly. */
  readonly withVolume?: boolean;
}

/** A namespace of prod whose own name is taken in dr by somebody else, who must not notice anything. */
export function rehearsing({ end, cancelledIn, kind, withVolume = kind === 'volume' }: Rehearsal): Situation {
  return {
    workflowId: idOf,
    ...(cancelledIn !== undefined && { cancelledIn }),
    async prepare({ sandbox, access, temporal }, namespace) {
      const [prod, dr] = [openPort(sandbox), openPort(sandbox, 'dr')];
      if (withVolume) await deployDatabase(access, { namespace, rows: 10, snapshot: 'none' });
      else await webNamespace(prod, namespace);
      await takeBackup(prod, namespace, [namespace]);
      const other = await dr.create<KubernetesObject>(kinds.namespace, { metadata: { name: namespace } });
      const hosts = kind === 'etcd' ? sandbox.hosts('dr') : [];
      const agents = await Promise.all(hosts.map((host) => startHostAgent(host, temporal.env)));
      return {
        input: {
          ...clusters,
          backup: namespace,
          namespaces: [namespace],
          approval: 'automatic',
          ...(kind !== undefined && { kind }),
        },
        async problems(result, recoveryId) {
          const there = await dr.read(kinds.namespace, { name: namespace });
          const { drill }: Report = await temporal.client.workflow.getHandle(idOf(namespace)).query(reportQuery);
          const cleanup = drill?.cleanup ?? [];
          const listed = end !== 'recovered' || cleanup.some(({ question }) => question === 'no restored object');
          return [
            ...(cleanup.length > 0 && listed ? [] : ['the clean-up has not listed everything']),
            ...cleanup.flatMap(({ outcome, detail }) => (outcome === 'proved' ? [] : detail)),
            ...(result.status === end ? [] : [`the run ended ${JSON.stringify(result)} instead of ${end}`]),
            ...(there?.metadata.uid === other.metadata.uid ? [] : ['the namespace of somebody else is gone']),
            ...(await remainsOf(dr, recoveryId)),
          ];
        },
        async remove() {
          await Promise.all(agents.map((agent) => agent.kill()));
          await dr.remove(kinds.namespace, { name: namespace });
          await removeNamespace(access, namespace);
        },
      };
    },
  };
}
