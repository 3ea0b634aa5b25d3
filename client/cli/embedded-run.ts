/** Runs a recovery on a Temporal and a worker inside this process. */

import { approvalFor } from '../../config/approval.ts';
import type { Settings } from '../../config/settings.ts';
import { loadSettings } from '../../config/settings.ts';
import type { Slug } from '../../contracts/catalogue.ts';
import { catalogue } from '../../contracts/catalogue.ts';
import type { RecoveryInput } from '../../contracts/recovery/input.ts';
import { leftRunning } from '../../contracts/recovery/result.ts';
import { ownValue } from '../../lib/objects.ts';
import { formatTime } from '../../lib/text.ts';
import { readPayload } from '../../temporal/codec/tolerant-client.ts';
import type { Embedded } from '../../worker/embedded/main.ts';
import type { StartableScenario } from '../../workflows/scenarios/index.ts';
import { ClientError } from '../recoveries/client-error.ts';
import { type ListedRecovery, toListedRecovery, visibilityQuery } from '../recoveries/listed-recovery.ts';
import { Steering } from '../recoveries/steering.ts';
import { openSession, type Session, withSession } from '../session.ts';
import { awaitsOperator, type FollowOutcome, follow } from './follow.ts';
import { deadlineOf, embeddedLimits, type RecoveryOptions, type UnfinishedOptions } from './options.ts';
import { createScreen, describeNextStep, exitCode, printDryRunPlan, withRunCommands } from './outcome.ts';
import { display, printJson, printStderr, printText, UsageError } from './output.ts';
import { createPainter, type Painter } from './painters.ts';
import { promptOperator } from './prompt.ts';
import { readRecovery } from './read-recovery.ts';
import { printable } from './render/format.ts';
import { renderResult } from './render/result.ts';

/** The exit code that shells report for Ctrl-C. */
const interruptedCode = 130;

export async function run(
  slug: string,
  options: RecoveryOptions & UnfinishedOptions,
  defaults: Partial<RecoveryInput> = {},
): Promise<void> {
  const configured = loadSettings();
  const { scenario, input } = readRecovery(slug, options, configured, defaults);
  refuseHostScenario(configured, scenario.slug, input);
  await refuseIfRunningElsewhere(configured, scenario.workflowId(input));
  const { openEmbedded } = await import('../../worker/embedded/main.ts');
  printStderr(embeddedLimits);
  if (catalogue[scenario.slug].exposesData?.(input))
    printStderr(
      'Without a Temporal service, nothing deletes the copy on time. Delete its namespace when you have finished.',
    );
  const embedded = await openEmbedded(configured, printStderr);
  try {
    await withSession((session) => recover(session, embedded, scenario, input, options), embedded.settings);
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    throw new ClientError(error.code, error.withoutService, { cause: error });
  } finally {
    await embedded.close();
  }
}

async function recover(
  { client, recoveries, settings }: Session,
  embedded: Embedded,
  scenario: StartableScenario,
  input: RecoveryInput,
  options: RecoveryOptions & UnfinishedOptions,
): Promise<void> {
  const workflowId = scenario.workflowId(input);
  const before = await findUnfinishedRun({ client, recoveries }, workflowId, { ...options, dryRun: input.dryRun });
  const { runId } = before ?? (await recoveries.start(scenario, input));
  const since = before?.startedAt.toISOString();
  printStderr(
    since === undefined
      ? `started ${workflowId}`
      : `resuming ${workflowId} with its original input (started ${formatTime(since)})`,
  );
  const interrupted = new AbortController();
  process.once('SIGINT', () => {
    printStderr(
      '\nstopping after the current step, within a minute. Press Ctrl-C again to stop now; the recovery can still be resumed.',
    );
    process.once('SIGINT', () => process.exit(interruptedCode));
  });
  await embedded.work();
  let broken: unknown = null;
  const stop = () => interrupted.abort();
  embedded.worked?.then(stop, (error: unknown) => {
    broken = error;
    stop();
  });
  const json = options.output === 'json';
  const screen = createScreen(json ? process.stderr : process.stdout);
  const prompts = process.stdin.isTTY && screen.size() !== null;
  let shown = createPainter({ ...screen, withCommands: false });
  const painter: Painter = {
    // The prompt prints the plan or the blocked step.
    paint: (progress) => (prompts && awaitsOperator(progress) ? undefined : shown.paint(withRunCommands(progress))),
    trouble: (message, error) => shown.trouble(error instanceof ClientError ? error.withoutService : message),
    finish: (progress) => shown.finish(withRunCommands(progress)),
  };
  const steering = new Steering(recoveries);
  const actor = input.requestedBy ?? settings.environment.actor;
  const { signal } = interrupted;
  const limits = { untilPerson: true, signal, deadline: deadlineOf(options.timeout) };
  let followed: FollowOutcome;
  do {
    // A redraw of the previous frame would erase the end of the plan.
    if (prompts) shown = createPainter({ ...screen, withCommands: false });
    // No run id: a recovery with a long history continues as a new run.
    followed = await follow(recoveries, workflowId, painter, undefined, limits);
  } while (
    followed.kind === 'left' &&
    followed.why === 'person' &&
    !signal.aborted &&
    followed.last !== null &&
    (await promptOperator(followed.last, { recoveries, steering }, actor, signal))
  );
  if (broken !== null) throw broken;
  if (followed.kind === 'left') {
    if (json) printJson({ workflowId, runId, result: null, left: signal.aborted ? 'interrupted' : followed.why });
    const policy = approvalFor(settings.inventory, input.cluster, scenario.slug);
    printStderr(
      signal.aborted || followed.why !== 'person'
        ? `\n${workflowId} was interrupted${signal.aborted ? '' : ' by --timeout'}\nnext: run the same command again to continue`
        : `\n${workflowId} waits for an operator\nnext: ${describeNextStep(followed.last?.standstill ?? null, policy)}`,
    );
    process.exitCode = signal.aborted ? interruptedCode : leftRunning[followed.why];
    return;
  }
  const result = withRunCommands(followed.result);
  process.exitCode = exitCode(result.status);
  if (json) return printJson({ workflowId, runId, result, report: await recoveries.report(workflowId) });
  // The last frame has shown the result.
  if (screen.size() !== null && !display.isVerbose) return;
  const last = withRunCommands(followed.last);
  if (display.isVerbose) printText(`\n${printable(withRunCommands(await recoveries.reportMarkdown(workflowId)))}`);
  else if (result.status === 'planned') printDryRunPlan(last, screen);
  const ended = last ?? { workflowId, recoveryId: runId, slug: scenario.slug, plan: null };
  printText(renderResult(printable(result), screen.style, printable(ended)).join('\n'));
}

/**
 * Throws UsageError for a scenario that needs host agents. They cannot reach the embedded Temporal, which listens on
 * loopback.
 */
export function refuseHostScenario({ inventory }: Pick<Settings, 'inventory'>, slug: Slug, input: RecoveryInput): void {
  if (ownValue(inventory.clusters, input.cluster)?.kind !== 'self-managed') return;
  const { layers = ['control-plane'] } = input as { readonly layers?: readonly string[] };
  const { needsHostAgents } = catalogue[slug];
  const controlPlane = needsHostAgents === 'for-control-plane' && layers.includes('control-plane');
  if (needsHostAgents !== 'always' && !controlPlane) return;
  const otherwise = controlPlane ? ', or exclude the control plane: "layers": ["nodes", "data", "applications"]' : '';
  throw new UsageError(
    `${slug} needs the agents on the control-plane hosts, which cannot connect to \`rekindle run\`. Use \`rekindle start\` with a Temporal service${otherwise}.`,
  );
}

/** Throws UsageError if the configured Temporal is running the same recovery, which the embedded one cannot detect. */
async function refuseIfRunningElsewhere(configured: Settings, workflowId: string): Promise<void> {
  const session = await openSession(configured, 1_500).catch(() => null);
  if (session === null) return; // no Temporal service, which is the normal case for `run`
  try {
    const { status } = await session.recoveries.describe(workflowId).catch(() => ({ status: 'unknown' }));
    if (status !== 'running') return;
    const { address } = configured.inventory.temporal;
    throw new UsageError(
      `${workflowId} is already running in Temporal at ${address}. Follow it: rekindle watch ${workflowId}`,
    );
  } finally {
    await session.close();
  }
}

/**
 * Returns the unfinished recovery `workflowId`, or null if it must be started. The worker would also continue all
 * other unfinished recoveries, perhaps days later, so this throws UsageError unless `--unfinished` says what to do
 * with them.
 */
export async function findUnfinishedRun(
  { client, recoveries }: Pick<Session, 'client' | 'recoveries'>,
  workflowId: string,
  { unfinished, dryRun = false }: UnfinishedOptions & { readonly dryRun?: boolean | undefined },
): Promise<ListedRecovery | null> {
  const others: ListedRecovery[] = [];
  for (const info of await recoveries.listExecutions(visibilityQuery({ running: true }), Infinity)) {
    if (info.workflowId !== workflowId && !info.parentExecution) others.push(toListedRecovery(info));
  }
  if (others.length > 0 && unfinished === undefined) {
    const named = others.map((one) => `  ${one.workflowId}, started ${formatTime(one.startedAt)}`);
    throw new UsageError(
      [
        '`rekindle run` has other unfinished recoveries; nothing was started:',
        ...named,
        'Pass --unfinished go-on to resume them, or --unfinished cancel to cancel them and roll back where possible.',
      ].join('\n'),
    );
  }
  const last = await recoveries.describe(workflowId).catch((error: unknown) => {
    if (error instanceof ClientError && error.code === 'unknown-recovery') return null;
    throw error;
  });
  const running = last?.status === 'running' ? last : null;
  // The run continues with its original input, so a dry run would otherwise continue a real recovery.
  if (running !== null && (await isDryRun(client, running)) !== dryRun) {
    const [kind, flag] = dryRun ? ['recovery', 'without'] : ['dry run', 'with'];
    throw new UsageError(
      `${workflowId} has an unfinished ${kind}; nothing was started. Finish it first: run the same command ${flag} --dry-run.`,
    );
  }
  if (unfinished === 'cancel') {
    for (const other of others) await client.workflow.getHandle(other.workflowId).cancel();
  }
  return running;
}

/** Reads the input from the first event, because no worker runs yet. */
async function isDryRun(client: Session['client'], { workflowId, runId }: ListedRecovery): Promise<boolean> {
  const { history } = await client.workflowService.getWorkflowExecutionHistory({
    namespace: client.options.namespace,
    execution: { workflowId, runId },
    maximumPageSize: 1,
  });
  const [input] = history?.events?.[0]?.workflowExecutionStartedEventAttributes?.input?.payloads ?? [];
  return input !== undefined && ((await readPayload(client, input)) as RecoveryInput | null)?.dryRun === true;
}
