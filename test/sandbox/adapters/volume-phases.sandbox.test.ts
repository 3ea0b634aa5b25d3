import { expect, it } from 'vitest';
import { volumePhases } from '../../../contracts/finalizers.ts';
import { ensurePart } from '../../../sandbox/parts/ensure-part.ts';
import { runTool } from '../../../sandbox/parts/run-tool.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

it('every phase that this API server gives a PersistentVolume has a row', async () => {
  const { path } = await ensurePart('kubectl');
  const told = await runTool(path, ['--kubeconfig', sharedSandbox().kubeconfigPath, 'explain', 'pv.status.phase']);
  const phases = /^ENUM:\n((?: +\w+\n)+)/m.exec(told)?.[1]?.match(/\w+/g);
  expect(phases?.sort()).toEqual(Object.keys(volumePhases).sort());
});
