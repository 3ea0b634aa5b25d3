import { quote } from '../../lib/shell-quote.ts';

/** A recovery that a result advises. `input` is complete, so a client can start it as it is. */
export interface NextAction {
  readonly scenario: string;
  readonly input: { readonly cluster: string; readonly [field: string]: unknown };
}

/** What to do next: `next` for people, and `nextActions` for tools if that is to start a recovery. */
export interface Advice {
  readonly next: string;
  readonly nextActions?: readonly NextAction[];
}

/** Keeps a result small when many objects fail. */
const maxNextActions = 20;

/** `rekindle run` takes the same arguments, and prints the command with its own name. */
export function formatStartCommand({ scenario, input: { cluster, ...fields } }: NextAction): string {
  const option = Object.keys(fields).length === 0 ? '' : ` --input ${quote(JSON.stringify(fields))}`;
  return `${formatCommandPrefix('start', scenario)}${quote(cluster)}${option}`;
}

/** The command up to the name of the cluster. */
export function formatCommandPrefix(verb: 'start' | 'run', scenario: string): string {
  return `rekindle ${verb} ${scenario} --cluster `;
}

/** `describe` words the advice around the command. */
export function adviseRecovery(
  scenario: string,
  input: NextAction['input'],
  describe: (command: string) => string,
): Required<Advice> {
  const action = { scenario, input };
  return { next: describe(formatStartCommand(action)), nextActions: [action] };
}

/** The distinct actions of all the advice, as a field that is absent if there are none. */
export function mergeNextActions(all: readonly Pick<Advice, 'nextActions'>[]): Pick<Advice, 'nextActions'> {
  const distinct = new Map(all.flatMap(({ nextActions = [] }) => nextActions).map((one) => [JSON.stringify(one), one]));
  return distinct.size === 0 ? {} : { nextActions: [...distinct.values()].slice(0, maxNextActions) };
}

/** The distinct actions. The list is never cut, because that could separate the PVCs of a pod. */
export function mergeUndo(all: readonly { readonly undo?: readonly NextAction[] }[]): {
  readonly undo?: readonly NextAction[];
} {
  const distinct = new Map(all.flatMap(({ undo = [] }) => undo).map((one) => [JSON.stringify(one), one]));
  return distinct.size === 0 ? {} : { undo: [...distinct.values()] };
}

/** They describe one run, and not what it recovers. */
const runFields: readonly string[] = [
  'dryRun',
  'approval',
  'planHash',
  'requestedBy',
  'requestProof',
  'requesterAccount',
  'discardCheckpoint',
];

/** Changes to an input. `undefined` removes a field. */
export type InputChanges = Readonly<Record<string, unknown>>;

/** The same recovery with other options. They may give up data, so it asks for approval whatever the policy is. */
export function createRerun(scenario: string, input: { readonly cluster: string }, changes: InputChanges): NextAction {
  const fields = Object.entries({ ...input, ...changes }).filter(
    ([name, value]) => value !== undefined && !runFields.includes(name),
  );
  return { scenario, input: { cluster: input.cluster, ...Object.fromEntries(fields), approval: 'required' } };
}
