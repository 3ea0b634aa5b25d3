import type { KubernetesObject, V1PersistentVolumeClaim } from '@kubernetes/client-node';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { kastenKinds } from '../../../activities/kasten/kinds.ts';
import { classifyPhase } from '../../../activities/velero/api/translate.ts';
import { progressQuery } from '../../../contracts/recovery/messages.ts';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { ensurePart } from '../../../sandbox/parts/ensure-part.ts';
import { runTool } from '../../../sandbox/parts/run-tool.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { type ClusterAccess, openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { removeNamespace } from '../../../sandbox/seed/remove-namespace.ts';
import { deployDatabase } from '../../../sandbox/seed/workloads.ts';
import { workflowId, workflowType } from '../../../workflows/scenarios/cluster-backup/contract.ts';
import type { ClusterBackups } from '../../../workflows/shared/restore-points/contract.ts';
import { openRecoveryGround, type RecoveryGround, resultOf } from '../../worlds/recovery-in-namespace.ts';
import { defineKinds, removeKindsAndRestartVelero } from '../../worlds/restores/defined-kinds.ts';
import { openPort } from '../../worlds/restores/restore-world.ts';
import { backupsOf, type VeleroRun, veleroNamespace, veleroResources } from '../../worlds/restores/velero-world.ts';
import { runRekindle } from '../cli/run-rekindle.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

const sandbox = sharedSandbox();
let ground: RecoveryGround;
let access: ClusterAccess;

beforeAll(async () => {
  access = await openCluster(sandbox.context);
  ground = await openRecoveryGround(sandbox, 'cluster-backup');
});

afterAll(() => ground?.close());

async function run(input: { policy?: string; dryRun?: boolean } = {}) {
  const target = { cluster: 'prod', ...input };
  const handle = await ground.start(workflowType, workflowId(target), { ...target, approval: 'automatic' });
  const result = await resultOf(handle);
  return { result, handle, progress: await handle.query(progressQuery) };
}

describe('a backup by the policy of every night', () => {
  it('is whole, repeated by a Schedule, without monitoring, and its snapshot is in EC2', async () => {
    // As in EC2, where a copy takes longer than Velero's backup: that is Completed before its snapshot is.
    const { snapshotPending } = await access.front.setTiming({});
    await access.front.setTiming({ snapshotPending: 20_000 });
    const { result, handle, progress } = await run().finally(() => access.front.setTiming({ snapshotPending }));
    expect(result).toMatchObject({ status: 'recovered' });
    const [backup, ...others] = await backupsOf(access, handle.firstExecutionRunId);
    expect(others).toEqual([]);
    const schedule = { name: 'rekindle-default', namespace: veleroNamespace };
    const { spec } = await access.api.get<VeleroRun>(veleroResources.schedules, schedule);
    expect(spec).toMatchObject({ schedule: '17 2 * * *', template: { ttl: '168h0m0s', includedNamespaces: ['*'] } });
    expect(backup?.spec).toMatchObject({ ttl: '168h0m0s', includeClusterResources: true });
    const [, claims] = progress.evidence;
    const snapshot = /snap-[0-9a-f]+/.exec(claims?.detail ?? '')?.[0] ?? '';
    expect((await access.cloud.snapshots({ 'snapshot-id': snapshot }))[0]?.State).toBe('completed');
  });

  it('is what a second run finds, with its age against its schedule', async () => {
    const { result, progress } = await run({ dryRun: true });
    expect(result).toMatchObject({ status: 'planned' });
    const condition = progress.plan?.preconditions.find(({ name }) => name === 'coverage of namespace production');
    expect(condition).toMatchObject({ met: true });
    expect(condition?.detail).toMatch(
      /^backup rekindle-default-.* old; schedule rekindle-default \(17 2 \* \* \*\), on time; 1 PVC, 0 unprotected$/,
    );
  });
});

it("a policy for one namespace takes no snapshot of another namespace's volume", async ({ onTestFinished }) => {
  onTestFinished(() => removeNamespace(access, 'unrelated'));
  const [{ handle: volumeId }] = (await deployDatabase(access, { namespace: 'unrelated', snapshot: 'none' })).claims;
  const { result, handle } = await run({ policy: 'production' });
  expect(result).toMatchObject({ status: 'recovered' });
  const [backup] = await backupsOf(access, handle.firstExecutionRunId);
  const snapshots = await access.cloud.snapshots({ 'tag:velero.io/backup': backup?.metadata?.name ?? '' });
  expect(snapshots).toHaveLength(1);
  expect(snapshots[0]?.VolumeId).not.toBe(volumeId);
});

it('every phase that this Velero gives a Backup or a Restore is known as an end, or as none yet', async () => {
  const { path } = await ensurePart('velero');
  const { items } = JSON.parse(await runTool(path, ['install', '--crds-only', '--dry-run', '-o', 'json']));
  for (const name of ['backups.velero.io', 'restores.velero.io']) {
    const definition = items.find(({ metadata }: KubernetesObject) => metadata?.name === name);
    const { phase } = definition.spec.versions[0].schema.openAPIV3Schema.properties.status.properties;
    expect(phase.enum).toContain('PartiallyFailed');
    expect(phase.enum.filter((one: string) => classifyPhase(one) === 'unknown')).toEqual([]);
  }
});

describe('claims that no snapshot protects', () => {
  const namespace = 'unprotected';

  beforeAll(async () => {
    const { api } = access;
    await api.ensure(resources.namespaces, { metadata: { name: namespace } });
    await api.ensure(resources.volumes, {
      metadata: { name: 'on-one-node' },
      spec: {
        capacity: { storage: '1Gi' },
        accessModes: ['ReadWriteOnce'],
        storageClassName: 'local',
        persistentVolumeReclaimPolicy: 'Retain',
        local: { path: '/mnt/data' },
        nodeAffinity: {
          required: { nodeSelectorTerms: [{ matchExpressions: [{ key: 'kubernetes.io/os', operator: 'Exists' }] }] },
        },
      },
    } as object);
    for (const [name, storageClassName] of [
      ['local-data', 'local'],
      ['ceph-data', 'ceph-block'],
    ]) {
      await api.ensure(resources.claims, {
        metadata: { name, namespace },
        spec: { storageClassName, accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
      } as object);
      // No driver stands behind a local volume: the claim's own word is all there is.
      await waitFor(
        `claim ${name}`,
        async () => {
          const claim = await api.get<V1PersistentVolumeClaim>(resources.claims, { name: name ?? '', namespace });
          return claim.status?.phase === 'Bound';
        },
        { timeoutMs: 60_000, intervalMs: 100 },
      );
    }
  });

  afterAll(async () => {
    await removeNamespace(access, namespace);
    await access.api.delete(resources.volumes, { name: 'on-one-node' });
  });

  it('are named before the backup and in its result, which is not called recovered', async () => {
    const { result, progress } = await run();
    const warnings = progress.plan?.warnings.join('\n') ?? '';
    expect(warnings).toMatch(/unprotected\/local-data will not be protected: local volumes .* snapshots; .*node agent/);
    expect(warnings).toMatch(/unprotected\/ceph-data will not be protected: .*EnableCSI/);
    expect(result).toMatchObject({ status: 'partial', problems: [{ target: 'PVCs in namespace unprotected' }] });
    const [problem] = result.status === 'partial' ? result.problems : [];
    expect(problem?.message).toMatch(/2 of 2 PVCs unprotected: ceph-data \(.*local-data \(/);
  });

  it('are listed by `rekindle backups` with every restore point, whichever tool made it', async () => {
    const { env } = ground.temporal;
    const { code, stdout, stderr } = await runRekindle(env, 'backups', '-c', 'prod', '-o', 'json');
    expect(code, stderr).toBe(0);
    const [found] = (JSON.parse(stdout) as { clusters: ClusterBackups[] }).clusters;
    expect(found?.unread).toEqual([]);
    const exposed = new Map(found?.exposed.map(({ claim, domain }) => [claim, domain]));
    expect([exposed.get('unprotected/ceph-data'), exposed.get('unprotected/local-data')]).toEqual([null, null]);
    expect(exposed.get('production/data-db-0')).toBe('region');
    const ofDatabase = found?.points.filter(({ claim }) => claim === 'production/data-db-0');
    expect(ofDatabase).toContainEqual(expect.objectContaining({ maker: 'velero', usable: true, region: 'us-east-1' }));
    const [backup] = found?.points.filter(({ kind }) => kind === 'velero-backup') ?? [];
    expect(backup).toMatchObject({ namespaces: ['*'], domain: 'region', usable: true });
    expect(found?.tools.map(({ tool }) => tool)).toContain('volume-snapshots');
  });
});

it('restore points of Kasten K10 are listed beside the others, as its API shows them', async () => {
  const port = openPort(sandbox);
  await defineKinds(port, kastenKinds);
  try {
    const labels = { 'k10.kasten.io/appNamespace': 'production', 'k10.kasten.io/exportType': 'portableAppData' };
    await port.create(kastenKinds.restorePointContent, { metadata: { name: 'production-1', labels } });
    const metadata = { name: 'nightly-k10', namespace: 'production' };
    const spec = { restorePointContentRef: { name: 'production-1' } };
    const status = { actionTime: '2026-01-01T00:00:00Z', logicalSizeBytes: 1024 };
    await port.create(kastenKinds.restorePoint, { metadata, spec, status } as never);
    const asked = ['backups', '-c', 'prod', '--namespace', 'production', '-o', 'json'];
    const { stdout } = await runRekindle(ground.temporal.env, ...asked);
    const [found] = (JSON.parse(stdout) as { clusters: ClusterBackups[] }).clusters;
    expect(found?.points).toContainEqual(
      expect.objectContaining({
        kind: 'k10-restore-point',
        name: 'nightly-k10',
        usable: false,
        because: 'the export does not name its profile',
        sizeBytes: 1024,
      }),
    );
  } finally {
    await removeKindsAndRestartVelero(sandbox, port, kastenKinds);
  }
});
