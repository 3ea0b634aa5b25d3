import type { InstalledTool } from '../../../activities/backup-tools/contract.ts';
import type { KastenPoint } from '../../../activities/kasten/contract.ts';
import { kastenKey } from '../../../contracts/restore-point-key.ts';
import { type Candidate, rankRestorePoints } from '../../../contracts/restore-points/select.ts';
import { formatTime } from '../../../lib/text.ts';
import type { PointFacts } from './found-point.ts';
import { type FoundPoint, noLocation } from './found-point.ts';

const mostNamed = 5;

/** Each K10 restore point is listed for its namespace, and again for each PVC that it is known to contain. */
export function kastenPoints({ kasten }: PointFacts): readonly FoundPoint[] {
  return (kasten.kind === 'answer' ? kasten.answer.points : []).flatMap((point) => {
    const keysOf = (claim: string | null) => (point.content === null ? [] : [kastenKey(point.content, claim)]);
    const whole = { ...pointOf(point), keys: keysOf(null) };
    const ofClaim = (claim: string) => ({
      ...whole,
      claim,
      isOwn: point.imported !== true,
      namespaces: [],
      sizeBytes: null,
      because: null,
      keys: keysOf(claim),
    });
    return [whole, ...(point.claims ?? []).map((name) => ofClaim(`${point.namespace}/${name}`))];
  });
}

function pointOf(point: KastenPoint): FoundPoint {
  const { namespace, name, exported, imported = false, takenAt, sizeBytes } = point;
  return {
    ...{ kind: 'k10-restore-point', name, maker: null, claim: null, namespaces: [namespace], takenAt, sizeBytes },
    // An export's location depends on its profile, and may be the cluster's region.
    ...{ ...noLocation, domain: exported || imported ? 'unknown' : 'storage' },
    ...{ usable: isUsablePoint(point), because: noteOn(point), certain: !imported, provedAt: null },
  };
}

export function isUsablePoint({ content, obstacle }: KastenPoint): boolean {
  return content !== null && obstacle === undefined;
}

/** Marks K10 as unhealthy if a policy is overdue. */
export function withLatePolicies(tools: readonly InstalledTool[], { kasten }: PointFacts): readonly InstalledTool[] {
  const late = (kasten.kind === 'answer' ? (kasten.answer.policies ?? []) : []).filter(
    ({ overdueSince }) => overdueSince !== null,
  );
  const named = late
    .slice(0, mostNamed)
    .map(({ name, overdueSince }) => `${name} since ${formatTime(overdueSince ?? '')}`)
    .join(', ');
  return tools.map((one) =>
    one.tool === 'kasten-k10' && late.length > 0
      ? { ...one, healthy: false, detail: `${one.detail}; ${late.length} overdue: ${named}` }
      : one,
  );
}

function noteOn({ content, listed, obstacle, imported }: KastenPoint): string {
  if (content === null) return 'K10 no longer has its content';
  if (obstacle !== undefined) return obstacle;
  if (imported) return 'it was imported from another cluster: namespace-restore uses it only if you specify its name';
  return listed
    ? 'namespace-restore can restore it with K10'
    : 'its RestorePoint was deleted: namespace-restore creates a new one for this content';
}

type ToolPoint = Pick<Candidate, 'doubt' | 'obstacle'> & { readonly at: number };

/** Between each tool's best restore point of a namespace. `at` is in milliseconds, and 0 if unknown. */
export function prefersVelero(velero: ToolPoint, kasten: ToolPoint): boolean {
  const candidates = Object.entries({ velero, 'kasten-k10': kasten }).map(([id, { at, ...flaws }]) => ({
    ...{ id, volume: null, backup: null, time: new Date(at).toISOString() },
    ...flaws,
  }));
  return rankRestorePoints({ candidates })[0]?.id === 'velero';
}
