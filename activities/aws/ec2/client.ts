import {
  CopySnapshotCommand,
  CreateSnapshotCommand,
  CreateVolumeCommand,
  type CreateVolumeCommandInput,
  DeleteSnapshotCommand,
  DeleteVolumeCommand,
  type DescribeSnapshotsCommandInput,
  DescribeVolumeStatusCommand,
  DescribeVolumesCommand,
  DetachVolumeCommand,
  EC2Client,
  type Filter,
  paginateDescribeFastSnapshotRestores,
  paginateDescribeSnapshots,
  paginateDescribeSnapshotTierStatus,
  paginateDescribeVolumeStatus,
  paginateDescribeVolumes,
  RestoreSnapshotTierCommand,
  type VolumeType,
} from '@aws-sdk/client-ec2';
import { GetCallerIdentityCommand, STSClient } from '@aws-sdk/client-sts';
import { unarchivedDays } from '../../../contracts/backup-tools.ts';
import { SharedReads } from '../../../lib/shared-reads.ts';
import { abortOptions, withMiddleware } from '../core/client.ts';
import { clientsByAccess, type RoleResolver } from '../core/cluster-scope.ts';
import { roleConnection } from '../core/connection.ts';
import type { AwsAccess } from '../core/port.ts';
import { awsErrorName, translateAwsError } from '../core/translate.ts';
import type { SnapshotFetch, VolumeFacts, VolumeHealth } from './contract.ts';
import { MergedQueries } from './merged-queries.ts';
import type {
  Ec2Region,
  Ec2Regions,
  Ec2Snapshot,
  Ec2Volume,
  SnapshotQuery,
  VolumeQuery,
  VolumeRequest,
} from './port.ts';
import { SnapshotLookup } from './snapshot-lookup.ts';
import {
  copyOf,
  ec2ErrorCodes,
  findVolumeHealth,
  initializationOf,
  literalFilterValue,
  snapshotOf,
  volumeOf,
} from './translate.ts';
import { type VolumeAnswer, VolumeLookup } from './volume-lookup.ts';

const perPage = 500;

/** DetachVolume errors for a volume that is deleted, detached, or attached to another instance. */
const notAttached: readonly string[] = ['InvalidVolume.NotFound', 'IncorrectState', 'InvalidAttachment.NotFound'];

/** The answers to a dry run of a deletion that would succeed, or is no longer needed. */
const deletable: readonly string[] = ['DryRunOperation', 'InvalidVolume.NotFound', 'InvalidSnapshot.NotFound'];

/** DescribeSnapshots errors for an ID that does not exist or is malformed. */
const unknownSnapshot: readonly string[] = [
  'InvalidSnapshot.NotFound',
  'InvalidSnapshotID.Malformed',
  'InvalidParameterValue',
];

export function awsEc2Regions(getRole: RoleResolver = () => null): Ec2Regions & { close(): void } {
  return clientsByAccess(getRole, (access) => new AwsEc2Region(access));
}

class AwsEc2Region implements Ec2Region {
  readonly region: string;
  readonly #ec2: EC2Client;
  /** For calls without a client token: after a lost reply, a retry would repeat the effect. */
  readonly #ec2Once: EC2Client;
  readonly #sts: STSClient;
  readonly #shared = new SharedReads();
  readonly #volumes = new VolumeLookup({
    get: (id) => this.#volumeAlone(id),
    list: (ids) => this.#volumesWhere({ 'volume-id': ids }, `${ids.length} volumes`),
  });
  readonly #volumeQueries = new MergedQueries((filters, signal) =>
    this.#volumesWhere(filters, JSON.stringify(filters), signal),
  );
  readonly #snapshotQueries = new MergedQueries((filters, signal) =>
    this.#listSnapshots({ Filters: filtersOf(filters), ...ownersOf('self') }, signal),
  );
  readonly #snapshots = new SnapshotLookup({
    getAll: (ids, signal) =>
      this.#listSnapshots({ SnapshotIds: [...ids] }, signal).catch((error: unknown) => {
        if (!unknownSnapshot.includes(awsErrorName(error))) throw error;
        return null;
      }),
    list: (ids, scope) =>
      this.#listSnapshots({
        Filters: filtersOf({ 'snapshot-id': ids }),
        ...(scope === 'owned' ? { OwnerIds: ['self'] } : { RestorableByUserIds: ['self'] }),
      }),
  });

  constructor(access: AwsAccess) {
    this.region = access.region;
    this.#ec2 = withMiddleware(new EC2Client(roleConnection('ec2', access)));
    this.#ec2Once = withMiddleware(new EC2Client(roleConnection('ec2', access, 'throttled-only')));
    this.#sts = withMiddleware(new STSClient(roleConnection('sts', access)));
  }

  close(): void {
    this.#ec2.destroy();
    this.#ec2Once.destroy();
    this.#sts.destroy();
  }

  callerAccountId(signal?: AbortSignal): Promise<string> {
    const ask = () =>
      this.#call('STS GetCallerIdentity', 'the caller', false, async () => {
        const answer = await this.#sts.send(new GetCallerIdentityCommand({}));
        return answer.Account ?? '';
      });
    return this.#shared.read('caller', ask, signal);
  }

  volume(volumeId: string, signal?: AbortSignal): Promise<VolumeAnswer> {
    return this.#volumes.find(volumeId, signal);
  }

  #volumeAlone(volumeId: string): Promise<VolumeAnswer> {
    return this.#call('EC2 DescribeVolumes', volumeId, false, async () => {
      try {
        const answer = await this.#ec2.send(
          new DescribeVolumesCommand({ VolumeIds: [volumeId], IncludeManagedResources: true }),
        );
        // An empty list is no evidence of a deletion: the volume's state is `unknown`.
        return volumeOf(answer.Volumes?.[0] ?? { VolumeId: volumeId });
      } catch (error) {
        if (awsErrorName(error) !== 'InvalidVolume.NotFound') throw error;
        return { notFound: error instanceof Error ? error.message : String(error) };
      }
    });
  }

  volumesTagged(tags: Readonly<Record<string, string>>, signal?: AbortSignal): Promise<readonly Ec2Volume[]> {
    const wanted = Object.entries(tags).map(([key, value]) => [`tag:${key}`, [value]] as const);
    return this.volumesLike(Object.fromEntries(wanted), signal);
  }

  volumesLike(query: VolumeQuery, signal?: AbortSignal): Promise<readonly Ec2Volume[]> {
    return this.#volumeQueries.read(query, signal);
  }

  #volumesWhere(
    filters: Readonly<Record<string, readonly string[]>>,
    target: string,
    signal?: AbortSignal,
  ): Promise<readonly Ec2Volume[]> {
    return this.#call('EC2 DescribeVolumes', target, false, async () => {
      const pages = paginateDescribeVolumes(
        { client: this.#ec2, pageSize: perPage },
        { Filters: filtersOf(filters), IncludeManagedResources: true },
        abortOptions(signal),
      );
      const found: Ec2Volume[] = [];
      for await (const page of pages) found.push(...(page.Volumes ?? []).map(volumeOf));
      return found;
    });
  }

  volumeStatus(volumeId: string, signal?: AbortSignal): Promise<Pick<VolumeFacts, 'initialization' | 'health'>> {
    return this.#call('EC2 DescribeVolumeStatus', volumeId, false, async () => {
      const command = new DescribeVolumeStatusCommand({ VolumeIds: [volumeId], IncludeManagedResources: true });
      const [item] = (await this.#ec2.send(command, abortOptions(signal))).VolumeStatuses ?? [];
      const health = findVolumeHealth(item);
      return { initialization: initializationOf(item), ...(health !== undefined && { health }) };
    });
  }

  impairedVolumes(signal?: AbortSignal): Promise<ReadonlyMap<string, VolumeHealth>> {
    const list = () =>
      this.#call('EC2 DescribeVolumeStatus', 'impaired volumes', false, async () => {
        const pages = paginateDescribeVolumeStatus(
          { client: this.#ec2, pageSize: perPage },
          { Filters: filtersOf({ 'volume-status.status': ['impaired'] }), IncludeManagedResources: true },
        );
        const found = new Map<string, VolumeHealth>();
        for await (const page of pages) {
          for (const item of page.VolumeStatuses ?? []) {
            const health = findVolumeHealth(item);
            if (health !== undefined) found.set(item.VolumeId ?? '', health);
          }
        }
        return found;
      });
    return this.#shared.read('impaired volumes', list, signal);
  }

  snapshots({ owner, filters, mostPages }: SnapshotQuery, signal?: AbortSignal): Promise<readonly Ec2Snapshot[]> {
    return this.#call('EC2 DescribeSnapshots', JSON.stringify(filters), false, () =>
      owner === 'anyone'
        ? this.#snapshots.find(filters['snapshot-id'] ?? [], signal)
        : owner === 'self' && mostPages === undefined
          ? this.#snapshotQueries.read(filters, signal)
          : this.#listSnapshots({ Filters: filtersOf(filters), ...ownersOf(owner) }, signal, mostPages),
    );
  }

  async #listSnapshots(
    request: DescribeSnapshotsCommandInput,
    signal?: AbortSignal,
    mostPages?: number,
  ): Promise<readonly Ec2Snapshot[]> {
    // EC2 rejects MaxResults together with SnapshotIds.
    const paging = { client: this.#ec2, ...(request.SnapshotIds === undefined && { pageSize: perPage }) };
    const found: Ec2Snapshot[] = [];
    let read = 0;
    for await (const { Snapshots = [] } of paginateDescribeSnapshots(paging, request, abortOptions(signal))) {
      found.push(...Snapshots.map(snapshotOf));
      if (Snapshots.length > 0) read += 1;
      if (read === mostPages) break;
    }
    return found;
  }

  fastRestoreZones(snapshotId: string, signal?: AbortSignal): Promise<readonly string[]> {
    return this.#call('EC2 DescribeFastSnapshotRestores', snapshotId, false, async () => {
      const Filters = filtersOf({ 'snapshot-id': [snapshotId], state: ['enabled'] });
      const zones: string[] = [];
      for await (const page of paginateDescribeFastSnapshotRestores(
        { client: this.#ec2 },
        { Filters },
        abortOptions(signal),
      ))
        zones.push(...(page.FastSnapshotRestores ?? []).flatMap((one) => one.AvailabilityZone ?? []));
      return zones;
    });
  }

  tieringStatus(snapshotId: string, signal?: AbortSignal): Promise<string | null> {
    return this.#call('EC2 DescribeSnapshotTierStatus', snapshotId, false, async () => {
      const Filters = filtersOf({ 'snapshot-id': [snapshotId] });
      for await (const page of paginateDescribeSnapshotTierStatus(
        { client: this.#ec2 },
        { Filters },
        abortOptions(signal),
      )) {
        const status = page.SnapshotTierStatuses?.[0]?.LastTieringOperationStatus;
        if (status !== undefined) return status;
      }
      return null;
    });
  }

  fetchSnapshot(fetch: SnapshotFetch, tags: Readonly<Record<string, string>>, DryRun: boolean): Promise<string> {
    const { kind, snapshotId } = fetch;
    return this.#call(
      kind === 'copy' ? 'EC2 CopySnapshot' : 'EC2 RestoreSnapshotTier',
      snapshotId,
      !DryRun,
      async () => {
        try {
          if (kind === 'copy')
            return (
              (await this.#ec2Once.send(new CopySnapshotCommand({ ...copyOf(fetch, tags), DryRun }))).SnapshotId ?? ''
            );
          await this.#ec2Once.send(
            new RestoreSnapshotTierCommand({ SnapshotId: snapshotId, TemporaryRestoreDays: unarchivedDays, DryRun }),
          );
        } catch (error) {
          if (awsErrorName(error) !== 'DryRunOperation') throw error;
        }
        return snapshotId;
      },
    );
  }

  createSnapshot(volumeId: string, tags: Readonly<Record<string, string>>): Promise<Ec2Snapshot> {
    return this.#call('EC2 CreateSnapshot', volumeId, true, async () => {
      const Tags = Object.entries(tags).map(([Key, Value]) => ({ Key, Value }));
      const request = { VolumeId: volumeId, TagSpecifications: [{ ResourceType: 'snapshot' as const, Tags }] };
      return snapshotOf(await this.#ec2Once.send(new CreateSnapshotCommand(request)));
    });
  }

  deleteSnapshot(snapshotId: string): Promise<void> {
    return this.#call('EC2 DeleteSnapshot', snapshotId, true, async () => {
      try {
        await this.#ec2.send(new DeleteSnapshotCommand({ SnapshotId: snapshotId }));
      } catch (error) {
        if (awsErrorName(error) !== 'InvalidSnapshot.NotFound') throw error;
      }
    });
  }

  createVolume(request: VolumeRequest): Promise<Ec2Volume> {
    return this.#call('EC2 CreateVolume', `a volume from ${request.snapshotId}`, true, async () => {
      return volumeOf(await this.#ec2.send(new CreateVolumeCommand(toCreateVolumeCommand(request))));
    });
  }

  rehearseCreateVolume(request: VolumeRequest): Promise<void> {
    const target = request.snapshotId === '' ? 'an empty volume' : `a volume from ${request.snapshotId}`;
    return this.#call('EC2 CreateVolume (dry run)', target, false, async () => {
      try {
        // The dry run must not consume the client token of the real call.
        const { ClientToken: _token, ...rehearsed } = toCreateVolumeCommand(request);
        await this.#ec2.send(
          new CreateVolumeCommand({ ...rehearsed, SnapshotId: request.snapshotId || undefined, DryRun: true }),
        );
      } catch (error) {
        if (awsErrorName(error) !== 'DryRunOperation') throw error;
      }
    });
  }

  deleteVolume(volumeId: string): Promise<'accepted' | 'already-gone'> {
    return this.#call('EC2 DeleteVolume', volumeId, true, async () => {
      try {
        await this.#ec2.send(new DeleteVolumeCommand({ VolumeId: volumeId }));
        return 'accepted';
      } catch (error) {
        if (awsErrorName(error) !== 'InvalidVolume.NotFound') await this.#rethrowUnlessDeleted(error, volumeId);
        return 'already-gone';
      }
    });
  }

  dryRunDeletion(kind: 'volume' | 'snapshot', id: string): Promise<void> {
    const operation = kind === 'volume' ? 'DeleteVolume' : 'DeleteSnapshot';
    return this.#call(`EC2 ${operation} (dry run)`, id, false, async () => {
      try {
        if (kind === 'volume') await this.#ec2.send(new DeleteVolumeCommand({ VolumeId: id, DryRun: true }));
        else await this.#ec2.send(new DeleteSnapshotCommand({ SnapshotId: id, DryRun: true }));
      } catch (error) {
        if (deletable.includes(awsErrorName(error))) return;
        if (kind === 'snapshot') throw error;
        await this.#rethrowUnlessDeleted(error, id);
      }
    });
  }

  forceDetachVolume(volumeId: string, instanceId: string): Promise<void> {
    return this.#call('EC2 DetachVolume', volumeId, true, async () => {
      try {
        await this.#ec2.send(new DetachVolumeCommand({ VolumeId: volumeId, InstanceId: instanceId, Force: true }));
      } catch (error) {
        if (!notAttached.includes(awsErrorName(error))) await this.#rethrowUnlessDeleted(error, volumeId);
      }
    });
  }

  /** Our policies allow a change only by the volume's tags, so EC2 may deny one for a deleted volume, as after a lost reply. */
  async #rethrowUnlessDeleted(error: unknown, volumeId: string): Promise<void> {
    if (awsErrorName(error) !== 'UnauthorizedOperation') throw error;
    const answer = await this.#volumeAlone(volumeId);
    if (!('notFound' in answer) && answer.state !== 'deleted') throw error;
  }

  async #call<Answer>(operation: string, target: string, effect: boolean, run: () => Promise<Answer>): Promise<Answer> {
    try {
      return await run();
    } catch (error) {
      throw translateAwsError(error, { operation, target, region: this.region, effect }, ec2ErrorCodes);
    }
  }
}

function filtersOf(filters: Readonly<Record<string, readonly string[]>>): Filter[] {
  return Object.entries(filters).map(([Name, values]) => ({ Name, Values: values.map(literalFilterValue) }));
}

function ownersOf(owner: 'self' | readonly string[]) {
  return owner === 'self' ? { OwnerIds: ['self'] } : { OwnerIds: [...owner], RestorableByUserIds: ['self'] };
}

function toCreateVolumeCommand(request: VolumeRequest): CreateVolumeCommandInput {
  return {
    ClientToken: request.clientToken,
    SnapshotId: request.snapshotId,
    AvailabilityZone: request.zone,
    Size: request.sizeGiB,
    VolumeType: request.type as VolumeType,
    ...(request.iops === null ? {} : { Iops: request.iops }),
    ...(request.throughputMiBps === null ? {} : { Throughput: request.throughputMiBps }),
    ...(request.encrypted ? { Encrypted: true } : {}),
    ...(request.kmsKeyId === null ? {} : { KmsKeyId: request.kmsKeyId }),
    ...(request.multiAttach ? { MultiAttachEnabled: true } : {}),
    ...(request.initializationRateMiBps === null ? {} : { VolumeInitializationRate: request.initializationRateMiBps }),
    TagSpecifications: [
      { ResourceType: 'volume', Tags: Object.entries(request.tags).map(([Key, Value]) => ({ Key, Value })) },
    ],
  };
}
