import { flags } from '../../../engine/flags.ts';
import type { ScenarioContext } from '../../../engine/scenario.ts';
import { readManagedDatabase } from '../../../shared/operators/proxies.ts';
import { assess } from '../assess.ts';
import type { OperatorFacts, RebindRequest } from '../model.ts';
import { listRestorable, toMemberRequest } from './members.ts';

/** Adds the other members of the PVC's database, which are a source of data too. */
export async function assessWithOperator(request: RebindRequest, context: ScenarioContext): Promise<OperatorFacts> {
  const facts = await assess(request, context);
  const { resource, rebuildsMembers } = facts.cluster.operator ?? {};
  if (resource === undefined || !rebuildsMembers || !flags.rebuildsDatabaseMembers.isOn()) return facts;
  const { cluster, pvc } = request.input;
  const database = await readManagedDatabase({ cluster, region: request.settings.region, resource, pvc });
  if (database === null) return facts;
  const restores = await Promise.all(
    listRestorable(request.input, database).map(async (member) => ({
      claim: member.name,
      facts: await assess(toMemberRequest(request, database, member), context),
    })),
  );
  return { ...facts, database, restores };
}
