/** One Helm release with three databases, two of them replicated, is rolled back by mistake. */

import { afterAll, beforeAll, expect, it } from 'vitest';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { judge, prepare } from '../../apps/cases.ts';
import { listVolumes, writeData } from '../../apps/data.ts';
import { type Ground, openGround } from '../../apps/ground.ts';
import { Installation, makeUnique } from '../../apps/installation.ts';
import { getBuiltIn, readManifest } from '../../apps/manifests.ts';
import { captureObjects } from '../../apps/oracle.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

const namespace = makeUnique('undo');
let ground: Ground;
let app: Installation;
beforeAll(async () => {
  ground = await openGround(sharedSandbox());
  const objects = ['shop', 'ledger+replica', 'queue'].flatMap(
    (name) => readManifest(getBuiltIn(name).file, namespace).objects,
  );
  app = new Installation({ access: ground.prod, namespace, release: 'shop', tool: 'helm4', objects });
  await app.install();
});
afterAll(() => Promise.all([ground.close(), app.remove()]));

async function run(status, command) {
  const ran = await ground.recover(...command.split(' '));
  expect(ran.status, JSON.stringify(ran.result)).toBe(status);
  return ran;
}

async function readUndoCommand(workflowId) {
  const commands = [...(await ground.rekindle('show', workflowId)).stdout.matchAll(/^undo: rekindle (.+)$/gm)];
  expect(commands).toHaveLength(1);
  return commands[0][1];
}

it('one approval returns the rows, the Secret and the release, and the undo can be undone', {
  timeout: 1_500_000,
}, async () => {
  const { api } = ground.prod;
  const secret = { namespace, name: 'shop' };
  const readToken = async () => (await api.get(resources.secrets, secret)).data.token;
  expect((await listVolumes(app)).filter(({ engine, isReplica }) => engine && !isReplica)).toHaveLength(3);
  const { moment, saved } = await prepare(app, false);
  await app.deploy();
  await api.patch(resources.secrets, secret, { data: { token: 'bmV3' } });
  const newest = { ...(await captureObjects(app)), version: app.version, data: await writeData(app, 'newest') };

  await run('recovered', `recover namespace ${namespace} -c prod --as-of ${moment} --existing update --prune`);
  expect([await judge(app, saved), await readToken()]).toEqual([[], undefined]);

  const command = await readUndoCommand(`namespace-restore/prod/${namespace}`);
  expect((await run('recovered', command)).asked).toBe(true);
  expect([await judge(app, newest), await readToken()]).toEqual([[], 'bmV3']);
  const again = await readUndoCommand(`undo/prod/namespace-restore/${namespace}`);
  await run('nothing-to-do', command);

  await run('recovered', again);
  expect([await judge(app, saved), await readToken()]).toEqual([[], undefined]);
  await app.deploy();
  await app.backUp(false);
});
