/** Restores that need no Velero: their backups are put into the bucket, and hold something for every wave. */
import { type Kind, kinds } from '../../../activities/kubernetes/api/kinds.ts';
import type { KubernetesObject, KubernetesPort } from '../../../activities/kubernetes/api/port.ts';
import { veleroKinds } from '../../../activities/velero/api/objects.ts';
import type { RecoveryStatus } from '../../../contracts/recovery/result.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import type { Sandbox } from '../../../sandbox/sandbox.ts';
import { workflowId } from '../../../workflows/scenarios/namespace-restore/contract.ts';
import { auditSince, isOurs } from '../../worlds/audit-log.ts';
import { customGroup, layeredNamespace, notRestored } from '../../worlds/layered-namespace.ts';
import { deleteNamespace, openPort, veleroNamespace } from '../../worlds/restores/restore-world.ts';
import { type SeededObject, seedBackup } from '../../worlds/restores/seeded-backup.ts';
import type { Situation } from '../scenario-matrix.ts';

const cluster = 'prod';

interface Variant {
  readonly end: RecoveryStatus;
  readonly cancelledIn?: string;
}

export function restoredDirectly({ end, cancelledIn }: Variant): Situation {
  return {
    workflowId: (name) => workflowId({ cluster, namespaces: [name] }),
    extras: [],
    ...(cancelledIn !== undefined && { cancelledIn }),
    async prepare({ sandbox }, namespace) {
      const port = openPort(sandbox);
      await grantCustomKinds(port);
      // Without Velero its namespace holds nothing, not even rights of the worker, who would ask for them.
      if (!(await port.serves(veleroKinds.backup)) && (await port.remove(kinds.namespace, { name: veleroNamespace })))
        await deleteNamespace(port, veleroNamespace);
      const { objects, definition } = layeredNamespace(namespace);
      await seedBackup(sandbox, port, namespace, objects);
      const since = Date.now();
      return {
        input: { cluster, backup: namespace, namespaces: [namespace], approval: 'automatic' },
        problems: async (result) => [
          ...(result.status === end ? [] : [`the run ended ${JSON.stringify(result).slice(0, 2_000)}`]),
          ...(end === 'recovered'
            ? await notRestored(port, objects)
            : (await port.read(kinds.namespace, { name: namespace })) === null
              ? []
              : ['what was created is still there']),
          ...createdTwice(sandbox, objects, since),
        ],
        remove: async () => {
          await port.remove(kinds.namespace, { name: namespace });
          // Velero would look for the kind for minutes, and call every backup until then partial.
          if (!(await port.serves(veleroKinds.backup))) await port.remove(kinds.definition, definition.metadata);
        },
      };
    },
  };
}

/** Each object was created once, by the API server's own record, whoever died meanwhile. */
function createdTwice({ context }: Sandbox, objects: readonly SeededObject[], since: number): string[] {
  const made = auditSince(context, cluster, since).filter((entry) => isOurs(entry) && entry.verb === 'create');
  return objects.flatMap(({ kind, object: { metadata } }) => {
    const codes = made
      .filter(
        ({ objectRef }) =>
          objectRef?.resource === kind.plural &&
          objectRef.name === metadata.name &&
          (!kind.namespaced || objectRef.namespace === metadata.namespace),
      )
      .map(({ responseStatus }) => responseStatus?.code);
    const times = codes.filter((code) => code === 201).length;
    // A write whose sender dies is logged as a timeout even where etcd has taken it; the repeat then finds the name taken.
    const unanswered = times === 0 && codes.includes(504) && codes.includes(409);
    return times === 1 || unanswered ? [] : [`${kind.kind} ${metadata.name} was created ${times} times`];
  });
}

/** As deploy/rbac says: rights on kinds of one's own are given by whoever has them. */
async function grantCustomKinds(port: KubernetesPort): Promise<void> {
  const rbac = 'rbac.authorization.k8s.io';
  const role = { apiVersion: `${rbac}/v1`, namespaced: false } as const;
  const name = 'matrix-custom-kinds';
  const rules = [{ apiGroups: [customGroup], resources: ['*'], verbs: ['create', 'patch', 'delete'] }];
  const subjects = [{ apiGroup: rbac, kind: 'Group', name: 'rekindle:namespace-restore' }];
  const made: readonly [Kind, KubernetesObject][] = [
    [
      { ...role, kind: 'ClusterRole', plural: 'clusterroles' },
      { metadata: { name }, rules },
    ],
    [
      { ...role, kind: 'ClusterRoleBinding', plural: 'clusterrolebindings' },
      { metadata: { name }, roleRef: { apiGroup: rbac, kind: 'ClusterRole', name }, subjects },
    ],
  ];
  for (const [kind, object] of made)
    await port.create(kind, object).catch((error: unknown) => {
      if (!(error instanceof RekindleError && error.code === 'already-exists')) throw error;
    });
}
