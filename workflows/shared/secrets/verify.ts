import type { ChangedSecret } from '../../../activities/restore/core/contract.ts';
import type { SavedSecretsInput } from '../../../activities/restore/secrets/contract.ts';
import type { Judgement } from '../../../contracts/recovery/result.ts';
import { describeObject, formatList, plural } from '../../../lib/text.ts';
import { type Check, listNoteChecks, type ScenarioContext } from '../../engine/scenario.ts';
import { describeChange, mayLockOut, nameSecret } from './describe.ts';
import { findUnrevertedSecrets } from './proxies.ts';
import { buildSecretsInput, type SecretStepState, type SecretWork } from './steps.ts';

export const passwordAdvice =
  "Log in to the database with the Secret's passwords. Set each one that it rejects, for example with ALTER USER.";

/** The Secrets are read after `waitForPods`, because a resumed GitOps controller may overwrite one meanwhile. */
export function listSecretChecks(
  work: SecretWork,
  { secretReaders = [] }: SecretStepState,
  context: ScenarioContext,
  waitForPods?: () => Promise<unknown>,
): Check[] {
  const { secrets: plan } = work;
  if (plan === undefined) return [];
  const input = buildSecretsInput(work, context);
  return [
    ...(input === null
      ? []
      : [createCheck('the Secrets of the restored data', () => checkReverted(input, waitForPods))]),
    ...secretReaders.filter(({ remaining }) => remaining.length > 0).map(createStaleCheck),
    ...plan.changed.filter((one) => mayLockOut(one, plan)).map(createLockOutCheck),
    ...listNoteChecks(plan.changed.filter((one) => !mayLockOut(one, plan)).map(describeOutcome)),
  ];
}

function createCheck(target: string, evaluate: () => Promise<Judgement> | Judgement): Check {
  const about = { claim: 'restored', target, source: 'LIST secrets, pods; the backup' } as const;
  return { ...about, run: async () => ({ ...about, ...(await evaluate()) }) };
}

async function checkReverted(input: SavedSecretsInput, waitForPods?: () => Promise<unknown>): Promise<Judgement> {
  await waitForPods?.();
  const unreverted = await findUnrevertedSecrets(input);
  if (unreverted.length === 0) return { outcome: 'proved', detail: `they have the values of backup ${input.backup}` };
  return {
    outcome: 'disproved',
    detail: `Secret ${formatList(unreverted)} does not have the values of backup ${input.backup}`,
    next: `A controller may have overwritten it. Set the values from \`velero backup download ${input.backup}\` in its source, and restart the pods that read it.`,
  };
}

function createStaleCheck({
  reader,
  remaining,
  problem,
}: NonNullable<SecretStepState['secretReaders']>[number]): Check {
  const isBare = reader.kind === 'Pod';
  const cause = problem ?? (isBare ? 'it has no controller, so it was not restarted' : 'the restart was skipped');
  return createCheck(describeObject(reader), () => ({
    outcome: 'disproved',
    detail: `${plural(remaining.length, 'pod')} may still use the replaced ${formatList(reader.reads)}: ${cause}`,
    next: isBare
      ? 'Recreate the pod.'
      : `Restart the remaining pods with \`kubectl -n ${reader.namespace} delete pod\`.`,
  }));
}

function createLockOutCheck(secret: ChangedSecret): Check {
  return createCheck(`Secret ${secret.namespace}/${secret.name}`, () => ({
    outcome: 'unknown',
    detail: describeChange(secret),
    next: passwordAdvice,
  }));
}

function describeOutcome(secret: ChangedSecret): string {
  if (secret.obstacle !== undefined) return describeChange(secret);
  return `A deploy can overwrite the reverted ${nameSecret(secret)}. If Helm values or Git have its later values, revert them there too`;
}
