import { describe, expect, it } from 'vitest';
import {
  planData,
  planEngines,
  planObjects,
  planSaves,
} from '../../../../../workflows/scenarios/namespace-restore/plan-data.ts';
import { surveyOf } from '../../../../worlds/restores/restore-survey.ts';

const input = { cluster: 'prod', namespaces: ['production'] };

describe('planEngines', () => {
  const facts = { velero: { veleroNamespace: 'velero', criticalNamespaces: [{ name: 'production', priority: 2 }] } };

  it('gives Velero one wave for each priority, and none if nothing changes', () => {
    expect(planEngines(input, surveyOf({ create: 3 }), facts)).toMatchObject({
      waves: [{ priority: 2, namespaces: ['production'], changes: 3 }],
    });
    expect(planEngines(input, surveyOf({ same: 3 }), facts)).toEqual({ waves: [] });
  });
});

describe('planSaves', () => {
  const survey = surveyOf({ update: 1 }, { claimData: { revertsObjects: true } });
  const held = { replacedClaims: [{ consumers: [{ name: 'db' }] }] };
  const direct = { waves: [], claimData: { startsLast: true } };

  it.each([
    ['for a cancel if nothing starts before the commit', direct, held, { savesUpdated: true }],
    ['for an undo if Velero starts the workload', { ...direct, waves: [{}] }, held, { savesForUndo: true }],
    ['for an undo if a PVC has no workload', direct, { replacedClaims: [{ consumers: [] }] }, { savesForUndo: true }],
  ])('saves the objects %s', (_when, restored, facts, expected) => {
    expect(planSaves(survey, restored, facts, { checkpoints: true })).toEqual(expected);
  });

  it('saves nothing without keys to encrypt it', () => {
    expect(planSaves(survey, direct, held, {})).toEqual({});
  });
});

describe('planObjects', () => {
  it("applies the restore's own rules before the operator's", () => {
    const survey = surveyOf({ create: 1 }, { releaseRules: ['own'] });
    expect(planObjects({ ...input, modifiers: ['given'] }, survey).modifiers).toEqual(['own', 'given']);
  });

  it.each([
    [[], {}, true],
    [[30080], {}, false],
    [[], { namespaceMapping: { production: 'copy' } }, undefined],
  ])('with the taken node ports %j and %j keeps them: %s', (taken, options, keeps) => {
    const survey = surveyOf({ create: 1 }, { nodePorts: { services: 1, taken } });
    expect(planObjects({ ...input, ...options }, survey).keepNodePorts).toBe(keeps);
  });
});

describe('planData', () => {
  const survey = surveyOf({ create: 1 }, { claims: [{ code: 'no-data', claim: 'production/cache' }] });

  it('dates the data by the backup, unless every volume is retained', () => {
    expect(planData(survey, { isAllRetained: false }, {})).toEqual({
      dataFrom: survey.backup.startedAt,
      emptyClaims: ['production/cache'],
    });
    expect(planData(survey, { isAllRetained: true }, {}).dataFrom).toBe('now');
  });
});
