import { expect, it } from 'vitest';
import { readRepositoryFile } from '../architecture/source-file.ts';

/** Each command of the README, with the file that runs it and what that file must contain. */
const runBy = {
  'npm run demo': ['test/sandbox/demo/readme.faults.test.ts', "npm('run', 'demo')"],
  'npm run sandbox -- down': ['test/sandbox/demo/readme.faults.test.ts', "npm('run', 'sandbox', '--', 'down')"],
  'npm test': ['.ci/run', 'npm test'],
};

it('every command in the README is run by a test, or is marked as needing AWS', () => {
  const blocks = readRepositoryFile('README.md').match(/(?<=^```sh\n)[\s\S]*?(?=\n```)/gm);
  const commands = blocks
    .filter((block) => !block.startsWith('# needs AWS'))
    .flatMap((block) => block.split('\n').map((line) => line.replace(/ *#.*/, '')));
  expect(commands.sort()).toEqual(Object.keys(runBy).sort());
  for (const [file, text] of Object.values(runBy)) expect(readRepositoryFile(file)).toContain(text);
});
