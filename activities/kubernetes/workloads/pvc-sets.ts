/** Which PVCs belong together, so that they must be restored to the same time. Pure. */
import { joinSets } from '../../../contracts/volume-sets.ts';
import { groupBy } from '../../../lib/objects.ts';
import {
  controllerOf,
  listPvcNames,
  type PersistentVolumeClaim,
  type Pod,
  type PodTemplate,
  type Workload,
} from '../api/objects.ts';
import { listReadOnlyClaims, templateOf } from './workload-reference.ts';

/**
 * Sets of the PVCs that one pod writes, by `namespace/name`. Templates count, because a workload may be scaled down and a
 * backup may exclude pods. Neither a file share nor a Job, such as a backup job, ties the PVCs of other workloads together.
 */
export function findWrittenSets(
  pvcs: readonly PersistentVolumeClaim[],
  users: Iterable<Pod | Workload>,
): (path: string) => string {
  const paths = new Set(
    pvcs.flatMap(({ metadata, spec }) =>
      spec.accessModes?.includes('ReadWriteMany') && spec.volumeMode !== 'Block'
        ? []
        : `${metadata.namespace}/${metadata.name}`,
    ),
  );
  const byPrefix = groupBy([...paths], (path) => path.replace(/\d+$/, ''));
  const lists: (readonly string[])[] = [];
  const ofJobs: typeof lists = [];
  for (const user of users) {
    const { namespace } = user.metadata;
    const pod = (user.spec && templateOf(user as Workload)) ?? (user as PodTemplate);
    // A saved object has not passed the API server's validation.
    if (!pod.spec) continue;
    const readOnly = listReadOnlyClaims(pod.spec);
    const named = listPvcNames(pod)
      .flatMap((pvc) => (readOnly.includes(pvc) ? [] : `${namespace}/${pvc}`))
      .filter((path) => paths.has(path));
    const members = listMemberPvcs(user as Workload, (prefix) => byPrefix.get(`${namespace}/${prefix}`));
    (controllerOf(user)?.kind === 'Job' ? ofJobs : lists).push(named, ...members.map((own) => [...own, ...named]));
  }
  const used = new Set(lists.flat());
  return joinSets([...lists, ...ofJobs.map((list) => list.filter((path) => !used.has(path)))]);
}

/** The PVCs of each member of a StatefulSet. `findByPrefix` gets a PVC's name without its ordinal. */
export function listMemberPvcs(
  { metadata: { name }, spec: { volumeClaimTemplates } }: Workload,
  findByPrefix: (prefix: string) => readonly string[] | undefined,
): (readonly string[])[] {
  const pvcs = (volumeClaimTemplates ?? []).flatMap(({ metadata }) => findByPrefix(`${metadata.name}-${name}-`) ?? []);
  return [...groupBy(pvcs, (pvc) => pvc.split('-').at(-1)).values()];
}
