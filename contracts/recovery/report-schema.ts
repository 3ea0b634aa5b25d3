/**
 * The report schema, published as `config/rekindle.report.schema.json`. The compiler keeps it consistent with
 * `Report`.
 */

import { z } from 'zod';
import { timelineEvents } from './progress.ts';
import type { Report } from './report.ts';

const text = z.string();
const texts = z.array(text);
const seconds = z.number().nullable().describe('Seconds; null if not measured or not set.');
const when = z.iso.datetime().describe('ISO 8601, UTC.');
const at = z.number().describe('Milliseconds since the epoch.');

const problem = z.object({
  code: text.describe('A stable error code.'),
  target: text,
  message: text,
  next: text.describe('Advice for the operator.'),
});

const actions = z.array(z.object({ scenario: text, input: z.looseObject({ cluster: text }) }));

export const remarks = {
  notes: z.exactOptional(texts).describe('What is imperfect and does not count as a problem.'),
  nextActions: z
    .exactOptional(actions)
    .describe('The recoveries that the result advises. Each input can be started as it is.'),
  undo: z.exactOptional(actions).describe('The recoveries that bring the replaced data back, in order.'),
};

const result = z.discriminatedUnion('status', [
  z.object({ status: z.literal('recovered'), summary: text, ...remarks }),
  z.object({ status: z.literal('planned'), planHash: text, summary: text, ...remarks }),
  z.object({ status: z.literal('nothing-to-do'), reason: text, message: text, next: text, ...remarks }),
  z.object({ status: z.literal('refused'), reason: text, message: text, next: text, ...remarks }),
  z.object({ status: z.literal('partial'), problems: z.array(problem), ...remarks }),
  z.object({ status: z.literal('cancelled'), reason: text, undone: texts, left: texts, ...remarks }),
]);

const consequences = z.array(z.object({ action: text, target: text }));

const childOutline = z.discriminatedUnion('kind', [
  z.object({
    kind: z.literal('restore'),
    cause: z.enum(['volume-lost', 'binding-lost', 'rollback', 'objects-lost']),
    pvcs: texts,
    source: z.object({ kind: z.enum(['snapshot', 'backup', 'volume']), name: text }),
    dataAt: when.nullable(),
    restarts: texts,
    namespaces: z.exactOptional(texts),
    objects: z.exactOptional(z.object({ create: z.int(), update: z.int(), recreate: z.int() })),
    failover: z.exactOptional(
      z.object({ fromCluster: text, toCluster: text, copyRegion: z.exactOptional(text), tasks: texts }),
    ),
  }),
  z.object({ kind: z.literal('config'), objects: z.object({ create: z.int(), overwrite: z.int() }), dataAt: when }),
  z.object({ kind: z.literal('nodes'), dead: texts, waves: z.int(), affected: z.exactOptional(texts) }),
  z.object({
    kind: z.literal('zone'),
    cluster: text,
    zone: text,
    isImpaired: z.boolean(),
    nodes: z.int(),
    readyNodes: z.int(),
    pods: z.int(),
    pvcs: z.int(),
    targetZones: texts,
    takesSnapshots: z.boolean(),
  }),
  z.object({
    kind: z.literal('etcd-snapshot'),
    hosts: texts,
    dataAt: when,
    objects: z.exactOptional(z.object({ deleted: z.int(), recreated: z.int(), reverted: z.int() })),
  }),
  z.object({ kind: z.literal('etcd-members'), hosts: texts }),
]);
const outline = z.union([
  childOutline,
  z.object({ kind: z.literal('cluster'), children: z.array(childOutline) }),
  z.object({ kind: z.literal('undo'), recovery: text, pvcs: texts, objects: z.int(), restarts: texts }),
]);

const deletion = z.object({ what: text.nullable(), severity: z.number() });

const plan = z.object({
  hash: text.describe('SHA-256 of the data that determines what the plan does.'),
  scenario: z.exactOptional(text),
  summary: text,
  items: z.exactOptional(texts).describe('The resources that the summary counts.'),
  problem: z.exactOptional(text).describe('What is broken.'),
  children: z
    .exactOptional(
      z.array(
        z.object({
          workflowId: text,
          problem: text,
          deletions: consequences,
          irreversible: consequences,
          unplanned: texts,
        }),
      ),
    )
    .describe('The child recoveries that were planned with this plan.'),
  unplanned: z
    .exactOptional(z.array(z.object({ stepId: text, name: text })))
    .describe('The steps whose child recoveries are planned when they start.'),
  recoveryPoint: z.object({
    seconds,
    basis: text,
    losses: z.exactOptional(texts),
    ifLostNow: z.exactOptional(z.literal(true)),
  }),
  preconditions: z.array(
    z.object({
      name: text,
      problem: z.exactOptional(text),
      blocking: z.boolean(),
      met: z.boolean(),
      detail: text,
      fix: z.exactOptional(text),
    }),
  ),
  warnings: texts,
  routineWarnings: z
    .exactOptional(z.array(z.int()))
    .describe('The indexes of the warnings that describe nothing unusual.'),
  routineLosses: z.exactOptional(z.array(z.int())).describe('The indexes of the losses that the outline sums up.'),
  outline: z.exactOptional(outline).describe('The facts of an ordinary plan.'),
  deletingSteps: z.exactOptional(texts).describe('The kinds of step that delete something.'),
  deleted: z
    .exactOptional(z.array(deletion).nullable())
    .describe('What they delete. Null if one of them does not say.'),
  approvalBecause: z.exactOptional(text),
  approvedByStep: z.exactOptional(z.literal(true)),
  steps: z.array(
    z.object({
      id: text,
      title: text,
      label: z.exactOptional(text),
      target: text,
      effect: z.enum(['read', 'create', 'change', 'delete']),
      undo: text.nullable(),
      expectedSeconds: z.number(),
      defaultSeconds: z.exactOptional(z.number()),
      timedAs: z.exactOptional(z.enum(['create-volumes', 'start-pods'])),
      pointOfNoReturn: text.nullable(),
      concurrent: z.literal(true).exactOptional(),
      deletes: z.exactOptional(deletion),
      undoRecreates: z.literal(true).exactOptional(),
      isOfWave: z.literal(true).exactOptional(),
      startsUnplannedChildren: z.literal(true).exactOptional(),
      downtime: z.exactOptional(
        z.union([z.object({ of: text }), z.object({ none: text, beforeEstimate: z.exactOptional(text) })]),
      ),
    }),
  ),
  recoveryTimeSeconds: z.number().describe('Estimated duration of the plan.'),
  downtimeSeconds: z
    .exactOptional(z.number())
    .describe('Estimated downtime, if data is copied while the application runs.'),
  estimateBasis: z
    .exactOptional(z.enum(['measured', 'guess']))
    .describe('Whether earlier runs have measured the estimates.'),
  assumptions: z.exactOptional(texts),
  initialization: z
    .exactOptional(
      z.object({ sizeGiB: z.number(), largestGiB: z.number(), billedGiB: z.number(), seconds: z.number().nullable() }),
    )
    .describe('When the new EBS volumes reach full speed, and the most GiB that a paid rate is billed for.'),
});

const step = z.object({
  id: text,
  title: text,
  label: z.exactOptional(text),
  target: text,
  state: z.enum(['pending', 'running', 'done', 'skipped', 'failed', 'undone', 'left']),
  startedAt: at.nullable(),
  endedAt: at.nullable(),
  detail: text,
});

const outcome = z.enum(['proved', 'disproved', 'unknown']);
const evidence = z.object({
  claim: z.enum(['restored', 'bound', 'ready', 'consistent', 'isolated', 'in-time', 'cleaned-up']),
  target: text,
  outcome: outcome.describe('`unknown` means inconclusive, and is not a success.'),
  detail: text,
  source: text.describe('The call that produced the result.'),
  next: z.exactOptional(text),
});

const actorProof = z
  .enum(['server', 'claimed'])
  .describe('`server`: authenticated by rekindle server. `claimed`: stated by the sender, unverified.');
const entry = z.object({
  at,
  what: text,
  actor: text.nullable().describe('Set for an action of an operator.'),
  actorProof: z.exactOptional(actorProof),
  event: z.exactOptional(z.enum(timelineEvents)).describe('Absent for other entries, and up to release 0.3.0.'),
  planHash: z.exactOptional(text).describe('The plan that was proposed, approved or rejected.'),
});

const layer = z.object({
  layer: text,
  outcome: z.enum(['well', 'recovered', 'partial', 'open']),
  recoveryTimeSeconds: seconds,
  ownSeconds: seconds,
  recoveries: z.array(z.object({ workflowId: text, status: text, recoveryTimeSeconds: seconds })),
});

const findings = z.array(z.object({ question: text, outcome, detail: text }));
const phases = z.array(z.object({ id: text, title: text, seconds: z.number() }));

const drill = z.object({
  source: text.describe('The cluster whose loss was simulated.'),
  cluster: text.describe('The cluster that the drill ran in.'),
  backup: text.nullable(),
  declaredAt: when.nullable().describe('Time of the simulated disaster.'),
  recoveryTimeSeconds: seconds,
  recoveryPointSeconds: seconds,
  recoveryPointBasis: text.nullable(),
  isolation: findings,
  cleanup: findings,
  phases,
  previous: z.array(
    z.object({
      recoveryId: text,
      startedAt: when,
      status: text,
      recoveryTimeSeconds: seconds,
      recoveryPointSeconds: seconds,
      phases,
      problems: z.array(z.object({ id: text, openSince: when })),
    }),
  ),
  problems: z.array(
    problem.extend({
      id: text.describe('Stable across drills of the same two clusters.'),
      severity: z.enum(['high', 'medium', 'low']),
      owner: text.nullable(),
      openSince: when,
    }),
  ),
});

export const reportSchema = z.object({
  version: z.literal(1).describe('Increases with incompatible changes. Fields may be added within a version.'),
  slug: text.describe('The scenario.'),
  cluster: text,
  workflowId: text,
  runId: text,
  recoveryId: text,
  parentWorkflowId: z.exactOptional(text).describe('Only for a child recovery.'),
  requestedBy: text.nullable(),
  requesterProof: z.exactOptional(actorProof),
  reason: text.nullable(),
  incident: text.nullable(),
  dryRun: z.boolean(),
  contacts: texts,
  target: text,
  startedAt: when,
  endedAt: when.nullable(),
  result: result.nullable(),
  times: z.object({
    recoveryTimeSeconds: seconds,
    recoveryTimePredictedSeconds: seconds,
    recoveryTimeTargetSeconds: seconds,
    recoveryPointSeconds: seconds,
    recoveryPointBasis: text.nullable(),
    recoveryPointTargetSeconds: seconds,
  }),
  plan: plan.nullable(),
  steps: z.array(step),
  evidence: z.array(evidence),
  decisions: z.array(entry),
  timeline: z.array(entry),
  problems: z.array(problem),
  undone: texts,
  left: texts,
  layers: z.exactOptional(z.array(layer)).describe('Only for cluster-recovery.'),
  recoveryPoints: z.exactOptional(
    z.array(z.object({ of: z.enum(['control plane', 'claim', 'namespace']), name: text, seconds, basis: text })),
  ),
  children: z
    .exactOptional(
      z.array(
        z.object({ workflowId: text, stepId: text.nullable(), status: text, startedAt: at, endedAt: at.nullable() }),
      ),
    )
    .describe('The child recoveries that this run started.'),
  replacedVolumes: z
    .exactOptional(
      z.array(
        z.object({
          namespace: text,
          pvc: text,
          volumeId: text,
          oldVolumeId: z.exactOptional(text),
          snapshotIds: texts,
        }),
      ),
    )
    .describe('The PVCs that got another volume, and what that left behind.'),
  effectsOf: z.exactOptional(z.string()).describe('After a takeover: the recovery id on the changed resources.'),
  restoredFrom: z.exactOptional(texts).describe('Keys of the restore points that were restored and verified.'),
  drill: z.exactOptional(drill).describe('Only for recovery-drill.'),
}) satisfies z.ZodType<Report>;

/** Fails to compile if the schema lacks a field of `Report`. */
type Missing = Exclude<keyof Report, keyof z.output<typeof reportSchema>>;
export const nothingMissing: [Missing] extends [never] ? true : Missing = true;
