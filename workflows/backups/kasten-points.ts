import type { KastenPoint } from '../../activities/kasten/contract.ts';
import type { PointFacts } from './facts.ts';
import { type FoundPoint, nowhere } from './found-point.ts';

/** Restore points of Kasten K10: of namespaces, with whatever its policies save of their volumes. Pure. */
export function kastenPoints({ kasten }: PointFacts): readonly FoundPoint[] {
  return kasten.kind === 'answer' ? kasten.answer.points.map(pointOf) : [];
}

function pointOf({ namespace, name, content, listed, exported, takenAt, sizeBytes }: KastenPoint): FoundPoint {
  return {
    ...{ kind: 'k10-restore-point', name, maker: null, claim: null, namespaces: [namespace], takenAt, sizeBytes },
    // An export lies where its profile says, which may be the region of the cluster.
    ...{ ...nowhere, domain: exported ? 'unknown' : 'storage' },
    ...{ usable: content !== null, because: noteOn(content, listed), certain: true, provedAt: null },
  };
}

function noteOn(content: string | null, listed: boolean): string {
  if (content === null) return 'K10 no longer has its content';
  return listed
    ? 'namespace-restore has K10 restore it'
    : 'its RestorePoint is gone: namespace-restore makes one for this content';
}
