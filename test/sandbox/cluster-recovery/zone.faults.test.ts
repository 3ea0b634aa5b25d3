/** cluster-recovery while a zone is down, with the shipped IAM policies and RBAC. */
import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { reportQuery } from '../../../contracts/recovery/messages.ts';
import { type ClusterAccess, openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { removeNamespace } from '../../../sandbox/seed/remove-namespace.ts';
import { workflowId, workflowType } from '../../../workflows/scenarios/cluster-recovery/contract.ts';
import * as evacuation from '../../../workflows/scenarios/zone-evacuation/contract.ts';
import { answerEverything } from '../../worlds/answering.ts';
import { deployZoneWorkloads, listEvacuationProblems, waitForZoneNodes } from '../../worlds/nodes/zone-workloads.ts';
import { openRecoveryGround, type RecoveryGround, resultOf } from '../../worlds/recovery-in-namespace.ts';
import { ownSandbox } from '../own-sandbox.ts';

const { sandbox, dispose } = ownSandbox();
const [cluster, zone, namespace] = ['prod', 'us-east-1c', `zone-${randomUUID().slice(0, 6)}`];
let access: ClusterAccess;
let ground: RecoveryGround;

beforeAll(async () => {
  await sandbox.up();
  access = await openCluster(sandbox.context);
  ground = await openRecoveryGround(sandbox, namespace);
});

afterAll(async () => {
  await ground?.close();
  await dispose();
});

async function run(type: string, id: string, input: object) {
  const handle = await ground.start(type, id, { cluster, approval: 'automatic', ...input });
  const operator = answerEverything(handle);
  const result = await resultOf(handle).finally(() => operator.stop());
  return { result, report: await handle.query(reportQuery) };
}

it('evacuates the zone, and terminates and deletes nothing there', { timeout: 900_000 }, async () => {
  const workloads = await deployZoneWorkloads(access, namespace, 2, zone);
  await sandbox.break('zone-down', { zone, announced: 'false' });
  await waitForZoneNodes(access, zone, false);
  const after = await access.front.journalMark();
  const recover = (input: object) =>
    run(workflowType, workflowId({ cluster }), { layers: ['nodes', 'data', 'applications'], ...input });

  expect((await recover({ asOf: new Date().toISOString() })).result).toMatchObject({ reason: 'option-not-supported' });
  const { result, report } = await recover({});
  expect(result, JSON.stringify(result)).toMatchObject({ status: 'recovered' });
  const children = report.layers?.flatMap(({ recoveries }) => recoveries.map((one) => one.workflowId));
  expect(children).toEqual([evacuation.workflowId({ cluster, zone })]);
  expect(report.recoveryPoints).toMatchObject([{ name: `PVCs of ${zone}`, seconds: expect.any(Number) }]);
  expect(await listEvacuationProblems(access, workloads, zone)).toEqual([]);
  const calls = await access.front.journal({ after, userAgent: 'rekindle' });
  expect(calls.filter(({ action }) => /^(Terminate|Stop|DeleteVolume)/.test(action))).toEqual([]);

  await sandbox.heal('zone-down');
  await waitForZoneNodes(access, zone, true);
  const ended = await run(evacuation.workflowType, evacuation.workflowId({ cluster, zone }), { zone, end: true });
  expect(ended.result).toMatchObject({ status: 'recovered' });
  await removeNamespace(access, namespace);
});
