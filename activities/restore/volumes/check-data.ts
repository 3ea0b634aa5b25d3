/** Compares the volume of each PVC with the data that the plan promised. */

import pLimit from 'p-limit';
import { type AttributesCheck, checkAttributes } from '../../../contracts/ebs-volume-types.ts';
import { kinds } from '../../kubernetes/api/kinds.ts';
import type { PersistentVolume, PersistentVolumeClaim } from '../../kubernetes/api/objects.ts';
import { getHandle } from '../../kubernetes/volumes/volume-state.ts';
import type { RestoreDependencies } from '../archive/dependencies.ts';
import type { PlannedObject, ReadinessInput } from '../core/contract.ts';
import { backupLabel } from '../core/saved-objects.ts';
import type { ClaimData, ClaimDataCheck } from '../core/volume-data-contract.ts';
import { EbsVolumes } from './lineage.ts';

const maxNamed = 20;
const claimsAtOnce = 8;

type Finding = { readonly outcome: 'verified' } | { readonly outcome: 'wrong' | 'inconclusive'; readonly text: string };

/** Undefined if the plan promises no data. Empty and mismatched PVCs are known problems, and are not checked again. */
export async function checkClaimData(
  deps: RestoreDependencies,
  input: ReadinessInput,
  planned: readonly PlannedObject[],
): Promise<ClaimDataCheck | undefined> {
  const promised = planned.flatMap(({ namespace, name, data }) =>
    data === undefined || data.source === 'empty' || data.source === 'other'
      ? []
      : { path: `${namespace}/${name}`, data },
  );
  if (promised.length === 0) return undefined;
  const port = deps.clusters.cluster(input.cluster);
  const signal = deps.pace.signal();
  const liveClaims = await port.list<PersistentVolumeClaim>(kinds.claim, {}, signal);
  const claims = new Map(liveClaims.map((one) => [`${one.metadata.namespace}/${one.metadata.name}`, one]));
  const liveVolumes = await port.list<PersistentVolume>(kinds.volume, {}, signal);
  const volumes = new Map(liveVolumes.map((one) => [one.metadata.name, one]));
  const ebs = new EbsVolumes(deps.ec2?.region(input.lists.region), signal);
  const limited = pLimit(claimsAtOnce);
  const performance: AttributesCheck[] = [];
  const findings = await Promise.all(
    promised.map(async ({ path, data }): Promise<Finding> => {
      const claim = claims.get(path);
      const volume = claim?.status?.phase === 'Bound' ? volumes.get(claim.spec.volumeName ?? '') : undefined;
      if (claim === undefined || volume === undefined) return { outcome: 'wrong', text: `PVC ${path} has no volume` };
      return limited(async () => {
        // A volume that cannot be read is inconclusive for its snapshot already.
        const actual = data.attributes && (await ebs.get(volume));
        if (data.attributes && actual && typeof actual !== 'string') {
          const check = checkAttributes(data.attributes, actual.shape, { ...actual, region: input.lists.region });
          if (check.outcome !== 'proved') performance.push({ ...check, detail: `PVC ${path}: ${check.detail}` });
        }
        return checkVolume(`PVC ${path}`, claim, volume, data, ebs);
      });
    }),
  );
  const list = (outcome: 'wrong' | 'inconclusive') => {
    const texts = findings.flatMap((one) => (one.outcome === outcome ? one.text : []));
    return texts.length <= maxNamed ? texts : [...texts.slice(0, maxNamed), `${texts.length - maxNamed} more`];
  };
  const verified = findings.filter(({ outcome }) => outcome === 'verified').length;
  return {
    verified,
    wrong: list('wrong'),
    inconclusive: list('inconclusive'),
    ...(performance.length > 0 && { performance: performance.slice(0, maxNamed) }),
  };
}

async function checkVolume(
  target: string,
  claim: PersistentVolumeClaim,
  volume: PersistentVolume,
  { handle, snapshotId }: ClaimData,
  ebs: EbsVolumes,
): Promise<Finding> {
  const actual = getHandle(volume);
  const expect = (isRight: boolean, text: string): Finding =>
    isRight ? { outcome: 'verified' } : { outcome: 'wrong', text: `${target} is bound to ${actual}, ${text}` };
  if (handle !== undefined) return expect(actual === handle, `not to ${handle}`);
  if (snapshotId === undefined)
    return expect(claim.metadata.labels?.[backupLabel] !== undefined, 'but was not created by the restore');
  const source = await ebs.getSourceSnapshot(volume);
  if (source !== undefined) return expect(source === snapshotId, `which was not created from ${snapshotId}`);
  return { outcome: 'inconclusive', text: `${target}: EC2 did not confirm that ${actual} is from ${snapshotId}` };
}
