import { WorkflowExecutionAlreadyStartedError } from '@temporalio/common';
import {
  ChildWorkflowCancellationType,
  getExternalWorkflowHandle,
  ParentClosePolicy,
  startChild,
} from '@temporalio/workflow';
import {
  type Notice,
  type NotificationSettings,
  type NotificationsInput,
  notificationsWorkflowId,
  notificationsWorkflowType,
} from '../../../contracts/notifications/contract.ts';
import { noticeSignal } from '../../../contracts/notifications/messages.ts';

/**
 * Durably hands a notice to the recovery's notifications workflow. With `open` it starts that workflow, unless it
 * already runs, as after a reset.
 */
export async function handNotice(notice: Notice, settings: NotificationSettings, open: boolean): Promise<void> {
  const { workflowId, recoveryId } = notice.recovery;
  const id = notificationsWorkflowId({ recoveryId });
  const input: NotificationsInput = { recovery: { workflowId, recoveryId }, settings, first: notice };
  if (open) {
    try {
      await startChild(notificationsWorkflowType, {
        workflowId: id,
        args: [input],
        parentClosePolicy: ParentClosePolicy.ABANDON,
        cancellationType: ChildWorkflowCancellationType.ABANDON,
        staticSummary: `Notifications for ${workflowId}`,
      });
      return;
    } catch (error) {
      if (!(error instanceof WorkflowExecutionAlreadyStartedError)) throw error;
    }
  }
  await getExternalWorkflowHandle(id).signal(noticeSignal, notice);
}
