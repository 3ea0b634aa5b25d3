import type { Admitted } from '../../../contracts/recovery/input.ts';
import { readLineage } from '../../../contracts/restore-points/lineage-record.ts';
import { tryRead } from '../../engine/retries.ts';
import type { ZoneEvacuationInput } from './contract.ts';
import type { ZoneFacts } from './model.ts';
import { readZoneGroups, readZoneStatus, readZoneVolumes, surveyZone } from './proxies.ts';

export async function assess({ input, settings: { region } }: Admitted<ZoneEvacuationInput>): Promise<ZoneFacts> {
  const { cluster, zone } = input;
  const [survey, status] = await Promise.all([surveyZone({ cluster, zone }), readZoneStatus({ cluster })]);
  if (input.end === true) return { survey, status, volumes: [], groups: [] };
  const wanted = survey.pvcs.flatMap(({ volume }) => {
    if (volume === undefined) return [];
    const source = readLineage([volume.pv]).lineage?.restoredFrom?.id ?? '';
    return { volumeId: volume.volumeId, sourceSnapshotId: /^snap-[0-9a-f]+$/.test(source) ? source : null };
  });
  const [volumes, groups] = await Promise.all([
    wanted.length === 0 ? [] : readZoneVolumes({ region, volumes: wanted }),
    input.addCapacity === false ? { groups: [] } : tryReadGroups({ cluster, region, zone }),
  ]);
  return { survey, status, volumes, ...groups };
}

/** The volumes can move without new capacity. */
async function tryReadGroups(
  input: Parameters<typeof readZoneGroups>[0],
): Promise<Pick<ZoneFacts, 'groups' | 'groupsUnread'>> {
  const read = await tryRead(() => readZoneGroups(input));
  return read.kind === 'answer' ? { groups: read.answer } : { groups: [], groupsUnread: read.because };
}
