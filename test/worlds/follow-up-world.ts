/** A cluster in memory for the follow-up of policy `default`. Velero's files, EC2 and the off-site destination are stand-ins. */
import { randomUUID } from 'node:crypto';
import { ApplicationFailure } from '@temporalio/common';
import { createInventoryActivities } from '../../activities/admission/activities.ts';
import { kinds } from '../../activities/kubernetes/api/kinds.ts';
import { type BackupObject, veleroKinds } from '../../activities/velero/api/objects.ts';
import { backupSummary } from '../../activities/velero/api/translate.ts';
import { createBackupActivities } from '../../activities/velero/backup/activities.ts';
import type { SavedVolume } from '../../activities/velero/backup/contract.ts';
import { createFollowUpActivities } from '../../activities/velero/follow-up/activities.ts';
import { followUpInputs } from '../../activities/velero/follow-up/contract.ts';
import { parseInventory } from '../../config/load.ts';
import { marks } from '../../contracts/marks.ts';
import type { FindingsReport } from '../../contracts/protection/contract.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { readOnlyContext } from '../../workflows/engine/scenario.ts';
import { type PassResult, runPass } from '../../workflows/scenarios/cluster-backup/follow-up/pass.ts';
import { FakeKubernetes } from '../adapters/fake-kubernetes.ts';
import { realPace } from '../adapters/test-pace.ts';
import { withActivities } from '../adapters/workflow-context.ts';
import { runSettings } from './run-settings.ts';

const namespace = 'velero';
const destination = 'us-west-2';
const hourMs = 3_600_000;

export interface TakenBackup {
  readonly phase?: string;
  /** The state of each PVC's snapshot, by `namespace/name`. Default: `completed`. Null: Velero skipped the PVC. */
  readonly snapshots?: Readonly<Record<string, string | null>>;
  readonly location?: string;
}

export class FollowUpWorld {
  readonly cluster = new FakeKubernetes();
  readonly calls: string[] = [];
  /** The backups whose files were downloaded, in order. */
  readonly downloads: string[] = [];
  readonly reports: FindingsReport[] = [];
  readonly snapshots = new Map<string, string>();
  /** The IDs of the snapshots in the archive tier. */
  readonly archived = new Set<string>();
  readonly copied: string[] = [];
  /** The error code with which an activity fails, by its name or by `name backup`. */
  readonly failing = new Map<string, string>();
  /** The recovery ids of the passes that Temporal reports as running. */
  readonly running = new Set<string>();
  copyState: 'completed' | 'pending' | 'error' = 'completed';
  hasObjectLock = true;
  policy: object;
  readonly #claims: string[] = [];
  readonly #volumes = new Map<string, SavedVolume[]>();

  constructor(policy: object = {}, claims: readonly string[] = ['shop/data', 'shop/logs']) {
    this.policy = policy;
    for (const [name, accessMode] of [
      ['default', 'ReadWrite'],
      ['of-another-cluster', 'ReadOnly'],
    ]) {
      const spec = { accessMode, objectStorage: { bucket: 'velero' } };
      this.cluster.add(veleroKinds.storageLocation, { metadata: { namespace, name }, spec });
    }
    for (const claim of claims) this.addClaim(claim);
  }

  addClaim(path: string): void {
    const [own, name] = path.split('/');
    const volumeName = `pv-${own}-${name}`;
    const creationTimestamp = new Date().toISOString();
    const csi = { driver: 'ebs.csi.aws.com', volumeHandle: 'vol-00000001' };
    this.cluster.add(kinds.volume, { metadata: { name: volumeName }, spec: { csi } });
    this.cluster.add(kinds.claim, { metadata: { namespace: own, name, creationTimestamp }, spec: { volumeName } });
    this.#claims.push(path);
  }

  /** Starts now, and expires in 24 h. */
  takeBackup(name: string, { phase = 'Completed', snapshots = {}, location = 'default' }: TakenBackup = {}): void {
    const startTimestamp = new Date().toISOString();
    const expiration = new Date(Date.now() + 24 * hourMs).toISOString();
    this.cluster.add(veleroKinds.backup, {
      metadata: { namespace, name, labels: { [marks.backupPolicy]: 'default' } },
      spec: { storageLocation: location },
      status: { phase, startTimestamp, completionTimestamp: startTimestamp, expiration },
    });
    const saved = this.#claims.filter((path) => phase !== 'Failed' && snapshots[path] !== null);
    this.#volumes.set(
      name,
      saved.map((path) => this.#takeSnapshot(path, snapshots[path] ?? 'completed')),
    );
  }

  #takeSnapshot(path: string, state: string): SavedVolume {
    const [own = '', claim = ''] = path.split('/');
    const handle = `snap-${String(this.snapshots.size).padStart(8, '0')}`;
    this.snapshots.set(handle, state);
    return { namespace: own, claim, volume: '', method: 'native-snapshot', handle, succeeded: true, reason: null };
  }

  /** Deletes the expired backups, as Velero does, and returns the names of the others. */
  async collectGarbage(): Promise<string[]> {
    const left: string[] = [];
    for (const { metadata, status } of await this.cluster.list<BackupObject>(veleroKinds.backup, { namespace })) {
      if (Date.parse(status?.expiration ?? '') <= Date.now()) await this.cluster.remove(veleroKinds.backup, metadata);
      else left.push(metadata.name);
    }
    return left.sort();
  }

  pass(recoveryId: string = randomUUID()): Promise<PassResult | null> {
    const context = {
      ...readOnlyContext,
      recoveryId,
      workflowId: 'follow-up',
      settings: runSettings,
      report: () => {},
    };
    const activities = this.#createActivities();
    const answer = (name: string, [input]: readonly unknown[]) => this.#call(activities, name, input);
    return withActivities({ answer }, () => runPass({ cluster: 'prod', policy: 'default' }, context, async () => {}));
  }

  async #call(activities: object, name: string, input: unknown): Promise<unknown> {
    this.calls.push(name);
    const { name: backup = Object(input).backup } = Object(input);
    const code = this.failing.get(name) ?? this.failing.get(`${name} ${backup}`);
    if (code !== undefined) throw ApplicationFailure.nonRetryable(`${name} failed`, code);
    try {
      return await activities[name](followUpInputs[name]?.parse(input) ?? input);
    } catch (error) {
      throw error instanceof RekindleError ? ApplicationFailure.nonRetryable(error.message, error.code) : error;
    }
  }

  #createActivities(): object {
    const prod = {
      kind: 'eks',
      eks: { name: 'prod' },
      region: 'us-east-1',
      buckets: { artefacts: 'artefacts' },
      criticalNamespaces: [{ name: 'shop', priority: 1 }],
      policies: { backups: { default: { schedule: '17 2 * * *', ttlHours: 24, ...this.policy } } },
    };
    const inventory = parseInventory(JSON.stringify({ version: 1, clusters: { prod } }), 'rekindle.yaml');
    const shared = { clusters: this.cluster.clusters, keys: () => null, pace: realPace };
    return {
      ...createInventoryActivities({ inventory, inputSchemas: {} }),
      ...createBackupActivities({ ...shared, files: { open: async () => null } }),
      ...createFollowUpActivities(shared),
      ...this.#createOffsiteActivities(),
      readBackupOutcome: ({ name }) => this.#readOutcome(name),
      findSnapshots: ({ snapshotHandles }) => ({
        candidates: snapshotHandles.map((snapshotId) => ({
          snapshotId,
          sizeGiB: 10,
          state: this.snapshots.get(snapshotId),
          storageTier: this.archived.has(snapshotId) ? 'archive' : 'standard',
        })),
      }),
      readBucketProtection: () => ({ objectLock: this.hasObjectLock, retentionDays: 7 }),
      findMissingTestPermissions: () => ['create resourcequotas'],
      readClaimShape: () => null,
      endedHolders: ({ holders }) => holders.filter(({ recoveryId }) => !this.running.has(recoveryId)),
      submitFindings: ({ report }) => this.reports.push(report),
    };
  }

  async #readOutcome(name: string) {
    this.downloads.push(name);
    const backup = backupSummary(await this.cluster.read<BackupObject>(veleroKinds.backup, { namespace, name }));
    return { backup, items: 1, namespaces: ['shop'], errors: [], warnings: [], volumes: this.#volumes.get(name) };
  }

  #createOffsiteActivities(): object {
    const listUncopied = (): string[] =>
      [...this.#volumes.keys()].reverse().filter((one) => !this.copied.includes(one));
    return {
      readOffsiteTargets: () => [
        {
          destination,
          region: destination,
          accountId: null,
          ttlHours: 24,
          lockDays: null,
          uncopied: listUncopied(),
          problem: null,
        },
      ],
      prepareOffsiteBucket: () => ({ uncopied: listUncopied() }),
      copyOffsiteSnapshots: () => {
        this.onCopyRound();
        const [pending, failed] = [Number(this.copyState === 'pending'), Number(this.copyState === 'error')];
        return { total: 1, pending, failed, failures: failed === 0 ? [] : ['the key is disabled'] };
      },
      finishOffsiteCopy: ({ backup }) => this.copied.push(backup),
      releaseOffsiteSource: () => ({ released: 0 }),
      expireOffsiteCopies: () => ({ deleted: 0, kept: [] }),
      readOffsiteCopy: () => ({ volumes: [], omitted: [], damage: [], lockedUntil: null, location: {} }),
    };
  }

  /** Lets a test advance its clock while a copy is running. */
  onCopyRound: () => void = () => {};
}
