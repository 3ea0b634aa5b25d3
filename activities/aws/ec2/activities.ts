import { parseVolumeHandle } from '../../../contracts/ebs-driver.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { type ActivityRuntime, activityRuntime } from '../../runtime/activity-runtime.ts';
import { poll } from '../../runtime/polling.ts';
import type {
  AwsCallerContext,
  Ec2Activities,
  Ec2DryRunResult,
  VolumeFacts,
  VolumeInitialization,
  WaitVolumeInput,
} from './contract.ts';
import { classifyVolumePoll, type VolumeWaitState, volumeRequest } from './creation-request.ts';
import { deleteRecoveryVolume } from './deletion.ts';
import type { Ec2Region, Ec2Regions, Ec2Volume } from './port.ts';
import {
  deleteCopies,
  newestFirst,
  snapshotCandidates,
  snapshotQueries,
  startFetch,
  summarizeSnapshots,
  surveyQueries,
  waitFetched,
  waitSettled,
} from './snapshot-search.ts';
import { copyTags, recoveryResourceTags, recoveryTags, volumeCandidates, volumeQueries } from './tags.ts';

export type { Ec2Activities } from './contract.ts';

export interface Ec2Dependencies {
  readonly regions: Ec2Regions;
  readonly pace?: ActivityRuntime;
}

/** A volume takes seconds, and the application is down meanwhile. Concurrent recoveries share each poll. */
const pauses = { firstMs: 250, longestMs: 250, perLook: 1 } as const;

/** EC2 appends thousands of encoded characters to an authorization error. */
const maxErrorLength = 400;

/** Across all sharing accounts. An operator has to inspect each one. */
const maxSharedSnapshots = 10;
/** An account may share tens of thousands of snapshots, unordered. */
const maxSharedPages = 10;

const initializationUnknown: VolumeInitialization = { state: 'unknown', progressPercent: null };

export function createEc2Activities({ regions, pace = activityRuntime }: Ec2Dependencies): Ec2Activities {
  /** Never cached, because the account is part of the evidence for a loss. */
  async function vantageOf(region: Ec2Region): Promise<AwsCallerContext> {
    return { accountId: await region.callerAccountId(pace.signal()), region: region.region };
  }

  async function factsOf(region: Ec2Region, volumeId: string): Promise<VolumeFacts> {
    const [vantage, answer] = await Promise.all([vantageOf(region), region.volume(volumeId, pace.signal())]);
    if ('notFound' in answer) return missingVolume(volumeId, vantage, answer.notFound);
    return { ...answer, vantage, notFoundMessage: null, ...(await readStatus(region, answer)) };
  }

  /** A failed status call must not block the recovery of a volume that an operator has declared lost. */
  async function readStatus(region: Ec2Region, volume: Ec2Volume): ReturnType<Ec2Region['volumeStatus']> {
    if (volume.state !== 'available' && volume.state !== 'in-use') return { initialization: initializationUnknown };
    try {
      const status = await region.volumeStatus(volume.volumeId, pace.signal());
      return volume.sourceSnapshotId === null ? { ...status, initialization: initializationUnknown } : status;
    } catch (error) {
      if (!(error instanceof RekindleError)) throw error;
      const detail = error.message.slice(0, maxErrorLength);
      return { initialization: initializationUnknown, health: { status: 'unreadable', isIoDisabled: false, detail } };
    }
  }

  return {
    /** Safe to retry: reads only. Source: EC2 DescribeVolumes, DescribeVolumeStatus; STS GetCallerIdentity. */
    async readVolume(input) {
      const region = regions.region(input.region);
      const volumeId = parseVolumeHandle(input.volumeId)?.volumeId ?? input.volumeId;
      return factsOf(region, volumeId);
    },

    /** Safe to retry: reads only. Source: EC2 DescribeVolumes, all pages. */
    async findVolumes(input) {
      const region = regions.region(input.region);
      const [vantage, ...found] = await Promise.all([
        vantageOf(region),
        ...volumeQueries(input).map((query) => region.volumesLike(query, pace.signal())),
      ]);
      const unasked = { vantage, notFoundMessage: null, initialization: initializationUnknown };
      const candidates = volumeCandidates(found.flat(), input).map((volume) => ({ ...volume, ...unasked }));
      return { vantage, candidates };
    },

    /**
     * Safe to retry: reads only. Source: EC2 DescribeSnapshots, all pages.
     * @throws RekindleError `invalid-input` when nothing is given to search by
     */
    async findSnapshots(input) {
      const queries = snapshotQueries(input);
      const { sharedBy = [] } = input;
      if (queries.length === 0 && sharedBy.length === 0) {
        throw new RekindleError(
          'invalid-input',
          'A snapshot search needs a volume ID, a PV, a PVC, snapshot handles or a snapshot ID, but none was given',
        );
      }
      const region = regions.region(input.region);
      const [vantage, ...found] = await Promise.all([
        vantageOf(region),
        ...queries.map((query) => region.snapshots(query, pace.signal())),
      ]);
      const answer = { vantage, ...snapshotCandidates(found.flat(), input) };
      if (sharedBy.length === 0) return answer;
      const shared = await region.snapshots({ owner: sharedBy, filters: {}, mostPages: maxSharedPages }, pace.signal());
      return { ...answer, shared: shared.toSorted(newestFirst).slice(0, maxSharedSnapshots) };
    },

    /** Safe to retry: reads only, and the limit counts from the first attempt. Source: EC2 DescribeSnapshots. */
    waitSnapshotsSettled: (input) => waitSettled(regions.region(input.region), input, pace),

    /** Safe to retry: reads only. Source: EC2 DescribeSnapshots, DescribeVolumes, all pages. */
    async surveySnapshots(input) {
      const region = regions.region(input.region);
      const [vantage, made, ...found] = await Promise.all([
        vantageOf(region),
        region.volumesLike({ 'tag-key': [recoveryTags.recovery] }, pace.signal()),
        ...surveyQueries(input).map((query) => region.snapshots(query, pace.signal())),
      ]);
      const survey = summarizeSnapshots(found.flat(), input);
      const known = new Set(survey.snapshots.map(({ snapshotId }) => snapshotId));
      const restored = made.flatMap(({ sourceSnapshotId: snapshotId, tags }) =>
        snapshotId !== null && known.has(snapshotId)
          ? [{ snapshotId, recoveryId: tags[recoveryTags.recovery] ?? '' }]
          : [],
      );
      return { vantage, ...survey, restored };
    },

    /** Safe to retry: a dry run. */
    rehearseCreateVolume: (input) =>
      toDryRunResult(regions.region(input.region).rehearseCreateVolume(volumeRequest(input))),

    /** Safe to retry: reads only. */
    findFastRestores: ({ region, snapshotId }) => regions.region(region).fastRestoreZones(snapshotId, pace.signal()),

    /** Safe to retry: a dry run. */
    rehearseSnapshotFetch: ({ region, fetch, recoveryId, pvName }) =>
      toDryRunResult(regions.region(region).fetchSnapshot(fetch, copyTags(recoveryId, pvName), true)),

    /** Safe to retry: finds an existing copy by its tags, and an archive restore by its status. */
    startSnapshotFetch: (input) => startFetch(regions.region(input.region), input, pace),

    /** Safe to retry: reads only. @throws RekindleError `snapshot-fetch-failed`; `not-yet` at the limit */
    waitSnapshotFetched: ({ region, snapshotId, limitSeconds }) =>
      waitFetched(regions.region(region), snapshotId, limitSeconds, pace),

    /** Safe to retry: deletes only copies with this recovery's tags. */
    deleteSnapshotCopies: (input) => deleteCopies(regions.region(input.region), input, pace),

    /**
     * Safe to retry: searches for this attempt's tags first, and the client token makes CreateVolume idempotent.
     * @throws RekindleError `client-token-burned` if this attempt already failed; use the next attempt
     */
    async createVolumeFromSnapshot(input) {
      const region = regions.region(input.region);
      const tagged = await region.volumesTagged(
        recoveryResourceTags(input.recoveryId, input.pvName, input.attempt),
        pace.signal(),
      );
      const found = tagged.filter((volume) => volume.state !== 'deleting' && volume.state !== 'deleted');
      if (found.length > 1) {
        const ids = found.map((volume) => volume.volumeId).sort();
        throw new RekindleError(
          'volume-duplicated',
          `Found ${found.length} EBS volumes for one creation attempt: ${ids.join(', ')}`,
          {
            details: { volumeIds: ids, pvName: input.pvName, attempt: input.attempt },
          },
        );
      }
      const volume = found[0] ?? (await region.createVolume(volumeRequest(input)));
      // After a takeover, a snapshot may have completed that the lost run had to do without.
      if (found[0]?.sourceSnapshotId && found[0].sourceSnapshotId !== input.snapshotId)
        throw new RekindleError(
          'drifted',
          `${volume.volumeId} was created from ${volume.sourceSnapshotId}, not ${input.snapshotId}`,
        );
      return {
        volumeId: volume.volumeId,
        state: volume.state,
        zone: volume.zone,
        attempt: input.attempt,
        alreadyThere: found.length === 1,
      };
    },

    /**
     * Safe to retry: reads only. `available` means attachable, not fully initialized.
     * @throws RekindleError `not-yet` on timeout
     */
    async waitVolumeAvailable(input) {
      const state = await waitForVolumeState(regions.region(input.region), input, pace);
      return state === 'available' ? { outcome: state } : { outcome: 'failed', state };
    },

    /** Safe to retry: deletes only volumes with this recovery's tags, and ignores those already deleted. */
    deleteRecoveryVolume: (input) => deleteRecoveryVolume(regions.region(input.region), input, pace),
  };
}

async function toDryRunResult(dryRun: Promise<unknown>): Promise<Ec2DryRunResult> {
  try {
    await dryRun;
    return { outcome: 'accepted' };
  } catch (error) {
    if (!(error instanceof RekindleError) || error.retryable) throw error;
    return { outcome: 'refused', code: error.code, message: error.message.slice(0, maxErrorLength) };
  }
}

async function waitForVolumeState(
  region: Ec2Region,
  input: WaitVolumeInput,
  pace: ActivityRuntime,
): Promise<Exclude<VolumeWaitState, 'wait'>> {
  let seenBefore = false;
  let missingSince: number | null = null;
  return poll(
    pace,
    input.limitSeconds,
    'not-yet',
    async () => {
      const answer = await region.volume(input.volumeId, pace.signal());
      const now = pace.now();
      const state = 'notFound' in answer ? 'missing' : answer.state;
      missingSince = state === 'missing' ? (missingSince ?? now) : null;
      const settlement = classifyVolumePoll({
        state,
        seenBefore,
        missingForMs: missingSince === null ? 0 : now - missingSince,
      });
      if (settlement !== 'wait') return { done: settlement };
      seenBefore ||= state !== 'missing';
      return { missing: `${input.volumeId} is ${state} in ${input.region}` };
    },
    pace.now(),
    pauses,
  );
}

function missingVolume(volumeId: string, vantage: AwsCallerContext, notFoundMessage: string): VolumeFacts {
  return {
    volumeId,
    state: 'missing',
    vantage,
    notFoundMessage,
    shape: null,
    zone: null,
    createdAt: null,
    sourceSnapshotId: null,
    attachments: [],
    tags: {},
    initialization: initializationUnknown,
  };
}
