import type { Precondition } from '../../../contracts/recovery/plan.ts';
import { groupBy } from '../../../lib/objects.ts';
import { plural } from '../../../lib/text.ts';
import type { ExposedClaim } from '../../shared/restore-points/contract.ts';
import { claimsWithData, exposedClaims } from '../../shared/restore-points/exposed-claims.ts';
import { isUsablePoint } from '../../shared/restore-points/kasten-points.ts';
import { pointsOf } from '../../shared/restore-points/points.ts';
import { findCoveringBackups } from '../../shared/velero/coverage.ts';
import type { BackupFacts } from './model.ts';

/** Per precondition. `rekindle backups` lists all. */
const mostNamed = 20;

/** The protection of PVCs across all tools before the backup. Empty if the tools were not queried. */
export function copyConditions({ standing, copies, saved, health }: BackupFacts): readonly Precondition[] {
  if (standing === null || copies === undefined) return [];
  const locations = { kind: 'answer', answer: health.locations } as const;
  const facts = { ...copies, standing, saved, locations };
  const exposed = exposedClaims(facts, pointsOf(facts, []));
  const { length } = claimsWithData(standing.claims);
  const condition = (name: string, problem: string, lacking: readonly ExposedClaim[], fix: string): Precondition => {
    const named = lacking.slice(0, mostNamed).map(({ claim, because }) => `${claim} (${because})`);
    const description = named.length === 0 ? '' : `: ${named.join('; ')}`;
    const detail = `${length - lacking.length} of ${plural(length, 'PVC')}${description}`;
    return { name, problem, blocking: false, fix, met: lacking.length === 0, detail };
  };
  return [
    condition(
      'PVCs with a usable copy from any tool',
      'not all PVCs have a usable copy',
      exposed.filter(({ domain }) => domain === null),
      'Add the listed PVCs to a backup policy that takes snapshots or file system backups.',
    ),
    condition(
      "PVCs with a copy outside the cluster's region",
      "not all PVCs have a copy outside the cluster's region",
      exposed,
      'Add `copies` to the backup policy, or move the data to a backup bucket in another region.',
    ),
  ];
}

/** Which tool backs up the objects of each namespace. */
export function toolConditions({ standing, copies }: BackupFacts): readonly Precondition[] {
  if (standing === null || copies === undefined) return [];
  const { kasten } = copies;
  const byVelero = findCoveringBackups(standing);
  const points = kasten.kind === 'answer' ? kasten.answer.points : [];
  const byKasten = new Set(
    points.filter((point) => isUsablePoint(point) && !point.imported).map(({ namespace }) => namespace),
  );
  const toolsOf = (name: string) =>
    [byVelero.has(name) && 'Velero', byKasten.has(name) && 'Kasten K10'].filter(Boolean).join(' and ') || 'none';
  const groups = groupBy(standing.namespaces, toolsOf);
  const lines = [...groups].map(
    ([tools, names]) => `${tools} (${names.length}): ${names.slice(0, mostNamed).join(', ')}`,
  );
  const detail = [...lines, ...(kasten.kind === 'answer' ? [] : ['Kasten K10 could not be read'])].join('; ');
  return [
    {
      name: 'namespaces protected by a backup tool',
      problem: 'namespaces have no backup',
      blocking: false,
      fix: 'Add the namespaces listed under `none` to a Velero or Kasten K10 policy.',
      met: !groups.has('none'),
      detail,
    },
  ];
}
