import { describe, expect, it } from 'vitest';
import { plain } from '../../../../client/cli/render/format.ts';
import { renderReadiness } from '../../../../client/cli/render/readiness.ts';
import { collectProofs } from '../../../../client/readiness/proofs.ts';
import { ReadinessClient, selectClusters } from '../../../../client/readiness/readiness.ts';
import { ClientError } from '../../../../client/recoveries/client-error.ts';
import type { ListedRecovery } from '../../../../client/recoveries/listed-recovery.ts';
import { readinessPage } from '../../../../client/reports/html/readiness-page.ts';
import type { Inventory } from '../../../../config/schema.ts';
import { listFullyRestoredNamespaces, restoreTarget } from '../../../../contracts/recovery/earlier-releases.ts';
import { evaluateReadiness } from '../../../../workflows/services/readiness/evaluate.ts';
import { facts, now } from '../../workflows/services/readiness/facts.ts';
import { elementsOf } from '../reports/html/structure.ts';

const place = { address: 'a', namespace: 'n', taskQueue: 'q' };
const found = evaluateReadiness('prod', facts, now);

describe('asking for the readiness of a cluster', () => {
  const noWorker = () => Promise.reject(new ClientError('no-worker', 'no answer in time'));

  /** Temporal with one look that ended so long ago or still runs, and the answers that it gives one after another. */
  function asked(last: { status: string; minutesAgo: number } | null, answers: readonly (() => Promise<unknown>)[]) {
    const started: unknown[] = [];
    const left = [...answers];
    const recoveries = {
      describe: async () => {
        if (last === null) throw new ClientError('unknown-recovery', 'none');
        return { runId: 'old', status: last.status, closedAt: new Date(Date.now() - last.minutesAgo * 60_000) };
      },
      list: async () => [],
      asking: (_doing: string, _id: string, call: () => Promise<unknown>) => call(),
      handle: (_id: string, runId: string) => ({
        result: () => (left.shift() ?? (async () => ({ ...found, cluster: runId })))(),
        query: async () => 'etcd',
      }),
    };
    const start = async (_type: string, options: { args: unknown[] }) => {
      started.push(...options.args);
      return { firstExecutionRunId: 'new' };
    };
    const history = { page: async () => ({ runs: [], more: false, problems: [] }) };
    const client = new ReadinessClient({ workflow: { start } } as never, place, recoveries as never, history);
    return { client, started };
  }

  it.each([
    ['starts a look where there was none', null, 3_600_000, 'new'],
    ['gives an answer again that is young enough', { status: 'completed', minutesAgo: 5 }, 3_600_000, 'old'],
    ['looks again when it is too old', { status: 'completed', minutesAgo: 65 }, 3_600_000, 'new'],
    ['looks again when the last one broke', { status: 'failed', minutesAgo: 1 }, 3_600_000, 'new'],
    ['joins a look that is under way', { status: 'running', minutesAgo: 0 }, 0, 'old'],
  ])('%s', async (_title, last, maxAgeMs, run) => {
    const { client, started } = asked(last, []);
    expect(await client.ask('prod', { maxAgeMs, deadline: null })).toMatchObject({ cluster: run });
    expect(started).toEqual(run === 'new' ? [{ cluster: 'prod', proofs: [] }] : []);
  });

  it('says what is looked at, and gives up at its deadline alone', async () => {
    const seen: string[] = [];
    const report = (lookingAt: string) => seen.push(lookingAt);
    const patient = asked(null, [noWorker, noWorker]);
    expect(await patient.client.ask('prod', { maxAgeMs: 0, deadline: null, report })).not.toBeNull();
    expect(seen).toEqual(['etcd', 'etcd']);
    expect(await asked(null, [noWorker]).client.ask('prod', { maxAgeMs: 0, deadline: 0 })).toBeNull();
  });
});

describe('what past recoveries prove', () => {
  const recovery = (scenario: string, target: string, over: Partial<ListedRecovery> = {}): ListedRecovery => ({
    ...{ workflowId: 'w', runId: 'r', scenario, cluster: 'prod', target, status: 'completed', phase: 'done' },
    ...{ waitingFor: null, result: 'recovered', startedAt: new Date(0), closedAt: new Date('2026-01-01T00:00:00Z') },
    ...over,
  });
  const names = (...recoveries: ListedRecovery[]) => collectProofs('prod', recoveries).map(({ name }) => name);

  it('is that of the very thing, whole, that came back', () => {
    expect(names(recovery('namespace-restore', 'shop, web from backup nightly'))).toEqual(['shop', 'web']);
    expect(names(recovery('volume-rebind', 'claim shop/data'))).toEqual(['shop/data']);
    expect(names(recovery('cross-cluster-restore', 'shop from backup latest of prod', { cluster: 'dr' }))).toEqual([
      'shop',
    ]);
  });

  it.each([
    ['a restore of another cluster', recovery('cross-cluster-restore', 'shop from backup latest of old')],
    ['a dry run', recovery('namespace-restore', 'shop from backup nightly', { result: 'planned' })],
    ['one that was partial', recovery('namespace-restore', 'shop from backup nightly', { result: 'partial' })],
    ['one that still runs', recovery('namespace-restore', 'shop from backup nightly', { closedAt: null })],
    ['a part of a namespace', recovery('namespace-restore', 'part of shop from backup nightly')],
    ['whatever the backup had', recovery('namespace-restore', 'all namespaces from backup nightly')],
    ['a promotion', recovery('cross-cluster-restore', 'what was restored from prod')],
  ])('is nothing for %s', (_what, listed) => {
    expect(names(listed)).toEqual([]);
  });

  it('is the newest', () => {
    const earlier = recovery('volume-rebind', 'claim shop/data', { closedAt: new Date('2025-01-01T00:00:00Z') });
    const proofs = collectProofs('prod', [earlier, recovery('volume-rebind', 'claim shop/data'), earlier]);
    expect(proofs).toEqual([{ kind: 'claim', name: 'shop/data', at: '2026-01-01T00:00:00.000Z' }]);
  });

  it('goes by what the restore said that it acts on', () => {
    const namespaces = ['shop', 'web'];
    expect(listFullyRestoredNamespaces(restoreTarget({ namespaces }, 'latest'))).toEqual(namespaces);
    expect(listFullyRestoredNamespaces(restoreTarget({ namespaces, selector: 'a=b' }, 'latest'))).toEqual([]);
    expect(listFullyRestoredNamespaces(restoreTarget({ namespaces, resources: ['configmaps'] }, 'latest'))).toEqual([]);
    expect(listFullyRestoredNamespaces(restoreTarget({}, 'latest'))).toEqual([]);
  });
});

it('is proved for every namespace that a drill brought back, and by no drill that was refused', () => {
  const drill = (result: string) =>
    ({
      ...{ scenario: 'recovery-drill', target: 'shop, till from backup nightly of prod, in dr', result },
      closedAt: new Date('2026-01-01T00:00:00Z'),
    }) as ListedRecovery;
  expect(collectProofs('prod', [drill('recovered')]).map(({ name }) => name)).toEqual(['shop', 'till']);
  expect(collectProofs('prod', [drill('refused'), drill('partial')])).toEqual([]);
});

it('is a page that is well formed and says what is missing', () => {
  const text = readinessPage([evaluateReadiness('prod', { ...facts, proofs: [] }, now)]);
  elementsOf(text);
  expect(text).toContain('no successful restore is on record');
  expect(readinessPage([])).toContain('No cluster');
});

describe('what a person reads', () => {
  it('is the verdict, then what is missing and what to do, then each thing', () => {
    const lines = renderReadiness(evaluateReadiness('prod', { ...facts, proofs: [] }, now), plain);
    expect(lines[0]).toMatch(/^prod: partly ready, \d\d of 100 points, at 2026-01-01 05:17 UTC$/);
    expect(lines).toContain('namespace production, namespace staging');
    expect(lines.join('\n')).toMatch(/no successful restore is on record\n {2}Run `rekindle start recovery-drill`/);
    expect(lines.join('\n')).toMatch(/namespace production +partly ready +new +3 h +never/);
  });
});

it('a cluster that is not in the inventory is refused with those that are', () => {
  const inventory = { clusters: { prod: {}, dr: {} } } as unknown as Inventory;
  expect(selectClusters(inventory, undefined)).toEqual(['prod', 'dr']);
  expect(selectClusters(inventory, 'dr')).toEqual(['dr']);
  expect(() => selectClusters(inventory, 'prd')).toThrow(
    /got "prd", the inventory has prod, dr\. Did you mean prod\?$/,
  );
});
