import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { textOf } from '../../../../../activities/aws/s3/translate.ts';
import { glob, regularExpression } from '../../../../../lib/patterns.ts';
import { unpack } from '../../../../../lib/streams.ts';

const mebibyte = 1024 * 1024;

describe('patterns of somebody else', () => {
  it('follow Velero, which has RE2: modes are taken', () => {
    expect(regularExpression('(?i)^DB-\\d+$').test('db-12')).toBe(true);
  });

  it.each([
    ['^(a+)+$', `${'a'.repeat(5_000)}!`],
    ['^(a|aa)+$', `${'a'.repeat(5_000)}!`],
    ['(x+x+)+y', 'x'.repeat(5_000)],
  ])('end for %s, which takes others for ever', (source, text) => {
    expect(regularExpression(source).test(text)).toBe(false);
  });

  it('of forty stars are one glob like any other', () => {
    expect(glob(`${'*a'.repeat(40)}b`).test('a'.repeat(5_000))).toBe(false);
  });

  it.each([
    ['prod-*', 'prod-eu', true],
    ['prod-*', 'preprod-eu', false],
    ['*', 'any\nthing', true],
    ['a.c', 'abc', false],
    ['a(b', 'a(b', true],
    ['a?c', 'abc', true],
    ['[a-c]x', 'bx', true],
    ['[!a-c]x', 'bx', false],
    ['{prod,test}-?', 'test-1', true],
    ['{prod,test}-?', 'dev-1', false],
    ['a,}\\*', 'a,}*', true],
  ])('%s fits %j: %s', (pattern, text, expected) => expect(glob(pattern).test(text)).toBe(expected));

  it('leave out what a star does not stand for', () => {
    expect(glob('*.apps', '.').test('deployments.apps')).toBe(true);
    expect(glob('*.apps', '.').test('a.b.apps')).toBe(false);
    expect(glob('**.apps', '.').test('a.b.apps')).toBe(true);
    expect(glob('a?apps', '.').test('a.apps')).toBe(false);
  });

  it.each(['(?=a)', '(', 'a'.repeat(1_001)])('are refused when they do not compile or are long', (source) => {
    expect(() => regularExpression(source)).toThrow();
  });
});

describe('bytes of somebody else', () => {
  it('are unpacked up to a limit: a small gzip holds gigabytes of nothing', () => {
    const bomb = gzipSync(Buffer.alloc(4 * mebibyte));
    expect(bomb.length).toBeLessThan(mebibyte / 100);
    expect(() => unpack(bomb, mebibyte)).toThrow('more than 1 MiB');
  });

  it('that are no gzip are called so', () => expect(() => unpack(Buffer.from('<html>'), 100)).toThrow('gzip format'));

  it('are not read where an object of S3 is longer than any that we write', async () => {
    const read: string[] = [];
    const Body = { transformToString: async () => 'text', destroy: () => read.push('destroyed') };
    await expect(textOf({ ContentLength: 4, Body }, 's3://b/k')).resolves.toBe('text');
    await expect(textOf({ ContentLength: 1e9, Body }, 's3://b/k')).rejects.toMatchObject({ code: 'object-too-large' });
    expect(read).toEqual(['destroyed']);
  });
});
