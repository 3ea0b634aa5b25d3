/** Plans every scenario from the recorded activity results of a dry run, changes one thing, and compares the hashes. */
import { beforeAll, describe, expect, it } from 'vitest';
import type { Slug } from '../../contracts/catalogue.ts';
import type { Plan } from '../../contracts/recovery/plan.ts';
import { bundleWithProbe, editInputs, editResults, replayProbed, rewordBundle } from './probed-replay.ts';
import { getReleaseRun, listRecordedSlugs, readReleaseRuns } from './release-histories.ts';
import type { Run } from './replay.ts';

/** A pattern in the JSON of the activity results, and its replacement. */
type Edit = readonly [RegExp, string];
type Edits = Readonly<Record<string, Edit>>;

const setList = (field: string, item: unknown): Edit => [
  new RegExp(`"${field}":\\[[^\\]]*\\]`, 'g'),
  `"${field}":[${JSON.stringify(item)}]`,
];
const changeFirstCharacter = (field: string): Edit => [new RegExp(`"${field}":".`, 'g'), `"${field}":"x`];
const makeOlder = (field: string): Edit => [new RegExp(`"${field}":"20\\d\\d`, 'g'), `"${field}":"2020`];
const setDigest = (digit: string): Edit => [/"samples":/g, `"actionsSha256":"${digit.repeat(64)}","samples":`];
const webhook = (why: string) => ({ kind: 'ValidatingWebhookConfiguration', configuration: 'a', webhook: 'b', why });

const volumeChanges: Edits = {
  'another snapshot': [/snap-0/g, 'snap-1'],
  'another volume': [/vol-0/g, 'vol-1'],
  'an older snapshot': [/("startedAt":"[^"]+\.)\d{3}Z/g, '$1000Z'],
  'another reclaim policy': [/"reclaimPolicy":"Delete"/g, '"reclaimPolicy":"Retain"'],
  'more replicas to stop': [/"replicas":1/g, '"replicas":3'],
  'an autoscaler on the workload': setList('idleAutoscalers', 'web'),
};
const restoreChanges: Edits = {
  'another backup content': changeFirstCharacter('content'),
  'another set of objects': setDigest('b'),
  'an older backup': makeOlder('startedAt'),
  'an error in the backup': setList('backupErrors', 'a volume was skipped'),
  'an incomplete backup': [/"lacks":null/g, '"lacks":"only some kinds"'],
  'a webhook to disable': setList('webhooks', webhook('no endpoint')),
  'a node port that changes': [/"taken":\[\]}/g, '"taken":["Service a/b: 30080"]}'],
};

const materialChanges: Readonly<Record<string, Edits>> = {
  'volume-rebind': volumeChanges,
  'cluster-recovery': volumeChanges,
  'etcd-backup': {
    'another bucket': [/"bucket":"rekindle-etcd"/g, '"bucket":"another"'],
    'another member': [/"name":"prod-1"/g, '"name":"prod-9"'],
  },
  'etcd-restore': {
    'another snapshot': changeFirstCharacter('sha256'),
    'an older snapshot': makeOlder('takenAt'),
    'a host without data': [/"dataFound":true/, '"dataFound":false,"dataDirectoryMissing":true'],
    'agents that the restore reverts': [/"pods":\[/g, '"agentDaemonSet":"rekindle/agent","pods":['],
  },
  'node-replacement': {
    'another instance': [/"i-0/g, '"i-x'],
    'another Node object': changeFirstCharacter('uid'),
    'stateful pods on the dead node': [/"statefulPods":0/g, '"statefulPods":2'],
    'another controller that replaces nodes': setList('repairers', 'Karpenter'),
    'a control plane without quorum': [/"members":0,"ready":0/g, '"members":3,"ready":1'],
  },
  'cluster-backup': {
    'another retention': [/"ttlHours":\d+/g, '"ttlHours":1'],
    'another PVC': [/"name":"data-db-0"/g, '"name":"data-db-1"'],
  },
  'config-backup': {
    'another archive content': changeFirstCharacter('content'),
    'another set of objects': changeFirstCharacter('sha256'),
    'an object that cannot be written': setList('refused', 'Role a/b: denied'),
    'an unsigned archive': [/"authenticity":"authentic"/g, '"authenticity":"unsigned"'],
  },
  'namespace-restore': restoreChanges,
  'cross-cluster-restore': { ...restoreChanges, 'another source bucket': [/"rekindle-velero"/g, '"another"'] },
  'recovery-drill': { ...restoreChanges, 'an earlier drill to delete': setList('leftovers', { recoveryId: 'a' }) },
  'consistency-check': {
    'another container': changeFirstCharacter('container'),
    'a PVC that is not checked': setList('unchecked', { claim: 'a/b', why: 'no database' }),
  },
};

/** Pairs of edits that differ only in text from an activity, or in an estimate. */
type Pairs = Readonly<Record<string, readonly [Edit, Edit]>>;
const reword = (edit: (text: string) => Edit) => [edit('one wording'), edit('another wording')] as const;
const restoreWordings: Pairs = {
  'the reason for a webhook': reword((why) => setList('webhooks', webhook(why))),
  'an error of the backup': reword((text) => setList('backupErrors', text)),
  'the explanations in the object list, or its location': reword((text) => [
    /"list":\{[^}]*\}/g,
    `"actionsSha256":"a","list":${JSON.stringify({ bucket: 'b', key: text, sha256: text, objects: 1 })}`,
  ]),
};
const volumeWordings: Pairs = {
  'a source that cannot be read': reword((text) => setList('skipped', text)),
};
const cosmeticChanges: Readonly<Partial<Record<Slug, Pairs>>> = {
  'volume-rebind': volumeWordings,
  'cluster-recovery': volumeWordings,
  'node-replacement': { 'a failed launch': reword((text) => [/"lastFailure":null/g, `"lastFailure":"${text}"`]) },
  'config-backup': { 'why an object cannot be written': reword((text) => setList('refused', `Role a/b: ${text}`)) },
  'namespace-restore': restoreWordings,
  'cross-cluster-restore': restoreWordings,
  'recovery-drill': restoreWordings,
  'consistency-check': { 'why a PVC is not checked': reword((why) => setList('unchecked', { claim: 'a/b', why })) },
};

const busyRestore: Edits = {
  'a backup that is still running': setList('others', 'hourly: InProgress'),
  'a restart of the metrics server': setList('silences', 'metrics.k8s.io/v1beta1'),
};
const unrelatedChanges: Readonly<Partial<Record<Slug, Edits>>> = {
  'namespace-restore': busyRestore,
  'cross-cluster-restore': busyRestore,
  'recovery-drill': busyRestore,
  'consistency-check': { 'a replaced pod': changeFirstCharacter('pod') },
};

const recorded = readReleaseRuns('8235c086');
const slugs = listRecordedSlugs(recorded);
const listPairs = (slug: Slug) => Object.entries(cosmeticChanges[slug] ?? {});

function getDryRun(slug: Slug, edit?: Edit): Run {
  const run = getReleaseRun(recorded, `${slug}-dry-run`);
  const apply = (json: string) => json.replace(...edit);
  return edit === undefined ? run : editInputs(editResults(run, apply), apply);
}

const plans = new Map<string, Plan | undefined>();
const getPlan = (name: string) => plans.get(name) ?? expect.unreachable(`${name} gave no plan`);

async function planAll(code: string, cases: readonly (readonly [string, Run])[]): Promise<void> {
  const results = await replayProbed(
    code,
    cases.map(([, run]) => run),
  );
  for (const [index, [name]] of cases.entries()) plans.set(name, results[index]?.plan);
}

beforeAll(async () => {
  const code = await bundleWithProbe();
  await planAll(
    code,
    slugs.flatMap((slug) => [
      [slug, getDryRun(slug)] as const,
      ...Object.entries({ ...materialChanges[slug], ...unrelatedChanges[slug] }).map(
        ([name, edit]) => [`${slug}: ${name}`, getDryRun(slug, edit)] as const,
      ),
      ...listPairs(slug).flatMap(([name, pair]) =>
        pair.map((edit, index) => [`${slug}: ${name} ${index}`, getDryRun(slug, edit)] as const),
      ),
    ]),
  );
  await planAll(code, [['one stateful pod', getDryRun('node-replacement', [/"statefulPods":0/g, '"statefulPods":1'])]]);
  await planAll(
    rewordBundle(code),
    slugs.map((slug) => [`${slug}: reworded`, getDryRun(slug)]),
  );
}, 600_000);

describe.each(slugs)('the plan hash of %s', (slug) => {
  it('stays when every title, summary and warning is reworded', () => {
    const [before, after] = [getPlan(slug), getPlan(`${slug}: reworded`)];
    expect(after.summary).not.toBe(before.summary);
    expect(after.steps.map(({ title }) => title)).not.toEqual(before.steps.map(({ title }) => title));
    expect(after.hash).toBe(before.hash);
  });

  it.each(Object.keys(materialChanges[slug]))('changes with %s', (name) => {
    expect(getPlan(`${slug}: ${name}`).hash).not.toBe(getPlan(slug).hash);
  });

  for (const [name, edit] of Object.entries(unrelatedChanges[slug] ?? {})) {
    it(`stays with ${name}`, () => {
      expect(getDryRun(slug, edit)).not.toEqual(getDryRun(slug));
      expect(getPlan(`${slug}: ${name}`).hash).toBe(getPlan(slug).hash);
    });
  }

  if (slug === 'node-replacement') {
    it('stays while the pods of a dead node are evicted', () => {
      expect(getPlan('one stateful pod').hash).toBe(getPlan(`${slug}: stateful pods on the dead node`).hash);
    });
  }

  for (const [name] of listPairs(slug)) {
    it(`stays when an activity rewords ${name}`, () => {
      const [one, other] = [getPlan(`${slug}: ${name} 0`), getPlan(`${slug}: ${name} 1`)];
      expect(other.warnings).not.toEqual(one.warnings);
      expect(other.hash).toBe(one.hash);
    });
  }
});
