import type { Admitted } from '../../../contracts/recovery/input.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import { completeDepth } from '../../shared/restore-points/contract.ts';
import { readPvcCopies } from '../../shared/restore-points/list-restore-points.ts';
import { readVeleroSettings } from '../../shared/restore-points/proxies.ts';
import { findSnapshots } from '../../shared/volumes/proxies.ts';
import { type ChosenSnapshots, chooseSnapshots } from './choose-snapshots.ts';
import type { RestoreTestInput } from './contract.ts';
import type { PlannedCopy, TestFacts } from './model.ts';
import { findMissingTestPermissions, listTestSubjects } from './proxies.ts';

export async function assess({ input }: Admitted<RestoreTestInput>, context: ScenarioContext): Promise<TestFacts> {
  const { cluster, namespace, pvc = null, asOf } = input;
  const { veleroNamespace } = await readVeleroSettings({ cluster });
  const missingPermissions = await findMissingTestPermissions({ cluster });
  const nothing = { missingPermissions, veleroNamespace, copies: [], untested: [], warnings: [], earliestAt: null };
  if (missingPermissions.length > 0) return nothing;
  const { subjects, untested } = await listTestSubjects({ cluster, namespace, pvc });
  const paths = [...subjects.flatMap(({ volumes }) => volumes), ...untested].map((one) => `${namespace}/${one.pvc}`);
  if (paths.length === 0) return nothing;

  const facts = await readPvcCopies(cluster, paths, context, asOf === undefined ? {} : { keep: completeDepth });
  const optedOut = facts.standing.claims.flatMap(({ name, isOptedOut }) => (isOptedOut && name !== pvc ? name : []));
  const isWanted = (one: { readonly pvc: string }): boolean => !optedOut.includes(one.pvc);
  const wanted = subjects.filter(({ volumes }) => volumes.some(isWanted));
  const chosen = chooseSnapshots(wanted, facts, { namespace, asOf });
  const copies = await Promise.all(chosen.flatMap(({ point }) => (point ? describeSnapshots(point, context) : [])));
  return {
    ...nothing,
    copies,
    untested: [...untested, ...chosen.flatMap((one) => one.untested)].filter(isWanted),
    warnings: chosen.flatMap(({ warnings }) => warnings),
    earliestAt:
      chosen
        .flatMap(({ earliestAt }) => earliestAt ?? [])
        .sort()
        .at(-1) ?? null,
  };
}

async function describeSnapshots(
  { snapshotIds, ...copy }: NonNullable<ChosenSnapshots['point']>,
  { settings: { region } }: ScenarioContext,
): Promise<PlannedCopy> {
  const { candidates } = await findSnapshots({ region, snapshotHandles: snapshotIds });
  const snapshots = snapshotIds.map((snapshotId) => {
    // One that was deleted meanwhile fails when its volume is created.
    const {
      sizeGiB = 1,
      encrypted = true,
      kmsKeyId = null,
    } = candidates.find((one) => one.snapshotId === snapshotId) ?? {};
    return { snapshotId, sizeGiB, encrypted, kmsKeyId };
  });
  return { ...copy, snapshots };
}
