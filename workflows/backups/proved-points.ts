import { grouped } from '../../contracts/grouped.ts';
import { snapshotKey, veleroKey } from '../../contracts/restore-point-key.ts';
import type { RestoreProof } from './contract.ts';
import type { PointFacts } from './facts.ts';
import type { FoundPoint } from './found-point.ts';

/** Gives a point the time at which a recovery last proved it, by the keys that the recovery recorded. Pure. */
export function provedBy(proofs: readonly RestoreProof[], { saved }: PointFacts): (point: FoundPoint) => FoundPoint {
  // A restore of a namespace knows a snapshot only as what the backup holds of a claim.
  const snapshots = new Map(
    Object.entries(saved).flatMap(([backup, volumes]) =>
      (volumes ?? []).flatMap(({ namespace, claim, handle }) =>
        handle === null ? [] : [[veleroKey(backup, `${namespace}/${claim}`), snapshotKey(handle)] as const],
      ),
    ),
  );
  const uses = grouped(
    proofs.flatMap(({ points = [], at }) =>
      points.flatMap((key) => [key, snapshots.get(key)].map((key) => ({ key, at }))),
    ),
    ({ key }) => key,
  );
  return ({ keys = [], ...point }) => {
    // A backup that was deleted and taken again under the same name is another.
    const since = Date.parse(point.takenAt ?? '');
    const times = keys.flatMap((key) => uses.get(key) ?? []).flatMap(({ at }) => (Date.parse(at) > since ? at : []));
    return { ...point, provedAt: [...times, point.provedAt ?? []].flat().toSorted().at(-1) ?? null };
  };
}
