/** Separate from `contract.ts`, so that the library types do not depend on the Temporal SDK. */
import { defineSignal } from '../define-message.ts';
import type { Delivered, Notice } from './contract.ts';

/** Sent to the notifications workflow. */
export const noticeSignal = defineSignal<[Notice]>('notice');
export const deliveredSignal = defineSignal<[Delivered]>('delivered');
