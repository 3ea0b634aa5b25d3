import { volumeId } from '../../../contracts/names.ts';
import type { Admitted } from '../../../contracts/recovery/input.ts';
import { readPvcHistory } from '../../../contracts/restore-points/history/read-history.ts';
import { readLineage } from '../../../contracts/restore-points/lineage-record.ts';
import { findFailingWorkloads } from '../../engine/outcome.ts';
import { tryRead } from '../../engine/retries.ts';
import type { ZoneEvacuationInput } from './contract.ts';
import type { ZoneFacts } from './model.ts';
import { readZoneGroups, readZoneStatus, readZoneVolumes, surveyZone } from './proxies.ts';

export async function assess({ input, settings: { region } }: Admitted<ZoneEvacuationInput>): Promise<ZoneFacts> {
  const { cluster, zone } = input;
  const addsNodes = input.end !== true && input.addCapacity !== false;
  const capacity = addsNodes ? await tryReadGroups({ cluster, region, zone }) : { groups: [] };
  const groups = capacity.groups.map(({ name, zones, memberIds, nodeTemplate = {}, obstacle, heldBy }) => ({
    ...{ name, zones, memberIds, nodeTemplate },
    canLaunch: (obstacle ?? heldBy) === null,
  }));
  const [survey, status] = await Promise.all([surveyZone({ cluster, zone, groups }), readZoneStatus({ cluster })]);
  if (input.end === true) return { survey, status, volumes: [], groups: [] };
  const unreadRecords: string[] = [];
  const wanted = survey.pvcs.flatMap(({ volume }) => {
    if (volume === undefined) return [];
    const history = readPvcHistory({ onObjects: [readLineage([volume.pv])] });
    unreadRecords.push(...history.problems);
    const source = history.origins[0]?.id ?? '';
    const abandoned = history.abandoned.flatMap(({ volume: id, after, until }) =>
      volumeId.accepts(id) ? { volume: id, after, until } : [],
    );
    return {
      volumeId: volume.volumeId,
      sourceSnapshotId: /^snap-[0-9a-f]+$/.test(source) ? source : null,
      ...(abandoned.length > 0 && { abandoned }),
    };
  });
  const volumes = wanted.length === 0 ? [] : await readZoneVolumes({ region, volumes: wanted });
  const failingBefore = await findFailingWorkloads({ cluster, namespaces: null, age: 'any' });
  return { survey, status, volumes, failingBefore, unreadRecords, ...capacity };
}

/** The volumes can move without new capacity. */
async function tryReadGroups(
  input: Parameters<typeof readZoneGroups>[0],
): Promise<Pick<ZoneFacts, 'groups' | 'groupsUnread'>> {
  const read = await tryRead(() => readZoneGroups(input));
  return read.kind === 'answer' ? { groups: read.answer } : { groups: [], groupsUnread: read.because };
}
