import { type CodeEntry, nothingToDo, refusal } from '../code-entry.ts';

/** Codes of the scenario `undo`. */
export const undoCodes = {
  'undo-impossible': refusal(
    'Nothing was changed. To restore a backup from before that recovery, run `rekindle recover namespace NAME --as-of TIME`.',
  ),
  'already-undone': nothingToDo('The PVCs already have their previous volumes, so nothing was changed.'),
} as const satisfies Readonly<Record<string, CodeEntry>>;
