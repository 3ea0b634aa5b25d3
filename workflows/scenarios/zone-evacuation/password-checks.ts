/** An evacuation learns only while it runs which databases get an older snapshot. So it reverts no Secret, and reports changed passwords. */

import type { Finding } from '../../../contracts/recovery/result.ts';
import { groupBy } from '../../../lib/objects.ts';
import { formatList } from '../../../lib/text.ts';
import { flags } from '../../engine/flags.ts';
import { tryRead } from '../../engine/retries.ts';
import type { Check, ScenarioContext } from '../../engine/scenario.ts';
import { nameSecret } from '../../shared/secrets/describe.ts';
import { findChangedSecrets } from '../../shared/secrets/proxies.ts';
import { passwordAdvice } from '../../shared/secrets/verify.ts';
import { readVeleroSettings } from '../../shared/velero/proxies.ts';
import type { Restore } from './sets.ts';

export function listPasswordChecks(cluster: string, restores: readonly Restore[], context: ScenarioContext): Check[] {
  const older = restores.filter(({ isFresh, move }) => !isFresh && move.isDatabase);
  return [...groupBy(older, ({ move }) => move.namespace)].map(([namespace, own]) => {
    const about = { claim: 'restored', target: `Secrets in namespace ${namespace}`, source: 'LIST secrets' } as const;
    return { ...about, run: async () => ({ ...about, ...(await checkPasswords(cluster, namespace, own, context)) }) };
  });
}

async function checkPasswords(
  cluster: string,
  namespace: string,
  restores: readonly Restore[],
  { recoveryId, workflowId, settings }: ScenarioContext,
): Promise<Finding> {
  if (!flags.evacuationChecksPasswords.isOn()) return { notes: [] };
  const read = await tryRead(async () =>
    findChangedSecrets({
      cluster,
      recoveryId,
      workflowId,
      veleroNamespace: (await readVeleroSettings({ cluster })).veleroNamespace,
      lists: { region: settings.region, bucket: settings.artefactBucket },
      namespace,
      pvcs: restores.map(({ move }) => move.name),
      exempt: [],
      dataAt: Math.min(...restores.map(({ snapshot }) => Date.parse(snapshot.startedAt))),
      changedSecrets: 'keep',
    }),
  );
  if (read.kind !== 'answer')
    return { notes: [`The Secrets in namespace ${namespace} were not checked for changed passwords: ${read.because}`] };
  const changed = read.answer?.changed.filter(({ hasPassword }) => hasPassword) ?? [];
  if (changed.length === 0) return { notes: [] };
  const detail = `${formatList(changed.map(nameSecret))} was written after the restored snapshot, so the database may not accept it`;
  return { outcome: 'unknown', detail, next: passwordAdvice };
}
