/** The routes and risks that the recorded runs of `test/replay/plan-hash.workflow.test.ts` do not reach. */
import { describe, expect, it } from 'vitest';
import type { KastenPlan } from '../../../../activities/kasten/contract.ts';
import { summarize } from '../../../../activities/restore/core/saved-objects.ts';
import { hashJson } from '../../../../lib/canonical-json.ts';
import { identifyPlan as identifyBackup } from '../../../../workflows/scenarios/cluster-backup/decide.ts';
import type { BackupPlanData, ClaimRoute } from '../../../../workflows/scenarios/cluster-backup/model.ts';
import { identifyPlan as identifyCluster } from '../../../../workflows/scenarios/cluster-recovery/decide.ts';
import type { RefusedChild } from '../../../../workflows/scenarios/cluster-recovery/model.ts';
import { identifyPlan as identifyEtcd } from '../../../../workflows/scenarios/etcd-restore/decide.ts';
import type { RestoreFacts } from '../../../../workflows/scenarios/etcd-restore/model.ts';
import { decideKasten } from '../../../../workflows/scenarios/namespace-restore/kasten/decide.ts';
import { identifyPlan as identifyRestore } from '../../../../workflows/scenarios/namespace-restore/plan-identity.ts';
import { identifyPlan as identifyRebind } from '../../../../workflows/scenarios/volume-rebind/identify-plan.ts';
import type { CopyPlanData, RebindFacts } from '../../../../workflows/scenarios/volume-rebind/model.ts';
import { nightlyBackup } from '../../../worlds/restores/nightly-backup.ts';
import { plannedAs } from '../../activities/restore/apply/objects-of.ts';
import { controlPlane, settings } from '../scenarios/etcd-restore/members-world.ts';
import { factsOf, good, survivors, verdict } from '../scenarios/etcd-restore/restore-world.ts';
import {
  alive,
  living,
  proceeding,
  searched,
  snapshot,
  usual,
  vantage,
} from '../scenarios/volume-rebind/rebind-facts.ts';

function expectAllDifferent(identities: readonly unknown[]): void {
  expect(new Set(identities.map(hashJson)).size).toBe(identities.length);
}

describe('volume-rebind', () => {
  const input = { cluster: 'prod', namespace: 'production', pvc: 'data-db-0' };
  const { work } = proceeding();

  it('covers the risks that only a warning states, although the work is the same', () => {
    const failedQuiesce = { ...snapshot, tags: { 'aws:dlm:pre-script': 'FAILED' } };
    const changes: Partial<RebindFacts>[] = [
      {},
      { ec2Volume: alive },
      searched(living('vol-other')),
      { unread: ['a VolumeSnapshot'] },
      { ec2Snapshots: { vantage, candidates: [failedQuiesce], missing: [] } },
    ];
    expectAllDifferent([
      ...changes.map((change) => identifyRebind(work, { ...usual, ...change }, input)),
      identifyRebind(work, usual, { ...input, force: true }),
    ]);
  });

  it('covers which copy of a backup tool is restored, and not its label or duration', () => {
    const identify = (snapshotId: string, label: string) => {
      const source = { kind: 'tool-copy', label, seconds: label.length, staging: { from: { snapshotId } } };
      return identifyRebind({ ...work, source } as CopyPlanData, usual, input);
    };
    expect(identify('a', 'one')).toEqual(identify('a', 'another'));
    expect(identify('a', 'one')).not.toEqual(identify('b', 'one'));
  });
});

describe('etcd-restore', () => {
  function identify(change: Partial<RestoreFacts>, options: Parameters<typeof verdict>[1] = {}): unknown {
    const facts = factsOf(change);
    const decided = verdict(facts, options);
    return decided.kind === 'proceed' ? identifyEtcd(decided.work, facts) : expect.unreachable(decided.message);
  }

  it('covers the source, and whether the restore removes the agents', () => {
    expectAllDifferent([
      identify({}),
      identify({ snapshot: { ...good(), hasAgentDaemonSet: false } }),
      identify({ snapshot: { ...good(), hasAgentDaemonSet: true } }),
      identify({ snapshot: null, survivors: survivors('a') }),
      identify({ snapshot: null, survivors: survivors('b') }),
    ]);
  });

  it('covers the age and completeness of a Velero backup, and not how that is worded', () => {
    const criticalNamespaces = [{ name: 'shop', priority: 1 }];
    const viaVelero = (change: Partial<RestoreFacts['backups'][number]['found']>) =>
      identify(
        {
          controlPlane: { ...controlPlane, kind: 'eks', criticalNamespaces },
          backups: [{ priority: 1, namespaces: ['shop'], found: { backup: nightlyBackup, others: [], ...change } }],
        },
        { fallback: 'velero' },
      );
    const older = { ...nightlyBackup, startedAt: '2020-01-01T00:00:00Z' };
    expectAllDifferent([{}, { backup: older }, { lacks: 'a' }].map(viaVelero));
    expect(viaVelero({ lacks: 'a', others: ['a'] })).toEqual(viaVelero({ lacks: 'b', others: [] }));
  });
});

describe('namespace-restore', () => {
  it('has a digest of the objects and their actions, without the explanations', () => {
    const digest = (name: string, change: Parameters<typeof plannedAs>[2]) =>
      summarize([plannedAs('configmaps', name, change)]).actionsSha256;
    expect(digest('a', { why: 'one', engineWhy: 'one' })).toBe(digest('a', { why: 'another', engineWhy: 'another' }));
    expectAllDifferent([
      digest('a', { action: 'update' }),
      digest('b', { action: 'update' }),
      digest('a', { action: 'recreate' }),
      digest('a', { action: 'update', differs: ['data.mode'] }),
    ]);
  });

  it('covers the K10 restore point, and the newer ones that are skipped', () => {
    const takenAt = '2026-01-01T00:00:00Z';
    const point = { from: 'shop', target: 'shop', name: 'a', content: 'a', digest: 'a', takenAt, profile: null };
    const survey: KastenPlan = {
      ...summarize([plannedAs('configmaps', 'a', { action: 'create' })]),
      kind: 'planned',
      points: [point],
      passedOver: [],
      list: { bucket: 'b', key: 'k', sha256: 's', objects: 1 },
      namespaces: [{ from: 'shop', name: 'shop', state: 'active', held: [], changes: 1 }],
      expected: { claims: 0, workloads: 0 },
    };
    const identify = (change: Partial<KastenPlan>) => {
      const kasten = { ...survey, ...change };
      const input = { cluster: 'prod', backup: 'latest', dryRun: false, approval: 'automatic' } as const;
      const decided = decideKasten({ input, settings }, kasten, 0);
      return decided.kind === 'proceed'
        ? identifyRestore(decided.work, { kasten })
        : expect.unreachable(decided.message);
    };
    const skip = (why: string) => ({ passedOver: [{ name: 'b', takenAt, code: 'no-backup' as const, why }] });
    expectAllDifferent([{}, { points: [{ ...point, digest: 'b' }] }, { actionsSha256: 'b' }, skip('a')].map(identify));
    expect(identify(skip('one'))).toEqual(identify(skip('another')));
  });
});

it('cluster-backup covers which PVCs are not protected, and not the reason given', () => {
  const identify = (route: ClaimRoute['route'], why: string) =>
    identifyBackup({ claims: [{ namespace: 'a', name: 'b', route, why }] } as unknown as BackupPlanData);
  expect(identify('none', 'one')).toEqual(identify('none', 'another'));
  expect(identify('none', 'one')).not.toEqual(identify('file-system', 'one'));
});

it('cluster-recovery covers which child recoveries are refused and their error code, and not the advice', () => {
  const identify = (change: Partial<RefusedChild>) => {
    const part = { slug: 'node-replacement', rank: 0, input: { cluster: 'prod' } } as const;
    const left = [{ part, workflowId: 'a', code: 'group-unknown', next: 'one', ...change }];
    const layers = [{ layer: 'nodes', parts: [], left }] as const;
    return identifyCluster({
      cluster: 'prod',
      namespaces: null,
      layers,
      well: [],
      approval: 'whole',
      checkedNamespaces: [],
    });
  };
  expect(identify({ next: 'another' })).toEqual(identify({}));
  expectAllDifferent([{}, { workflowId: 'b' }, { code: 'scope-held' }].map(identify));
});
