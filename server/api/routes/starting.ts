import { subjectOfInput, unknownClusters } from '../../../client/recoveries/scenario-input.ts';
import { checkInput } from '../../../config/check-input.ts';
import { catalogue } from '../../../contracts/catalogue.ts';
import type { RecoveryInput } from '../../../contracts/recovery/input.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { type StartableScenario, scenarios } from '../../../workflows/scenarios/index.ts';
import { requireRole } from '../../auth/authorize.ts';
import type { Caller } from '../../auth/caller.ts';
import { type Operation, operation } from '../operation.ts';
import { startedRecovery } from '../response-schemas.ts';

const keyDescription =
  'A unique value for this request, such as a UUID. A retry with the same body starts nothing and returns the first response. ' +
  'The same key with a different body is rejected.';

/** One route per scenario. */
export const startOperations: readonly Operation[] = scenarios.map((scenario) =>
  operation({
    id: `start-${scenario.slug}`,
    method: 'POST',
    path: `/v1/recoveries/${scenario.slug}`,
    summary: scenario.summary,
    role: 'operator',
    headers: { 'idempotency-key': { required: true, description: keyDescription } },
    body: scenario.schema,
    status: 202,
    refusals: [409, 422],
    answers: startedRecovery,
    async handle({ starts, inventory }, { caller, body, headers }) {
      const key = parseIdempotencyKey(headers['idempotency-key']);
      const input = buildStartInput(scenario, body as RecoveryInput, caller, Object.keys(inventory.clusters));
      const role = catalogue[scenario.slug].exposesData?.(input) ? 'admin' : 'operator';
      requireRole(caller, role, subjectOfInput(scenario.slug, input), `start-${scenario.slug}`);
      const { repeated, ...started } = await starts.start(`${caller.issuer} ${caller.actor}`, key, scenario, input);
      return {
        body: started,
        workflowId: started.workflowId,
        headers: {
          location: `/v1/recoveries/${encodeURIComponent(started.workflowId)}`,
          ...(repeated && { 'idempotency-replayed': 'true' }),
        },
      };
    },
  }),
);

function parseIdempotencyKey(header: string | string[] | undefined): string {
  if (typeof header === 'string' && /^[\x21-\x7e]{1,255}$/.test(header)) return header;
  throw new RekindleError(
    'request-key-missing',
    `idempotency-key: got ${header === undefined || header === '' ? 'nothing' : 'an invalid value'}, expected 1 to 255 visible ASCII characters`,
  );
}

/** Sets the caller as the requester, and checks that the inventory has the named clusters. */
function buildStartInput(
  { slug, schema }: StartableScenario,
  given: RecoveryInput,
  { actor, account }: Caller,
  clusters: readonly string[],
): RecoveryInput {
  if (given.requestedBy !== undefined && given.requestedBy !== actor) {
    throw createInputError(
      slug,
      `requestedBy: got ${JSON.stringify(given.requestedBy)}, but the caller is ${actor}. Remove the field.`,
    );
  }
  for (const field of ['requestProof', 'requesterAccount'] as const) {
    if (given[field] !== undefined) throw createInputError(slug, `${field}: the server sets this field. Remove it.`);
  }
  const unknown = unknownClusters({ ...given }, clusters);
  if (unknown.length > 0) throw new RekindleError('unknown-cluster', unknown.join(' '));
  const requesterAccount = account && { issuer: account.issuer, subject: account.subject };
  const checked = checkInput(schema, { ...given, requestedBy: actor, ...(requesterAccount && { requesterAccount }) });
  if (!checked.ok) throw createInputError(slug, checked.message);
  return checked.input as unknown as RecoveryInput;
}

function createInputError(slug: string, message: string): RekindleError {
  return new RekindleError('invalid-input', `the input of ${slug} is not valid; nothing was started: ${message}`);
}
