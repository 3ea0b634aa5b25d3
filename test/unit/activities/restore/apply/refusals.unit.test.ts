import { expect, it } from 'vitest';
import { translateStatus } from '../../../../../activities/kubernetes/client/translate.ts';
import { classifyCreateError } from '../../../../../activities/restore/apply/create-errors.ts';
import { RekindleError } from '../../../../../errors/rekindle-error.ts';

const call = { cluster: 'prod', method: 'POST', target: 'Deployment shop/web' };
const said = (status: number, reason: string | undefined, message: string) =>
  translateStatus(status, { message, ...(reason !== undefined && { reason }) }, call);

/** The API server's own words, each after no time and after minutes. */
it.each<[string, RekindleError, string, string]>([
  ['one of its name', said(409, 'AlreadyExists', 'deployments.apps "web" already exists'), 'look', 'look'],
  [
    'a namespace that ends',
    said(
      403,
      'Forbidden',
      'deployments.apps "web" is forbidden: unable to create new content in namespace shop because it is being terminated',
    ),
    'fail namespace-terminating',
    'fail namespace-terminating',
  ],
  [
    'a quota',
    said(403, 'Forbidden', 'pods "web" is forbidden: exceeded quota: small'),
    'fail quota-exceeded',
    'fail quota-exceeded',
  ],
  [
    'a quota that is new',
    said(403, 'Forbidden', 'pods "web" is forbidden: status unknown for quota: small'),
    'repeat',
    'fail unavailable',
  ],
  [
    'a webhook without an answer',
    said(500, 'InternalError', 'Internal error occurred: failed calling webhook "a.b": timeout'),
    'repeat',
    'fail unavailable',
  ],
  [
    'a node port',
    said(
      422,
      'Invalid',
      'Service "web" is invalid: spec.ports[0].nodePort: Invalid value: 30080: provided port is already allocated',
    ),
    'other-ports',
    'other-ports',
  ],
  [
    'an account that is not there yet',
    said(
      403,
      'Forbidden',
      'pods "web" is forbidden: error looking up service account shop/default: serviceaccount "default" not found',
    ),
    'repeat',
    'fail admission-refused',
  ],
  ['a kind that is not served yet', said(404, undefined, '404 page not found'), 'repeat', 'fail not-found'],
  [
    'a namespace that is gone',
    said(404, 'NotFound', 'namespaces "shop" not found'),
    'fail not-found',
    'fail not-found',
  ],
  [
    'an invalid object',
    said(422, 'Invalid', 'Deployment "web" is invalid: spec.selector: Required value'),
    'fail rejected-by-api',
    'fail rejected-by-api',
  ],
])('%s concerns one object', (_name, error, early, late) => {
  const answers = [0, 300_000].map((waited) => classifyCreateError(error, waited));
  expect(answers.map((answer) => (answer.next === 'fail' ? `fail ${answer.code}` : answer.next))).toEqual([
    early,
    late,
  ]);
});

it('a server that stays away, and a worker whom it does not know, concern all objects', () => {
  const away = new RekindleError('unavailable', 'ECONNREFUSED', { details: { connection: 'ECONNREFUSED' } });
  expect(classifyCreateError(away, 0)).toMatchObject({ next: 'repeat' });
  expect(() => classifyCreateError(away, 300_000)).toThrow('ECONNREFUSED');
  expect(classifyCreateError(new RekindleError('reply-lost', 'reset'), 0)).toMatchObject({ next: 'repeat' });
  expect(() => classifyCreateError(new RekindleError('unauthenticated', 'who'), 0)).toThrow('who');
  expect(() => classifyCreateError(new RekindleError('kubeconfig-unusable', 'no plugin'), 0)).toThrow('no plugin');
});
