import { randomUUID } from 'node:crypto';
import { Context } from '@temporalio/activity';
import { ApplicationFailure, Client, Connection, type WorkflowHandle } from '@temporalio/client';
import { NativeConnection, Worker, type WorkflowBundle } from '@temporalio/worker';
import { beforeAll, describe, expect, inject, it } from 'vitest';
import type { LocatedCheck, LocatedChecks } from '../../../activities/databases/contract.ts';
import type { PauseInput } from '../../../activities/kubernetes/workloads/contract.ts';
import type {
  AppliedChunk,
  ApplyInput,
  Readiness,
  RestoreSurvey,
  RollbackInput,
  VerificationResult,
} from '../../../activities/restore/core/contract.ts';
import type { VeleroHealth } from '../../../activities/velero/api/contract.ts';
import type { Progress } from '../../../contracts/recovery/progress.ts';
import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import { withDirectActivities } from '../../../worker/direct/activities.ts';
import { authenticityInterceptor } from '../../../worker/interceptors/authenticity.ts';
import { health } from '../../unit/workflows/scenarios/cluster-backup/facts.ts';
import { bundledWorkflows } from '../../worlds/bundled-workflows.ts';
import { checkOutcome } from '../../worlds/passing-outcome.ts';
import { progressUntil } from '../../worlds/recovery-in-namespace.ts';
import { nightlyBackup } from '../../worlds/restores/nightly-backup.ts';
import { surveyOf } from '../../worlds/restores/restore-survey.ts';
import { LadderWorld } from '../engine/ladder-run.ts';

let bundle: WorkflowBundle;

beforeAll(async () => {
  bundle = await bundledWorkflows(new URL('./velero-workflows.ts', import.meta.url));
});

const judgement: VerificationResult = {
  ...{ restored: 2, asSaved: 0, left: 1, failed: 0, failures: [], otherMessages: [], list: null },
};
const settled: Readiness = {
  claims: { bound: 1, missing: [] },
  workloads: { ready: 1, missing: [], idle: [], idleCount: 0 },
  filledClaims: ['production/data-db-0'],
};

const database: LocatedCheck = {
  ...{ name: 'postgresql data-db-0', declared: false, kind: 'postgresql', namespace: 'production', pod: 'db-0' },
  ...{ container: 'main', port: null, claims: ['data-db-0'], because: null, tolerancePercent: 0 },
};

interface Answers {
  readonly settings?: object;
  readonly health?: VeleroHealth;
  readonly survey?: Partial<RestoreSurvey>;
  readonly located?: LocatedChecks;
  readonly activities?: Readonly<Record<string, (input: never) => Promise<unknown>>>;
  /** Given the run as soon as it has begun. */
  readonly begun?: (run: WorkflowHandle) => void;
}

/** The restore of a namespace with a claim and a workload, by activities that answer as they are told. */
async function restored(answers: Answers, workflowType = 'namespaceRestore'): Promise<RecoveryResult> {
  const address = inject('temporalAddress');
  const connection = await Connection.connect({ address });
  const native = await NativeConnection.connect({ address });
  const taskQueue = `restores-${randomUUID()}`;
  const { admitRecovery, acquireScopes, releaseScopes, saveReport } = new LadderWorld().activities();
  const survey = surveyOf({ create: 2, leave: 1 }, { claimsWithData: 1, ...answers.survey });
  const worker = await Worker.create({
    connection: native,
    taskQueue,
    workflowBundle: bundle,
    interceptors: { activity: [authenticityInterceptor(false)] },
    activities: withDirectActivities({
      checkOutcome,
      admitRecovery: async (asked: { input: object }) => {
        const admitted = await admitRecovery({ input: { rungs: ['any'], ...asked.input } as never });
        return { ...admitted, settings: { ...admitted.settings, ...answers.settings } };
      },
      ...{ acquireScopes, releaseScopes, saveReport },
      readVeleroSettings: async () => ({ veleroNamespace: 'velero', criticalNamespaces: [] }),
      readBackupPolicy: async () => ({ name: 'default', veleroNamespace: 'velero', namespaces: null }),
      readVeleroHealth: async () => answers.health ?? health,
      findBackup: async () => ({ backup: nightlyBackup, others: [], lacks: null, olderHoldsMore: false }),
      surveyRestore: async () => survey,
      surveyKastenRestore: async () => ({ kind: 'refused', code: 'kasten-not-installed', message: '', passedOver: [] }),
      createRestore: async () => ({ uid: 'u', alreadyThere: false }),
      watchRestore: async () => ({ phase: 'Completed', standing: 'ended', itemsRestored: 2, errors: 0, warnings: 0 }),
      judgeRestored: async () => judgement,
      waitRestoredReady: async () => settled,
      locateChecks: async () => answers.located ?? { checks: [database], unchecked: [] },
      findBaseline: async () => ({ baseline: null, skipped: [] }),
      runCheck: async () => ({
        server: 'PostgreSQL 16',
        findings: [{ question: 'accepts-connections', outcome: 'proved', detail: 'it answers', decides: true }],
        figures: {},
      }),
      ...answers.activities,
    }),
  });
  try {
    const input = { cluster: 'prod', backup: 'latest', namespaces: ['production'], approval: 'automatic' };
    return await worker.runUntil(async () => {
      const client = new Client({ connection });
      const options = { taskQueue, workflowId: `${workflowType}/${randomUUID()}`, args: [input] };
      const run = await client.workflow.start(workflowType, options);
      answers.begun?.(run);
      return (await run.result()) as RecoveryResult;
    });
  } finally {
    await native.close();
    await connection.close();
  }
}

it('a restore whose data was asked about is recovered', async () => {
  expect(await restored({})).toMatchObject({ status: 'recovered' });
});

describe('a PVC to which no data check applies', () => {
  const why = 'pod web-0 mounts it, but runs no supported database';
  const located = { checks: [], unchecked: [{ claim: 'production/data-db-0', why }] };

  it('gives a note', async () => {
    expect(await restored({ located })).toMatchObject({
      status: 'recovered',
      notes: [expect.stringContaining('PVC production/data-db-0 were not checked')],
    });
  });

  it.each([
    ['the inventory requires a check', { located, settings: { requireDataChecks: ['production'] } }],
    ['its database may be beyond the limit of checks', { located: { ...located, isTruncated: true } }],
  ])('makes the result partial if %s', async (_title, answers) => {
    expect(await restored(answers)).toMatchObject({
      status: 'partial',
      problems: [{ message: expect.stringContaining(why), next: expect.stringContaining('consistencyChecks') }],
    });
  });
});

describe('the outcome check', () => {
  const problem = {
    target: 'Deployment production/web',
    type: 'not-ready',
    cause: '0 of 2 replicas',
    next: 'Run this.',
  };
  const failing = { checkOutcome: async () => ({ ...(await checkOutcome()), problems: [problem], problemCount: 3 }) };
  const partial = {
    status: 'partial',
    problems: [{ target: problem.target, message: expect.stringMatching(/0 of 2.*2 more/), next: problem.next }],
  };

  it('makes a restore partial if a workload that the plan did not touch is down', async () => {
    expect(await restored({ activities: failing })).toMatchObject(partial);
  });

  it('also runs if nothing is missing', async () => {
    const survey = surveyOf({ same: 2 });
    expect(await restored({ survey })).toMatchObject({ status: 'nothing-to-do' });
    expect(await restored({ survey, activities: failing })).toMatchObject(partial);
  });

  it('is not a success if it cannot run', async () => {
    const broken = async () => Promise.reject(ApplicationFailure.nonRetryable('no token', 'forbidden'));
    expect(await restored({ activities: { checkOutcome: broken } })).toMatchObject({
      status: 'partial',
      problems: [{ message: expect.stringContaining('could not be checked: forbidden') }],
    });
  });
});

it.each(['namespaceRestore', 'clusterBackup'])('%s in a cluster without Velero is refused by name', async (type) => {
  const absent = 'it serves no ServerStatusRequest of velero.io/v1';
  expect(await restored({ health: { server: null, locations: [], absent } }, type)).toMatchObject({
    status: 'refused',
    reason: 'velero-not-installed',
    message: expect.stringContaining(absent),
    next: expect.stringContaining('velero install'),
  });
});

it('a GitOps pause that is reverted is shown while Velero restores, and makes the result partial', async () => {
  const reconcilers = [{ kind: 'Application', namespace: 'argocd', name: 'shop' } as const];
  const finding = 'Application argocd/shop is no longer paused: it was changed by field manager "appset"';
  const terminated = { recoveryId: 'terminated', workflowId: 'earlier' };
  const resumedFor: string[] = [];
  let run: WorkflowHandle | undefined;
  const activities = {
    pauseReconcilers: async () => ['Application argocd/shop'],
    findRevertedPauses: async () => finding,
    watchRestore: async () => {
      const context = Context.current();
      const beats = setInterval(() => context.heartbeat(), 200);
      const isShown = ({ steps }: Progress) =>
        steps.some((step) => step.state === 'running' && step.detail === finding);
      await progressUntil(run ?? expect.unreachable('no run'), 'the finding', isShown).finally(() =>
        clearInterval(beats),
      );
      return { phase: 'Completed', standing: 'ended', itemsRestored: 2, errors: 0, warnings: 0 };
    },
    resumeReconcilers: async ({ recoveryId }: PauseInput) => {
      resumedFor.push(recoveryId);
      return { states: [], otherHolders: resumedFor.includes(terminated.recoveryId) ? [] : [terminated] };
    },
    endedHolders: async () => [terminated],
  };
  const begun = (started: WorkflowHandle) => {
    run = started;
  };
  const survey = { gitOps: { reconcilers, unpaused: [], externalManagers: [] } };
  expect(await restored({ survey, activities, begun })).toMatchObject({
    status: 'partial',
    problems: [{ message: expect.stringContaining(finding) }],
  });
  expect(resumedFor).toContain(terminated.recoveryId);
});

describe('what is restored directly', () => {
  const engines = { direct: 4_500, velero: 0, whole: null, kinds: [], owned: 1 };
  const listOf = (from: number) => ({ bucket: 'artefacts', key: `applied-${from}`, sha256: 'a', objects: 1 });
  const applied = (from: number, done: number): AppliedChunk => ({
    ...{ done, created: done, changed: 0, there: 0, left: 0, failed: 0, list: listOf(from) },
  });

  it('comes in parts, each once, and then gets its owners', async () => {
    const calls: string[] = [];
    const activities = {
      applyObjects: async ({ from, count }: ApplyInput) => {
        calls.push(`${from} ${count}`);
        return applied(from, count);
      },
      linkOwners: async () => {
        calls.push('owners');
        return 'done';
      },
    };
    expect(await restored({ survey: { engines }, activities })).toMatchObject({ status: 'recovered' });
    expect(calls).toEqual(['0 2000', '2000 2000', '4000 500', 'owners']);
  });

  it('is given back by a worker that is shut down, and goes on with another one', async () => {
    const calls: number[] = [];
    const activities = {
      applyObjects: async ({ from, count }: ApplyInput) => {
        calls.push(from);
        return applied(from, calls.length === 2 ? 100 : count);
      },
      linkOwners: async () => 'done',
    };
    expect(await restored({ survey: { engines }, activities })).toMatchObject({ status: 'recovered' });
    expect(calls).toEqual([0, 2_000, 2_000, 4_000]);
  });

  it('ends at a cancel with what is done by then, and all of that is taken back', async () => {
    let run: WorkflowHandle | undefined;
    let takenBack: RollbackInput | undefined;
    const activities = {
      applyObjects: async ({ from, count }: ApplyInput) => {
        if (from === 0) return applied(from, count);
        await run?.cancel();
        const beats = setInterval(() => Context.current().heartbeat(), 200);
        await Context.current().cancelled.catch(() => clearInterval(beats));
        return applied(from, 7);
      },
      takeBackCreated: async (input: RollbackInput) => {
        takenBack = input;
        return { removed: 2_007, left: 0, samples: [], volumes: [], silences: [], list: null };
      },
    };
    const begun = (started: WorkflowHandle) => {
      run = started;
    };
    const result = await restored({ survey: { engines }, activities, begun });
    expect(result).toMatchObject({ status: 'cancelled', undone: [expect.stringContaining('2007 deleted')] });
    expect(takenBack).toMatchObject({ way: 'take-back', applied: [listOf(0), listOf(2_000)] });
  });
});
