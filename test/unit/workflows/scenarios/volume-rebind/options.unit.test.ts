import { describe, expect, it } from 'vitest';
import { checkpointedInputFields } from '../../../../../contracts/recovery/input-schema.ts';
import type { VolumeRebindInput } from '../../../../../workflows/scenarios/volume-rebind/contract.ts';
import { inputSchema } from '../../../../../workflows/scenarios/volume-rebind/input-schema.ts';
import { alive, ceph, cephSnapshots, proceeding, verdict } from './rebind-facts.ts';

const examples: Partial<VolumeRebindInput> = {
  snapshotId: 'snap-1',
  volumeId: 'vol-02',
  fromReplica: 'data-db-read-0',
  backup: 'nightly',
  prefer: 'fastest',
  zone: 'us-east-1b',
  initializationRateMiBps: 200,
};

describe('an option', () => {
  it('has an example here', () => {
    const others = [
      ...Object.keys(checkpointedInputFields),
      'namespace',
      'pvc',
      'force',
      'asOf',
      'withSiblings',
      'changedSecrets',
    ];
    expect(Object.keys(inputSchema.shape).filter((name) => !others.includes(name))).toEqual(Object.keys(examples));
  });

  it.each(Object.entries(examples))(
    '%s on a healthy volume is refused with the command that applies it',
    (name, value) => {
      const input = JSON.stringify({ namespace: 'production', pvc: 'data-db-0', [name]: value, force: true });
      expect(verdict({ ec2Volume: alive }, { [name]: value })).toMatchObject({
        kind: 'refuse',
        code: 'option-needs-force',
        next: expect.stringContaining(`rekindle start volume-rebind --cluster prod --input '${input}'`),
      });
    },
  );

  it('that names the bound volume is fulfilled', () => {
    expect(verdict({ ec2Volume: alive }, { volumeId: alive.volumeId }).kind).toBe('nothing-to-do');
  });

  it('zone is refused with the cause if the pod cannot run where its volume is', () => {
    const zones = [{ zone: 'us-east-1b', nodes: 1, fittingNodes: 1, fittingAlone: 1, reasons: [] }];
    expect(verdict({ ec2Volume: alive, seen: { zones } }, { zone: 'us-east-1b' })).toMatchObject({
      message: expect.stringContaining('no node in its zone us-east-1a can run the pod'),
    });
  });

  const rebound = { ec2Volume: alive, seen: { claim: null } };
  const csi = { clusterSnapshots: cephSnapshots, ec2Snapshots: null, ec2Volume: null, seen: { volume: ceph } };
  it.each([
    ['snapshotId', rebound, false, true],
    ['zone', rebound, false, true],
    ['prefer', rebound, false, false],
    ['zone', csi, true, true],
    ['initializationRateMiBps', csi, true, false],
  ] as const)('%s without effect is named in the plan (%#)', (name, facts, force, needsApproval) => {
    const { draft } = proceeding(facts, { [name]: examples[name], force });
    expect(draft.warnings.join()).toContain(`option ${name} (${examples[name]}) has no effect`);
    expect(draft.approvalBecause !== undefined).toBe(needsApproval);
  });
});
