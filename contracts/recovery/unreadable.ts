/**
 * Why a run cannot be read or cannot continue.
 * - `codec-key-missing`      a payload is encrypted with a key that this process or the worker does not have
 * - `codec-payload-damaged`  a payload does not decrypt with the key that it names, or is malformed
 * - `format-unsupported`     a newer release wrote a payload or the run's state
 * - `nondeterminism`         the history does not replay on the worker's release
 * - `workflow-task-failed`   the workflow task keeps failing for another reason
 */
export const unreadableCauses = [
  'codec-key-missing',
  'codec-payload-damaged',
  'format-unsupported',
  'nondeterminism',
  'workflow-task-failed',
] as const;

export type UnreadableCause = (typeof unreadableCauses)[number];

const codecCauses = ['codec-key-missing', 'codec-payload-damaged', 'format-unsupported'] as const;

/** Whether this is the code of an error that the payload codec throws. Each such code is a cause of its own. */
export function isCodecCause(code: unknown): code is (typeof codecCauses)[number] {
  return codecCauses.some((cause) => cause === code);
}

export interface Unreadable {
  readonly cause: UnreadableCause;
  /** One line for an operator, without a final period. */
  readonly detail: string;
}

const remedies: Readonly<Record<UnreadableCause, string>> = {
  'codec-key-missing': 'Add the key to the codec key file of every worker and client, and restart the workers',
  'codec-payload-damaged': 'Check that every worker and client has the same key under that id, and the same release',
  'format-unsupported': 'Upgrade every worker and client to the release that wrote it (docs/formats.md)',
  nondeterminism: 'Run a worker of the release that started the run (docs/upgrading.md)',
  'workflow-task-failed': 'Fix the error that the worker logs for this workflow id',
};

/** What an operator can do about the run. */
export function adviceFor(...run: Parameters<typeof listAdvice>): string {
  return listAdvice(...run).join(' ');
}

export function listAdvice(
  workflowId: string,
  { cause }: Unreadable,
  running: boolean,
): [remedy: string, termination?: string] {
  const remedy = `${remedies[cause]}.`;
  return running ? [remedy, `Or end the run without rollback: ${terminateCommand(workflowId)}`] : [remedy];
}

export function terminateCommand(workflowId: string): string {
  return `rekindle terminate ${workflowId} --reason <why>`;
}
