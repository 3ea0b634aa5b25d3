import { expect, it } from 'vitest';
import type { S3Regions } from '../../../activities/aws/s3/port.ts';
import { createHostActivities } from '../../../activities/etcd/agent/activities.ts';
import { loadAgentSettings } from '../../../config/agent.ts';
import { etcdStorms, struckOnHosts } from '../../matrix/storms/etcd-storms.ts';
import { chosenStorms, storms } from '../../matrix/storms/storms.ts';
import { repositoryRoot } from './source-file.ts';

const settings = {
  ...loadAgentSettings(`${repositoryRoot}/deploy/agent/agent.example.yaml`),
  scratch: `${repositoryRoot}/none`,
};
const places = {
  region: 'us-east-1',
  artefactBucket: 'a',
  ownSnapshotBucket: 'e',
  kmsDemanded: true,
  snapshotBuckets: ['e'],
};
const registered = Object.keys(
  createHostActivities({ settings, environment: {}, stores: {} as S3Regions, sealing: null, places }),
);

it('an agent is killed in every activity that it registers', () => {
  expect([...new Set<string>(struckOnHosts)].sort()).toEqual([...registered].sort());
});

it('storms run with a scenario, by their title, and not beside single cases', () => {
  expect(chosenStorms({ scenario: 'etcd-restore,etcd-backup' })).toEqual(etcdStorms);
  expect(chosenStorms({})).toEqual(storms);
  expect(chosenStorms({ storm: 'the Temporal' }).map(({ title }) => title)).toEqual([
    'the Temporal server dies at each step',
  ]);
  expect(chosenStorms({ scenario: 'etcd-restore', activity: 'readControlPlane' })).toEqual([]);
  expect(chosenStorms({ storm: 'none' })).toEqual([]);
});
