import type { ScopeClaim } from '../../../activities/velero/backup/contract.ts';
import { isArchiveOf, type WalArchive } from '../../../contracts/operators/wal-archive.ts';
import { rankRestorePoints } from '../../../contracts/restore-points/select.ts';
import { groupBy } from '../../../lib/objects.ts';
import type { ReadResult } from '../../engine/retries.ts';
import type { ExposedClaim, FailureDomain } from './contract.ts';
import type { PointFacts } from './found-point.ts';
import { type FoundPoint, pathOf, toCandidate } from './found-point.ts';

/** From least to most resilient. */
const domains: readonly FailureDomain[] = ['storage', 'unknown', 'region', 'elsewhere'];

const lostWith = {
  storage: 'its only copies are on the same storage as the volume',
  region: "its only copies are in the cluster's region",
  unknown: 'the region of its only copies is unknown',
} as const;

/**
 * The PVCs with data that have no usable copy, or none that survives the loss of the cluster's storage or region.
 * Those without a copy come first. `points` must cover the whole cluster.
 */
export function exposedClaims(facts: PointFacts, points: readonly FoundPoint[]): readonly ExposedClaim[] {
  const byClaim = groupBy(points, ({ claim }) => claim);
  const exposed = claimsWithData(facts.standing.claims).flatMap((claim): ExposedClaim[] => {
    const path = pathOf(claim);
    const copies = byClaim.get(path) ?? [];
    // A copy that may belong to another PVC is no protection.
    const candidates = copies.map((copy) => ({ ...toCandidate(copy), domain: copy.domain }));
    const usable = [
      ...rankRestorePoints({ candidates }).filter(({ doubt }) => !doubt),
      ...listArchives(facts).flatMap((one) =>
        one.problem === null && isArchiveOf(one, claim) ? { domain: 'unknown' } : [],
      ),
    ];
    if (usable.length === 0) return [{ claim: path, domain: null, because: explainMissingCopy(claim, copies, facts) }];
    const best = domains.findLast((domain) => usable.some((point) => point.domain === domain)) ?? 'unknown';
    return best === 'elsewhere' ? [] : [{ claim: path, domain: best, because: lostWith[best] }];
  });
  return exposed.toSorted((one, other) => rankOf(one) - rankOf(other));
}

export function listArchives({ tools }: Pick<PointFacts, 'tools'>): readonly WalArchive[] {
  return (tools.kind === 'answer' && tools.answer.archives) || [];
}

/** A PVC that waits for its first consumer has no data. */
export function claimsWithData(claims: readonly ScopeClaim[]): readonly ScopeClaim[] {
  return claims.filter(({ phase, volume }) => volume !== null || phase === 'Lost');
}

function rankOf({ domain }: ExposedClaim): number {
  return domain === null ? -1 : domains.indexOf(domain);
}

/** Names the sources that could not be read, because they may have a copy. */
function explainMissingCopy({ namespace }: ScopeClaim, [newest]: readonly FoundPoint[], facts: PointFacts): string {
  const silent = listUnreadSources(facts).map(({ source }) => source);
  const unsure = silent.length === 0 ? '' : `; not read: ${silent.join(', ')}`;
  const { kasten } = facts;
  const inKasten =
    kasten.kind === 'answer' &&
    kasten.answer.points.some((point) => point.namespace === namespace && point.claims === undefined);
  const perhaps = inKasten ? '; it may be in the Kasten K10 restore points of its namespace' : '';
  const found =
    newest === undefined
      ? 'no tool has a copy of its volume'
      : `its newest copy, ${newest.name}, is not reliable: ${newest.because}`;
  return `${found}${perhaps}${unsure}`;
}

const offsiteSource = 'off-site copies';
const kastenSource = 'Kasten K10 restore points';

/** The sources that could not be read, with the reason. */
export function listUnreadSources({ locations, files, held, ebs, copies, kasten, tools, saved, offsite }: PointFacts) {
  const sources: Readonly<Record<string, ReadResult<unknown>>> = {
    'Velero storage locations': locations,
    'Velero file-system copies': files,
    VolumeSnapshots: held,
    'EBS snapshots': ebs,
    ...Object.fromEntries(copies.map(({ region, survey }) => [`EBS snapshots in ${region}`, survey])),
    [kastenSource]: kasten,
    'other backup tools': tools,
    ...(offsite !== undefined && { [offsiteSource]: offsite }),
  };
  const ill = tools.kind === 'answer' ? tools.answer.tools.find(({ tool }) => tool === 'kasten-k10') : undefined;
  return [
    ...Object.entries(sources).flatMap(([source, answer]) =>
      answer.kind === 'silence' ? [{ source, because: answer.because }] : [],
    ),
    ...Object.entries(saved).flatMap(([backup, volumes]) =>
      volumes === null
        ? [{ source: `the volumes of ${backup}`, because: 'Velero did not return the volume info' }]
        : [],
    ),
    ...(offsite?.kind === 'answer' ? offsite.answer.unread.map((because) => ({ source: offsiteSource, because })) : []),
    // K10 is installed but unhealthy, so its list is incomplete.
    ...(ill?.healthy === false ? [{ source: kastenSource, because: ill.detail }] : []),
  ];
}
