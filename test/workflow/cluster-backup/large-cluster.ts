/** The activities of a backup of many EBS volumes. Those for EC2 are the product's own, on a fake region. */
import { randomBytes, randomUUID } from 'node:crypto';
import { createEc2Activities } from '../../../activities/aws/ec2/activities.ts';
import type { Ec2Snapshot, SnapshotQuery } from '../../../activities/aws/ec2/port.ts';
import { claimTags } from '../../../contracts/cluster-tags.ts';
import { groupBy } from '../../../lib/objects.ts';
import { FakeEc2Region } from '../../adapters/fake-ec2.ts';
import { TestPace } from '../../adapters/test-pace.ts';
import { backup, claim, health, installation, policy } from '../../unit/workflows/scenarios/cluster-backup/facts.ts';
import { runSettings } from '../../worlds/run-settings.ts';
import { fail, LadderWorld } from '../engine/ladder-run.ts';

/** Random, as real IDs are: sequential ones would compress better. */
const createId = (prefix: string) => `${prefix}-0${randomBytes(8).toString('hex')}`;

class IndexedRegion extends FakeEc2Region {
  readonly #indexes: Record<string, ReadonlyMap<unknown, readonly Ec2Snapshot[]>> = {};

  override async snapshots({ filters }: SnapshotQuery) {
    const [name, values] = Object.entries(filters)[0] ?? ['', []];
    const getKey = ({ snapshotId, volumeId, tags }: Ec2Snapshot) =>
      ({ 'snapshot-id': snapshotId, 'volume-id': volumeId })[name] ?? tags[name.replace('tag:', '')];
    this.#indexes[name] ??= groupBy([...this.known.values()], getKey);
    return values.flatMap((value) => this.#indexes[name]?.get(value) ?? []);
  }
}

/** Four earlier backups exist. Velero needs 100 polls for the new one. With `isOnePending`, one of its snapshots never completes. */
export function createLargeCluster(volumeCount: number, isOnePending: boolean) {
  const ec2 = new IndexedRegion();
  const pvcs = Array.from({ length: volumeCount }, (_, index) => ({
    ...{ namespace: `tenant-${index % 250}`, name: `data-postgres-${index}` },
    ...{ pv: `pvc-${randomUUID()}`, volumeId: createId('vol') },
  }));
  const saveVolumes = (name: string, day: number) =>
    pvcs.map(({ namespace, name: pvc, pv, volumeId }, index) => {
      const tags = {
        ...{ [claimTags.namespace]: namespace, [claimTags.name]: pvc, 'kubernetes.io/created-for/pv/name': pv },
        ...{ CSIVolumeName: pv, Name: `prod-dynamic-${pv}`, 'ebs.csi.aws.com/cluster': 'true' },
        ...{ KubernetesCluster: 'prod', 'kubernetes.io/cluster/prod': 'owned', team: namespace },
        ...{ 'velero.io/backup': name, 'velero.io/pv': pv, 'velero.io/storage-location': 'default' },
        'rekindle.io/backup-policy': 'default',
      };
      const state = isOnePending && name === 'new' && index === 0 ? 'pending' : 'completed';
      const startedAt = new Date(Date.UTC(2026, 0, day, 2) + index * 733).toISOString();
      const { snapshotId } = ec2.addSnapshot({ snapshotId: createId('snap'), volumeId, tags, state, startedAt });
      const method = 'native-snapshot';
      return { namespace, claim: pvc, volume: pv, method, handle: snapshotId, succeeded: true, reason: null };
    });
  const earlier = new Map([4, 3, 2, 1].map((day) => [`day-${day}`, saveVolumes(`day-${day}`, day)]));
  const volumes = saveVolumes('new', 5);
  const namespaces = [...new Set(pvcs.map(({ namespace }) => namespace))];
  const summary = { ...backup('new'), standing: 'ended', hooksFailed: 0, failureReason: null, abandoned: false };
  const destination = { destination: 'west', region: 'us-west-2', accountId: null, ttlHours: 168, lockDays: null };
  const { acquireScopes, releaseScopes, saveReport } = new LadderWorld().activities();
  let polls = 0;
  return {
    ...createEc2Activities({ regions: { region: () => ec2 }, pace: new TestPace() }),
    ...{ acquireScopes, releaseScopes, saveReport },
    admitRecovery: async ({ input }: { input: object }) => ({
      input,
      settings: { ...runSettings, approvalTimeoutSeconds: 3_600 },
    }),
    readBackupPolicy: async () => ({ ...policy, hasCopies: isOnePending }),
    readVeleroHealth: async () => health,
    readVeleroInstallation: async () => installation,
    readBackupStanding: async () => ({
      ...{ namespaces, schedules: [], backups: [...earlier.keys()].map((name) => backup(name)) },
      claims: pvcs.map(({ namespace, name, pv, volumeId: handle }) =>
        claim(name, { namespace, volume: { name: pv, backedBy: { kind: 'csi', driver: 'ebs.csi.aws.com', handle } } }),
      ),
    }),
    readSavedVolumes: async ({ backup: name }: { backup: string }) => earlier.get(name),
    listFileCopies: async () => ({ copies: [], omitted: 0 }),
    surveyClusterSnapshots: async () => ({ snapshots: [], omitted: 0, skipped: [] }),
    listKastenPoints: async () => ({ points: [], omitted: 0, skipped: [] }),
    findBackupTools: async () => ({ tools: [], unread: [] }),
    ensureVolumePolicy: async () => ({ outcome: 'created' }),
    ensureBackupSchedule: async () => ({ outcome: 'created' }),
    createBackup: async () => ({}),
    async waitBackup() {
      polls += 1;
      if (polls <= 100) throw fail('not-yet', `Backup new: InProgress, ${polls} of 100 items`);
      return summary;
    },
    readBackupOutcome: async () => ({ backup: summary, items: 100, namespaces, errors: [], warnings: [], volumes }),
    readOffsiteTargets: async () => [{ ...destination, uncopied: [], problem: null }],
    prepareOffsiteBucket: async () => ({ uncopied: [] }),
    copyOffsiteSnapshots: async () => ({ total: volumeCount, pending: 1, failed: 0, failures: [] }),
    releaseOffsiteSource: async () => ({ released: 0 }),
  };
}
