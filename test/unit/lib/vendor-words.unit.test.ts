import { describe, expect, it } from 'vitest';
import { vendorMessage, withoutSecrets } from '../../../lib/vendor-message.ts';

describe('what a vendor said', () => {
  it.each([
    [
      'a refused value',
      'Secret "db" is invalid: data[password]: Invalid value: "hunter2": must be base64',
      /must be base64/,
    ],
    ['a value with a colon', 'spec.url: Invalid value: "postgres://jo: hunter2": no', /Invalid value/],
    ['a value with a quotation mark', String.raw`x: Invalid value: "a\"hunter2": no`, /: no$/],
    [
      'a refused object',
      'spec: Invalid value: {"a":{"password":"hunter2"}}: spec.a is immutable',
      /^spec: Invalid value/,
    ],
    ['an unsupported value', 'type: Unsupported value: "hunter2": supported values: "A"', /supported values/],
    [
      'a printed Go value',
      'cannot merge v1.EnvVar{Name:"DB_PASSWORD", Value:"hunter2", ValueFrom:nil}',
      /Name:"DB_PASSWORD"/,
    ],
    ['printed bytes', 'in v1.Secret{Data:map[string][]uint8{"a":[]uint8{0x68}}, x:"hunter2"}', /v1.Secret/],
    ['a JSON body', 'HTTP 400: {"kind":"Secret","stringData":{"password":"hunter2"}}', /HTTP 400/],
    ['JSON in JSON', String.raw`body "{\"password\":\"hunter2\"}"`, /^body/],
    [
      'the parser’s context',
      'json: found in #10 byte of ...|password":hunter2}|..., bigger context ...|hunter2|',
      /^json: found/,
    ],
    ['an option', 'exit 1: mysql --password=hunter2 --host=db', /--host=db/],
    ['an address', 'GET https://jo:hunter2@db.example.com/x failed', /db.example.com/],
    ['a signed address', 'GET https://b.s3/x?X-Amz-Signature=hunter2&X-Amz-Date=1: 403', /X-Amz-Date=1: 403/],
    ['a header', 'Authorization: Bearer hunter2hunter2 was refused', /was refused/],
  ])('names what is wrong with %s, and does not quote it', (_what, said, kept) => {
    const shown = vendorMessage(said);
    expect(shown).not.toContain('hunter2');
    expect(shown).toMatch(kept);
  });

  it.each([
    'persistentvolumeclaims "data-db-0" not found',
    'The security token included in the request is expired',
    'pods "web-1" is forbidden: User "rekindle" cannot get resource "pods" in API group "" in the namespace "production"',
    'InvalidParameterValue: Value (us-east-1x) for parameter availabilityZone is invalid',
    '0/3 nodes are available: 3 node(s) had volume node affinity conflict.',
  ])('stays as it is where it quotes nothing: %s', (said) => {
    expect(vendorMessage(said)).toBe(said);
  });

  it('is one line of at most 500 characters, whatever its length, and soon', () => {
    const shown = vendorMessage(`refused\n${'Invalid value: "x'.repeat(20_000)}`);
    expect(shown).not.toContain('\n');
    expect(shown.length).toBeLessThanOrEqual(500);
    expect(vendorMessage('word '.repeat(60_000))).toHaveLength(500);
  });
});

it('fields with a secret’s name are hidden at any depth, also in errors and lists', () => {
  const request = { headers: { authorization: 'hunter2' }, list: [{ deep: { er: { sessionToken: 'hunter2' } } }] };
  const error = Object.assign(new Error('Value:"hunter2"'), { request });
  const shown = withoutSecrets({ claim: 'production/data', attempt: 2, at: new Date(0), request, error });
  expect(JSON.stringify(shown)).not.toContain('hunter2');
  expect(shown).toMatchObject({ claim: 'production/data', attempt: 2 });
});
