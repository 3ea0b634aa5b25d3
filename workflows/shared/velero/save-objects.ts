import type { ListedObjectsInput, StoredList } from '../../../activities/restore/core/contract.ts';
import { describeHistory } from '../../engine/bucket-outage.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import { saveReplaced } from './proxies.ts';

/** The definitions are encrypted with the codec key, so no Secret value is readable in the history. */
export async function saveObjects(input: ListedObjectsInput, { bucketOutage }: ScenarioContext): Promise<StoredList> {
  for (;;) {
    const saved = await saveReplaced(input);
    if (saved.inline === undefined) return saved;
    const failure = { code: 'unavailable', message: saved.inline.reason } as const;
    if (await bucketOutage.accept(failure, 'keep the encrypted definitions in the workflow history')) {
      bucketOutage.record(
        `The previous definitions of the ${input.action ? 'updated' : 'deleted'} objects are in ${describeHistory()}, encrypted, as the result of the saveReplaced activity.`,
      );
      return saved;
    }
  }
}
