import type { FailingObject } from '../../../activities/kubernetes/health/contract.ts';
import type { OverwrittenObjects, RecordedVolume, ReturnInput, UndoRecord } from '../../../activities/undo/contract.ts';
import type { SetHold } from '../../../activities/volume-sets/contract.ts';
import type { SecretStepState } from '../../shared/secrets/steps.ts';
import type { EbsPlanData, OperatorFacts, RebindRequest, RebindStepState } from '../volume-rebind/model.ts';

/** A PVC, assessed as a rebind of its old volume. */
export interface AssessedPvc {
  readonly recorded: RecordedVolume;
  readonly request: RebindRequest;
  readonly facts: OperatorFacts;
}

export interface UndoFacts {
  /** Null if the cluster has no report of the recovery. */
  readonly record: UndoRecord | null;
  readonly pvcs: readonly AssessedPvc[];
  readonly overwritten: OverwrittenObjects;
  /** Read only if objects return. */
  readonly failingBefore?: readonly FailingObject[];
}

/** PVCs that return together, while these workloads are stopped. */
export interface UndoSet {
  readonly pvcs: readonly EbsPlanData[];
  readonly holds: readonly SetHold[];
}

export interface UndoPlanData extends Omit<ReturnInput, 'recoveryId' | 'workflowId'> {
  readonly sets: readonly UndoSet[];
  /** What the undo leaves as it is, with the reason. */
  readonly notes: readonly string[];
}

export interface UndoStepState extends RebindStepState {
  /** In the order of `listSecretOwners`. */
  readonly secrets: readonly SecretStepState[];
}
