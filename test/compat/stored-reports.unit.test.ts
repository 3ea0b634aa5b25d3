import { describe, expect, it } from 'vitest';
import { reportPage } from '../../client/reports/html/report-page.ts';
import { bucket, HistoryWorld } from '../unit/client/reports/history-world.ts';
import { elementsOf } from '../unit/client/reports/html/structure.ts';
import { loadFixtures, releases } from './formats/fixtures.ts';

describe.each(releases)('with an empty Temporal, the reports that %s stored', (release) => {
  const objects = loadFixtures(release, 'report');
  const documents = objects.filter(({ key }) => key.endsWith('/report.json'));

  function worldWithFixtures(): HistoryWorld {
    const world = new HistoryWorld(loadFixtures(release, 'codec-keys')[0]?.body);
    for (const { key, body, contentType = '', metadata = {}, storedAt = '' } of objects) {
      world.s3.objects.set(`${bucket}/${key}`, { bucket, key, body, contentType, metadata, storedAt });
    }
    return world;
  }

  it('are all listed', async () => {
    const { runs, problems } = await worldWithFixtures().history().page({ limit: 100 });
    expect(documents.length).toBeGreaterThan(2);
    expect(runs.map(({ runId }) => runId).sort()).toEqual(documents.map(({ body }) => JSON.parse(body).runId).sort());
    expect(problems).toEqual([]);
  });

  it.each(documents)('open unchanged: $key', async ({ key, body }) => {
    const { mac, signature: _signature, ...stored } = JSON.parse(body);
    const history = worldWithFixtures().history();
    const warnings: string[] = [];
    const report = await history.report(stored.workflowId, stored.runId, (message) => warnings.push(message));
    expect(report).toEqual(stored);
    expect(warnings).toEqual(mac === undefined ? [expect.stringMatching(/it has no HMAC/)] : []);
    const markdown = objects.find((object) => object.key === key.replace(/json$/, 'md'));
    expect(await history.reportMarkdown(stored.workflowId, stored.runId)).toBe(markdown?.body);
    expect(await history.progress(stored.workflowId, stored.runId)).toMatchObject({ evidence: stored.evidence });
    expect(elementsOf(reportPage(report)).length).toBeGreaterThan(0);
  });
});
