/** Ceph RBD pools that Rook mirrors. Pure. */

import type { Verdict } from '../../../../contracts/recovery/plan.ts';
import { fieldsOf } from '../../../../lib/objects.ts';
import { amendPlan } from '../draft.ts';
import type { RebindFacts, RebindPlanData } from '../model.ts';

/** The Ceph RBD pool from the PV or StorageClass, such as `rook-ceph/replicapool`; otherwise null. */
export function findRbdPool({ volume, storageClass }: RebindFacts['cluster']): string | null {
  const { driver = storageClass?.provisioner, volumeAttributes } = fieldsOf(fieldsOf(volume?.definition.spec).csi);
  const { clusterID, pool } = { ...storageClass?.parameters, ...fieldsOf(volumeAttributes) };
  return String(driver).endsWith('rbd.csi.ceph.com') && clusterID && pool ? `${clusterID}/${pool}` : null;
}

/** A mirror may be much newer than a snapshot. Promoting it risks split-brain, so that is left to an operator. */
export function withMirror(
  verdict: Verdict<RebindPlanData>,
  { cluster, mirrors = [] }: RebindFacts,
): Verdict<RebindPlanData> {
  const mirror = mirrors.find(({ pool }) => pool === findRbdPool(cluster));
  if (mirror === undefined) return verdict;
  const doubt = `pool ${mirror.pool} is mirrored, so its peer may have newer data (\`rbd mirror image status\`); Rekindle never promotes a mirror`;
  if (verdict.kind !== 'proceed') return { ...verdict, message: `${verdict.message}; ${doubt}` };
  const condition = {
    name: `RBD mirroring of ${mirror.pool} is healthy`,
    problem: `RBD mirroring of ${mirror.pool} is not healthy`,
    blocking: false,
    fix: `Check \`rbd mirror pool status ${mirror.pool}\` and the rbd-mirror daemon.`,
    met: mirror.healthy,
    detail: mirror.detail,
  };
  return amendPlan(verdict, { doubts: [doubt], conditions: [condition] });
}
