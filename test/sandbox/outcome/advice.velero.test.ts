/** The first next action of a refusal leads to a good result. */

import { afterAll, beforeAll, expect, it } from 'vitest';
import { boundVolume } from '../../../sandbox/seed/bound-volume.ts';
import { type ClusterAccess, openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { deployLightWorkloads, readMark } from '../../../sandbox/seed/light-workloads.ts';
import { removeNamespace } from '../../../sandbox/seed/remove-namespace.ts';
import { makeUnique } from '../../apps/installation.ts';
import { recoverApproving } from '../../worlds/follow-advice.ts';
import { openRecoveryGround, type RecoveryGround } from '../../worlds/recovery-in-namespace.ts';
import { plainBackup } from '../../worlds/restores/velero-world.ts';
import { runRekindle } from '../cli/run-rekindle.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

const sandbox = sharedSandbox();
let access: ClusterAccess;
let ground: RecoveryGround;
beforeAll(async () => {
  [access, ground] = await Promise.all([
    openCluster(sandbox.context),
    openRecoveryGround(sandbox, makeUnique('advice')),
  ]);
});
afterAll(() => ground?.close());

const rebind =
  (options) =>
  async ({ namespace, name: pvc }) => {
    await sandbox.break('volume-deleted', { namespace, pvc });
    return { scenario: 'volume-rebind', input: { cluster: 'prod', namespace, pvc, ...options } };
  };

const restore =
  (options) =>
  async ({ namespace }) => {
    await plainBackup(access, namespace, { includedNamespaces: [namespace] });
    await sandbox.break('namespace-deleted', { namespace });
    return { scenario: 'namespace-restore', input: { cluster: 'prod', namespaces: [namespace], ...options } };
  };

const rollBack = ({ namespace, name: pvc, snapshotId }) => ({
  scenario: 'volume-rebind',
  input: { cluster: 'prod', namespace, pvc, snapshotId },
});

it.concurrent.for([
  ['a rollback without force', rollBack],
  ['an unknown snapshot', rebind({ snapshotId: 'snap-0123456789abcdef0' })],
  ['an unknown volume', rebind({ volumeId: 'vol-0123456789abcdef0' })],
  ['a time before the first snapshot', rebind({ asOf: '2020-01-01T00:00:00Z' })],
  ['a time before the first backup', restore({ asOf: '2020-01-01T00:00:00Z' })],
  ['an unknown backup', restore({ backup: 'missing' })],
])('after %s', async ([_title, cause], { onTestFinished }) => {
  const [app] = await deployLightWorkloads(access, makeUnique('advice'), 1);
  onTestFinished(() => removeNamespace(access, app.namespace));
  const refusal = await recoverApproving(ground, await cause(app));
  expect(refusal, JSON.stringify(refusal)).toMatchObject({ status: 'refused', nextActions: expect.any(Array) });

  const result = await recoverApproving(ground, refusal.nextActions[0]);

  expect(result.status, JSON.stringify(result)).toBe('recovered');
  expect(readMark(sandbox.context, (await boundVolume(access.api, app.namespace, app.name)).handle)).toBe(app.mark);
});

it('predicts that a backup whose snapshot was deleted cannot restore its PVC', async () => {
  const [{ namespace }] = await deployLightWorkloads(access, makeUnique('advice'), 1);
  await plainBackup(access, namespace, { includedNamespaces: [namespace] });
  await removeNamespace(access, namespace);

  const { stdout } = await runRekindle(
    ground.temporal.env,
    'recover',
    'namespace',
    namespace,
    '-c',
    'prod',
    '--dry-run',
  );

  expect(stdout).toMatch(/^! The result will be partial: EC2 does not list snapshot snap-/m);
});
