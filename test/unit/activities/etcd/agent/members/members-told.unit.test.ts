/** What the members of etcd say of themselves and of each other, as a recovery reads it. */
import { afterEach, beforeEach, expect, it } from 'vitest';
import { etcdClusterFacts, memberStatus } from '../../../../../../activities/etcd/agent/members/etcd-members.ts';
import { type EtcdAnswers, etcdAnswers, ids } from '../../../../../worlds/etcd/etcdctl-answers.ts';
import { type HostFolder, hostFolder } from '../../../../../worlds/etcd/host-folder.ts';

let here: HostFolder;
let etcd: EtcdAnswers;
const clusterId = '14841639068965178418';
const facts = () => etcdClusterFacts(here.host, etcd.endpoints);

beforeEach(async () => {
  here = hostFolder();
  etcd = await etcdAnswers(here);
});
afterEach(() => {
  etcd.close();
  here.remove();
});

it('a member is read whole, its ids digit for digit', async () => {
  const [endpoint = ''] = etcd.endpoints;
  const told =
    `[{"Status": {"header": {"cluster_id": ${clusterId}, "member_id": ${ids[0]}, "revision": 7}, "version": "3.6.16", "dbSize": 20, ` +
    `"dbSizeInUse": 10, "leader": ${ids[1]}, "raftIndex": 5, "raftTerm": 3, "raftAppliedIndex": 4, "isLearner": true, "errors": ["slow"]}}]`;
  here.write(`etcd-answers/status-${endpoint.split(':').at(-1)}`, told);
  expect(await memberStatus(here.host, endpoint)).toEqual({
    ...{ endpoint, memberId: ids[0], clusterId, leaderId: ids[1], version: '3.6.16', revision: 7, raftTerm: 3 },
    ...{ raftIndex: 5, raftAppliedIndex: 4, dbBytes: 20, dbBytesInUse: 10, learner: true, errors: ['slow'] },
  });
  here.write(`etcd-answers/status-${endpoint.split(':').at(-1)}`, `[{"Status": {"header": {"member_id": 1}}}]`);
  expect(await memberStatus(here.host, endpoint)).toMatchObject({
    ...{ leaderId: '0', version: '', revision: 0, raftTerm: 0, raftIndex: 0, raftAppliedIndex: 0, dbBytes: 0 },
    ...{ dbBytesInUse: 0, learner: false, errors: [] },
  });
});

it('a cluster is read with its members, alarms and hashes', async () => {
  etcd.alarms([
    { memberId: ids[1], alarm: 1 },
    { memberId: '0', alarm: 2 },
  ]);
  const { members, statuses, silent, alarms, hashes, hashRevision, unanswered } = await facts();
  expect(members).toHaveLength(3);
  expect(members[1]).toEqual({
    id: ids[1],
    name: 'prod-2',
    peerUrl: 'https://prod-2:2380',
    clientUrls: [],
    learner: false,
  });
  expect(statuses.map(({ endpoint }) => endpoint)).toEqual(etcd.endpoints);
  expect(alarms).toEqual([
    { memberId: ids[1], alarm: 'NOSPACE' },
    { memberId: '0', alarm: 'CORRUPT' },
  ]);
  expect(hashes).toEqual(etcd.endpoints.map((endpoint) => ({ endpoint, hash: 7, compactRevision: 1 })));
  expect({ silent, hashRevision, unanswered }).toEqual({ silent: [], hashRevision: 100, unanswered: [] });
});

it('who does not answer is named; where nobody does, nothing more is asked', async () => {
  etcd.says(1, null);
  expect(await facts()).toMatchObject({ silent: [etcd.endpoints[1]], statuses: [{}, {}], hashes: [{}, {}] });
  for (const index of ids.keys()) etcd.says(index, null);
  expect(await facts()).toEqual({
    ...{ members: [], statuses: [], silent: etcd.endpoints, alarms: [], hashes: [], hashRevision: null },
  });
});

it('a question that is not answered is told as such; without a leader nobody is asked for alarms', async () => {
  for (const name of ['members', 'alarms']) here.write(`etcd-answers/${name}`, '');
  expect(await facts()).toMatchObject({ members: [], alarms: [], unanswered: ['members', 'alarms'] });
  for (const index of ids.keys()) etcd.says(index, { leader: '0' });
  expect(await facts()).toMatchObject({ members: [], alarms: [], unanswered: ['members'] });
});

it('a port that is closed is known at once not to answer', async () => {
  expect(await memberStatus(here.host, 'http://127.0.0.1:1')).toBeNull();
});

it('an etcdctl before 3.6, which has no --consistency, lists the members through their leader', async () => {
  here.write(
    'etcdctl',
    here.read('etcdctl').replace('case "$*" in', 'case "$*" in *--consistency=s*) exit 1 ;;'),
    0o755,
  );
  expect(await facts()).toMatchObject({ members: [{}, {}, {}], unanswered: [] });
  for (const index of ids.keys()) etcd.says(index, { leader: '0' });
  expect(await facts()).toMatchObject({ members: [], unanswered: ['members'] });
});
