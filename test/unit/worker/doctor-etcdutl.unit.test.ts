import { expect, it } from 'vitest';
import { formatAgentIdentity } from '../../../worker/agent-identity.ts';
import { checkEtcdutl } from '../../../worker/doctor/check-etcd.ts';

const current = { host: 'prod-1', identity: formatAgentIdentity('ok') };

it.each([
  ['a current etcdutl', formatAgentIdentity('ok'), 'ok', /on 2 hosts/],
  ['an etcdutl without the flags', formatAgentIdentity('too-old'), 'fail', /lacks --bump-revision.* on prod-2$/],
  ['no etcdutl', formatAgentIdentity('missing'), 'fail', /cannot be run on prod-2/],
  ['an agent of the previous release', '7@prod-2', 'warn', /not checked on prod-2/],
  ['no agent', null, 'warn', /not checked on prod-2/],
])('doctor reports a host with %s', (_what, identity, state, found) => {
  expect(checkEtcdutl('prod', [current, { host: 'prod-2', identity }])).toMatchObject([
    { state, found: expect.stringMatching(found) },
  ]);
});
