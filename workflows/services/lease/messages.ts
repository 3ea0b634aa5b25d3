import { defineQuery, defineUpdate } from '@temporalio/workflow';
import {
  type AcquireAnswer,
  type AcquireRequest,
  acquireUpdateName,
  type Holding,
  holdingsQueryName,
  releaseUpdateName,
} from '../../../contracts/lease/contract.ts';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';

export const acquireUpdate = defineUpdate<AcquireAnswer, [AcquireRequest]>(acquireUpdateName);
export const releaseUpdate = defineUpdate<void, [RecoveryIdentity]>(releaseUpdateName);
export const holdingsQuery = defineQuery<readonly Holding[]>(holdingsQueryName);
