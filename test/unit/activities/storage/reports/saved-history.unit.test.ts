import { expect, it } from 'vitest';
import { createS3Activities } from '../../../../../activities/storage/reports/activities.ts';
import { recordRestore } from '../../../../../contracts/restore-points/lineage.ts';
import {
  parseLineageTags,
  toLineageTags,
  withLineage,
} from '../../../../../contracts/restore-points/lineage-record.ts';
import { SavedBackup } from '../../../../worlds/restores/saved-backup.ts';

const place = { region: 'us-east-1', bucket: 'artefacts', cluster: 'prod', claim: { namespace: 'shop', name: 'data' } };
const time = '2026-01-01T00:00:00.000Z';
const ended = (status, rest = {}) => ({ result: status && { status }, steps: [], left: [], undone: [], ...rest });

it.each([
  ['recovered', ended('recovered'), true, true],
  ['was partial after all its steps', ended('partial', { steps: [{ state: 'done' }] }), true, true],
  ['skipped a step', ended('partial', { steps: [{ state: 'skipped' }] }), true, false],
  ['was cancelled', ended('cancelled'), true, undefined],
  ['failed and rolled back', ended(null, { undone: ['the volume'] }), true, undefined],
  ['was cancelled too late', ended('cancelled', { left: ['the volume'] }), true, false],
  ['has an unsigned report', ended('cancelled'), false, false],
  ['was taken over', ended('recovered', { effectsOf: 'r1' }), true, true],
  ['was taken over and cancelled', ended('cancelled', { effectsOf: 'r1' }), true, undefined],
  ['has a successor with an unsigned report', ended('recovered', { effectsOf: 'r1' }), false, false],
  ['was followed by the takeover of another', ended('recovered', { effectsOf: 'r0' }), true, false],
  ['has a report of another shape', [], true, false],
])('judges the record of a recovery that %s', async (_title, report, isSigned, isConfirmed) => {
  const { deps, pace } = new SavedBackup();
  const open = (keys) => createS3Activities({ regions: deps.regions, keys, pace });
  const lineage = recordRestore([], { id: 'snap-1', volume: 'vol-1', time, backup: null }, ['vol-1'], time);
  const objects = [withLineage({ apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: 'pv' } }, lineage)];
  await open(deps.sealing).saveDefinitions({ ...place, workflowId: 'volume-rebind/prod', recoveryId: 'r1', objects });
  const saved = {
    ...place,
    prefix: `reports/volume-rebind/prod/${report.effectsOf ? 'r2' : 'r1'}`,
    json: JSON.stringify(report),
    markdown: '',
  };
  await open(isSigned ? deps.sealing : undefined).saveReport(saved);

  const { record } = await open(deps.sealing).readDefinitions({ ...place, withRecord: true });

  expect(record).toMatchObject(isConfirmed === undefined ? {} : { lineage });
  expect(record.isConfirmed).toBe(isConfirmed);
});

it("a full record survives in tags, within EC2's limits and in any order", () => {
  const abandoned = Array.from({ length: 50 }, (_, index) => ({
    ...{ volume: `vol-${String(index).padStart(17, '0')}`, after: time },
    until: new Date(Date.parse(time) + index + 1).toISOString(),
  }));
  const tags = Object.entries(toLineageTags(abandoned));
  expect([tags.length, tags.filter(([, value]) => value.length > 256)]).toEqual([18, []]);
  expect(parseLineageTags(Object.fromEntries(tags.reverse()))).toEqual(abandoned);
});
