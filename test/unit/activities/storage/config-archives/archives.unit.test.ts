import { randomBytes } from 'node:crypto';
import { generateIdentity, identityToRecipient } from 'age-encryption';
import { beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { Kind } from '../../../../../activities/kubernetes/api/kinds.ts';
import type { KubernetesObject } from '../../../../../activities/kubernetes/api/port.ts';
import { createConfigurationActivities } from '../../../../../activities/storage/config-archives/activities.ts';
import { archiveText, configObject } from '../../../../../activities/storage/config-archives/clean-yaml.ts';
import { ageFiles } from '../../../../../activities/storage/config-archives/client.ts';
import { KeyRing } from '../../../../../config/keys/key-ring.ts';
import { FakeKubernetes } from '../../../../adapters/fake-kubernetes.ts';
import { FakeS3Region } from '../../../../adapters/fake-s3.ts';
import { TestPace } from '../../../../adapters/test-pace.ts';

const rbac = 'rbac.authorization.k8s.io/v1';
const bindingKind: Kind = {
  apiVersion: rbac,
  kind: 'ClusterRoleBinding',
  plural: 'clusterrolebindings',
  namespaced: false,
};
const binding = (name: string, user: string): KubernetesObject => ({
  apiVersion: rbac,
  kind: 'ClusterRoleBinding',
  metadata: { name },
  roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'cluster-admin' },
  subjects: [{ kind: 'User', name: user }],
});
const keys = new KeyRing([{ id: 'k', bytes: randomBytes(32) }]);
const placeOf = (cluster: string, recoveryId = 'r1') => ({
  ...{ cluster, region: 'us-east-1', bucket: 'b', recoveryId, workflowId: `config-backup/${cluster}` },
});
const place = placeOf('prod');
let identity: string;
let recipient: string;
let cluster: FakeKubernetes;
let bucket: FakeS3Region;

beforeAll(async () => {
  identity = await generateIdentity();
  recipient = await identityToRecipient(identity);
});

beforeEach(() => {
  cluster = new FakeKubernetes();
  cluster.add(bindingKind, binding('admins', 'jo'));
  bucket = new FakeS3Region();
});

const activitiesWith = (ring: KeyRing | null = keys, pace = new TestPace()) =>
  createConfigurationActivities({
    clusters: cluster.clusters,
    stores: bucket.regions,
    age: ageFiles,
    recipients: () => [recipient],
    identities: () => [identity],
    keepCount: () => 1,
    keys: () => ring,
    pace,
  });

/** What anybody can make who knows the public recipient. */
const forged = (...objects: KubernetesObject[]) =>
  ageFiles.encrypt(archiveText(objects.map(configObject)), [recipient]);
const restoring = (archive: string, approved: string | null = null) => ({ ...place, archive, kinds: null, approved });

describe('an archive of a configuration', () => {
  it('that was saved is restored, and proved to be ours', async () => {
    const activities = activitiesWith();
    const { key } = await activities.saveConfig({ ...place, part: 'backup' });
    await cluster.remove(bindingKind, { name: 'admins' });
    const plan = await activities.planConfigRestore(restoring(key));
    expect(plan).toMatchObject({ authenticity: 'authentic', counts: { create: 1 } });
    await activities.applyConfig(restoring(key, plan.content));
    expect(cluster.has(bindingKind, { name: 'admins' })).toBe(true);
    expect(await activities.checkConfigArchive({ ...place, archive: key })).toMatchObject({
      stored: true,
      content: true,
    });
  });

  it('that was replaced under its record by one that anybody could encrypt is refused', async () => {
    const activities = activitiesWith();
    const { key } = await activities.saveConfig({ ...place, part: 'backup' });
    bucket.place(`b/${key}`, await forged(binding('admins', 'mallory')));
    await expect(activities.planConfigRestore(restoring(key))).rejects.toMatchObject({ code: 'artefact-forged' });
    expect(await activities.checkConfigArchive({ ...place, archive: key })).toMatchObject({ stored: false });
  });

  it('without a record, or whose code was taken away, is never passed off as ours', async () => {
    const activities = activitiesWith();
    const planted = 'config/prod/2026-01-01T00-00-00-000Z-x-backup.yaml.age';
    bucket.place(`b/${planted}`, await forged(binding('admins', 'mallory')));
    expect(await activities.planConfigRestore(restoring(planted))).toMatchObject({ authenticity: 'unsigned' });

    const { key } = await activities.saveConfig({ ...place, part: 'backup' });
    const { mac: _mac, ...record } = JSON.parse(bucket.objects.get(`b/${key}.record.json`)?.body ?? '');
    bucket.place(`b/${key}.record.json`, JSON.stringify(record));
    expect(await activities.planConfigRestore(restoring(key))).toMatchObject({ authenticity: 'unsigned' });
    expect((await activities.surveyConfig(place)).archives[0]).toMatchObject({ authenticity: 'unsigned' });
  });

  it('of another cluster is refused, under its own key and copied to one of ours', async () => {
    const activities = activitiesWith();
    const { key } = await activities.saveConfig({ ...placeOf('staging'), part: 'backup' });
    await expect(activities.planConfigRestore(restoring(key))).rejects.toMatchObject({ code: 'artefact-forged' });
    const copied = key.replace('config/staging/', 'config/prod/');
    for (const ending of ['', '.record.json'])
      bucket.place(`b/${copied}${ending}`, bucket.objects.get(`b/${key}${ending}`)?.body ?? '');
    await expect(activities.planConfigRestore(restoring(copied))).rejects.toMatchObject({ code: 'artefact-forged' });
    expect(await activities.surveyConfig(place)).toMatchObject({ archives: [], distrusted: [copied] });
  });

  it('that is swapped after the approval is not applied', async () => {
    const activities = activitiesWith(null);
    const key = 'config/prod/2026-01-01T00-00-00-000Z-x-backup.yaml.age';
    bucket.place(`b/${key}`, await forged(binding('auditors', 'jo')));
    const plan = await activities.planConfigRestore(restoring(key));
    bucket.place(`b/${key}`, await forged(binding('auditors', 'mallory')));
    // The lines of the plan, names and paths, are those that were approved.
    expect((await activities.planConfigRestore(restoring(key))).sha256).toBe(plan.sha256);
    await expect(activities.applyConfig(restoring(key, plan.content))).rejects.toMatchObject({
      code: 'artefact-changed',
    });
    expect(cluster.effects).toEqual([]);
  });

  it('brings no Secret into another namespace than kube-system, and no token', async () => {
    const key = 'config/prod/2026-01-01T00-00-00-000Z-x-backup.yaml.age';
    const secret = (namespace: string, type: string): KubernetesObject => ({
      ...{ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'planted', namespace }, type },
    });
    const token = 'kubernetes.io/service-account-token';
    bucket.place(`b/${key}`, await forged(secret('production', 'Opaque'), secret('kube-system', token)));
    const { counts, refused } = await activitiesWith().planConfigRestore(restoring(key));
    expect(counts).toMatchObject({ create: 0, refused: 2 });
    expect(refused.join()).toMatch(/restored only in kube-system|locks are never restored/);
  });

  it('is not hidden by a record that cannot be read, nor pushed out by planted ones', async () => {
    const activities = activitiesWith();
    const { key } = await activities.saveConfig({ ...place, part: 'backup' });
    for (const [name, text] of [
      ['2027-01-01T00-00-00-000Z-a', 'null'],
      ['2027-01-01T00-00-00-000Z-b', '{'],
    ])
      bucket.place(`b/config/prod/${name}-backup.yaml.age.record.json`, text ?? '');
    const { archives, distrusted } = await activities.surveyConfig(place);
    expect(archives.map((archive) => archive.key)).toEqual([key]);
    expect(distrusted).toHaveLength(2);
    await activities.pruneConfigArchives(place);
    expect(bucket.objects.has(`b/${key}`)).toBe(true);
  });

  it('keeps the newest ones of ours', async () => {
    const pace = new TestPace();
    const activities = activitiesWith(keys, pace);
    const saved: string[] = [];
    for (const recoveryId of ['one', 'two']) {
      saved.push((await activities.saveConfig({ ...placeOf('prod', recoveryId), part: 'backup' })).key);
      await pace.sleep(1000);
    }
    expect(await activities.pruneConfigArchives(place)).toBe('1 removed, 1 kept');
    expect(saved.map((key) => bucket.objects.has(`b/${key}`))).toEqual([false, true]);
  });
});
