import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { runProgram } from '../../../acceptance/processes.ts';

it('starts a program again that Ctrl-C ended as it was forked', async ({ onTestFinished }) => {
  const folder = mkdtempSync(join(tmpdir(), 'rekindle-processes-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const script = 'if mkdir "$0/first" 2>/dev/null; then kill -INT $$; fi; cat';
  expect(await runProgram(['sh', '-c', script, folder], { input: 'rows' })).toMatchObject({ code: 0, stdout: 'rows' });
});
