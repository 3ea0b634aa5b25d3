/** A rollback returns the pods and the passwords that belong to the backup. */
import { describe, it } from 'vitest';
import { rotatedPassword } from '../../matrix/situations/rotated-password.ts';
import { stuckRelease } from '../../matrix/situations/stuck-release.ts';
import { resultOf } from '../../worlds/recovery-in-namespace.ts';
import { sharedSandbox } from '../shared-sandbox.ts';
import { restoreGround } from './restore-ground.ts';

const sandbox = sharedSandbox();
const ground = restoreGround(sandbox, 'whole-release');
const timeout = 600_000;

describe.concurrent('a rollback', { timeout }, () => {
  it.for([
    ['replaces the pods that their controllers leave', 'stuck', stuckRelease(), 'namespaceRestore'],
    ['replaces them with Velero as the engine', 'velero-stuck', stuckRelease('velero'), 'namespaceRestore'],
    ['of a namespace reverts a rotated password', 'password', rotatedPassword('namespace-restore'), 'namespaceRestore'],
    ['of a PVC reverts a rotated password', 'pvc-password', rotatedPassword('volume-rebind'), 'volumeRebind'],
  ])('%s', async ([_title, word, situation, workflowType], { expect, onTestFinished }) => {
    const { access, recoveries } = ground;
    const namespace = ground.named(word);
    const { input, problems, remove } = await situation.prepare(
      { sandbox, access, temporal: recoveries.temporal },
      namespace,
    );
    onTestFinished(remove, timeout);
    const handle = await recoveries.start(workflowType, situation.workflowId(namespace), input);
    expect(await problems(await resultOf(handle, timeout))).toEqual([]);
  });
});
