/** With `asOf`, the same losses are recovered, from restore points at or before that time. */

import {
  describeAsOf,
  offerNextPoint,
  parseAsOf,
  refuseAsOf,
  selectAsOf,
} from '../../../contracts/restore-points/as-of.ts';
import { entryOf } from '../../../errors/codes.ts';
import { addWarnings, previewWithFacts } from '../../engine/preview-plan.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import { listEtcdSnapshots } from '../../shared/etcd/proxies.ts';
import { needsSnapshot } from '../etcd-restore/decide.ts';
import type { RestoreFacts } from '../etcd-restore/model.ts';
import { scenario as etcdRestore } from '../etcd-restore/workflow.ts';
import { type ChildSpec, previewChild } from './children.ts';
import type { ChildPreview } from './model.ts';

export async function previewChildAsOf(part: ChildSpec, asOf: string, context: ScenarioContext): Promise<ChildPreview> {
  const preview = async (timed: ChildSpec) => ({ part: timed, foreseen: await previewChild(timed, context) });
  switch (part.slug) {
    case 'node-replacement':
      return preview(part);
    case 'etcd-restore':
      return previewEtcdAsOf(part, asOf, context);
    case 'namespace-restore':
      return preview({ ...part, input: { ...part.input, asOf } });
    case 'volume-rebind': {
      // A candidate may be healthy, and volume-rebind would roll it back.
      const current = await preview(part);
      if (current.foreseen.kind === 'nothing-to-do') return current;
      return preview({ ...part, input: { ...part.input, asOf, withSiblings: false } });
    }
    case 'zone-evacuation':
      return {
        part,
        foreseen: {
          kind: 'refused',
          code: 'option-not-supported',
          message: `zone ${part.input.zone} is impaired, and an evacuation moves the newest data, which asOf excludes`,
          next: 'Re-run without `asOf` to evacuate the zone. Then run namespace-restore or volume-rebind with `asOf`.',
        },
      };
  }
}

/** A repair that keeps the quorum restores nothing, so only a plan that needs a snapshot depends on the time. */
async function previewEtcdAsOf(
  part: Extract<ChildSpec, { slug: 'etcd-restore' }>,
  asOf: string,
  context: ScenarioContext,
): Promise<ChildPreview> {
  const assessed: RestoreFacts[] = [];
  const current = await previewWithFacts(etcdRestore, part.input, context, (facts) => assessed.push(facts));
  const [facts] = assessed;
  if (facts === undefined || facts.etcd === null || !needsSnapshot(part.input, facts))
    return { part, foreseen: current };
  const { cluster } = part.input;
  const { region, bucket } = facts.controlPlane;
  const listed = bucket === null ? null : await listEtcdSnapshots({ region, bucket, cluster, around: parseAsOf(asOf) });
  const points = (listed?.records ?? []).map(({ key, takenAt }) => ({
    label: `s3://${bucket}/${key}`,
    dataAt: takenAt,
  }));
  const selection = selectAsOf(points, asOf);
  if (selection.chosen === null) {
    const { code, message, next = entryOf(code).next } = refuseAsOf(selection, asOf, `etcd of ${cluster}`);
    return { part, foreseen: { kind: 'refused', code, message, next } };
  }
  // A named snapshot also rules out a rebuild from a surviving member, whose data is newer.
  const timed = { ...part, input: { ...part.input, snapshot: selection.chosen.label } };
  const warnings = [describeAsOf(selection, asOf), ...offerNextPoint(selection, asOf)];
  return { part: timed, foreseen: addWarnings(await previewChild(timed, context), warnings) };
}
