/** The front's other port: faults, journal, seeding and looks behind the scenes, as JSON over HTTP on the loopback interface. */

import { randomUUID } from 'node:crypto';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { isDeepStrictEqual } from 'node:util';
import { putStack, type Stack } from '../cloudformation/stack.ts';
import { type Instance, InstanceState, type StatusCheck } from '../ec2/instance.ts';
import { tellMoto } from '../ec2/instance-actions.ts';
import { beginTermination } from '../ec2/lifetime.ts';
import type { Snapshot } from '../ec2/snapshot.ts';
import type { Volume } from '../ec2/volume.ts';
import { removeVolume } from '../ec2/volume-actions.ts';
import { reviewToken, type TokenReview } from '../eks/authenticator.ts';
import {
  type AccessEntryChange,
  type EksClusterSettings,
  type NodeGroupChange,
  putAccessEntry,
  putCluster,
  putNodeGroup,
} from '../eks/cluster.ts';
import { entriesAt, textAt } from '../wire/xml.ts';
import { never, setZoneOutage, type ZoneOutage } from '../zones/outage.ts';
import type { Attachment, IamSettings } from './attachments.ts';
import type { FaultRule, StandingFaults } from './faults.ts';
import type { Journal, JournalQuery } from './journal.ts';
import type { Timing } from './timing.ts';
import { newId, type World } from './world.ts';

/** What Data Lifecycle Manager and AWS Backup do with a snapshot: they alone write tags that begin with `aws:`. */
export type ServiceMarks = Partial<
  Pick<
    Snapshot,
    | 'tags'
    | 'storageTier'
    | 'region'
    | 'volumeId'
    | 'ownerId'
    | 'encrypted'
    | 'kmsKeyId'
    | 'sharedWith'
    | 'fastRestoreZones'
  >
>;

/** A snapshot of another account, as a test wants it. */
export interface ForeignSnapshot {
  readonly ownerId: string;
  readonly volumeId?: string;
  /** GiB */
  readonly volumeSize: number;
  readonly description?: string;
  readonly tags?: Readonly<Record<string, string>>;
  /** `private`: this account does not see it; `shared`: with this account; `public`: with all. */
  readonly visibility: 'private' | 'shared' | 'public';
}

export interface GenerationStatus {
  /** Undefined before the first seed. */
  readonly generation: string | undefined;
  /** False when the emulator answers but has lost what was seeded. */
  readonly motoKnowsIt: boolean;
}

/** What a channel of Rekindle's notifications posts; `data` holds more. */
export interface ReceivedNotice {
  readonly type: string;
  readonly data: {
    readonly id: string;
    readonly title: string;
    readonly link: string | null;
    readonly recovery: { readonly recoveryId: string };
  };
}

type Route = (context: {
  world: World;
  journal: Journal;
  body: unknown;
  id: string;
  query: URLSearchParams;
}) => unknown;

const routes: Readonly<Record<string, Route>> = {
  'GET /health': ({ world }) => ({ pid: process.pid, generation: world.generation }),
  'GET /generation': ({ world }) => generationStatus(world),
  'POST /generation': ({ world }) => newGeneration(world),
  'POST /reset': ({ world, journal }) => reset(world, journal),
  'GET /timing': ({ world }) => world.timing,
  'PUT /timing': ({ world, body }) => {
    world.setTiming(body as Partial<Timing>);
    return world.timing;
  },
  'PUT /stacks/:id': ({ world, id, body }) => putStack(world, id, body as Stack),
  'PUT /iam': ({ world, body }) => world.setIam(body as Partial<IamSettings>),
  'POST /iam/attachments': ({ world, body }) => {
    const others = world.iam.attached.filter((known) => !isDeepStrictEqual(known, body));
    world.setIam({ attached: [...others, body as Attachment] });
  },
  'PUT /slow-snapshots/:id': ({ world, id, body }) => {
    const { slowSnapshots } = world.standingFaults;
    world.setStandingFaults({ slowSnapshots: { ...slowSnapshots, [id]: (body as { ms: number }).ms } });
  },
  'POST /slow-snapshots/:id/advance': ({ world, id, body }) => advanceSnapshots(world, id, (body as { ms: number }).ms),
  'DELETE /slow-snapshots/:id': ({ world, id }) => {
    const { [id]: _ended, ...others } = world.standingFaults.slowSnapshots;
    world.setStandingFaults({ slowSnapshots: id === '*' ? {} : others });
    advanceSnapshots(world, id, Infinity);
  },
  'GET /faults': ({ world }) => ({ rules: [...world.faultRules.values()], standing: world.standingFaults }),
  'POST /faults': ({ world, body }) => {
    const id = randomUUID();
    return world.faultRules.put(id, { ...(body as Omit<FaultRule, 'id'>), id });
  },
  'DELETE /faults': ({ world }) => world.faultRules.clear(),
  'DELETE /faults/:id': ({ world, id }) => world.faultRules.delete(id),
  'PUT /standing-faults': ({ world, body }) => {
    world.setStandingFaults(body as Partial<StandingFaults>);
    return world.standingFaults;
  },
  'PUT /zones/:id': async ({ world, id, body }) => {
    const zone = required(
      `zone ${id}`,
      (await world.moto.zones()).find(({ name }) => name === id),
    );
    setZoneOutage(world, zone.name, (body as { outage: ZoneOutage | null }).outage);
  },
  'PUT /denied-once-deleted/:id': ({ world, id }) => {
    world.setStandingFaults({ deniedOnceDeleted: [...world.standingFaults.deniedOnceDeleted, id] });
  },
  'PUT /failing-snapshots/:id': ({ world, id, body }) => {
    const { failingSnapshots } = world.standingFaults;
    world.setStandingFaults({ failingSnapshots: { ...failingSnapshots, [id]: (body as { count: number }).count } });
  },
  'PUT /snapshots/:id': ({ world, id, body }) => {
    const { tags = {}, ...rest } = body as ServiceMarks;
    const snapshot = required(id, world.snapshots.get(id));
    const marked = {
      ...snapshot,
      tags: { ...snapshot.tags, ...tags },
      ...rest,
    };
    world.snapshots.put(id, marked);
  },
  'DELETE /volumes/:id': ({ world, id }) => removeVolume(world, required(id, world.volumes.get(id)).id),
  'PUT /volumes/:id': ({ world, id, body }) => {
    const changes = body as Pick<Volume, 'impairment' | 'writtenGiB' | 'initializedAt'>;
    world.volumes.put(id, { ...required(id, world.volumes.get(id)), ...changes });
  },
  'POST /foreign-snapshots': ({ world, body }) => seedForeignSnapshot(world, body as ForeignSnapshot),
  'PUT /instances/:id/checks': ({ world, id, body }) => setChecks(world, id, body as Partial<Instance['checks']>),
  'POST /instances/:id/end': ({ world, id, body }) => endInstance(world, id, (body as { state: string }).state),
  'PUT /eks-clusters/:id': ({ world, id, body }) => putCluster(world, id, body as Partial<EksClusterSettings>),
  'PUT /eks-clusters/:id/node-groups': ({ world, id, body }) =>
    putNodeGroup(world, required(id, world.eksClusters.get(id)), body as NodeGroupChange),
  'PUT /eks-clusters/:id/access-entries': ({ world, id, body }) =>
    putAccessEntry(world, required(id, world.eksClusters.get(id)), body as AccessEntryChange),
  'POST /eks-clusters/:id/token-reviews': ({ world, id, body }) => {
    // An API server does not name its account.
    const cluster = [world, ...world.otherAccounts].map(({ eksClusters }) => eksClusters.get(id)).find(Boolean);
    return reviewToken(required(id, cluster), body as TokenReview, world.now());
  },
  'POST /notices': ({ world, body }) => takeNotice(world, body as ReceivedNotice),
  'GET /notices': ({ world }) => [...world.notices.values()],
  'GET /journal': ({ journal, query }) => journal.find(readJournalQuery(query)),
  'GET /journal/last': ({ journal }) => ({ number: journal.lastNumber }),
  'DELETE /journal': ({ journal }) => journal.clear(),
};

export function createAdmin(world: World, journal: Journal): Server {
  return createServer((request, response) => {
    handle(
      world.inAccount(request.headers['x-account']?.toString(), request.headers['x-region']?.toString()),
      journal,
      request,
      response,
    ).catch((error: unknown) => {
      const message = error instanceof Error ? error.message : String(error);
      reply(response, error instanceof NotFound ? 404 : 400, { error: message });
    });
  });
}

class NotFound extends Error {}

function required<T>(id: string, found: T | undefined): T {
  if (found === undefined) throw new NotFound(`there is no ${id}`);
  return found;
}

async function handle(
  world: World,
  journal: Journal,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const url = new URL(request.url ?? '/', 'http://admin');
  const [, first = '', id = '', rest] = url.pathname.split('/');
  const known = [`${first}/${id}`, `${first}/:id`].map(
    (path) => `${request.method} /${path}${rest === undefined ? '' : `/${rest}`}`,
  );
  const route = id === '' ? routes[`${request.method} /${first}`] : known.map((name) => routes[name]).find(Boolean);
  if (!route) throw new NotFound(`no such call: ${request.method} ${url.pathname}`);
  const parts: Buffer[] = [];
  for await (const part of request as AsyncIterable<Buffer>) parts.push(part);
  const text = Buffer.concat(parts).toString('utf8');
  const body: unknown = text === '' ? {} : JSON.parse(text);
  reply(
    response,
    200,
    (await route({ world, journal, body, id: decodeURIComponent(id), query: url.searchParams })) ?? {},
  );
}

function reply(response: ServerResponse, status: number, content: unknown): void {
  response.writeHead(status, { 'content-type': 'application/json' });
  response.end(JSON.stringify(content));
}

/**
 * Marks this life of the emulator: a DHCP options set, harmless and with an id of its own, that goes when the emulator forgets.
 */
async function newGeneration(world: World): Promise<GenerationStatus> {
  const made = await world.moto.call('ec2', 'CreateDhcpOptions', {
    'DhcpConfiguration.1.Key': 'domain-name',
    'DhcpConfiguration.1.Value.1': 'sandbox.internal',
  });
  world.generation = textAt(made, 'dhcpOptions.dhcpOptionsId');
  return { generation: world.generation, motoKnowsIt: true };
}

async function generationStatus(world: World): Promise<GenerationStatus> {
  const { generation } = world;
  if (generation === undefined) return { generation, motoKnowsIt: false };
  const found = await world.moto.call('ec2', 'DescribeDhcpOptions', {});
  const ids = entriesAt(found, 'dhcpOptionsSet').map((entry) => textAt(entry, 'dhcpOptionsId'));
  return { generation, motoKnowsIt: ids.includes(generation) };
}

/** Everything forgotten: the front's tables, the emulator's state, the volumes' data, the journal. */
async function reset(world: World, journal: Journal): Promise<void> {
  world.clear();
  journal.clear();
  await world.moto.reset();
  await world.directories.wipe();
}

/** One that comes again after a lost answer is the same notice. */
function takeNotice(world: World, notice: ReceivedNotice): void {
  world.notices.put(notice.data.id, notice);
}

/** Snapshots that hang in a zone outage make no progress. */
function advanceSnapshots(world: World, volumeId: string, ms: number): void {
  for (const snapshot of world.snapshots.values()) {
    const { id, completesAt, skippedMs = 0 } = snapshot;
    const step = Math.min(ms, completesAt - world.now());
    if (step > 0 && completesAt !== never && (volumeId === '*' || volumeId === snapshot.volumeId))
      world.snapshots.put(id, { ...snapshot, completesAt: completesAt - step, skippedMs: skippedMs + step });
  }
}

function seedForeignSnapshot(world: World, wanted: ForeignSnapshot): { snapshotId: string } {
  const now = world.now();
  const snapshot: Snapshot = {
    id: newId('snap'),
    volumeId: wanted.volumeId ?? newId('vol'),
    ownerId: wanted.ownerId,
    description: wanted.description ?? '',
    volumeSize: wanted.volumeSize,
    encrypted: false,
    startTime: now,
    completesAt: now,
    dataReady: true,
    tags: wanted.tags ?? {},
    public: wanted.visibility === 'public',
    sharedWith: wanted.visibility === 'shared' ? [world.accountId] : [],
  };
  world.snapshots.put(snapshot.id, snapshot);
  return { snapshotId: snapshot.id };
}

function setChecks(world: World, id: string, checks: Partial<Record<'system' | 'instance', StatusCheck>>): void {
  const { impairedSince: _before, ...instance } = required(id, world.instances.get(id));
  const next = { ...instance.checks, ...checks };
  const impaired = next.system === 'impaired' || next.instance === 'impaired';
  world.instances.put(id, { ...instance, checks: next, ...(impaired && { impairedSince: world.now() }) });
}

/** The instance ends by itself, as when its host fails: nobody asked for it. */
async function endInstance(world: World, id: string, state: string): Promise<void> {
  const instance = required(id, world.instances.get(id));
  const reason = {
    code: 'Server.InternalError',
    message: 'Server.InternalError: Internal error on launch or while running',
  };
  if (state === 'terminated') beginTermination(world, instance, reason);
  else if (state === 'stopped' || state === 'stopping') {
    const now = world.now();
    const at = state === 'stopped' ? now + world.timing.instanceStopping : Number.MAX_SAFE_INTEGER;
    world.instances.put(id, {
      ...instance,
      state: InstanceState.stopping,
      next: { state: InstanceState.stopped, at },
      endedAt: now,
      stateReason: reason,
    });
  } else throw new Error(`an instance ends as stopping, stopped or terminated, not as ${state}`);
  await tellMoto(world, state === 'terminated' ? 'TerminateInstances' : 'StopInstances', [instance]);
}

function readJournalQuery(query: URLSearchParams): JournalQuery {
  const text = (name: string) => query.get(name) ?? undefined;
  const after = text('after');
  const carriedOut = text('carriedOut');
  return {
    ...(text('service') !== undefined && { service: text('service') }),
    ...(text('action') !== undefined && { action: text('action') }),
    ...(text('userAgent') !== undefined && { userAgent: text('userAgent') }),
    ...(after !== undefined && { after: Number(after) }),
    ...(carriedOut !== undefined && { carriedOut: carriedOut === 'true' }),
  } as JournalQuery;
}
