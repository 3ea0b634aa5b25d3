import { expect, it } from 'vitest';
import { allGroups } from '../../../contracts/features.ts';
import { readRepositoryFile } from '../architecture/source-file.ts';

it('the chart offers every feature that has rights of its own', () => {
  const { properties } = JSON.parse(readRepositoryFile('deploy/chart/values.schema.json'));
  const offered = properties.rbac.properties.features.items.enum.map((feature: string) => `rekindle:${feature}`);
  expect(offered.sort()).toEqual([...allGroups].sort());
});
