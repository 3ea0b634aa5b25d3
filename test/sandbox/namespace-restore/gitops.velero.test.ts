import { expect, it } from 'vitest';
import { kinds } from '../../../activities/kubernetes/api/kinds.ts';
import { putUnderGitOps } from '../../worlds/gitops.ts';
import { deleteNamespace, takeBackup, webNamespace } from '../../worlds/restores/restore-world.ts';
import { sharedSandbox } from '../shared-sandbox.ts';
import { restoreGround } from './restore-ground.ts';

const sandbox = sharedSandbox();
const ground = restoreGround(sandbox, 'restore-gitops');

it('GitOps is paused while a restore writes, and is resumed as it was', async ({ onTestFinished }) => {
  const namespace = ground.named('synced');
  const wanted = { backup: namespace, namespaces: [namespace] };
  await webNamespace(ground.port, namespace);
  const gitOps = await putUnderGitOps(sandbox, { namespace, name: 'web' });
  onTestFinished(async () => {
    await gitOps.remove();
    await ground.port.remove(kinds.namespace, { name: namespace });
  });
  await takeBackup(ground.port, namespace, [namespace]);
  await deleteNamespace(ground.port, namespace);

  const { result, report } = await ground.restore(wanted);
  expect(result).toMatchObject({ status: 'recovered' });
  expect(report.steps.map(({ id }) => id)).toEqual(['pause-gitops', 'apply-objects', 'resume-gitops', 'judge-objects']);
  expect([gitOps.reverts, await gitOps.listChanged()]).toEqual([[], []]);
});
