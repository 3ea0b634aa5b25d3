import { isCancellation } from '@temporalio/workflow';
import type { KastenSurvey } from '../../../../activities/kasten/contract.ts';
import type { Admitted } from '../../../../contracts/recovery/input.ts';
import { normalizeAsOf } from '../../../../contracts/restore-points/as-of.ts';
import { failureFacts } from '../../../engine/failure.ts';
import type { ScenarioContext } from '../../../engine/scenario.ts';
import { surveyUntilSettled } from '../../../shared/velero/proxies.ts';
import { assess } from '../assess.ts';
import type { NamespaceRestoreInput } from '../contract.ts';
import { surveyKastenRestore } from '../kasten/proxies.ts';
import type { RestoreFacts, ToolFacts } from '../model.ts';
import { findKastenOnlyOptions, findVeleroOnlyOptions } from './choose.ts';

/** Queries the tools that the input allows. A backup name that both tools know refers to Velero's. */
export async function assessTools(
  admitted: Admitted<NamespaceRestoreInput>,
  context: ScenarioContext,
): Promise<ToolFacts> {
  const { input } = admitted;
  const fitsKasten = findVeleroOnlyOptions(input) === null;
  if (findKastenOnlyOptions(input) !== null) return fitsKasten ? { kasten: await assessKasten(admitted, context) } : {};
  const latest = (input.backup ?? 'latest') === 'latest';
  // K10 is queried even if an option excludes it, so that the plan can name its newer restore points.
  const mayAsk = input.tool === undefined && input.namespaces !== undefined;
  let velero: RestoreFacts;
  try {
    velero = await assess(admitted, context);
  } catch (error) {
    if (isCancellation(error) || !fitsKasten || !mayAsk) throw error;
    const kasten = await assessKasten(admitted, context);
    if (kasten.kind !== 'planned') throw error;
    return { kasten, veleroFailure: failureFacts(error).message };
  }
  if ((!latest && velero.found.backup !== null) || !mayAsk) return { velero };
  return { velero, kasten: await assessKasten(admitted, context) };
}

function assessKasten(
  { input, settings }: Admitted<NamespaceRestoreInput>,
  context: ScenarioContext,
): Promise<KastenSurvey> {
  const {
    cluster,
    backup = 'latest',
    asOf,
    namespaces = [],
    resources = null,
    selector = null,
    namespaceMapping = {},
    profile = null,
  } = input;
  const { recoveryId, workflowId } = context;
  const lists = { region: settings.region, bucket: settings.artefactBucket };
  const wanted = {
    cluster,
    backup,
    namespaces,
    resources,
    selector,
    namespaceMapping,
    profile,
    ...(asOf !== undefined && { asOf: normalizeAsOf(asOf) }),
  };
  return surveyUntilSettled(() => surveyKastenRestore({ ...wanted, lists, recoveryId, workflowId }), context);
}
