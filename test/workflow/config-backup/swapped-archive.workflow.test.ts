import { randomBytes, randomUUID } from 'node:crypto';
import { afterAll, beforeAll, beforeEach, expect, inject, it } from 'vitest';
import type { Kind } from '../../../activities/kubernetes/api/kinds.ts';
import { archiveText, configObject } from '../../../activities/storage/config-archives/clean-yaml.ts';
import { ageFiles } from '../../../activities/storage/config-archives/client.ts';
import type { ConfigurationActivities } from '../../../activities/storage/config-archives/contract.ts';
import { KeyRing } from '../../../config/keys/key-ring.ts';
import { approveUpdate, decideUpdate } from '../../../contracts/recovery/messages.ts';
import type { Progress } from '../../../contracts/recovery/progress.ts';
import { type ConfigBackupInput, workflowType } from '../../../workflows/scenarios/config-backup/contract.ts';
import { FakeKubernetes } from '../../adapters/fake-kubernetes.ts';
import { FakeS3Region } from '../../adapters/fake-s3.ts';
import { progressUntil } from '../../worlds/recovery-in-namespace.ts';
import { ConfigWorld } from './config-world.ts';

const apiVersion = 'rbac.authorization.k8s.io/v1';
const kind: Kind = { apiVersion, kind: 'ClusterRoleBinding', plural: 'clusterrolebindings', namespaced: false };
const bindingOf = (user: string) => ({
  ...{ apiVersion, kind: 'ClusterRoleBinding', metadata: { name: 'auditors' } },
  subjects: [{ kind: 'User', name: user }],
});
const keys = new KeyRing([{ id: 'k', bytes: randomBytes(32) }]);
const planted = 'config/prod/2026-01-01T00-00-00-000Z-x-backup.yaml.age';
let world: ConfigWorld;

beforeAll(async () => {
  world = await ConfigWorld.open(inject('temporalAddress'), keys);
});
afterAll(() => world?.close());
beforeEach(() => {
  world.cluster = new FakeKubernetes();
  world.bucket = new FakeS3Region();
});

/** What anybody can put into the bucket who knows the public recipient. */
const plant = async (key: string, user: string) => {
  const text = archiveText([configObject(bindingOf(user))]);
  world.bucket.place(`artefacts/${key}`, await ageFiles.encrypt(text, [world.recipient]));
};

function start(input: Partial<ConfigBackupInput> = {}) {
  const workflowId = `config-backup/prod/${randomUUID()}`;
  const args = [{ cluster: 'prod', approval: 'automatic', ...input }];
  return world.client.workflow.start(workflowType, { taskQueue: world.taskQueue, workflowId, args });
}

it('an archive that anybody could have made waits for an approval, and one that replaces it after that for another', async () => {
  await plant(planted, 'jo');
  await world.withWorker(async () => {
    const handle = await start({ restore: { archive: planted } });
    const waiting = ({ standstill }: Progress) => standstill === 'awaiting-approval';
    const first = (await progressUntil(handle, 'the first plan', waiting)).plan?.hash ?? '';
    await plant(planted, 'mallory');
    await handle.executeUpdate(approveUpdate, { args: [{ actor: 'jo', decision: 'approve', planHash: first }] });
    const again = (now: Progress) => waiting(now) && now.plan?.hash !== first;
    const planHash = (await progressUntil(handle, 'another plan', again)).plan?.hash ?? '';
    await handle.executeUpdate(approveUpdate, { args: [{ actor: 'jo', decision: 'reject', planHash }] });
    expect(await handle.result()).toMatchObject({ status: 'refused', reason: 'approval-rejected' });
  });
  expect(world.cluster.effects).toEqual([]);
});

it('an archive of ours needs no approval, and what replaces it once the steps have begun is not applied', async () => {
  world.cluster.add(kind, bindingOf('jo'));
  const archive = await world.withWorker(async () => {
    expect(await (await start()).result()).toMatchObject({ status: 'recovered' });
    return [...world.bucket.objects.keys()].find((path) => path.endsWith('.age'))?.replace('artefacts/', '') ?? '';
  });
  await world.cluster.remove(kind, { name: 'auditors' });
  const restore = { archive };
  const swapping = ({ saveConfig }: ConfigurationActivities): Partial<ConfigurationActivities> => ({
    saveConfig: async (input) => {
      const saved = await saveConfig(input);
      await plant(archive, 'mallory');
      return saved;
    },
  });
  await world.withWorker(async () => {
    const handle = await start({ restore });
    const parked = ({ operatorRequest }: Progress) => operatorRequest !== null;
    const { operatorRequest } = await progressUntil(handle, 'a parked step', parked);
    expect(operatorRequest).toMatchObject({ stepId: 'apply-configuration', code: 'artefact-changed' });
    const decision = { actor: 'jo', decision: 'abort', stepId: 'apply-configuration' } as const;
    await handle.executeUpdate(decideUpdate, { args: [decision] });
    expect(await handle.result()).toMatchObject({ status: 'cancelled' });
  }, swapping);
  expect(world.cluster.has(kind, { name: 'auditors' })).toBe(false);
});
