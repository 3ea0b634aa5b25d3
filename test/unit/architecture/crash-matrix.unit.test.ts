import { Client, Connection } from '@temporalio/client';
import { describe, expect, it } from 'vitest';
import { readEnvironment } from '../../../config/environment/environment.ts';
import { loadSettings } from '../../../config/settings.ts';
import { withDirectActivities } from '../../../worker/direct/activities.ts';
import { createAllActivities } from '../../../worker/wiring.ts';
import { matrixCases, sampleOf } from '../../matrix/matrix-case.ts';
import type { ScenarioMatrix } from '../../matrix/scenario-matrix.ts';
import { scenarioMatrices } from '../../matrix/scenarios.ts';
import { struckInLab } from '../../matrix/storms/operator-storms.ts';
import { struckInUpgrade } from '../../matrix/upgrades.ts';
import { repositoryRoot } from './source-file.ts';

const settings = loadSettings(readEnvironment({ REKINDLE_CONFIG: `${repositoryRoot}/config/rekindle.example.yaml` }));
const client = new Client({ connection: Connection.lazy() });
const registered = Object.keys(withDirectActivities(createAllActivities(settings, { client })));

function withoutCase(activities: readonly string[], matrices: readonly ScenarioMatrix[]): string[] {
  const covered = new Set([
    ...matrixCases(matrices).map(({ activity }) => activity),
    ...Object.values(struckInLab).flat(),
    struckInUpgrade,
    // As activities they serve only CloudNativePG. The same functions are struck within createVolumeSets and revertVolumeSets.
    'retainVolume',
    'restoreReclaimPolicy',
  ]);
  return activities.filter((name) => !covered.has(name));
}

describe('the crash matrix', () => {
  it('has an entry or a crash in `test:real` for every activity that a worker registers', () => {
    expect(registered.length).toBeGreaterThan(20);
    expect(withoutCase(registered, scenarioMatrices)).toEqual([]);
  });

  it('names no activity that no worker registers', () => {
    const named = scenarioMatrices.flatMap(({ entries }) => Object.keys(entries));
    expect(named.filter((name) => !registered.includes(name))).toEqual([]);
  });

  it('would find an activity without an entry', () => {
    expect(withoutCase([...registered, 'brandNew'], scenarioMatrices)).toEqual(['brandNew']);
  });

  it('has a situation for every entry', () => {
    const unknown = matrixCases(scenarioMatrices).filter(({ matrix, situation }) => !(situation in matrix.situations));
    expect(unknown).toEqual([]);
  });
});

describe('the choice of cases', () => {
  const all = matrixCases(scenarioMatrices);

  it('takes every point of an entry that names none', () => {
    const points = matrixCases(scenarioMatrices, { activity: 'findLostRun' }).map(({ point }) => point);
    expect(points).toEqual(['before', 'effect', 'after']);
  });

  it('freezes any activity that is not named as a read, also with a cancel unless its situation has one', () => {
    const [matrix] = scenarioMatrices.filter(({ slug }) => slug === 'volume-rebind') as [ScenarioMatrix];
    const listPoints = (situation: string) =>
      matrixCases([{ ...matrix, entries: { brandNew: [{ situation, points: [] }] } }]).map(({ point }) => point);
    expect(listPoints('volume-deleted')).toEqual(['frozen', 'frozen-cancelled']);
    expect(listPoints('cancelled-late')).toEqual(['frozen']);
  });

  it('filters by scenario, activity, point and situation', () => {
    const filter = {
      scenario: 'volume-rebind',
      activity: 'saveReport,readVolume',
      point: 'effect',
      situation: 'volume-deleted',
    };
    const chosen = matrixCases(scenarioMatrices, filter);
    expect(new Set(chosen.map(({ activity }) => activity))).toEqual(new Set(['saveReport', 'readVolume']));
    expect(chosen.every(({ point }) => point === 'effect')).toBe(true);
    expect(matrixCases(scenarioMatrices, { scenario: 'none' })).toEqual([]);
  });

  it('samples the same cases of one matrix for a seed, and other cases for other seeds', () => {
    const samples = Array.from({ length: 30 }, (_, seed) => sampleOf(all, 3, `${seed}`));
    expect(sampleOf(all, 3, '0')).toEqual(samples[0]);
    for (const sample of samples) expect(new Set(sample.map(({ matrix }) => matrix)).size).toBe(1);
    expect(new Set(samples.flat()).size).toBeGreaterThan(60);
    expect(new Set(samples.flat().map(({ matrix }) => matrix.slug)).size).toBeGreaterThan(5);
  });
});
