import { describe, expect, it } from 'vitest';
import { hostInputSchemas } from '../../activities/etcd/agent/host/contract.ts';
import { damaged, judgeEach } from './hostile-values.ts';

const recoveryId = '0f8fad5b-d9cb-469f-a165-70867728950e';
const place = { region: 'us-east-1', bucket: 'etcd-backups', key: 'etcd/prod/x.db' };
const peers = ['https://10.0.0.1:2380', 'https://[::1]:2380'];

const schemas = hostInputSchemas('prod', {
  region: 'us-east-1',
  artefactBucket: 'artefacts',
  ownSnapshotBucket: 'etcd-backups',
  kmsDemanded: true,
  snapshotBuckets: ['etcd-backups'],
});

const everything = {
  recoveryId,
  workflowId: 'etcd-restore/prod',
  ...place,
  snapshot: place,
  sha256: 'a'.repeat(64),
  initialCluster: [{ name: 'prod-1', peerUrl: peers[0] }],
  tokenKey: `etcd/prod/restores/${recoveryId}/token-1`,
  bumpRevision: 1,
  endpoints: peers,
  pods: ['etcd'],
  limitSeconds: 10,
  memberId: '1',
  name: 'prod-1',
  peerUrl: peers[0],
};

/** What a path, an argument or a URL would take for something else. */
const dangerous = /(^|\/)\.\.(\/|$)|^-|\\|\s|\p{Cc}|^\//u;

function textsOf(value: unknown): string[] {
  if (typeof value === 'string') return [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(textsOf) : [];
}

describe.each(Object.entries(schemas))('the agent’s %s', (_name, schema) => {
  it('lets nothing in that could leave a folder or become a flag', async () => {
    // Only the fields that this activity knows: with the others each input would be refused for them.
    const refused = schema
      .safeParse(everything)
      .error?.issues.flatMap((issue) => (issue.code === 'unrecognized_keys' ? issue.keys : []));
    const base = Object.fromEntries(Object.entries(everything).filter(([key]) => !refused?.includes(key)));
    const judge = (input: unknown) => {
      const outcome = schema.safeParse(input);
      if (outcome.success) expect(textsOf(outcome.data).filter((text) => dangerous.test(text))).toEqual([]);
    };
    await judgeEach(damaged(base), judge, 300);
  });
});
