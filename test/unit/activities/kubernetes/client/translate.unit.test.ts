import { describe, expect, it } from 'vitest';
import { parseExecStatus } from '../../../../../activities/kubernetes/client/exec-stream.ts';
import {
  type StatusBody,
  translateConnection,
  translateStatus,
} from '../../../../../activities/kubernetes/client/translate.ts';
import { quantityBytes } from '../../../../../contracts/quantity.ts';

const call = (method: string) => ({ cluster: 'prod', method, target: 'Pod production/db-0' });

describe('an answer of the API server', () => {
  it.each<[number, StatusBody, string, string]>([
    [404, { reason: 'NotFound' }, 'GET', 'not-found'],
    [409, { reason: 'AlreadyExists' }, 'POST', 'already-exists'],
    [409, { reason: 'Conflict' }, 'PATCH', 'conflict'],
    [410, { reason: 'Expired' }, 'GET', 'conflict'],
    [429, { reason: 'TooManyRequests' }, 'GET', 'throttled'],
    [429, {}, 'POST', 'throttled'],
    [401, {}, 'GET', 'unauthenticated'],
    [403, { reason: 'Forbidden' }, 'GET', 'forbidden'],
    [422, { reason: 'Invalid' }, 'PATCH', 'rejected-by-api'],
    [503, { reason: 'ServiceUnavailable' }, 'PATCH', 'unavailable'],
    [500, { reason: 'InternalError' }, 'GET', 'unavailable'],
    [500, { reason: 'InternalError' }, 'POST', 'reply-lost'],
    [504, { reason: 'Timeout' }, 'PATCH', 'reply-lost'],
  ])('%s %o to %s is %s', (status, body, method, code) => {
    expect(translateStatus(status, body, call(method)).code).toBe(code);
  });

  it('names the field of a refused Secret and quotes no value, however long the answer', () => {
    const body = {
      reason: 'Invalid',
      message: `Secret "db" is invalid: data[a]: Invalid value: "hunter2${'x'.repeat(300_000)}": no`,
    };
    const { message } = translateStatus(422, body, call('PATCH'));
    expect(message).toContain('data[a]: Invalid value');
    expect(message).not.toContain('hunter2');
    expect(message.length).toBeLessThan(700);
  });

  it.each([
    ['User "rekindle" cannot create resource "persistentvolumeclaims"', 403, 'Forbidden', 'forbidden'],
    [
      'user "rekindle" (groups=["a"]) is attempting to grant RBAC permissions not currently held',
      403,
      'Forbidden',
      'forbidden',
    ],
    ['not yet ready to handle request', 403, 'Forbidden', 'forbidden'],
    ['exceeded quota: storage, requested: persistentvolumeclaims=1, used: ...', 403, 'Forbidden', 'quota-exceeded'],
    ['status unknown for quota: storage, resources: persistentvolumeclaims', 403, 'Forbidden', 'unavailable'],
    [
      'maximum storage usage per PersistentVolumeClaim is 1Gi, but request is 10Gi',
      403,
      'Forbidden',
      'admission-refused',
    ],
    [
      'unable to create new content in namespace production because it is being terminated',
      403,
      'Forbidden',
      'admission-refused',
    ],
    [
      "ValidatingAdmissionPolicy 'owner' with binding 'owner' denied request: no label",
      422,
      'Invalid',
      'admission-refused',
    ],
  ])('to a creation, "%s", is told apart by its words', (words, status, reason, code) => {
    const message = `persistentvolumeclaims "data" is forbidden: ${words}`;
    expect(translateStatus(status, { reason, message }, call('POST')).code).toBe(code);
  });

  it.each([
    ['admission webhook "owner.example.com" denied the request: no label', 400, 'BadRequest', 'admission-refused'],
    [
      'Internal error occurred: failed calling webhook "owner.example.com": refused',
      500,
      'InternalError',
      'unavailable',
    ],
    ['PersistentVolume "pvc-1" is invalid: spec: Forbidden: is immutable', 422, 'Invalid', 'rejected-by-api'],
  ])('to a creation, "%s", too', (message, status, reason, code) => {
    expect(translateStatus(status, { reason, message }, call('POST')).code).toBe(code);
  });

  it('is told with call, cluster, status and its own words', () => {
    const { message } = translateStatus(403, { message: 'user rekindle cannot patch' }, call('PATCH'));
    expect(message).toBe('PATCH Pod production/db-0 in prod: 403: user rekindle cannot patch');
  });
});

describe('a connection that failed', () => {
  const failure = (code: string) => Object.assign(new Error('it broke'), { code });

  it.each([
    ['ECONNREFUSED', 'PATCH', 'unavailable'],
    ['ENOTFOUND', 'POST', 'unavailable'],
    ['ECONNRESET', 'GET', 'unavailable'],
    ['ECONNRESET', 'PATCH', 'reply-lost'],
    ['ETIMEDOUT', 'DELETE', 'reply-lost'],
  ])('by %s during %s is %s', (code, method, expected) => {
    expect(translateConnection(failure(code), call(method))).toMatchObject({ code: expected });
  });

  it('to every address of a name is judged by the first', () => {
    const all = new AggregateError([failure('ECONNREFUSED'), failure('ENETUNREACH')]);
    expect(translateConnection(all, call('POST'))).toMatchObject({ code: 'unavailable' });
  });

  it('by a cancellation stays a cancellation', () => {
    const abort = new DOMException('cancelled', 'AbortError');
    expect(translateConnection(abort, call('GET'))).toBe(abort);
  });
});

describe('the status of a command', () => {
  it.each([
    ['success', { status: 'Success' }, { status: 'success', exitCode: 0 }],
    ['no status', null, { status: 'unknown', exitCode: null }],
    [
      'an exit code by cause',
      { status: 'Failure', reason: 'NonZeroExitCode', details: { causes: [{ reason: 'ExitCode', message: '3' }] } },
      { status: 'failure', exitCode: 3 },
    ],
    [
      'an exit code by the end of an internal error',
      { status: 'Failure', reason: 'InternalError', message: 'Internal error: exit status 3' },
      { status: 'failure', exitCode: 3 },
    ],
    [
      'a failure that names no exit code',
      { status: 'Failure', reason: 'InternalError', message: 'container not found' },
      { status: 'unknown', exitCode: null },
    ],
  ])('%s', (_title, status, expected) => {
    expect(parseExecStatus(status, 'ended')).toMatchObject(expected);
  });
});

describe('a quantity', () => {
  it.each([
    ['10Gi', 10 * 1024 ** 3],
    ['1500M', 1_500_000_000],
    ['1e9', 1_000_000_000],
    ['0.5Ti', 0.5 * 1024 ** 4],
    ['1024', 1024],
    ['2000m', 2],
    ['ten', null],
    [undefined, null],
  ])('%s is %s bytes', (quantity, bytes) => {
    expect(quantityBytes(quantity)).toBe(bytes);
  });
});
