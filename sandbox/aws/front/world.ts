/** What the front knows by itself, in tables that outlive it; everything else is moto's. */

import { randomBytes } from 'node:crypto';
import { accountId, homeRegion, secondAccountId, standbyRegion } from '../account.ts';
import type { LifecycleHook, ScalingActivity } from '../autoscaling/group.ts';
import { GroupTable } from '../autoscaling/group-table.ts';
import type { Stack } from '../cloudformation/stack.ts';
import type { Instance } from '../ec2/instance.ts';
import type { Snapshot } from '../ec2/snapshot.ts';
import type { Volume } from '../ec2/volume.ts';
import type { EksCluster } from '../eks/cluster.ts';
import type { Binned, Rule } from '../recycle-bin/rules.ts';
import type { VolumeDirectories } from '../volumes.ts';
import type { ZonalShift } from '../zones/zonal-shift.ts';
import type { ReceivedNotice } from './admin.ts';
import type { IamSettings } from './attachments.ts';
import type { Bucket } from './buckets.ts';
import type { FaultRule, StandingFaults } from './faults.ts';
import type { Moto } from './moto.ts';
import type { DurableStore, Table } from './store.ts';
import { defaultTiming, type Timing } from './timing.ts';

/** A client token and what its first use made. `parameters` is the request in a comparable form. */
export interface TokenUse {
  readonly parameters: string;
  /** Ids of what was made. */
  readonly made: readonly string[];
  readonly usedAt: number;
}

/** One account in one region. Snapshots, buckets and EKS clusters name their owner, so the accounts share those tables, like faults and settings. */
export class World {
  readonly accountId: string;
  readonly region: string;
  /** In the first account's home region: the other pairs of account and region. */
  readonly otherAccounts: readonly World[];
  readonly buckets: Table<Bucket>;
  readonly volumes: Table<Volume>;
  readonly snapshots: Table<Snapshot>;
  readonly retentionRules: Table<Rule>;
  readonly binnedVolumes: Table<Binned<Volume>>;
  readonly binnedSnapshots: Table<Binned<Snapshot>>;
  readonly instances: Table<Instance>;
  readonly groups: GroupTable;
  readonly activities: Table<ScalingActivity>;
  readonly hooks: Table<LifecycleHook>;
  readonly zonalShifts: Table<ZonalShift>;
  readonly stacks: Table<Stack>;
  /** The latest of each stack. */
  readonly changeSets: Table<{ readonly stack: Stack; readonly isUpdate: boolean }>;
  readonly eksClusters: Table<EksCluster>;
  /** By `<action>/<token>`. */
  readonly tokens: Table<TokenUse>;
  readonly faultRules: Table<FaultRule>;
  readonly notices: Table<ReceivedNotice>;
  private readonly settings: Table<unknown>;
  private readonly others: World[];
  private readonly createWorld: (account: string, region: string) => World;
  readonly moto: Moto;
  readonly directories: VolumeDirectories;

  constructor(
    store: DurableStore,
    moto: Moto,
    directories: VolumeDirectories,
    first?: World,
    account = accountId,
    region = homeRegion,
  ) {
    this.accountId = account;
    this.region = region;
    const suffix = region === homeRegion ? account : `${account}/${region}`;
    const own = {
      table: <T>(name: string) => store.table<T>(first === undefined ? name : `${name}@${suffix}`),
    };
    this.buckets = first?.buckets ?? store.table('buckets');
    this.volumes = own.table('volumes');
    this.snapshots = first?.snapshots ?? store.table('snapshots');
    this.retentionRules = own.table('retentionRules');
    this.binnedVolumes = own.table('binnedVolumes');
    this.binnedSnapshots = own.table('binnedSnapshots');
    this.instances = own.table('instances');
    this.groups = new GroupTable(own);
    this.activities = own.table('activities');
    this.hooks = own.table('hooks');
    this.zonalShifts = own.table('zonalShifts');
    this.eksClusters = first?.eksClusters ?? store.table('eksClusters');
    this.stacks = own.table('stacks');
    this.changeSets = own.table('changeSets');
    this.tokens = own.table('tokens');
    this.faultRules = first?.faultRules ?? store.table('faultRules');
    this.notices = first?.notices ?? store.table('notices');
    this.settings = first?.settings ?? store.table('settings');
    this.moto = moto;
    this.directories = directories;
    const createWorld = (id: string, where: string) =>
      new World(store, moto.inRegion(where), directories, first ?? this, id, where);
    this.createWorld = createWorld;
    this.others =
      first === undefined
        ? [createWorld(secondAccountId, homeRegion), createWorld(secondAccountId, standbyRegion)]
        : [];
    this.otherAccounts = this.others;
  }

  /** A region without a cluster gets its tables on first use, and no Auto Scaling activity. */
  inAccount(id: string = accountId, region: string = homeRegion): World {
    const known = [this, ...this.others].find((world) => world.accountId === id && world.region === region);
    if (known !== undefined) return known;
    const created = this.createWorld(id, region);
    this.others.push(created);
    return created;
  }

  /** Milliseconds since 1970. */
  now(): number {
    return Date.now();
  }

  get timing(): Timing {
    return { ...defaultTiming, ...(this.settings.get('timing') as Partial<Timing> | undefined) };
  }

  setTiming(changes: Partial<Timing>): void {
    this.settings.put('timing', { ...(this.settings.get('timing') as Partial<Timing> | undefined), ...changes });
  }

  get iam(): IamSettings {
    return (this.settings.get('iam') as IamSettings | undefined) ?? { layout: 'single', attached: [] };
  }

  setIam(changes: Partial<IamSettings>): void {
    this.settings.put('iam', { ...this.iam, ...changes });
  }

  get standingFaults(): StandingFaults {
    const stored = this.settings.get('standingFaults') as Partial<StandingFaults> | undefined;
    return {
      failingVolumes: 0,
      failingVolumesEnd: 'error',
      failingSnapshots: {},
      zonesWithoutCapacity: {},
      slowSnapshots: {},
      zonesDown: {},
      brokenLaunchTemplates: [],
      deniedOnceDeleted: [],
      vcpuQuota: 10_000,
      ...stored,
    };
  }

  setStandingFaults(changes: Partial<StandingFaults>): void {
    this.settings.put('standingFaults', { ...this.standingFaults, ...changes });
  }

  /** Names the life of moto that the seeded resources belong to; undefined before the first seed. */
  get generation(): string | undefined {
    return this.settings.get('generation') as string | undefined;
  }

  set generation(value: string | undefined) {
    if (value === undefined) this.settings.delete('generation');
    else this.settings.put('generation', value);
  }

  /** 1, 2, 3, ... for each name, also across restarts. */
  nextNumber(name: string): number {
    const next = ((this.settings.get(`number/${name}`) as number | undefined) ?? 0) + 1;
    this.settings.put(`number/${name}`, next);
    return next;
  }

  /** Forgets every resource, token, fault and setting. Directories and moto are not touched. */
  clear(): void {
    for (const table of [this.volumes, this.snapshots, this.instances, this.groups, this.activities, this.hooks]) {
      table.clear();
    }
    for (const table of [this.retentionRules, this.binnedVolumes, this.binnedSnapshots]) table.clear();
    this.eksClusters.clear();
    for (const other of this.otherAccounts) other.clear();
    this.buckets.clear();
    this.stacks.clear();
    this.changeSets.clear();
    this.tokens.clear();
    this.zonalShifts.clear();
    this.faultRules.clear();
    this.notices.clear();
    this.settings.clear();
  }
}

/** An id in AWS's form: `vol-` and 17 hexadecimal digits. */
export function newId(prefix: 'vol' | 'snap' | 'r'): string {
  return `${prefix}-0${randomBytes(8).toString('hex')}`;
}
