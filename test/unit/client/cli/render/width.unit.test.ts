import { expect, it } from 'vitest';
import { renderFindings } from '../../../../../client/cli/render/findings.ts';
import { plain } from '../../../../../client/cli/render/format.ts';
import { renderList } from '../../../../../client/cli/render/list.ts';

const findWide = (lines) => lines.filter(({ length }) => length > 80);

function list(workflowId, width) {
  const times = { startedAt: new Date('2026-03-14T09:30:00Z'), closedAt: new Date('2026-03-14T09:31:00Z') };
  const run = { scenario: 'volume-rebind', target: 'PVC shop/data-db-0', result: 'recovered', status: 'completed' };
  return renderList([{ workflowId, ...run, ...times }], 0, width);
}

it('`list` omits columns in a narrow terminal, and never shortens an id', () => {
  const id = 'volume-rebind/prod/shop/data-db-0';
  expect(list(id, Infinity)[0]).toMatch(/^workflow +state +started \(UTC\) +duration +target$/);
  expect(list(id, 80)[0]).toMatch(/^workflow +state +started \(UTC\) +duration$/);
  const long = 'volume-rebind/production/monitoring/storage-prometheus-alertmanager-0';
  const lines = list(long, 80);
  expect([lines[0], findWide(lines)]).toEqual([long, []]);
  expect(lines[1]).toContain('state: recovered, started (UTC): 2026-03-14 09:30:00');
});

it('`doctor` fits the terminal, and states a fix once', () => {
  const mend =
    'Install Velero with its AWS plugin and the role that the stack has created, then run `rekindle doctor` again.';
  const found = 'the API server of this cluster does not serve the kind Backup of the group velero.io';
  const findings = ['prod: Velero', 'prod: storage location'].map((check) => ({ state: 'fail', check, found, mend }));
  const lines = renderFindings(findings, plain, 80);
  expect(findWide(lines)).toEqual([]);
  expect(lines.filter((line) => line.includes('Install Velero'))).toHaveLength(1);
  expect(lines.at(-1)).toBe('      See the fix of "prod: Velero".');
});
