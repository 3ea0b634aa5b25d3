import { describe, expect, it } from 'vitest';
import { procedures } from '../../../client/runbook/procedures.ts';
import { slugs, workflowTypeOf } from '../../../contracts/catalogue.ts';
import { workflowIndex } from '../../../worker/workflow-index.ts';
import { inputSchemas, scenarios } from '../../../workflows/scenarios/index.ts';
import { parseSource, readRepositoryFile } from './source-file.ts';

it('every line of the catalogue is a scenario that can be started, in the same order', () => {
  expect(scenarios.map(({ slug }) => slug)).toEqual(slugs);
  expect(Object.keys(inputSchemas)).toEqual(slugs);
  expect(Object.keys(procedures).sort()).toEqual([...slugs].sort());
});

describe.each(scenarios)('$slug', ({ slug, summary, workflowType, workflowId, schema }) => {
  it('has a workflow that workers know by the name under which clients start it', () => {
    const path = `workflows/scenarios/${slug}/workflow.ts`;
    expect(workflowType).toBe(workflowTypeOf(slug));
    expect(workflowIndex('/w')).toContain(`import { ${workflowType} } from "/w/scenarios/${slug}/workflow.ts";\n`);
    expect(parseSource(path, readRepositoryFile(path)).exportedValues).toEqual(
      expect.arrayContaining([workflowType, 'scenario']),
    );
  });

  it('has workflow ids that begin with its name and its cluster', () => {
    const input = { cluster: 'prod', namespace: 'shop', pvc: 'data', fromCluster: 'old', recovery: 'cleanup/old' };
    expect(`${workflowId(input)}/`).toMatch(new RegExp(`^${slug}/prod/`));
  });

  it('refuses an option that it does not have, and says in a sentence what it does', () => {
    const { error } = schema.safeParse({ cluster: 'prod', noSuchOption: 1 });
    expect(error?.issues.map(({ code }) => code)).toContain('unrecognized_keys');
    expect(summary).toMatch(/^[A-Z].*[^.]$/);
  });
});
