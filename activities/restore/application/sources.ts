import type { KubernetesPort } from '../../kubernetes/api/port.ts';
import type { BackupObject } from '../../velero/api/objects.ts';
import type { PlannedObject, SurveyInput } from '../core/contract.ts';
import type { LiveKinds } from '../core/live-kinds.ts';
import type { SavedObject, SavedOf } from '../core/saved-objects.ts';
import type { SavedRelease } from './helm-releases.ts';

/** What is known once the selected objects are planned. */
export interface ApplicationSources {
  readonly input: SurveyInput;
  readonly cluster: KubernetesPort;
  readonly live: LiveKinds;
  readonly backup: BackupObject;
  /** The whole backup. */
  readonly saved: readonly SavedObject[];
  readonly savedOf: SavedOf;
  readonly selected: readonly SavedObject[];
  readonly planned: readonly PlannedObject[];
  /** The selected objects that are new to the cluster. One that exists may have lost a binding on purpose. */
  readonly restored: readonly SavedObject[];
  readonly releases: readonly SavedRelease[];
  /** Renamed namespaces whose original is in the same cluster. */
  readonly copied: readonly string[];
  readonly isDrill: boolean;
  holdsBack(saved: SavedObject): boolean;
}
