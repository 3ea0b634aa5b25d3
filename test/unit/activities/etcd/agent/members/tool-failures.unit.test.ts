/** What etcdctl is asked, of whom, and what counts when it fails. */

import { getEventListeners } from 'node:events';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { stopPods } from '../../../../../../activities/etcd/agent/host/pods.ts';
import { runTool } from '../../../../../../activities/etcd/agent/host/run-tool.ts';
import { findEtcdProblem } from '../../../../../../activities/etcd/agent/members/etcd-health.ts';
import { etcdClusterFacts, memberStatus } from '../../../../../../activities/etcd/agent/members/etcd-members.ts';
import { changeEtcd, readFactsFromLeader } from '../../../../../../activities/etcd/agent/members/leader-operations.ts';
import { TestPace } from '../../../../../adapters/test-pace.ts';
import { type EtcdAnswers, etcdAnswers } from '../../../../../worlds/etcd/etcdctl-answers.ts';
import {
  containerOf,
  etcdManifest,
  type HostFolder,
  hostFolder,
  setRuntime,
} from '../../../../../worlds/etcd/host-folder.ts';
import { etcdCompacting, etcdOf, names } from '../../../../workflows/scenarios/etcd-restore/members-world.ts';

let here: HostFolder;
let etcd: EtcdAnswers;

beforeEach(async () => {
  here = hostFolder();
  etcd = await etcdAnswers(here);
});
afterEach(() => {
  etcd.close();
  here.remove();
});

const rewrite = (path: string, from: string, to: string) => here.write(path, here.read(path).replace(from, to), 0o755);

it('an answer counts for nothing where the program then fails', async () => {
  rewrite('etcdctl', 'esac', 'esac; exit 1');
  expect(await memberStatus(here.host, etcd.endpoints[0] ?? '')).toBeNull();
});

it('a change that etcd refuses is an error, which names no argument', async () => {
  rewrite('etcdctl', 'exit 0', 'exit 3');
  await expect(changeEtcd(here.host, [], ['member', 'remove', '7'], new TestPace())).rejects.toThrow(
    'etcdctl member remove exited with code 3',
  );
});

it('lists come from members with a leader, and hashes from all at the revision that each has reached', async () => {
  const [led = '', lost = ''] = etcd.endpoints;
  etcd.says(1, { leader: '0' });
  rewrite(`etcd-answers/status-${new URL(lost).port}`, '"revision":100', '"revision":90');
  rewrite('etcdctl', 'case', 'shift 2; echo "$ETCDCTL_ENDPOINTS $*" >> asked; case');
  await readFactsFromLeader(here.host, [led, lost], new TestPace());
  const ofEach = ['endpoint status', 'endpoint hashkv --rev=90'];
  const asked = (url: string, questions: readonly string[]) => questions.map((one) => `${url} --write-out=json ${one}`);
  expect(here.read('etcd-answers/asked').trim().split('\n').sort()).toEqual(
    [...asked(led, [...ofEach, 'member list --consistency=s', 'alarm list']), ...asked(lost, ofEach)].sort(),
  );
});

it('without a leader the members are listed all the same, also one that never started', async () => {
  etcd.says(0, { leader: '0' });
  etcd.alarms([{ memberId: '1', alarm: 1 }]);
  here.write('etcd-answers/members', '{"members": [{"ID": 7}]}');
  expect(await etcdClusterFacts(here.host, etcd.endpoints.slice(0, 1))).toMatchObject({
    members: [{ id: '7', name: '', peerUrl: '', clientUrls: [], learner: false }],
    alarms: [],
  });
});

it('an empty list of members decides nothing', async () => {
  etcd.list([]);
  await expect(readFactsFromLeader(here.host, etcd.endpoints.slice(0, 1), new TestPace())).rejects.toMatchObject({
    code: 'etcd-not-healthy',
  });
});

it('members that agree on no list, or only on the hash, do not agree', () => {
  expect(findEtcdProblem({ ...etcdOf(), members: [] }, names, 0)).toBe('the members are not known');
  expect(findEtcdProblem(etcdCompacting('two'), names, 0)).toContain('differ');
});

it('a program gets no input, its output is bounded, and nothing listens for its cancel afterwards', async () => {
  const { signal } = new AbortController();
  const script = 'cat; head -c 5000000 /dev/zero; head -c 500000 /dev/zero >&2';
  const { stdout, stderr } = await runTool({
    program: '/bin/sh',
    args: ['-c', script],
    env: here.host.environment,
    limitSeconds: 30,
    signal,
  });
  expect(stdout.length).toBeLessThan(4_500_000);
  expect(stderr.length).toBeLessThan(400_000);
  expect(getEventListeners(signal, 'abort')).toEqual([]);
});

it('the runtime is asked to end only containers that run, and by ids that cannot be flags', async () => {
  here.write('manifests/etcd.yaml', etcdManifest(here));
  setRuntime(
    here,
    ['-a', 'a b'].map((id) => ({ ...containerOf('etcd', 'RUNNING'), id })),
  );
  await expect(
    stopPods(here.host, { pods: ['etcd'], limitSeconds: 0, graceSeconds: 0 }, new TestPace()),
  ).rejects.toMatchObject({ code: 'static-pod-running' });
  expect(here.read('asked')).toBe('ps -a -o json\n'.repeat(2));
});
