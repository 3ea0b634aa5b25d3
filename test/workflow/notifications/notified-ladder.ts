import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { z } from 'zod';
import { createNotificationActivities } from '../../../activities/notifications/activities.ts';
import { outbox } from '../../../activities/notifications/client.ts';
import type { NotificationRequest } from '../../../activities/notifications/contract.ts';
import { notificationInputs } from '../../../activities/notifications/contract.ts';
import { withCheckedInputs } from '../../../activities/runtime/checked-inputs.ts';
import { notificationsSchema } from '../../../config/schema/notifications.ts';
import type { Escalation } from '../../../contracts/notifications/contract.ts';
import { LadderWorld } from '../engine/ladder-run.ts';

type Written = z.input<typeof notificationsSchema>;

/** A ladder whose recoveries tell people, through the real activities. Secrets lie in files of its own, named after what they hold. */
export class NotifiedLadder extends LadderWorld {
  readonly #folder = mkdtempSync(join(tmpdir(), 'rekindle-notified-'));
  #inventory: z.output<typeof notificationsSchema> | undefined;

  secret(name: string, value: string): { file: string } {
    const file = join(this.#folder, name);
    writeFileSync(file, value, { mode: 0o600 });
    return { file };
  }

  tell(notifications: Written, escalation: readonly Escalation[] = []): void {
    this.#inventory = notificationsSchema.parse(notifications);
    this.notifications = {
      channels: this.#inventory.channels.map(({ name, on }) => ({ name, on })),
      escalation,
    };
  }

  override activities() {
    const sending = createNotificationActivities({ notifications: this.#inventory, outbox });
    const { sendNotification } = withCheckedInputs(sending, notificationInputs);
    return {
      ...super.activities(),
      // Without the mark of the run, which workers take off.
      sendNotification: (request: NotificationRequest) => sendNotification(request),
      endedHolders: async () => [],
    };
  }

  remove(): void {
    rmSync(this.#folder, { recursive: true });
  }
}
