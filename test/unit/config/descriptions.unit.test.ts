import { expect, it } from 'vitest';
import { z } from 'zod';
import { agentSchema } from '../../../config/agent.ts';
import { inventorySchema } from '../../../config/schema.ts';

function listFields(node: unknown, path: string): { path: string; description: string | undefined }[] {
  if (typeof node !== 'object' || node === null) return [];
  const { properties = {}, ...rest } = node as { properties?: Record<string, { description?: string }> };
  return [
    ...Object.entries(properties).flatMap(([name, field]) => [
      { path: `${path}.${name}`, description: field.description },
      ...listFields(field, `${path}.${name}`),
    ]),
    ...Object.values(rest).flatMap((inner) => listFields(inner, path)),
  ];
}

it.each([
  ['the inventory', inventorySchema, '.clusters.controlPlane.hosts.instanceId'],
  ['agent.yaml', agentSchema, '.tools.etcdutl'],
])('describes every field of %s for the generated reference', (_name, schema, nested) => {
  const fields = listFields(z.toJSONSchema(schema, { io: 'input' }), '');
  expect(fields.map(({ path }) => path)).toContain(nested);
  expect(fields.filter(({ description }) => !description)).toEqual([]);
});
