import { expect, it } from 'vitest';
import { chooseSamplePvcs } from '../../../../../workflows/services/readiness/assess.ts';
import { claim } from '../../scenarios/cluster-backup/facts.ts';
import { answer, backups, saved, seenBackup, silence } from './facts.ts';

const inTree = { name: 'pv', backedBy: { kind: 'in-tree-ebs', handle: 'vol-2' } } as const;
const claims = [claim('not-saved'), claim('data'), claim('more'), claim('old', { volume: inTree })];
const withVolumes = (volumes: typeof seenBackup.volumes) =>
  chooseSamplePvcs({ ...backups, standing: { ...backups.standing, claims }, backups: [{ ...seenBackup, volumes }] });

it('takes the first claim of each kind of storage that has a snapshot', () => {
  expect([...withVolumes(answer([saved('data'), saved('more'), saved('old')]))]).toEqual([
    ['ebs.csi.aws.com', 'production/data'],
    ['in-tree EBS', 'production/old'],
  ]);
});

it('takes none that volume-rebind would find no snapshot of', () => {
  expect([
    ...withVolumes(
      answer([saved('data', { method: 'file-system', handle: 'files' }), saved('more', { succeeded: false })]),
    ),
  ]).toEqual([]);
  expect([...withVolumes(silence)]).toEqual([]);
});
