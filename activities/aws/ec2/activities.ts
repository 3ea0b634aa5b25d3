import { parseVolumeHandle } from '../../../contracts/ebs-driver.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { type ActivityRuntime, activityRuntime } from '../../runtime/activity-runtime.ts';
import type {
  AwsCallerContext,
  Ec2Activities,
  Ec2DryRunResult,
  VolumeFacts,
  VolumeInitialization,
} from './contract.ts';
import { volumeRequest } from './creation-request.ts';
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
import { copyTags, recoveryTags, volumeCandidates, volumeQueries } from './tags.ts';

export type { Ec2Activities } from './contract.ts';

export interface Ec2Dependencies {
  readonly regions: Ec2Regions;
  readonly pace?: ActivityRuntime;
}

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
