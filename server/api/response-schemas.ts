import { z } from 'zod';
import { remarks } from '../../contracts/recovery/report-schema.ts';
import { unreadableCauses } from '../../contracts/recovery/unreadable.ts';
import { ignoreReasons } from '../alerts/signal.ts';

/**
 * Response schemas for the OpenAPI document. Responses can have more fields than are listed here: the full types are
 * in `contracts/recovery/`.
 */

const time = z.string().describe('ISO 8601, UTC.');
const milliseconds = z.number().describe('Milliseconds since the epoch.');

export const problem = z
  .looseObject({
    type: z.string(),
    title: z.string(),
    status: z.int(),
    detail: z.string().describe('Why the request failed.'),
    code: z.string().describe('Stable error code.'),
    next: z.string().optional().describe('Suggested next step.'),
    problems: z
      .array(z.object({ path: z.string(), given: z.string(), expected: z.string(), advice: z.string() }))
      .optional()
      .describe('Validation errors by field.'),
  })
  .describe('RFC 9457');

export const startedRecovery = z.object({ workflowId: z.string(), runId: z.string() });

export const controlResponse = z.object({
  workflowId: z.string(),
  answer: z.string().describe('The recovery’s response.'),
});

const result = z
  .looseObject({
    status: z.enum(['recovered', 'planned', 'nothing-to-do', 'refused', 'partial', 'cancelled']),
    ...remarks,
  })
  .nullable()
  .describe('The result. Null while the recovery is running, or if the run failed unexpectedly.');

export const plan = z.looseObject({
  hash: z.string().describe('Required to approve the plan.'),
  summary: z.string(),
  steps: z.array(z.looseObject({ id: z.string(), title: z.string(), target: z.string(), effect: z.string() })),
  warnings: z.array(z.string()),
  recoveryTimeSeconds: z.number(),
  recoveryPoint: z.looseObject({ seconds: z.number().nullable(), basis: z.string() }),
});

export const progress = z.looseObject({
  workflowId: z.string(),
  runId: z.string(),
  status: z.string().describe('Workflow status: `running`, `completed`, `failed`, `terminated`...'),
  requestedBy: z.string().optional(),
  reason: z.string().optional(),
  incident: z.string().optional(),
  phase: z.string(),
  standstill: z
    .string()
    .nullable()
    .describe('Why the recovery is waiting: `awaiting-approval`, `needs-operator`, `paused`...'),
  elapsedSeconds: z.number().describe('Since the start, including time spent waiting.'),
  etaSeconds: z.number().nullable().describe('Estimated remaining time. Null if unknown.'),
  plan: plan.nullable(),
  children: z
    .array(
      z.looseObject({
        workflowId: z.string(),
        stepId: z.string().nullable().describe('The step that started it.'),
        status: z.string().describe('`running`, the status of its result, or `failed`.'),
        elapsedSeconds: z.number(),
        etaSeconds: z.number().nullable(),
        currentStep: z.string().optional(),
        waitingFor: z.array(z.string()).optional(),
      }),
    )
    .optional()
    .describe('Child recoveries. A running one lists its own in `children`.'),
  steps: z.array(z.looseObject({ id: z.string(), title: z.string(), state: z.string() })),
  waits: z
    .array(z.looseObject({ workflowId: z.string(), step: z.string(), detail: z.string() }))
    .optional()
    .describe('What a running recovery and its child recoveries are waiting for.'),
  timeline: z.array(z.looseObject({ at: milliseconds, what: z.string(), actor: z.string().nullable() })),
  result,
  error: z.string().optional().describe('Why the run failed.'),
  warnings: z.array(z.string()).optional().describe('For a finished run: problems with its stored report.'),
});

export const report = z.looseObject({
  version: z.literal(1),
  workflowId: z.string(),
  startedAt: time,
  endedAt: time.nullable(),
  result,
});

export const recoveryListResponse = z.object({
  recoveries: z.array(
    z.looseObject({
      workflowId: z.string(),
      runId: z.string(),
      scenario: z.string(),
      cluster: z.string(),
      target: z.string(),
      status: z.string(),
      phase: z.string().nullable(),
      waitingFor: z.string().nullable(),
      result: z.string().nullable(),
      startedAt: time,
      closedAt: time.nullable(),
      parentWorkflowId: z.string().optional().describe('Present for a child recovery.'),
      restoredFrom: z.array(z.string()).optional().describe('The restore points that this run verified.'),
      unreadable: z
        .object({ cause: z.enum(unreadableCauses), detail: z.string() })
        .optional()
        .describe('Present if its data cannot be decrypted, or if it is running and workers cannot process it.'),
      unverified: z.string().optional().describe('Why the stored report of this run cannot be verified or read.'),
    }),
  ),
  problems: z.array(z.string()).optional().describe('With `history=true`: why runs may be missing.'),
  next: z.string().nullable().describe('The `cursor` for the next page. Null on the last page.'),
});

export const schedules = z.array(
  z.looseObject({ id: z.string(), when: z.string().nullable(), kept: z.looseObject({}).nullable() }),
);

export const alertsResponse = z.object({
  alerts: z.array(
    z.object({
      fingerprint: z.string(),
      outcome: z
        .enum(['started', 'repeated', 'under-way', 'cooling-down', 'resolved', 'no-rule'])
        .describe(
          '`repeated`: this alert or event was already handled. `under-way`: a recovery of its target is running. `cooling-down`: one ended recently.',
        ),
      rule: z.string().nullable(),
      workflowId: z.string().nullable(),
      deferred: z
        .boolean()
        .describe('True if this request was stored: a recovery starts after the current run and the cooldown.'),
      ignored: z.enum(ignoreReasons).optional().describe('Why a Grafana alert was not matched against the rules.'),
    }),
  ),
});

export const deferredStarts = z.object({
  deferredStarts: z.array(
    z.object({
      id: z.string().describe('Workflow id of the record in Temporal. Terminate that workflow to discard the start.'),
      deferredAt: time,
      workflowId: z.string().nullable().describe('Workflow id of the recovery. Null if the record is unreadable.'),
      rule: z.string().nullable(),
      requestedBy: z.string().nullable(),
      reason: z.string().nullable(),
      problem: z.string().nullable().describe('Why this server cannot start the recovery. Null if it is only waiting.'),
    }),
  ),
});

export const runbook = z.object({
  clusters: z.array(z.string()),
  madeAt: time,
  inventorySha256: z.string().describe('SHA-256 of the inventory file that the server loaded.'),
  markdown: z.string(),
});

const state = z
  .enum(['ready', 'partly', 'not-ready'])
  .describe(
    '`not-ready`: something cannot be recovered or could not be checked. `partly`: something is overdue or unverified.',
  );

const outlook = z.looseObject({
  state: z.enum(['ok', 'gap', 'unknown', 'not-applicable']),
  detail: z.string(),
  next: z.string(),
  command: z.string().optional(),
  targets: z.array(z.string()),
  count: z.int(),
});

const loss = z.union([z.number().describe('Seconds of lost writes.'), z.enum(['everything', 'blocked', 'unknown'])]);

const protectionFinding = z.looseObject({
  cause: z.string().describe('A stable code, such as `schedule-missing`. Later releases may add codes.'),
  subject: z.string().describe('The resource at fault, such as a Schedule or KMS key. May be empty.'),
  applications: z.array(z.string()).describe('Empty if it concerns the cluster itself.'),
  summary: z.string(),
  details: z.array(z.string()),
  next: z.string(),
  command: z.string().optional(),
  urgent: z.boolean(),
});

const applicationProtection = z.looseObject({
  name: z.string(),
  state: z.enum(['protected', 'at-risk', 'unprotected', 'unknown']),
  rpoSeconds: z.number().nullable(),
  lastGoodBackupAt: time.nullable(),
  lastGoodBackupExpiresAt: time.nullable(),
  lastGoodCopyAt: time.nullable(),
  lastTest: z
    .object({ at: time, seconds: z.number(), dataLossSeconds: z.number() })
    .exactOptional()
    .describe('Absent unless the last restore test of each of its PVCs has passed.'),
});

export const readiness = z.object({
  readiness: state.nullable().describe('The worst state of all clusters. Null while a check is pending.'),
  clusters: z.array(
    z.looseObject({
      cluster: z.string(),
      madeAt: time,
      readiness: state,
      score: z.int().describe('0 to 100, where 100 means no findings.'),
      reasons: z.array(
        z.looseObject({ detail: z.string(), next: z.string(), targets: z.array(z.string()), count: z.int() }),
      ),
      targets: z.array(z.looseObject({ kind: z.string(), name: z.string(), readiness: state })),
      applications: z
        .array(z.object({ name: z.string(), volume: loss.nullable(), namespace: loss, zone: loss, region: loss }))
        .optional()
        .describe('For each critical namespace, what each disaster would cost now.'),
      protection: z
        .object({ applications: z.array(applicationProtection), findings: z.array(protectionFinding) })
        .optional()
        .describe('Whether each critical namespace can be restored within its RPO, and if not, why.'),
      unprotected: outlook.optional().describe('PVCs outside the critical namespaces that have no usable copy.'),
      recycleBin: outlook.optional().describe('Critical EBS volumes that no Recycle Bin retention rule covers.'),
      zones: z
        .array(outlook.extend({ zone: z.string().nullable(), dataLossSeconds: z.int().nullable() }))
        .optional()
        .describe('What the loss of each Availability Zone would cost.'),
      archives: z.array(outlook).optional().describe('The recovery window of each WAL archive of CloudNativePG.'),
      offsite: outlook.extend({ rpoSeconds: z.int().nullable() }).optional().describe('The off-site RPO.'),
    }),
  ),
  pending: z.array(z.string()).describe('Clusters that are being checked. Retry after `retry-after` seconds.'),
});

export const backups = z.object({
  clusters: z.array(
    z.looseObject({
      cluster: z.string(),
      madeAt: time,
      points: z
        .array(
          z.looseObject({
            kind: z.string(),
            name: z.string(),
            claim: z.string().nullable().describe('The PVC as `namespace/name`. Null for a namespace backup.'),
            backup: z.string().optional().describe('The Velero backup that took an EBS snapshot, if that is known.'),
            takenAt: time.nullable(),
            domain: z
              .string()
              .describe(
                'Failure domain of the restore point: the cluster’s `storage` or `region`, or `elsewhere` for another region.',
              ),
            usable: z.boolean(),
            because: z
              .string()
              .nullable()
              .describe('Why the restore point is unusable, or what to check before using it.'),
            provedAt: time.nullable().describe('When a restore from it last passed all checks.'),
          }),
        )
        .describe('Newest first.'),
      exposed: z
        .array(z.looseObject({ claim: z.string(), domain: z.string().nullable(), because: z.string() }))
        .describe('PVCs with no usable backup (`domain: null`), or none outside the region.'),
      findings: z
        .array(protectionFinding)
        .optional()
        .describe('Those of the readiness check that need no restore plan.'),
      applications: z.array(applicationProtection).optional().describe('From the same check.'),
      unread: z.array(z.string()).describe('Sources that could not be queried. Restore points may be missing.'),
    }),
  ),
  pending: z.array(z.string()).describe('Clusters that are being scanned. Retry after `retry-after` seconds.'),
});
