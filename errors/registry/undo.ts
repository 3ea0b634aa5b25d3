import { type CodeEntry, nothingToDo, refusal } from '../code-entry.ts';

/** Codes of the scenario `undo`. */
export const undoCodes = {
  'undo-impossible': refusal(
    'Nothing was changed. List the restore points with `rekindle backups -n NAMESPACE`, and restore one from before the recovery with `--as-of`.',
  ),
  'already-undone': nothingToDo('The PVCs already have their previous volumes, so nothing was changed.'),
} as const satisfies Readonly<Record<string, CodeEntry>>;
