import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { readEnvironment } from '../../../config/environment/environment.ts';
import { loadSettings } from '../../../config/settings.ts';
import { reloadOnChange } from '../../../worker/reload-inventory.ts';

it('a worker follows its inventory, keeps the last valid one, and reports what needs a restart', () => {
  const folder = mkdtempSync(join(tmpdir(), 'reload-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'rekindle.yaml');
  const write = (region, more = {}) => {
    const prod = { kind: 'eks', context: 'prod', region, buckets: { artefacts: 'artefacts' } };
    writeFileSync(file, JSON.stringify({ version: 1, clusters: { prod }, ...more }));
  };
  write('us-east-1');
  const logger = { info: vi.fn(), warn: vi.fn(), error: vi.fn() };
  const create = vi.fn(({ inventory }) => ({
    read: () => `${inventory.clusters.prod.region} ${inventory.temporal.taskQueue}`,
  }));
  const { read } = reloadOnChange(loadSettings(readEnvironment({ REKINDLE_CONFIG: file })), create, logger);
  expect([read(), read(), create.mock.calls.length]).toEqual(['us-east-1 rekindle', 'us-east-1 rekindle', 1]);

  write('eu-central-1');
  expect(read()).toBe('eu-central-1 rekindle');

  for (const damage of [() => write('nowhere'), () => rmSync(file)]) {
    damage();
    expect([read(), read()]).toEqual(['eu-central-1 rekindle', 'eu-central-1 rekindle']);
  }
  expect(logger.error).toHaveBeenCalledTimes(2);

  write('us-west-2', { temporal: { taskQueue: 'other' } });
  expect(read()).toBe('us-west-2 rekindle');
  expect(logger.warn).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('restart the worker'));
});
