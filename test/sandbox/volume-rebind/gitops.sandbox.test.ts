import { describe, expect, it } from 'vitest';
import { decideUpdate } from '../../../contracts/recovery/messages.ts';
import { deployLightWorkloads } from '../../../sandbox/seed/light-workloads.ts';
import { putUnderGitOps } from '../../worlds/gitops.ts';
import { progressAtRest } from '../../worlds/recovery-in-namespace.ts';
import { sharedSandbox } from '../shared-sandbox.ts';
import { rebindGround } from './rebind-ground.ts';

const ground = rebindGround('rebind-gitops');

async function loseManagedVolume(word: string, options?: Parameters<typeof putUnderGitOps>[2]) {
  const namespace = ground.namespace(word);
  await deployLightWorkloads(ground.access, namespace, 1);
  await ground.loseVolume(namespace, 'light-000');
  const gitOps = await putUnderGitOps(sharedSandbox(), { namespace, name: 'light-000' }, options);
  return { gitOps, input: { namespace, pvc: 'light-000' } };
}

describe.concurrent('a workload under a Kustomization, an ApplicationSet and a self-healing Application', () => {
  it('stays stopped, and all three are resumed as they were', async ({ onTestFinished }) => {
    const { gitOps, input } = await loseManagedVolume('appset');
    onTestFinished(gitOps.remove);

    const { result, report } = await ground.recover(input);

    expect(result).toMatchObject({ status: 'recovered' });
    expect(report.plan?.warnings.join('\n')).toContain(
      'Kustomization shop, ApplicationSet shop, Application shop paused',
    );
    expect([gitOps.reverts, await gitOps.listChanged()]).toEqual([[], []]);
  });

  it('waits for an operator, and names the field manager, if the pause is reverted', async ({ onTestFinished }) => {
    let isIgnored = true;
    const { gitOps, input } = await loseManagedVolume('fought', { ignoresPause: () => isIgnored });
    onTestFinished(gitOps.remove);

    const handle = await ground.start(input);
    const { operatorRequest } = await progressAtRest(
      handle,
      'the question',
      (one) => one.standstill === 'needs-operator',
    );

    expect(operatorRequest).toMatchObject({
      code: 'hold-reverted',
      message: expect.stringContaining(
        '(it is owned by ApplicationSet shop): it was changed by field manager "argocd-applicationset-controller"',
      ),
    });
    isIgnored = false;
    const stepId = operatorRequest?.stepId ?? '';
    await handle.executeUpdate(decideUpdate, { args: [{ actor: 'tester', stepId, decision: 'retry' }] });
    expect((await ground.ended(handle)).result).toMatchObject({ status: 'recovered' });
    expect(await gitOps.listChanged()).toEqual([]);
  });
});
