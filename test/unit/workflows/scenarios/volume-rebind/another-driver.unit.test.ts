import { describe, expect, it } from 'vitest';
import type { ClusterSnapshot } from '../../../../../activities/kubernetes/csi-snapshots/contract.ts';
import { ceph, claim, cluster, clusterSnapshot, consumer, proceeding, verdict } from './rebind-facts.ts';

const GiB = 1024 ** 3;
const named = (handle: string): ClusterSnapshot => ({ ...clusterSnapshot(handle), matches: ['named'] });

type Facts = Parameters<typeof verdict>[0];

/** The claim's volume is of Ceph, and these are the snapshots that the cluster knows of it. */
function plan(snapshots: readonly ClusterSnapshot[], seen: NonNullable<Facts>['seen'] = {}): Facts {
  const asked = { ec2Snapshots: null, ec2Volume: null, clusterSnapshots: { supported: true, snapshots } };
  return { ...asked, seen: { volume: ceph, ...seen } };
}

describe('of the snapshots of another driver', () => {
  const late = clusterSnapshot('late', { createdAt: '2026-03-01T00:00:00Z' });
  const byObject = {
    ...clusterSnapshot('by-object', { createdAt: null }),
    object: { createdAt: '2026-04-01T00:00:00Z' },
  } as ClusterSnapshot;

  it.each<[string, readonly ClusterSnapshot[], string | null, string | null]>([
    ['the newest', [clusterSnapshot('old'), late], null, 'late'],
    ['the newest by its object, where the content has no time', [late, byObject], null, 'by-object'],
    ['the one that was named', [late, named('wanted')], 'wanted', 'wanted'],
    ['none but the named one', [late], 'wanted', null],
    ['none that failed', [clusterSnapshot('bad', { error: 'failed' })], null, null],
    ['none without a handle', [clusterSnapshot('bad', { snapshotHandle: null })], null, null],
    ['none that is not ready', [clusterSnapshot('new', { readyToUse: false })], null, null],
    ['none of a third driver', [clusterSnapshot('far', { driver: 'x.csi' })], null, null],
  ])('%s is taken', (_title, snapshots, asked, expected) => {
    const decided = verdict(plan(snapshots), { force: true, ...(asked !== null && { snapshotId: asked }) });
    const { source } = decided.kind === 'proceed' ? decided.work : { source: null };
    expect(source?.kind === 'csi-snapshot' ? source.snapshot.snapshotHandle : null).toBe(expected);
  });
});

describe('a volume of another driver comes back', () => {
  it.each<[string, Partial<ClusterSnapshot['content']>, string]>([
    ['as large as its snapshot', { restoreSizeBytes: 20 * GiB }, '20Gi'],
    ['as large as its claim asks for', { restoreSizeBytes: 5 * GiB }, '10Gi'],
    ['as its claim was, where no size is known', { restoreSizeBytes: null }, '10Gi'],
  ])('%s', (_title, content, storage) => {
    const { work } = proceeding(plan([clusterSnapshot('good', content)]), { force: true });
    expect(work.newClaim?.desired.spec).toMatchObject({
      dataSource: { kind: 'VolumeSnapshot', apiGroup: 'snapshot.storage.k8s.io' },
      resources: { requests: { storage } },
    });
    expect(work.newClaim?.desired.spec).not.toHaveProperty('volumeName');
  });

  it('with the mode and class of its snapshot, whose age the plan tells', () => {
    const content = { sourceVolumeMode: 'Block', snapshotClass: 'fast' };
    const { work, draft } = proceeding(plan([clusterSnapshot('good', content)]), { force: true });
    expect(work.source).toMatchObject({ snapshot: { sourceVolumeMode: 'Block', snapshotClass: 'fast' } });
    expect(draft.recoveryPoint.seconds).toBe(3600);
  });

  it.each(['Immediate', 'WaitForFirstConsumer'])('bound when its class says so: %s', (bindingMode) => {
    const storageClass = { ...cluster.storageClass, bindingMode } as typeof cluster.storageClass;
    const { work } = proceeding(plan([clusterSnapshot('good')], { storageClass }), { force: true });
    expect(work.source).toMatchObject({ boundBeforeStart: bindingMode === 'Immediate' });
  });

  it('without its owners, which the plan says', () => {
    const owner = { apiVersion: 'postgresql.cnpg.io/v1', kind: 'Cluster', name: 'db', uid: 'x' };
    const set = { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db', uid: 'y' };
    const owned = (ownerReferences: readonly (typeof owner)[]) => {
      const definition = { ...claim.definition, metadata: { ...claim.definition.metadata, ownerReferences } };
      const facts = plan([clusterSnapshot('good')], { claim: { ...claim, definition } });
      return proceeding(facts, { force: true }).draft.warnings.join('\n');
    };
    expect(owned([set, owner])).toContain('without its ownerReference to Cluster db:');
    expect(owned([set])).not.toContain('without its owner');
  });
});

describe('a volume of another driver is left alone', () => {
  it.each<[string, Facts, string]>([
    ['without a usable snapshot', plan([]), 'no-snapshot'],
    [
      'while its workload cannot be stopped',
      plan([clusterSnapshot('good')], { consumers: [{ ...consumer, means: { kind: 'impossible', why: 'no' } }] }),
      'workload-not-quiescable',
    ],
  ])('%s', (_title, facts, code) => {
    expect(verdict(facts, { force: true })).toMatchObject({ kind: 'refuse', code });
  });
});
