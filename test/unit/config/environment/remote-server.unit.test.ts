import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { EnvironmentError } from '../../../../config/environment/environment.ts';
import { chooseServer, readRemoteServer } from '../../../../config/environment/server-environment.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'rekindle-remote-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

const at = 'https://rekindle.example.com';

describe('the server that the command line goes through', () => {
  it.each([{}, { REKINDLE_SERVER: '  ' }, { REKINDLE_TOKEN: 'abc' }])('is none with %j', (variables) => {
    expect(readRemoteServer(variables)).toBeNull();
  });

  it('is named without the slashes at its end, and the token without the space around it', () => {
    expect(readRemoteServer({ REKINDLE_SERVER: ` ${at}/base// `, REKINDLE_TOKEN: ' abc\n' })).toEqual({
      url: `${at}/base`,
      token: 'abc',
    });
  });

  it('is the one of the option, whatever the variable said', () => {
    const variables: NodeJS.ProcessEnv = { REKINDLE_SERVER: at, REKINDLE_TOKEN: 'abc' };
    chooseServer('https://other.example.com', variables);
    expect(readRemoteServer(variables)?.url).toBe('https://other.example.com');
  });

  it('takes the token of the file before that of the environment', () => {
    const file = join(folder, 'token');
    writeFileSync(file, 'of-the-file\n', { mode: 0o600 });
    const variables = { REKINDLE_SERVER: at, REKINDLE_TOKEN: 'abc', REKINDLE_TOKEN_FILE: file };
    expect(readRemoteServer(variables)?.token).toBe('of-the-file');
  });

  it.each([
    ['an address without encryption', { REKINDLE_SERVER: 'http://rekindle.example.com' }, 'REKINDLE_SERVER'],
    ['no token', { REKINDLE_SERVER: at }, 'REKINDLE_TOKEN_FILE'],
    ['two words for a token', { REKINDLE_SERVER: at, REKINDLE_TOKEN: 'a b' }, 'REKINDLE_TOKEN_FILE'],
    ['a token that no header can carry', { REKINDLE_SERVER: at, REKINDLE_TOKEN: 'clé' }, 'REKINDLE_TOKEN_FILE'],
  ])('refuses %s, and names the variable', (_what, variables, named) => {
    expect(() => readRemoteServer(variables)).toThrow(EnvironmentError);
    expect(() => readRemoteServer(variables)).toThrow(new RegExp(`^${named}`));
  });
});
