import { expect, it } from 'vitest';
import { operations } from '../../../server/api/routes/operations.ts';
import { activityInputs } from '../../../worker/activity-inputs.ts';

/** Tables that are merged by name. A duplicate would stop a worker at startup, or drop a route from the OpenAPI document. */
it.each([
  ['activity names', Object.values(activityInputs).flatMap((schemas) => Object.keys(schemas))],
  ['HTTP operation ids', operations.map(({ id }) => id)],
  ['HTTP routes', operations.map(({ method, path }) => `${method} ${path}`)],
])('%s are unique', (_table, names) => {
  expect(names.filter((name, index) => names.indexOf(name) !== index)).toEqual([]);
});
