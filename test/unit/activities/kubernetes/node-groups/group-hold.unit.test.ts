import { describe, expect, it } from 'vitest';
import type { Group } from '../../../../../activities/aws/autoscaling/port.ts';
import {
  conflictingProcesses,
  formatHoldTag,
  holdTags,
  ownHold,
  ownSuspensions,
  readGroupHold,
} from '../../../../../activities/kubernetes/node-groups/group-hold.ts';
import { failureCode } from '../../../../../activities/kubernetes/node-groups/wait-replacements.ts';

const former = { min: 1, max: 10, desired: 4, suspended: ['AZRebalance', 'Launch'] };

function group(tags: Group['tags']): Group {
  return { name: 'workers', ...former, zones: [], members: [], tags, warmPool: false };
}

describe('the note on a held group', () => {
  it('tells how the group was, and whose it is', () => {
    const held = group({ [holdTags.recovery]: 'r-1', [holdTags.former]: formatHoldTag(former) });
    expect(readGroupHold(held)).toEqual({ recoveryId: 'r-1', former, surge: { added: 0, max: 0 } });
    expect(ownHold(held, 'r-1')).toEqual(former);
    expect(() => ownHold(held, 'r-2')).toThrow('by recovery r-1');
  });

  it('tells of nothing suspended', () => {
    const quiet = { ...former, suspended: [] };
    const held = group({ [holdTags.recovery]: 'r-1', [holdTags.former]: formatHoldTag(quiet) });
    expect(ownHold(held, 'r-1')).toEqual(quiet);
  });

  it('is not guessed at when it is damaged', () => {
    expect(() => readGroupHold(group({ [holdTags.recovery]: 'r-1' }))).toThrow('settings are not recorded');
  });

  it('fits a tag with every process that there is', () => {
    const all = ['Launch', 'Terminate', 'AddToLoadBalancer', 'HealthCheck', ...conflictingProcesses];
    const surge = { added: 10_000, max: 10_000 };
    const largest = { min: 10_000, max: 10_000, desired: 10_000, suspended: all };
    expect(formatHoldTag(largest, surge, { ...surge, from: 10_000, to: 10_000 }).length).toBeLessThanOrEqual(256);
  });

  it('resumes only what was not suspended before', () => {
    expect(ownSuspensions(former)).toEqual(conflictingProcesses.filter((name) => name !== 'AZRebalance'));
  });
});

describe('a launch that failed', () => {
  it.each([
    ['We currently do not have sufficient m5.large capacity in the Availability Zone', 'capacity-missing'],
    ['You have requested more vCPU capacity than your current vCPU limit of 32 allows', 'quota-exceeded'],
    ['The image id [ami-1] does not exist', 'launch-failed'],
  ])('is told apart: %s', (message, code) => {
    expect(failureCode(message)).toBe(code);
  });
});
