/** A lost volume whose newest data is not in a snapshot at hand. */

import { isDeepStrictEqual } from 'node:util';
import { accountId } from '../../sandbox/aws/account.ts';
import { attachClusterPolicy } from '../../sandbox/aws/parts.ts';
import { resources } from '../../sandbox/controllers/kubernetes/resource.ts';
import { waitFor } from '../../sandbox/processes/wait-for.ts';
import type { LightWorkload } from '../../sandbox/seed/light-workloads.ts';
import { readOrders } from '../../sandbox/seed/orders-table.ts';
import { podDatabase } from '../../sandbox/seed/pod-database.ts';
import { removeNamespace } from '../../sandbox/seed/remove-namespace.ts';
import type { VolumeRebindInput } from '../../workflows/scenarios/volume-rebind/contract.ts';
import type { PointKind } from '../../workflows/shared/restore-points/contract.ts';
import { recoveredProblems, stagingProblems, undoneProblems } from '../worlds/claim-problems.ts';
import { changedWorkload, markedSnapshot, saveFiles } from '../worlds/claim-sources.ts';
import { inputOf, lose, workflowIdOf, worldOfLight } from '../worlds/claim-world.ts';
import { kastenBackup } from '../worlds/restores/kasten-world.ts';
import { tamperWithPacks } from '../worlds/restores/kopia-world.ts';
import { lostLocalDatabase } from '../worlds/restores/local-database.ts';
import { unlessProved } from './afterwards.ts';
import { approveWhenAsked } from './approve.ts';
import { reportOf, unlike } from './expectations.ts';
import type { Ground, ScenarioMatrix, Situation } from './scenario-matrix.ts';
import { rotatedPassword } from './situations/rotated-password.ts';

const [region, sharer] = ['eu-west-1', '444455556666'];

interface Shape extends Pick<Situation, 'extras' | 'cancelledIn'> {
  /** Returns what the input has beside the claim. */
  save(ground: Ground, app: LightWorkload): Promise<Partial<VolumeRebindInput> & { release?: () => Promise<void> }>;
  readonly plan: RegExp;
  readonly end?: RegExp;
  /** Snapshots that carry the tag of the recovery afterwards. */
  readonly copies?: number;
  /** The restore point that is listed as proved afterwards. */
  readonly proves?: PointKind;
}

function situation({ save, plan, end = /"status":"recovered"/, copies = 0, proves, ...rest }: Shape): Situation {
  const byTool = rest.extras !== undefined;
  return {
    ...rest,
    workflowId: (namespace) => workflowIdOf({ namespace, claim: 'light-000' }),
    inventory: () => ({ snapshotCopies: { regions: [region], accounts: [sharer] } }),
    async prepare(ground, namespace) {
      const { sandbox, access, temporal } = ground;
      await attachClusterPolicy(sandbox.context, 'prod', 'snapshot-fetch');
      const app = await changedWorkload(access, namespace);
      const world = worldOfLight(app);
      const { release, ...input } = await save(ground, app);
      await lose(sandbox, world);
      let over = false;
      const approval = approveWhenAsked(
        temporal.client.workflow.getHandle(workflowIdOf(world)),
        900_000,
        () => over,
      ).catch(() => {});
      return {
        input: { ...inputOf(world), ...input },
        async problems(result, recoveryId) {
          const made = await access.cloud.snapshots({ 'tag:rekindle.io/recovery': recoveryId });
          const claim = await access.api.find(resources.claims, { namespace, name: world.claim });
          const old = await access.api.find(resources.volumes, { name: world.volumeName });
          const excluded = old?.metadata?.labels?.['velero.io/exclude-from-backup'] === 'true';
          return [
            ...(excluded === (byTool && result.status === 'recovered')
              ? []
              : [`the old PersistentVolume is left out of backups: ${excluded}`]),
            ...unlike('the result', result, end),
            ...unlike('the plan', (await reportOf(ground, workflowIdOf(world))).plan, plan),
            ...(made.length === copies ? [] : [`${made.length} copies of the snapshot exist`]),
            ...(await stagingProblems(access, recoveryId)),
            ...(proves ? await unlessProved(ground, { workflowId: workflowIdOf(world), namespace }, [proves]) : []),
            ...(result.status === 'recovered'
              ? await recoveredProblems(access, world, recoveryId, { sameClaim: !byTool, ebs: !byTool })
              : [
                  ...(await undoneProblems(access, world, recoveryId)),
                  ...unlike('the claim', claim, new RegExp(`"volumeName":"${world.volumeName}"`)),
                ]),
          ];
        },
        async remove() {
          over = true;
          await Promise.all([approval, release?.(), removeNamespace(access, namespace)]);
        },
      };
    },
  };
}

const shared: Shape = {
  save: async ({ access }, app) => ({
    snapshotId: await markedSnapshot(access, app, { ownerId: sharer, sharedWith: [accountId] }),
  }),
  plan: /"approvalBecause":"[^"]*first copied from account 444455556666/,
};

const files: Shape = {
  extras: ['velero'],
  save: async ({ sandbox, access }, app) => ({ release: await saveFiles(sandbox, access, app) }),
  plan: /chosen: Velero file-system backup .*; snap-\w+ loses up to/,
};

const kasten: Shape = {
  extras: ['kasten'],
  save: ({ access }, { namespace }) => kastenBackup(access, namespace).then(() => ({ backup: 'nightly-export' })),
  plan: /from K10 restore point nightly-export/,
};

const undone = /"status":"cancelled".*"left":\[\]/;

/** The claim still names the disk of a node that is gone. */
const lostNode: Situation = {
  extras: ['velero'],
  workflowId: (namespace) => workflowIdOf({ namespace, claim: 'data-db-0' }),
  async prepare({ sandbox, access }, namespace) {
    const { table, pod, remove } = await lostLocalDatabase(sandbox, access, namespace, 'node');
    return {
      input: { cluster: 'prod', namespace, pvc: 'data-db-0', backup: namespace, force: true, approval: 'automatic' },
      remove,
      async problems(result) {
        if (result.status !== 'recovered') return [`the run ended ${JSON.stringify(result)}`];
        return isDeepStrictEqual(await readOrders(podDatabase(sandbox.context, pod)), table) ? [] : ['the rows differ'];
      },
    };
  },
};

/** A Deployment's PVC and PV are deleted, and only a file-system backup has their definition and data. */
const deletedClaim: Situation = {
  extras: ['velero'],
  workflowId: (namespace) => workflowIdOf({ namespace, claim: 'light-000' }),
  async prepare({ sandbox, access, temporal }, namespace) {
    const app = await changedWorkload(access, namespace);
    const world = worldOfLight(app);
    const release = await saveFiles(sandbox, access, app);
    await access.cloud.deleteSnapshot(app.snapshotId);
    await access.api.delete(resources.claims, { namespace, name: world.claim });
    for (const { metadata } of (await access.api.list(resources.pods, { namespace })).items)
      await access.api.delete(resources.pods, metadata);
    const isDeleted = async () => (await access.api.find(resources.volumes, { name: world.volumeName })) === undefined;
    await waitFor('the end of the PV', isDeleted, { timeoutMs: 150_000 });
    // Without the PVC's uid, nothing confirms that the backup is of this PVC.
    let isOver = false;
    const handle = temporal.client.workflow.getHandle(workflowIdOf(world));
    const approval = approveWhenAsked(handle, 900_000, () => isOver).catch(() => {});
    return {
      input: { ...inputOf(world), backup: namespace },
      problems: async (result, recoveryId) =>
        result.status === 'recovered'
          ? recoveredProblems(access, world, recoveryId, { sameClaim: false, ebs: false })
          : [`the run ended ${JSON.stringify(result)}`],
      async remove() {
        isOver = true;
        await Promise.all([approval, release(), removeNamespace(access, namespace)]);
      },
    };
  },
};

const situations = {
  'files-only': deletedClaim,
  'fast-restore': situation({
    save: ({ access }, app) =>
      markedSnapshot(access, app, { fastRestoreZones: ['us-east-1a', 'us-east-1b', 'us-east-1c'] }).then(() => ({})),
    plan: /immediately: Fast Snapshot Restore is enabled/,
  }),
  archived: situation({
    save: ({ access }, app) =>
      markedSnapshot(access, app, { storageTier: 'archive' }).then(() => ({ prefer: 'newest' })),
    plan: /"approvalBecause":"[^"]*72 hours/,
  }),
  'other-region': situation({
    async save({ access }, app) {
      await markedSnapshot(access, app, { region, volumeId: 'vol-ffffffff' });
      await access.cloud.deleteSnapshot(app.snapshotId);
      return {};
    },
    plan: /"approvalBecause":"[^"]*in eu-west-1/,
    copies: 1,
  }),
  shared: situation({ ...shared, copies: 1 }),
  'copy-cancelled': situation({ ...shared, cancelledIn: 'createVolumeSets+', end: undone }),
  'newer-files': situation({ ...files, proves: 'file-copy' }),
  'damaged-files': situation({
    ...files,
    save: (ground, app) => files.save(ground, app).finally(() => tamperWithPacks(ground.sandbox, app.namespace)),
    end: /"status":"refused".*copy-not-restorable.*(checksum|decrypt)/,
  }),
  'lost-node': lostNode,
  'rotated-password': rotatedPassword('volume-rebind'),
  'kasten-claim': situation({ ...kasten, proves: 'k10-restore-point' }),
  'kasten-claim-cancelled': situation({ ...kasten, cancelledIn: 'bindVolumeSets+', end: undone }),
};

const once = (situation: keyof typeof situations) => ({ situation, points: ['effect'] }) as const;

export const matrix: ScenarioMatrix<keyof typeof situations> = {
  slug: 'volume-rebind',
  workflowType: 'volumeRebind',
  situations,
  storeLostIn: ['kasten-claim'],
  entries: {
    findChangedSecrets: [once('rotated-password')],
    revertSecrets: [{ situation: 'rotated-password', points: ['effect', 'cancelled'] }],
    findFastRestores: [once('fast-restore')],
    rehearseSnapshotFetch: [once('shared')],
    startSnapshotFetch: [once('archived'), { situation: 'other-region' }],
    waitSnapshotFetched: [once('archived')],
    deleteSnapshotCopies: [once('copy-cancelled')],
    findClaimCopies: [once('kasten-claim')],
    readSavedClaim: [once('files-only')],
    findMissingStagingRights: [once('lost-node')],
    startStaging: [{ ...once('newer-files'), writes: ['POST .*/pods\\?'] }, once('kasten-claim')],
    watchStaging: [once('damaged-files')],
    bindVolumeSets: [{ situation: 'kasten-claim' }],
    revertVolumeSets: [once('kasten-claim-cancelled')],
    removeStaging: [once('kasten-claim')],
  },
};
